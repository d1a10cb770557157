#include "api/json/event_cache.hpp"

#include <optional>

#include "api/json/codec.hpp"
#include "api/response.hpp"
#include "catch.hpp"

namespace whitewater::api {
namespace {

SharedEvent put_of(std::string key, std::string value) {
  return std::make_shared<const HeldEvent>(WatchEvent{false, {.key = std::move(key), .value = std::move(value)}});
}

TEST_CASE("an event is encoded once for the watchers with its previous pair, and once for those without") {
  JsonEventCache cache;
  const SharedEvent event = put_of("a", "x");
  const SharedEvent previous = put_of("a", "w");
  std::size_t first_bytes = 0;
  for (int watcher = 0; watcher < 3; ++watcher) {
    CHECK(cache.text_of(event, nullptr) == R"({"kv":{"key":"YQ==","value":"eA=="}})");
    CHECK(cache.text_of(event, previous.get()) ==
          R"({"kv":{"key":"YQ==","value":"eA=="},"prev_kv":{"key":"YQ==","value":"dw=="}})");
    if (watcher == 0) first_bytes = cache.held_bytes();
  }
  CHECK(cache.held_bytes() == first_bytes);
  CHECK(event.use_count() == 1);
}

TEST_CASE("an event at the address of an earlier one has its own text") {
  JsonEventCache cache;
  std::optional<HeldEvent> place;
  const auto in_place = [&](const char* key) {
    return SharedEvent(&place.emplace(WatchEvent{true, {.key = key}}), [](const HeldEvent*) {});
  };
  CHECK(cache.text_of(in_place("a"), nullptr) == R"({"type":"DELETE","kv":{"key":"YQ=="}})");
  CHECK(cache.text_of(in_place("b"), nullptr) == R"({"type":"DELETE","kv":{"key":"Yg=="}})");
}

TEST_CASE("the texts of events stay within their bound") {
  JsonEventCache cache;
  std::vector<SharedEvent> events;
  events.reserve(40);
  for (std::size_t i = 0; i < 40; ++i) events.push_back(put_of(std::to_string(i), std::string(i * 6000, 'v')));
  for (int pass = 0; pass < 2; ++pass) {
    for (const SharedEvent& event : events) {
      const std::string_view text = cache.text_of(event, nullptr);
      REQUIRE((text == to_json(message_type("mvccpb.Event"), encode_event(*event, nullptr))));
      REQUIRE(cache.held_bytes() >= text.size());
      REQUIRE(cache.held_bytes() <= JsonEventCache::bytes_max);
    }
  }
}

}  // namespace
}  // namespace whitewater::api
