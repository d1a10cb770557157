#include "api/json/event_cache.hpp"

#include <utility>

#include "api/json/codec.hpp"
#include "api/response.hpp"
#include "base/assert.hpp"

namespace whitewater::api {
namespace {

// The estimated memory of one cache entry, not counting its JSON text. It covers the hash map node and the memory block
// of the watch event, which stays allocated as long as the entry holds a weak_ptr to it.
constexpr std::size_t entry_overhead_bytes = 384;

}  // namespace

JsonEventCache::JsonEventCache() : field_(*message_type("etcdserverpb.WatchResponse").field(events_field)) {}

std::string_view JsonEventCache::text_of(const SharedEvent& event, const HeldEvent* previous) {
  const std::size_t form = previous != nullptr ? 1 : 0;
  if (const auto found = entries_.find(event.get()); found != entries_.end()) {
    const Entry& entry = found->second;
    if (entry.event.expired()) {
      entries_.erase(found);
    } else if (!entry.texts[form].empty()) {
      return entry.texts[form];
    }
  }
  WW_ASSERT(event_size_bytes(*event, previous) <= event_bytes_max);
  std::string text = to_json(*field_.message, encode_event(*event, previous));
  const std::size_t bytes = entry_overhead_bytes + text.capacity();
  // Clear the whole cache when it is full. All watchers of an event are served at about the same time, so few events
  // have to be encoded again.
  if (held_bytes_ + bytes > bytes_max) {
    entries_.clear();
    held_bytes_ = 0;
  }
  held_bytes_ += bytes;
  Entry& entry = entries_[event.get()];
  entry.event = event;
  return entry.texts[form] = std::move(text);
}

}  // namespace whitewater::api
