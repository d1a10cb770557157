// JsonEventCache: the JSON of the events that were sent last, so that an event with many watchers is encoded once. It
// keeps no event alive. Pure; one for each thread that encodes, so events need no lock.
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
  // In protobuf. A longer event would push out too many others.
  static constexpr std::size_t event_bytes_max = bytes_max / 4;

  JsonEventCache();

  // The list of a WatchResponse that the texts are elements of.
  [[nodiscard]] const FieldType& field() const { return field_; }
  // Valid until the next call. `previous` is null, or what the event has replaced.
  [[nodiscard]] std::string_view text_of(const SharedEvent& event, const HeldEvent* previous);
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_; }

 private:
  struct Entry {
    std::weak_ptr<const HeldEvent> event;  // once it has expired, another event may have the same address
    std::array<std::string, 2> texts;      // without and with the previous pair; empty until it is asked for
  };

  const FieldType& field_;
  std::unordered_map<const HeldEvent*, Entry> entries_;
  std::size_t held_bytes_ = 0;
};

}  // namespace whitewater::api
