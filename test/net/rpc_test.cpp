// Calls between members on loopback: when a connection is kept, and what a failure leaves behind.
#include "catch.hpp"
#include "net/peer_fixture.hpp"

namespace whitewater::net::rpc_test {
namespace {

struct Pair {
  explicit Pair(const Executor& executor) : receiver(executor, samples::identity(22)) {}
  Awaitable<rpc::Answer> call(std::string request, rpc::Kind kind = rpc::lease,
                              base::Duration limit = base::seconds(20)) {
    kind.timeout = std::max<base::Duration>(kind.timeout, base::seconds(8));  // for a busy machine
    return caller.client.call(kind, {base::NodeId(22), "peer"}, std::move(request), limit);
  }
  Awaitable<void> expect_answer(std::string request, rpc::Kind kind = rpc::lease) {
    const rpc::Answer answer = co_await call(request, kind);
    CHECK((answer | "none") == "answer to member-11: " + request);
  }

  fixture::Receiver receiver;
  fixture::Caller caller{samples::identity(11), {receiver.endpoint()}};
};

void with_pair(Awaitable<void> (*test)(Pair*, Executor)) {
  const auto run = [](decltype(test) body, Executor executor) -> Awaitable<void> {
    Pair pair(executor);
    co_await body(&pair, executor);
    co_await pair.receiver.stop();
  };
  fixture::run_on_reactor(std::bind_front(run, test));
}

TEST_CASE("calls of all kinds share one connection, until the caller's identity changes") {
  with_pair([](Pair* pair, Executor) -> Awaitable<void> {
    for (const rpc::Kind kind : {rpc::lease, rpc::repair, rpc::usage, rpc::lease})
      co_await pair->expect_answer("x", kind);
    CHECK(pair->caller.dial_count == 1);
    pair->caller.self.takes_part = true;
    co_await pair->expect_answer("x");
    CHECK(pair->caller.dial_count == 2);
  });
}

TEST_CASE("a flood of calls takes a bounded number of connections, also after calls were cancelled") {
  with_pair([](Pair* pair, Executor executor) -> Awaitable<void> {
    TaskGroup cancelled(executor);
    TaskGroup flood(executor);
    for (int i = 0; i < 40; ++i) cancelled.spawn(pair->expect_answer("slow"));
    for (int i = 0; i < 300; ++i) flood.spawn(pair->expect_answer(std::to_string(i)));
    cancelled.cancel();
    co_await cancelled.join();
    co_await flood.join();
    CHECK(pair->caller.dial_count <= static_cast<int>(rpc::calls_in_flight_max));
  });
}

TEST_CASE("S122: a request is sent once, and its late answer reaches no later call") {
  with_pair([](Pair* pair, Executor) -> Awaitable<void> {
    co_await pair->expect_answer("first");
    CHECK((co_await pair->call("silent")).error() == base::Errc::connection_lost);
    CHECK(pair->receiver.handler.call_count == 2);
    co_await pair->expect_answer("second");
    CHECK((co_await pair->call("slow", rpc::lease, base::milliseconds(20))).error() == base::Errc::timed_out);
    co_await pair->expect_answer("third");
  });
}

TEST_CASE("a kept connection that the other side has closed fails no call") {
  with_pair([](Pair* pair, Executor) -> Awaitable<void> {
    co_await pair->expect_answer("x");
    pair->receiver.acceptor.close_plain_sessions();
    CHECK(co_await fixture::eventually([&] { return pair->receiver.acceptor.session_count() == 0; }));
    co_await pair->expect_answer("x");
  });
}

TEST_CASE("S123: a superseded run cannot go on calling over a kept connection") {
  with_pair([](Pair* pair, Executor) -> Awaitable<void> {
    pair->caller.self.run = base::RunId(1);
    pair->caller.self.takes_part = true;
    co_await pair->expect_answer("x");
    // The run before the current one may come back, so it takes two to supersede it.
    for (const std::uint64_t run : {2, 3}) {
      LocalIdentity later = pair->caller.self;
      later.run = base::RunId(run);
      later.incarnation = base::Incarnation(run);
      const Hello hello = make_hello(later, Channel::discovery, base::NodeId(22));
      CHECK((co_await fixture::exchange(pair->receiver.endpoint(), hello, "x", base::seconds(5))).has_value());
    }
    CHECK((co_await pair->call("x")).has_error());
  });
}

TEST_CASE("no request goes to a member that does not know its kind, has no link, or is of another cluster") {
  with_pair([](Pair* pair, Executor) -> Awaitable<void> {
    pair->caller.link_protocol = rpc::usage.protocol - 1;
    CHECK((co_await pair->call("x", rpc::usage)).error() == base::Errc::unsupported_version);
    pair->caller.link_protocol = 0;
    CHECK((co_await pair->call("x", rpc::usage)).error() == base::Errc::connection_lost);
    CHECK(pair->caller.dial_count == 0);
    const rpc::Kind later{63, 127, protocol_version_max + 1, rpc::Caller::same_cluster};
    CHECK((co_await pair->call("x", later)).error() == base::Errc::unsupported_version);
    pair->receiver.handler.self.cluster = base::ClusterId(7);
    CHECK((co_await pair->call("x", rpc::repair)).error() == base::Errc::wrong_cluster);
    CHECK(pair->receiver.handler.call_count == 0);
  });
}

TEST_CASE("the connection of a caller with an earlier protocol is closed after one answer, unless it repairs") {
  with_pair([](Pair* pair, Executor) -> Awaitable<void> {
    Hello hello = make_hello(samples::identity(11), Channel::discovery, base::NodeId(22));
    hello.version_max = protocol_version_kept_calls - 1;
    for (const FrameType type : {FrameType::bootstrap, FrameType::repair}) {
      const auto dialed = co_await dial_any({pair->receiver.endpoint()}, hello, base::seconds(5), plain_gate());
      for (const bool is_answered : {true, type == FrameType::repair}) {
        (void)co_await dialed.value().stream->write(encode_frame(type, "x"));
        CHECK((co_await dialed->stream->read_frame()).has_value() == is_answered);
      }
    }
  });
}

}  // namespace
}  // namespace whitewater::net::rpc_test
