// ReplicationWatch: a leader whose followers answer heartbeats and pulses, and acknowledge entries only when the test says so.
#include "replica/replication_watch.hpp"

#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::replica {
namespace {

struct Leader : core::test::SoloEnv {
  Leader() {
    become_leader();
    acknowledge(2);
    acknowledge(3);
  }

  // How long it takes until the leader has to resign. Nothing: it stays for the whole time.
  std::optional<base::Duration> run(base::Duration time) {
    const base::Instant began = now;
    while (now - began < time) {
      tick(timeout / 20);
      for (const auto& [follower, pulse] : pulses) {
        receive(follower, node.term().value, core::HeartbeatResponse{}, status_of(follower));
        sickness.on_message(now, {core::NodeId(follower), node.id(), {}, pulse});
      }
      if (watch.on_tick(now, node, sickness)) return now - began;
    }
    return std::nullopt;
  }

  [[nodiscard]] core::MemberStatus status_of(std::uint64_t follower) const {
    return {status.room_bytes, status.is_store_damaged || follower == damaged_follower};
  }

  base::Duration timeout = core::test::solo_options(1).election_timeout;
  SicknessFsm sickness{core::NodeId(1), timeout / 10, timeout};
  ReplicationWatch watch{timeout};
  std::map<std::uint64_t, core::Pulse> pulses{{2, {}}, {3, {}}};
  core::MemberStatus status;
  std::uint64_t damaged_follower = 0;
};

TEST_CASE(
    "S161: a leader whose entries do not arrive resigns after three election time-outs, and later if they are large") {
  Leader leader;
  const auto [bytes, timeouts] = GENERATE(std::pair(100UL, 3), std::pair(300UL << 10, 5), std::pair(1500UL << 10, 7));
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  leader.propose(std::string(bytes, 'x'));
  leader.persist_all();
  const auto after = leader.run(20 * leader.timeout);
  REQUIRE(after);
  CHECK(*after >= timeouts * leader.timeout);
  CHECK(*after <= timeouts * leader.timeout + leader.timeout / 2);
}

TEST_CASE("S161: followers with less room than the lost entries need do not keep their leader") {
  Leader leader;
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  leader.propose(std::string(10'000, 'x'));
  leader.persist_all();
  leader.status.room_bytes = 4096;
  // After a follower reconnects, the leader does not yet know that this follower has the committed entries.
  for (const std::uint64_t follower : {2, 3}) leader.node.on_peer_connected(core::NodeId(follower));
  CHECK(leader.run(20 * leader.timeout));
  CHECK(leader.node.are_followers_full());
}

TEST_CASE("S161: a follower with a damaged store counts for the next majority although it sends no pulses") {
  Leader leader;
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  leader.pulses.erase(3);
  leader.propose();
  leader.persist_all();
  core::MemberStatus damaged;
  damaged.is_store_damaged = true;
  bool has_to_resign = false;
  for (int step = 0; step < 40 && !has_to_resign; ++step) {
    leader.receive(3, leader.node.term().value, core::HeartbeatResponse{}, damaged);
    has_to_resign = leader.run(leader.timeout / 10).has_value();
  }
  CHECK(has_to_resign);
}

TEST_CASE("S161: a leader resigns if its newest commit has reached only a follower with a damaged store") {
  Leader leader;
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  leader.damaged_follower = 3;
  leader.propose();
  leader.persist_all();
  leader.acknowledge(3);
  leader.pulses[2].lag_ms = 60'000;
  leader.propose();
  leader.persist_all();
  CHECK(leader.run(20 * leader.timeout));
}

TEST_CASE("S161: a leader resigns if a follower that it cannot reach responds to the other follower") {
  Leader leader;
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  leader.pulses.erase(3);
  leader.pulses[2].lag_ms = GENERATE(0, 60'000);  // The newest commit may have reached only the unreachable follower.
  leader.propose();
  leader.persist_all();
  CHECK(leader.run(20 * leader.timeout));
}

TEST_CASE("S162: a leader stays if the only follower with an intact store needs a snapshot") {
  Leader leader;
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  leader.damaged_follower = 3;
  for (int i = 0; i < 5; ++i) leader.propose();
  leader.persist_all();
  leader.acknowledge(3);
  leader.node.on_released(leader.node.committed());
  leader.node.on_peer_connected(core::NodeId(2));
  const core::Index probed(leader.node.progress().at(core::NodeId(2)).next().value - 1);
  leader.receive(2, leader.node.term().value, core::AppendResponse{true, probed, core::Index(1), leader.node.term()});
  REQUIRE(leader.node.progress().at(core::NodeId(2)).state() == core::Progress::State::snapshot);
  leader.pulses[2].lag_ms = 60'000;
  leader.propose();
  leader.persist_all();
  CHECK_FALSE(leader.run(20 * leader.timeout));
}

TEST_CASE("S162: a leader stays while it is idle, while it makes progress, and where no other could do better") {
  Leader leader;
  leader.sickness.on_tick(leader.now, leader.node.configuration(), {});
  SECTION("it is idle") {}
  SECTION("entries arrive, however slowly") {
    for (int i = 0; i < 5; ++i) {
      leader.propose();
      leader.persist_all();
      REQUIRE_FALSE(leader.run(2 * leader.timeout));
      leader.acknowledge(2);
    }
  }
  SECTION("an election would not help") {
    SECTION("the others are no majority") {
      leader.pulses.erase(3);
      leader.pulses[2].late = {core::NodeId(3)};
    }
    SECTION("a disk stands still") { leader.pulses[3].write_age_ms = 60'000; }
    SECTION("all others are far behind") { leader.pulses[2].lag_ms = leader.pulses[3].lag_ms = 60'000; }
    SECTION("their logs are full") { leader.status.room_bytes = 0; }
    SECTION("their stores are damaged") { leader.status.is_store_damaged = true; }
    leader.propose();
    leader.persist_all();
  }
  CHECK_FALSE(leader.run(20 * leader.timeout));
}

}  // namespace
}  // namespace whitewater::replica
