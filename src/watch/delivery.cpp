#include "watch/delivery.hpp"

#include <ranges>
#include <utility>

#include "api/message_size.hpp"
#include "base/assert.hpp"

namespace whitewater::watch {
namespace {

// The limit on the work in one call of Delivery::step(), where examining one watch event costs one unit. It keeps a
// call to about one or two milliseconds.
constexpr std::size_t work_per_step = 2000;
constexpr std::size_t work_per_lookup = 8;
constexpr std::size_t bytes_per_work = 512;
// The approximate protobuf size of an event, excluding its key and value.
constexpr std::size_t event_overhead_bytes = 32;
constexpr std::size_t short_message_bytes = 16UL << 10;

std::size_t rough_bytes(const api::SharedEvent& event) {
  return event ? event_overhead_bytes + event->kv.key.size() + event->kv.value.size() : 0;
}

kv::KeyRange range_of(const Selection& selection) { return {selection.request.key, selection.request.range_end}; }

bool is_selected(const Selection& selection, const kv::Change& change) {
  const bool is_filtered = change.is_delete ? selection.request.no_delete : selection.request.no_put;
  return !is_filtered && range_of(selection).contains(change.kv.key);
}

}  // namespace

template <class Visit>
Delivery::Scan Delivery::scan(const kv::Store& store, const Visit& visit) {
  for (std::size_t work = 0;; cursor_ = {cursor_.slice + 1, 0}) {
    const Events* events = &events_;
    if (selection_ != nullptr) {
      LongRevision& revision = *selection_->revision;
      if (!revision.has_slice(cursor_.slice)) return Scan::ended;
      // A very large revision is read from the store in chunks (slices). Pause early here, between two chunks, because
      // a pause within a chunk may mean that it has to be read again.
      if (++work > work_per_step / 4) return Scan::paused;
      if (!revision.may_hold(cursor_.slice, range_of(*selection_))) continue;
      events = revision.read(store, cursor_.slice);
      if (events == nullptr) return Scan::compacted;
    }
    if (find_cold_records(store, *events)) return Scan::paused;
    for (; cursor_.event < events->size(); ++cursor_.event) {
      if (work >= work_per_step) return Scan::paused;
      const api::SharedEvent& event = (*events)[cursor_.event];
      work += 1 + rough_bytes(event) / bytes_per_work;
      if (selection_ != nullptr && !is_selected(*selection_, *event)) continue;
      api::SharedEvent previous = options_.wants_previous ? pool_.previous_of(store, *event) : nullptr;
      if (options_.wants_previous) work += work_per_lookup + rough_bytes(previous) / bytes_per_work;
      if (!visit(event, std::move(previous))) return Scan::stopped;
    }
    if (selection_ == nullptr) return Scan::ended;
  }
}

// Collects in `cold_` the uncached records that hold the prev_kv values of `events`, so that another thread can load
// them. Returns whether there are any. It collects none while the store fits in the page cache, because reading them on
// this thread is then faster.
bool Delivery::find_cold_records(const kv::Store& store, const Events& events) {
  if (!options_.wants_previous || cursor_.slice < slices_searched_) return false;
  if (!store.persisted_records()->is_disk_bound()) return false;
  slices_searched_ = cursor_.slice + 1;
  cold_ = {};
  for (const api::SharedEvent& event : events | std::views::drop(cursor_.event)) {
    if (selection_ != nullptr && !is_selected(*selection_, *event)) continue;
    const auto id = EventPool::uncached_previous_of(store, *event);
    if (!id) continue;
    if (cold_.ids.empty()) cold_.revision = event->kv.mod_revision - 1;
    cold_.ids.push_back(*id);
  }
  return !cold_.ids.empty();
}

// `selection_` refers to a revision that is too large to hold in memory. Returns true if that revision changes none of
// the watched keys, so that it need not be read. The check uses only the key index. It returns false if in doubt, for
// example if the watch covers many keys or the revision is compacted.
bool Delivery::is_unaffected(const kv::Store& store) const {
  if (selection_ == nullptr) return false;
  const kv::Revision revision = selection_->revision->revision();
  return revision > store.compact_revision() &&
         store.first_change(selection_->request.key, selection_->request.range_end, revision) != revision;
}

Delivery::Step Delivery::step(const kv::Store& store, bool has_room) {
  WW_ASSERT(!is_done_);
  if (!std::exchange(is_started_, true) && is_unaffected(store)) {
    is_done_ = true;
    return Pause::working;
  }
  if (!message_.is_measured) return measure(store, has_room);
  if (!has_room && message_.bytes > short_message_bytes) return Pause::lacks_room;
  return next_part(store);
}

void Delivery::add(api::WatchResponse& part, const api::SharedEvent& event, api::SharedEvent previous) const {
  part.events.push_back(event);
  if (options_.wants_previous) part.previous.push_back(std::move(previous));
}

Delivery::Step Delivery::measure(const kv::Store& store, bool has_room) {
  // This first pass over the events computes the size of the watch message. It also collects them in `whole`, so that a
  // short message can be sent without reading its events again.
  api::WatchResponse whole;
  const Scan end = scan(store, [&](const api::SharedEvent& event, api::SharedEvent previous) {
    const std::size_t bytes = rough_bytes(event) + rough_bytes(previous);
    if (message_.unsent_events > 0 && message_.bytes + bytes >= options_.message_bytes) return false;
    if (message_.unsent_events++ == 0) message_.first = cursor_;
    message_.unsent_bytes += api::event_size_bytes(*event, previous.get());
    message_.json_bytes += api::event_json_bytes(*event, previous.get());
    if (message_.bytes < options_.part_bytes) add(whole, event, std::move(previous));
    message_.bytes += bytes;
    return true;
  });
  if (end == Scan::compacted) return Pause::compacted;
  if (end == Scan::paused) return Pause::working;
  is_done_ = message_.unsent_events == 0;
  if (is_done_) return Pause::working;
  message_.is_measured = true;
  message_.is_fragment = end == Scan::stopped;
  if (whole.events.size() == message_.unsent_events && (has_room || message_.bytes <= short_message_bytes)) {
    return hand_out(std::move(whole), message_.unsent_bytes);
  }
  cursor_ = message_.first;
  return Pause::working;
}

Delivery::Step Delivery::next_part(const kv::Store& store) {
  api::WatchResponse part;
  std::size_t size_bytes = 0;
  const Scan end = scan(store, [&](const api::SharedEvent& event, api::SharedEvent previous) {
    if (part.events.size() == message_.unsent_events || size_bytes >= options_.part_bytes) return false;
    size_bytes += api::event_size_bytes(*event, previous.get());
    add(part, event, std::move(previous));
    return true;
  });
  const bool is_last = part.events.size() == message_.unsent_events;
  WW_ASSERT(is_last || end != Scan::ended);
  const bool is_as_measured =
      is_last ? size_bytes == message_.unsent_bytes : size_bytes < message_.unsent_bytes && end != Scan::compacted;
  if (is_as_measured) return part.events.empty() ? Step(Pause::working) : hand_out(std::move(part), size_bytes);
  if (message_.has_begun) return Pause::broken;
  cursor_ = std::exchange(message_, {}).first;
  return Pause::working;
}

Delivery::Step Delivery::hand_out(api::WatchResponse part, std::size_t size_bytes) {
  has_taken_room_ = message_.bytes > short_message_bytes;
  message_.unsent_events -= part.events.size();
  message_.unsent_bytes -= size_bytes;
  part.is_fragment = message_.is_fragment;
  part.is_continuation = std::exchange(message_.has_begun, true);
  part.later_bytes = message_.unsent_bytes;
  if (!part.is_continuation && part.later_bytes > 0) {
    part.later_json_bytes = message_.json_bytes - api::events_json_bytes(part);
  }
  if (message_.unsent_events == 0) is_done_ = !std::exchange(message_, {}).is_fragment;
  return part;
}

}  // namespace whitewater::watch
