// JsonEventCache holds the JSON of recently sent watch events, so that an event with many watchers is encoded only
// once. It does not keep the events alive, and does no I/O. Each encoding thread has its own cache, so the events need
// no lock.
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
  // Returns the JSON of the event, which is valid until the next call. `previous` is the pair that the event replaced,
  // or null.
  [[nodiscard]] std::string_view text_of(const SharedEvent& event, const HeldEvent* previous);
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_; }

 private:
  struct Entry {
    // The watch event whose JSON is cached. The cache is keyed by the event's address, which a new event may reuse. If
    // this pointer has expired, the cached JSON therefore belongs to an earlier event.
    std::weak_ptr<const HeldEvent> event;
    // The event's JSON without and with its previous pair. Each text is empty until it is first requested.
    std::array<std::string, 2> texts;
  };

  const FieldType& field_;
  std::unordered_map<const HeldEvent*, Entry> entries_;
  std::size_t held_bytes_ = 0;
};

}  // namespace whitewater::api
