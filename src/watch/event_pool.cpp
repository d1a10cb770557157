#include "watch/event_pool.hpp"

#include <utility>

#include "base/assert.hpp"

namespace whitewater::watch {
namespace {

bool may_have_previous(const kv::Store& store, const api::HeldEvent& event) {
  const bool is_creation = !event.is_delete && event.kv.create_revision == event.kv.mod_revision;
  return !is_creation && event.kv.mod_revision > store.compact_revision();
}

}  // namespace

EventPool::~EventPool() {
  WW_ASSERT_MSG(entries_.empty(), "the pool outlives its events");
  WW_ASSERT(lent_bytes_ == 0);
}

api::SharedEvent EventPool::share(kv::Change change) {
  const std::scoped_lock lock(mutex_);
  const auto place = entries_.lower_bound(change, Order());
  // Compare the whole change and not only its revision and key, because nested transactions can change a key twice in
  // one revision.
  if (place != entries_.end() && *place == change) {
    // lock() returns null if another thread is destroying the entry. A new entry is then created below.
    if (auto held = place->weak_from_this().lock()) return held;
  }
  auto entry = std::make_shared<Entry>(std::move(change), mutex_);
  entry->count_in(&lent_bytes_);
  entries_.insert_before(place, *entry);
  return entry;
}

Events EventPool::take_events(kv::HistoryRead& read) {
  Events events;
  events.reserve(read.change_count());
  for (const kv::SharedChange& change : read.take_changes()) events.push_back(share(std::move(*change)));
  return events;
}

api::SharedEvent EventPool::previous_of(const kv::Store& store, const api::HeldEvent& event) {
  if (!may_have_previous(store, event)) return nullptr;
  const auto& entry = static_cast<const Entry&>(event);
  if (api::SharedEvent known = entry.previous.lock()) return known;
  std::optional<kv::KeyValue> pair = store.pair_before(event.kv.key, event.kv.mod_revision);
  if (!pair) return nullptr;
  api::SharedEvent previous = share({false, std::move(*pair)});
  entry.previous = previous;
  // `previous` is the prev_kv value of `event`. Cache it if `event` itself is cached, because other watchers will then
  // need both. Skip that if `previous` is already cached. Anything that is counted in `lent_bytes_` is in no cache.
  if (!entry.is_counted_in(lent_bytes_) && previous->is_counted_in(lent_bytes_)) keep_previous(previous);
  return previous;
}

std::optional<kv::RecordId> EventPool::uncached_previous_of(const kv::Store& store, const api::HeldEvent& event) {
  if (!may_have_previous(store, event) || !static_cast<const Entry&>(event).previous.expired()) return std::nullopt;
  return store.uncached_record_before(event.kv.key, event.kv.mod_revision);
}

void EventPool::keep_previous(api::SharedEvent previous) {
  previous->count_in(&previous_bytes_);
  previous_.push_back(std::move(previous));
  forget_previous(previous_bytes_max_);
}

void EventPool::forget_events() {
  const std::scoped_lock lock(mutex_);
  entries_.clear();
}

void EventPool::forget_previous(std::size_t kept_bytes) {
  for (; previous_bytes_ > kept_bytes; previous_.pop_front()) previous_.front()->count_in(&lent_bytes_);
}

}  // namespace whitewater::watch
