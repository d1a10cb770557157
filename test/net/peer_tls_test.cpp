// Connections between members with and without credentials: when plain text is used, and when it is refused.
#include "catch.hpp"
#include "net/member_tls.hpp"
#include "net/peer_fixture.hpp"

namespace whitewater::net {
namespace {

struct SecretGate final : PeerGate {
  SharedContext tls() const override { return context; }
  bool may_dial_plain() const override { return !is_closed; }
  bool accepts_plain() const override { return !is_closed; }
  Closure closure() const override { return {is_closed, base::Index(5)}; }
  void on_distrust(const std::string&, const std::string& cause) override { distrust = cause; }

  SharedContext context = make_member_tls({.secrets = std::string(32, 's')}).context;
  bool is_closed = false;
  std::string distrust;
};

TEST_CASE("S69: a closed member neither dials nor accepts plain text, and notes nothing of such a peer") {
  fixture::run_on_reactor([](Executor executor) -> Awaitable<void> {
    SecretGate gate;
    PeerAcceptorOptions accepting;
    accepting.gate = &gate;
    ListenerOptions listening;
    listening.member_tls = [&] { return gate.tls(); };
    fixture::Receiver guarded(executor, samples::identity(22), accepting, listening);
    fixture::Receiver plain(executor, samples::identity(22));
    const Hello hello = make_hello(samples::identity(11), Channel::raft, base::NodeId(22));
    const auto dial = [&](const fixture::Receiver& to, PeerGate* own) {
      return dial_any({to.endpoint()}, hello, base::seconds(5), own);
    };
    CHECK((co_await dial(plain, &gate)).has_value());
    const auto early = co_await dial(guarded, plain_gate());
    CHECK(early.has_value());

    gate.is_closed = true;
    guarded.acceptor.close_plain_sessions();
    CHECK(co_await fixture::eventually([&] { return guarded.acceptor.session_count() == 0; }));
    CHECK((co_await dial(plain, &gate)).error() == base::Errc::not_trusted);
    CHECK(plain.handler.hellos.size() == 1);
    CHECK(gate.distrust == "it has neither a secret nor a certificate of members, or this port is not for members");
    CHECK((co_await dial(guarded, plain_gate())).error() == base::Errc::not_trusted);
    CHECK(guarded.handler.hellos.size() == 1);
    CHECK(guarded.handler.refused.empty());

    const auto proved = co_await dial(guarded, &gate);
    CHECK(proved.value().peer.closure == gate.closure());
    CHECK(guarded.handler.hellos.back().closure == gate.closure());
    // Many records in both directions, which no read and no write takes at once.
    std::string question;
    for (int i = 0; question.size() < 200'000; ++i) question += std::to_string(i);
    const auto answer = co_await fixture::exchange(guarded.endpoint(), hello, question, base::seconds(5), &gate);
    CHECK(answer.value().ends_with(question));
    co_await guarded.stop();
    co_await plain.stop();
  });
}

TEST_CASE("S123: no call uses a connection from before the credentials changed or the cluster was closed") {
  fixture::run_on_reactor([](Executor executor) -> Awaitable<void> {
    SecretGate gate;
    fixture::Receiver plain(executor, samples::identity(22));
    fixture::Caller caller(samples::identity(11), {plain.endpoint()});
    caller.own_gate = &gate;
    const auto call = [&] { return caller.client.call(rpc::lease, {base::NodeId(22), "peer"}, "x"); };
    CHECK((co_await call()).has_value());
    gate.context = SecretGate().context;
    CHECK((co_await call()).has_value());
    CHECK(caller.dial_count == 2);
    gate.is_closed = true;
    CHECK((co_await call()).error() == base::Errc::not_trusted);
    CHECK(plain.handler.call_count == 2);
    co_await plain.stop();
  });
}

}  // namespace
}  // namespace whitewater::net
