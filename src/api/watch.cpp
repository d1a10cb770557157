#include "api/watch.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "api/json/base64.hpp"

namespace whitewater::api {
namespace {

// Returns the size of "name":VALUE, including the comma or brace after it. This function and the following ones must
// agree with the JSON encoder, which a test verifies.
constexpr std::size_t json_field(std::string_view name, std::size_t value_bytes) {
  return name.size() + value_bytes + 4;
}

std::size_t json_number(std::string_view name, std::int64_t value) {
  if (value == 0) return 0;
  std::size_t characters = value < 0 ? 1 : 0;
  for (; value != 0; value /= 10) ++characters;
  return json_field(name, characters + 2);
}

std::size_t json_content(std::string_view name, std::string_view content) {
  return content.empty() ? 0 : json_field(name, base64_size_bytes(content.size()) + 2);
}

// Returns the size of a JSON object whose fields take `fields_bytes`. An object without fields still has two braces.
std::size_t json_object(std::size_t fields_bytes) { return 1 + std::max<std::size_t>(fields_bytes, 1); }

std::size_t json_pair(std::string_view name, const kv::KeyValue& pair) {
  const std::size_t fields_bytes =
      json_content("key", pair.key) + json_number("create_revision", pair.create_revision) +
      json_number("mod_revision", pair.mod_revision) + json_number("version", pair.version) +
      json_content("value", pair.value) + json_number("lease", pair.lease);
  return json_field(name, json_object(fields_bytes));
}

}  // namespace

std::size_t event_json_bytes(const HeldEvent& event, const HeldEvent* previous) {
  constexpr std::size_t type_bytes = json_field("type", std::string_view(R"("DELETE")").size());
  return 1 + json_object((event.is_delete ? type_bytes : 0) + json_pair("kv", event.kv) +
                         (previous != nullptr ? json_pair("prev_kv", previous->kv) : 0));
}

std::size_t events_json_bytes(const WatchResponse& response) {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < response.events.size(); ++i) {
    bytes += event_json_bytes(*response.events[i], response.previous_of(i));
  }
  return bytes;
}

}  // namespace whitewater::api
