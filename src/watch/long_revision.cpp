#include "watch/long_revision.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::watch {
namespace {

constexpr std::size_t bound_bytes_max = 256;

}  // namespace

bool LongRevision::may_hold(std::size_t slice, const kv::KeyRange& range) const {
  if (slice >= bounds_.size()) return true;
  const Bounds& bounds = bounds_[slice];
  if (range.begin().substr(0, bound_bytes_max) > bounds.highest) return false;
  return bounds.lowest <= range.begin() || !range.is_past(bounds.lowest);
}

const Events* LongRevision::read(const kv::Store& store, std::size_t slice) {
  WW_ASSERT(slice <= bounds_.size());
  WW_ASSERT(has_slice(slice));
  for (const Cached& cached : cache_) {
    if (cached.slice == slice) return &cached.events;
  }
  kv::HistoryRead history = slice == 0 ? kv::HistoryRead(revision_, revision_, slice_limits_)
                                       : kv::HistoryRead(bounds_[slice - 1].last, slice_limits_);
  if (store.read_on(history)) return nullptr;
  cache_[1] = std::exchange(cache_[0], {slice, pool_.take_events(history)});
  if (slice == bounds_.size()) {
    add_bounds(cache_[0].events, history.position());
    is_scanned_ = history.is_done();
  }
  return &cache_[0].events;
}

void LongRevision::add_bounds(const Events& events, kv::RecordId last) {
  WW_ASSERT(!events.empty());
  const auto key_of = [](const api::SharedEvent& event) {
    return std::string_view(event->kv.key).substr(0, bound_bytes_max);
  };
  const auto [lowest, highest] = std::ranges::minmax_element(events, {}, key_of);
  bounds_.push_back({last, std::string(key_of(*lowest)), std::string(key_of(*highest))});
  const std::size_t bytes = sizeof(Bounds) + bounds_.back().lowest.size() + bounds_.back().highest.size();
  bounds_bytes_ += bytes;
  pool_.lent_bytes() += bytes;
}

}  // namespace whitewater::watch
