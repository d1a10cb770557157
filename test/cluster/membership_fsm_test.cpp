// MembershipFsm on a leader: which of the processes that say HELLO are proposed as learners.
#include "cluster/membership_fsm.hpp"

#include "catch.hpp"
#include "core/solo_env.hpp"
#include "net/peer/handshake.hpp"

namespace whitewater::cluster {
namespace {

// Member 1 leads members 2 and 3. Process 9 waits to be added.
struct JoinerEnv {
  explicit JoinerEnv(const core::Configuration& configuration = core::test::make_configuration({1, 2, 3}))
      : solo({.id = 1, .configuration = configuration, .hard_state = {}, .log = {}}) {
    solo.become_leader();
    solo.acknowledge(2);
    solo.acknowledge(3);
    peer.name = "newcomer";
    peer.node_id = base::NodeId(9);
    peer.cluster_id = cluster;
    peer.state = founding::MemberState::member;
    peer.advertise = "newcomer:8090";
  }

  void shake_hands(std::uint16_t protocol) { fsm.on_handshake(solo.node, peer.node_id, peer.incarnation, protocol); }
  PeerAction hello(std::uint16_t needed) { return fsm.on_peer_seen(solo.now, solo.node, peer, cluster, needed); }
  bool proposes_join() {
    const auto decision = fsm.on_look(solo.now, solo.node);
    return decision && decision->kind == MembershipEventKind::join;
  }

  base::ClusterId cluster{7};
  core::test::SoloEnv solo;
  AttributeTable attributes{{.id = base::NodeId(1)}, {}};
  MembershipFsm fsm{{}, [](const std::string& address) { return address; }, attributes};
  founding::PeerInfo peer;
};

}  // namespace

TEST_CASE("a process joins only after a handshake has shown that it speaks the protocol that the cluster needs") {
  JoinerEnv env;
  env.hello(row_of(base::Feature::leases).protocol);
  CHECK_FALSE(env.proposes_join());

  env.shake_hands(net::protocol_version_min);
  env.hello(row_of(base::Feature::leases).protocol);
  env.hello(row_of(base::Feature::leases).protocol);
  CHECK_FALSE(env.proposes_join());
  const auto warnings = env.fsm.take_warnings();
  REQUIRE(warnings.size() == 1);
  CHECK(warnings.front().starts_with("newcomer cannot join: it speaks peer protocol 1"));

  env.shake_hands(row_of(base::Feature::leases).protocol);
  env.hello(row_of(base::Feature::leases).protocol);
  CHECK(env.proposes_join());
}

TEST_CASE("a former member and a process of another cluster do not join") {
  JoinerEnv env;
  SECTION("it has committed entries") { env.peer.commit = base::Index(1); }
  SECTION("it names another cluster") { env.peer.cluster_id = base::ClusterId(8); }
  CHECK(env.hello(net::protocol_version_min) == PeerAction::none);
  CHECK_FALSE(env.proposes_join());
}

TEST_CASE("a process at the address of a kept place is offered that place, and does not join under its own id") {
  core::Configuration configuration = core::test::make_configuration({1, 2, 3});
  configuration.learners.push_back({base::NodeId(4), "newcomer:8090"});
  JoinerEnv env(configuration);
  env.attributes.merge({{.id = base::NodeId(4), .peer_urls = {"http://newcomer:8090"}}}, configuration);
  CHECK(env.hello(net::protocol_version_min) == PeerAction::none);
  env.shake_hands(rpc::assign.protocol);
  CHECK(env.hello(net::protocol_version_min) == PeerAction::offer_place);
  CHECK_FALSE(env.proposes_join());
}

TEST_CASE("a member counts as leaving from its good-bye until a later run of it is heard") {
  JoinerEnv env;
  const base::NodeId leaver(2);
  env.fsm.on_departures(env.solo.now, env.solo.node, {{leaver, base::Incarnation(1)}});
  CHECK(env.fsm.leaving() == std::set{leaver});
  CHECK(env.fsm.stopped_for(env.solo.now + base::seconds(3), leaver) == base::Duration(base::seconds(3)));

  env.fsm.on_handshake(env.solo.node, leaver, base::Incarnation(2), net::protocol_version_max);
  CHECK_FALSE(env.proposes_join());
  CHECK(env.fsm.leaving().empty());
  CHECK_FALSE(env.fsm.stopped_for(env.solo.now, leaver).has_value());
}

TEST_CASE("S210: a member that has restarted ignores the good-bye of its earlier run") {
  JoinerEnv env;
  const base::NodeId self = env.solo.node.id();
  const base::NodeId leaver(2);
  env.fsm.on_departures(env.solo.now, env.solo.node, {{leaver, base::Incarnation(1)}, {self, base::Incarnation(1)}});
  CHECK(env.fsm.leaving() == std::set{leaver});

  env.fsm.on_own_departure(env.solo.now, {self, base::Incarnation(2)});
  CHECK(env.fsm.leaving() == std::set{self, leaver});
}

}  // namespace whitewater::cluster
