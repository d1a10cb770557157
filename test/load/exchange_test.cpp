// The exchanges over gRPC against a server in memory: which slot gets which answer, in whatever pieces the bytes come.
#include "load/exchange.hpp"

#include <vector>

#include "catch.hpp"
#include "load/fake_http2.hpp"

using namespace whitewater::bench;

namespace {

// An exchange with its server.
struct Conversation final : Exchange::Listener {
  explicit Conversation(Method::Kind kind)
      : exchange(make_exchange({.method = {"/service/Method", kind}, .slots = 3}, "host", *this)) {}

  void on_answer(std::size_t slot, const Answer& answer) override {
    const bool is_good = answer.outcome == Outcome::acknowledged;
    heard.push_back(std::to_string(slot) + ": " + (is_good ? std::string(answer.body) : answer.error));
    heard_bytes += answer.size_bytes;
  }
  std::vector<FakeHttp2::Call> send() {
    std::string out;
    exchange->append_output(out);
    return server.take(out);
  }
  bool receive(std::size_t piece_bytes = SIZE_MAX) {
    const std::string all = server.take_output();
    for (std::string_view rest = all; !rest.empty(); rest.remove_prefix(std::min(piece_bytes, rest.size()))) {
      if (!exchange->take(rest.substr(0, piece_bytes))) return false;
    }
    return true;
  }

  FakeHttp2 server;
  std::unique_ptr<Exchange> exchange;
  std::vector<std::string> heard;
  std::uint64_t heard_bytes = 0;
};

using Heard = std::vector<std::string>;

}  // namespace

TEST_CASE("unary answers reach their slots in the order in which they come") {
  Conversation talk(Method::Kind::unary);
  talk.exchange->ask(2, "a");
  talk.exchange->ask(0, "b");
  const auto calls = talk.send();
  REQUIRE(calls.size() == 2);
  CHECK(calls[1].message == "b");
  talk.server.refuse(calls[1].stream, 8, "too many");
  REQUIRE(talk.receive());
  talk.server.answer(calls[0].stream, "A");
  REQUIRE(talk.receive(1));
  CHECK(talk.heard == Heard{"0: gRPC 8: too many", "2: A"});
}

TEST_CASE("a long answer needs no window update, and is counted where it would be too long to keep") {
  const bool is_counted = GENERATE(true, false);
  Conversation talk(is_counted ? Method::Kind::unary_counted : Method::Kind::unary);
  talk.exchange->ask(0, "list");
  talk.server.answer(talk.send().at(0).stream, std::string(2'200'000, 'v'));
  CHECK(talk.receive() == is_counted);
  CHECK(talk.heard == (is_counted ? Heard{"0: " + std::string(59, 'v')} : Heard{}));
  CHECK(talk.heard_bytes == (is_counted ? 2'200'000 : 0));
}

TEST_CASE("pipelined requests share a stream, and its end is an error for those that wait") {
  const std::size_t piece_bytes = GENERATE(1UL, 7UL, SIZE_MAX);
  Conversation talk(Method::Kind::pipelined);
  talk.exchange->ask(1, "a");
  const std::int32_t stream = talk.send().at(0).stream;
  talk.exchange->ask(0, "b");
  talk.exchange->ask(2, "c");
  CHECK(talk.send().at(1).stream == stream);
  talk.server.answer(stream, "first", false);
  talk.server.answer(stream, "second");
  REQUIRE(talk.receive(piece_bytes));
  CHECK(talk.heard == Heard{"1: first", "0: second", "2: the server has ended the stream"});
  talk.exchange->ask(0, "d");
  CHECK(talk.send().at(0).stream > stream);
}

TEST_CASE("a pipelined answer that nobody asked for breaks the connection") {
  Conversation talk(Method::Kind::pipelined);
  talk.exchange->ask(0, "a");
  const std::int32_t stream = talk.send().at(0).stream;
  talk.server.answer(stream, "A", false);
  talk.server.answer(stream, "A", false);
  CHECK_FALSE(talk.receive());
  CHECK_THAT(talk.exchange->describe_error(), contains_text("nobody asked"));
}

TEST_CASE("each subscription has a stream, and hears every message of it") {
  Conversation talk(Method::Kind::subscription);
  talk.exchange->ask(0, "a");
  talk.exchange->ask(1, "b");
  const auto calls = talk.send();
  REQUIRE(calls.size() == 2);
  talk.server.refuse(calls[0].stream, 7, "denied");
  for (const char* message : {"one", "", "three"}) talk.server.answer(calls[1].stream, message, false);
  REQUIRE(talk.receive(3));
  CHECK(talk.heard == Heard{"0: gRPC 7: denied", "1: one", "1: ", "1: three"});
}
