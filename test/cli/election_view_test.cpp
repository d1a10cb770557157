#include "cli/election_view.hpp"

#include "api/json/base64.hpp"
#include "catch.hpp"
#include "client/messages.hpp"

using namespace whitewater::cli;
using whitewater::client::message_in;

namespace {

std::string encode_base64(const std::string& bytes) {
  std::string text;
  whitewater::api::append_base64(text, bytes);
  return text;
}

std::string pair(const std::string& key, int created, const std::string& value) {
  return R"({"key":")" + encode_base64(key) + R"(","create_revision":")" + std::to_string(created) + R"(","value":")" +
         encode_base64(value) + "\"}";
}

std::string put(const std::string& key, int created, const std::string& value) {
  return "{\"kv\":" + pair(key, created, value) + "}";
}

std::string deleted(const std::string& key) {
  return R"({"type":"DELETE","kv":{"key":")" + encode_base64(key) + "\"}}";
}

std::string values(const ElectionView::Holders& holders) {
  std::string text;
  for (const auto& holder : holders) text += holder.kvs(0).value() + " ";
  return text;
}

std::string seen(ElectionView& view, const std::string& events) {
  return values(view.on_watch(*message_in<etcdserverpb::WatchResponse>("{\"events\":[" + events + "]}")));
}

}  // namespace

TEST_CASE("the oldest key of an election holds the office") {
  ElectionView view;
  CHECK(values(view.on_range(*message_in<etcdserverpb::RangeResponse>("{\"kvs\":[" + pair("e/b", 9, "two") + "," +
                                                                      pair("e/a", 4, "one") + "]}"))) == "one ");
  CHECK(seen(view, put("e/c", 12, "three")).empty());
  CHECK(seen(view, put("e/a", 4, "again")) == "again ");
  CHECK(seen(view, put("e/b", 9, "changed")).empty());
  CHECK(seen(view, deleted("e/c")).empty());
  CHECK(seen(view, deleted("e/a")) == "changed ");
  CHECK(seen(view, deleted("e/b")).empty());
  CHECK(seen(view, put("e/d", 20, "new") + "," + deleted("e/d") + "," + put("e/f", 22, "last")) == "new last ");
}

TEST_CASE("an office without a holder shows nothing until somebody wins it") {
  ElectionView view;
  CHECK(view.on_range(*message_in<etcdserverpb::RangeResponse>("{}")).empty());
  CHECK(seen(view, deleted("e/x")).empty());
  CHECK(seen(view, put("e/a", 3, "first")) == "first ");
}
