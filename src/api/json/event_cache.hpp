// JsonEventCache holds the JSON of recently sent watch events, so that an event with many watchers is encoded only
// once. It does not keep the events alive, and does no I/O. It needs no lock, because each thread that encodes events
// has its own cache.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "api/descriptors.hpp"
#include "api/watch.hpp"

namespace whitewater::api {

class JsonEventCache {
 public:
  static constexpr std::size_t bytes_max = 1UL << 20;
  // The largest event that may be cached, measured in protobuf encoding. A larger event would evict too many others.
  static constexpr std::size_t event_bytes_max = bytes_max / 4;

  JsonEventCache();

  // Returns the descriptor of the repeated field `WatchResponse.events`. text_of() returns the JSON of one element of
  // that field.
  [[nodiscard]] const FieldType& field() const { return field_; }
  // Returns the JSON of the watch event, which is valid until the next call. `previous` is the key-value pair that the
  // event replaced, or null.
  [[nodiscard]] std::string_view text_of(const SharedEvent& event, const HeldEvent* previous);
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_; }

 private:
  struct Entry {
    // The watch event whose JSON is cached. The cache is keyed by the event's address, and a new event may get the
    // address of one that was freed. This pointer has expired in that case, which shows that the cached JSON is stale.
    std::weak_ptr<const HeldEvent> event;
    // The watch event's JSON in two variants: element 0 omits the field `prev_kv`, and element 1 includes it. Each is
    // empty until it is first requested.
    std::array<std::string, 2> texts;
  };

  const FieldType& field_;
  std::unordered_map<const HeldEvent*, Entry> entries_;
  std::size_t held_bytes_ = 0;
};

}  // namespace whitewater::api
