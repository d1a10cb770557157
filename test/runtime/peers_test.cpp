// Which members a member has links to, and where it dials them when DNS answers late or wrongly.
#include "runtime/peers.hpp"

#include "discovery/dns_responder.hpp"
#include "discovery/static_source.hpp"
#include "net/peer_fixture.hpp"

using namespace whitewater;
using namespace whitewater::runtime;
using net::Awaitable;
using net::Executor;
using net::fixture::eventually;
using net::fixture::Receiver;
using net::fixture::run_on_reactor;
using net::samples::identity;

namespace {

constexpr auto host = "whitewater-1.whitewater-headless.default.svc.cluster.local";

discovery::ResolverOptions resolver(const discovery::DnsResponder& dns) {
  discovery::ResolverOptions options;
  options.servers = {dns.server()};
  return options;
}

// The links of member 11, which asks a DNS server of its own.
struct Fixture {
  explicit Fixture(Executor executor)
      : dns(executor),
        source(executor, {}, resolver(dns)),
        refresher(executor, source, {}, base::Rng(1), sink),
        peers(
            executor, source, refresher, [] { return identity(11); }, base::Rng(2), sink),
        tasks(executor) {
    tasks.spawn(dns.run());
    tasks.spawn(peers.run());
  }
  Awaitable<void> stop() {
    tasks.cancel();
    co_await tasks.join();
  }
  Awaitable<bool> connected(base::NodeId peer) {
    co_return co_await eventually([this, peer] { return peers.is_connected(peer); });
  }

  base::NullLogSink sink;
  discovery::DnsResponder dns;
  discovery::StaticSource source;
  discovery::PeerRefresher refresher;
  Peers peers;
  net::TaskGroup tasks;
};

// What the acceptor tells of a member that has connected from 127.0.0.1.
net::PeerInfo hello_of(const Receiver& receiver, const std::string& advertised_host) {
  net::PeerInfo peer;
  peer.channel = net::Channel::raft;
  peer.node = receiver.handler.self.node;
  peer.incarnation = receiver.handler.self.incarnation;
  peer.address = advertised_host + ":" + std::to_string(receiver.endpoint().port());
  peer.source = "127.0.0.1";
  return peer;
}

core::Configuration configuration_with(const net::PeerInfo& peer) {
  core::Configuration configuration;
  configuration.voters = {{base::NodeId(11), "self:8090"}, {peer.node, peer.address}};
  return configuration;
}

}  // namespace

TEST_CASE("a member whose name is denied is dialled where its own connection came from") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    Receiver receiver(executor, identity(22));
    const auto peer = hello_of(receiver, host);
    fixture.peers.set_configuration(configuration_with(peer));
    CHECK(co_await eventually([&] { return !fixture.dns.asked.empty(); }));
    CHECK(!fixture.peers.is_connected(peer.node));
    fixture.peers.note_source(peer);
    CHECK(co_await fixture.connected(peer.node));
    co_await fixture.stop();
    co_await receiver.stop();
  });
}

TEST_CASE("a member whose name leads to its old address, now another's, is dialled where it came from") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    fixture.dns.add(host, "127.0.0.2");  // no member listens there
    Receiver receiver(executor, identity(22));
    const auto peer = hello_of(receiver, host);
    fixture.peers.set_configuration(configuration_with(peer));
    fixture.peers.note_source(peer);
    CHECK(co_await fixture.connected(peer.node));
    co_await fixture.stop();
    co_await receiver.stop();
  });
}

// A source that is wrong, behind a translated address say, costs one dial.
TEST_CASE("a source that leads to another member is passed over for the name") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    Receiver receiver(executor, identity(22));
    fixture.dns.add(host, "127.0.0.1");
    auto peer = hello_of(receiver, host);
    peer.source = "127.0.0.2";
    fixture.peers.set_configuration(configuration_with(peer));
    fixture.peers.note_source(peer);
    CHECK(co_await fixture.connected(peer.node));
    co_await fixture.stop();
    co_await receiver.stop();
  });
}

TEST_CASE("a process that no configuration names is answered while it is connected, and no longer") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    Receiver receiver(executor, identity(22));
    const auto peer = hello_of(receiver, "127.0.0.1");
    const auto begin = net::now();
    fixture.peers.answer(peer.node, peer.address);
    CHECK(co_await fixture.connected(peer.node));
    fixture.peers.close_left_links(begin + 2 * left_link_keep, {peer.node});
    fixture.peers.close_left_links(begin + 2 * left_link_keep + left_link_keep / 2, {});
    CHECK(fixture.peers.is_connected(peer.node));
    fixture.peers.close_left_links(begin + 3 * left_link_keep, {});
    CHECK(fixture.peers.traffic().empty());
    CHECK(co_await eventually([&] { return receiver.acceptor.session_count() == 0; }));
    co_await fixture.stop();
    co_await receiver.stop();
  });
}

TEST_CASE("a member whose address another one has taken is dialled until it is removed, and no longer") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    Receiver successor(executor, identity(33));
    auto peer = hello_of(successor, "127.0.0.1");
    peer.node = base::NodeId(22);
    bool is_refused = false;
    fixture.peers.on_no_handshake_call([&](base::NodeId) { is_refused = true; });
    fixture.peers.set_configuration(configuration_with(peer));
    CHECK(co_await eventually([&] { return is_refused; }));
    fixture.peers.close_left_links(net::now(), {});
    CHECK(fixture.peers.traffic().contains(peer.node));

    fixture.peers.set_configuration(configuration_with(hello_of(successor, "127.0.0.1")));
    // A process that is still connected has yet to learn of its removal.
    fixture.peers.close_left_links(net::now(), {peer.node});
    CHECK(fixture.peers.traffic().contains(peer.node));
    fixture.peers.close_left_links(net::now(), {});
    CHECK(!fixture.peers.traffic().contains(peer.node));
    co_await fixture.stop();
    co_await successor.stop();
  });
}

TEST_CASE("strangers that say hello do not fill the address book") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    for (std::uint64_t i = 0; i < announced_max; ++i) {
      fixture.peers.note_address(base::NodeId(1000 + i), "stranger:8090", base::Incarnation(1));
    }
    fixture.peers.note_address(base::NodeId(22), "moved:8090", base::Incarnation(1));
    CHECK(fixture.peers.address_of({base::NodeId(22), "old:8090"}) == "moved:8090");
    co_await fixture.stop();
  });
}
