// The lessor beside a store of its own: time passes in steps, and what it asks for is applied or lost.
#include "replica/lessor.hpp"

#include <algorithm>
#include <functional>
#include <optional>

#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "kv/memory_backend.hpp"

namespace whitewater::replica {
namespace {

using base::milliseconds;
using base::seconds;

constexpr base::Duration step = milliseconds(25);

struct Leases {
  Leases() {
    apply(kv::RaiseLevel{kv::level_leases});
    pass(2 * step);  // it leads from now on
  }

  kv::CommandResponse apply(const kv::Command& command) {
    auto response = store->apply(store->applied_index().next(), kv::encode_command(command));
    const auto changes = store->take_lease_changes();
    lessor.on_changes(store->leases(), changes);
    return response;
  }
  void grant(kv::LeaseId id, std::int64_t ttl_seconds) { apply(kv::GrantLease{id, ttl_seconds}); }
  void renew(kv::LeaseId id) { apply(kv::RenewLeases{{id}}); }
  void pass(base::Duration duration) {
    for (const base::Instant end = now + duration; now < end;) {
      now = now + step;
      raft.applied = store->applied_index();
      lessor.on_time(now, raft);
      lessor.on_changes(store->leases(), {});
      for (const kv::Command& command : lessor.take_commands(store->leases())) {
        if (std::holds_alternative<kv::RevokeLease>(command)) ++revokes;
        if (const auto* taken = std::get_if<kv::CheckpointLeases>(&command)) checkpoints += taken->leases.size();
        if (!are_lost) apply(command);
      }
    }
  }
  std::int64_t remaining_seconds(kv::LeaseId id) const { return lessor.remaining_seconds(store->leases(), id); }
  bool is_there(kv::LeaseId id) const { return store->leases().find(id) != nullptr; }
  // How long until it ends; nothing if it does not within `limit`.
  std::optional<base::Duration> end_of(kv::LeaseId id, base::Duration limit = seconds(100)) {
    const base::Instant begin = now;
    while (is_there(id) && now - begin < limit) pass(step);
    return is_there(id) ? std::nullopt : std::optional(now - begin);
  }
  void win_election(base::Duration without_leader = {}) {
    raft.has_leader = raft.is_leader = false;
    pass(without_leader);
    raft.term = raft.term.next();
    raft.has_leader = raft.is_leader = true;
  }
  void check_end(kv::LeaseId id, base::Duration expected) {
    const auto end = end_of(id, expected + seconds(1));
    REQUIRE(end);
    CHECK(*end >= expected);
    CHECK(*end <= expected + 4 * step);
  }
  // Another process on the same store.
  void restart() {
    lessor = Lessor({}, now);
    lessor.begin(store->leases());
  }

  base::Instant now{seconds(50)};
  std::unique_ptr<kv::Store> store = std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>());
  Lessor lessor{{}, now};
  RaftState raft{.term = core::Term(1), .has_leader = true, .is_leader = true};
  bool are_lost = false;
  std::size_t revokes = 0;
  std::size_t checkpoints = 0;
};

TEST_CASE("S56: a lease that is not renewed ends after its time and a tenth of it") {
  Leases leases;
  leases.grant(1, 10);
  const auto end = leases.end_of(1);
  REQUIRE(end);
  CHECK(*end >= seconds(11));
  CHECK(*end <= seconds(11) + 4 * step);
}

TEST_CASE("S56: a long lease gets a margin of one second and a thousandth of its time") {
  Leases leases;
  leases.grant(1, 3000);
  leases.check_end(1, seconds(3004));
}

TEST_CASE("a lease that is renewed in time does not end") {
  Leases leases;
  leases.grant(1, 3);
  for (int i = 0; i < 50; ++i) {
    leases.pass(seconds(3));
    REQUIRE(leases.is_there(1));
    leases.renew(1);
  }
  CHECK(leases.end_of(1));
}

TEST_CASE("S56: a follower ends no lease") {
  Leases leases;
  leases.raft.is_leader = false;
  leases.grant(1, 2);
  leases.pass(seconds(60));
  CHECK(leases.revokes == 0);
}

TEST_CASE("S56: a new leader goes on with what it counted as a follower, and adds an election time-out") {
  Leases leases;
  leases.raft.is_leader = false;
  leases.grant(1, 10);
  leases.pass(seconds(9));
  leases.win_election();
  const auto end = leases.end_of(1);
  REQUIRE(end);
  CHECK(*end >= seconds(3));
  CHECK(*end <= seconds(3) + 4 * step);
}

TEST_CASE("S56: a renewal between the leader's decision and its command keeps the lease") {
  Leases leases;
  leases.grant(1, 2);
  leases.are_lost = true;
  leases.pass(milliseconds(2300));
  // The mark that the leader has asked for arrives, then a renewal, then the revoke that follows from the mark.
  leases.apply(kv::MarkLeases{{1}});
  const std::uint64_t mark = leases.store->leases().find(1)->lease.mark;
  leases.renew(1);
  leases.apply(kv::RevokeLease{1, mark});
  CHECK(leases.is_there(1));
  leases.are_lost = false;
  leases.pass(seconds(2));
  CHECK(leases.is_there(1));
  CHECK(leases.end_of(1, seconds(1)));
}

TEST_CASE("a command that was lost is asked for again") {
  Leases leases;
  leases.grant(1, 2);
  leases.are_lost = true;
  leases.pass(seconds(3));
  leases.are_lost = false;
  const auto end = leases.end_of(1);
  REQUIRE(end);
  CHECK(*end <= seconds(3));
}

TEST_CASE("S56: a gap in the clock lengthens leases") {
  Leases leases;
  leases.grant(1, 10);
  leases.pass(seconds(5));
  leases.now = leases.now + seconds(3600);
  leases.pass(step);
  CHECK(leases.is_there(1));
  const auto end = leases.end_of(1);
  REQUIRE(end);
  CHECK(*end >= seconds(5));
  CHECK(*end >= seconds(6));
  CHECK(*end <= seconds(6) + 4 * step);
}

TEST_CASE("S56: after an outage a lease has its whole TTL and an election time-out") {
  Leases leases;
  leases.raft.is_leader = GENERATE(true, false);
  leases.grant(1, 10);
  leases.pass(seconds(9));
  leases.win_election(seconds(GENERATE(1, 60)));
  leases.pass(seconds(1));
  CHECK(leases.remaining_seconds(1) == 9);
  leases.check_end(1, seconds(11));
}

TEST_CASE("a holder that renews survives any number of outages") {
  Leases leases;
  leases.grant(1, 10);
  for (int i = 0; i < 10; ++i) {
    leases.pass(seconds(9));
    leases.win_election(seconds(20));
    leases.pass(seconds(11));
    REQUIRE(leases.is_there(1));
    leases.renew(1);
  }
  leases.check_end(1, seconds(11));
}

TEST_CASE("S56: a member that was frozen through an outage gives the whole TTL") {
  Leases leases;
  leases.grant(1, 10);
  leases.pass(seconds(8));
  leases.now = leases.now + seconds(60);
  leases.pass(milliseconds(1500));  // it still believes in the old term
  leases.win_election();
  leases.check_end(1, seconds(12));
}

TEST_CASE("a follower that alone was cut off has seen no outage") {
  Leases leases;
  leases.grant(1, 10);
  leases.raft.is_leader = leases.raft.has_leader = false;
  leases.pass(seconds(2));
  leases.raft.has_leader = true;
  leases.pass(seconds(9));
  leases.win_election();
  leases.check_end(1, seconds(3));
}

TEST_CASE("a mark and a checkpoint from before an outage take nothing from the time after it") {
  Leases leases;
  leases.grant(1, 10);
  leases.pass(seconds(8));
  leases.win_election(seconds(20));
  leases.pass(step);
  leases.apply(kv::MarkLeases{{1}});
  leases.apply(kv::CheckpointLeases{{kv::Lease{1, 0, 1, leases.store->leases().find(1)->lease.mark}}});
  leases.pass(step);
  CHECK(leases.store->leases().find(1)->lease.remaining_seconds == 10);
  leases.check_end(1, seconds(12) - step);
}

TEST_CASE("S56: a member that restarts in an outage counts from the election") {
  Leases leases;
  leases.grant(1, 400);
  leases.pass(seconds(350));
  leases.grant(2, 10);
  leases.restart();
  leases.win_election(seconds(200));
  leases.pass(step);
  CHECK(leases.remaining_seconds(1) == 100);
  leases.check_end(2, seconds(12));
}

TEST_CASE("S56: time does not count while renewals cannot be applied") {
  Leases leases;
  leases.grant(1, 10);
  leases.pass(seconds(5));
  SECTION("the leader hears no majority") { leases.raft.has_leader = false; }
  SECTION("one entry takes long") { leases.raft.has_unapplied = true; }
  SECTION("the log is full") { leases.lessor.set_refuses_renewals(true); }
  leases.pass(seconds(60));
  leases.raft.has_leader = true;
  leases.raft.has_unapplied = false;
  leases.lessor.set_refuses_renewals(false);
  leases.pass(seconds(5));
  CHECK(leases.is_there(1));
  CHECK(leases.end_of(1, seconds(2)));
}

TEST_CASE("time counts in a busy member that always has entries to apply") {
  Leases leases;
  leases.grant(1, 2);
  leases.raft.has_unapplied = true;
  for (int i = 0; i < 23; ++i) {
    leases.renew(2);
    leases.pass(milliseconds(100));
  }
  CHECK_FALSE(leases.is_there(1));
}

TEST_CASE("S56: an abandoned lease ends under repeated elections") {
  const bool are_outages = GENERATE(false, true);
  Leases leases;
  leases.grant(1, 10);
  int leaders = 0;
  for (; leaders < 100 && leases.is_there(1); ++leaders) {
    leases.win_election(are_outages ? seconds(5) : milliseconds(100));
    leases.pass(seconds(1));
  }
  CHECK(leaders <= (are_outages ? 38 : 13));
}

TEST_CASE("one call handles a bounded part of the leases that are due") {
  Leases leases;
  for (kv::LeaseId id = 1; id <= 5000; ++id) leases.grant(id, 2);
  leases.pass(milliseconds(2200));
  const auto is_marked = [](const auto& lease) { return lease.second.lease.mark != 0; };
  CHECK(std::ranges::count_if(leases.store->leases().all(), is_marked) == 2000);
}

TEST_CASE("the leases of a large snapshot are listed, renewed and revoked while they are entered, and all end") {
  Leases leases;
  for (kv::LeaseId id = -1; id >= -9000; --id) leases.grant(id, 10);
  leases.pass(seconds(5));
  leases.lessor.begin(leases.store->leases());
  CHECK(leases.lessor.by_expiry(leases.store->leases()).size() == 9000);
  CHECK(leases.remaining_seconds(-1) == 10);
  leases.pass(step);
  leases.renew(-2);
  leases.apply(kv::RevokeLease{-3, 0});
  leases.pass(seconds(10));
  CHECK(leases.store->leases().all().size() == 8999);
  CHECK(leases.lessor.by_expiry(leases.store->leases()).back() == -2);
  leases.pass(seconds(11));
  CHECK(leases.store->leases().all().empty());
}

TEST_CASE("after a restart a lease counts anew") {
  Leases leases;
  leases.grant(1, 10);
  leases.pass(seconds(9));
  leases.restart();
  leases.pass(seconds(10));
  CHECK(leases.is_there(1));
  CHECK(leases.end_of(1, seconds(3)));
}

TEST_CASE("checkpoints bound what a restart gives back") {
  Leases leases;
  leases.grant(1, 1000);
  leases.grant(2, 100);
  leases.pass(seconds(650));
  CHECK(leases.checkpoints == 2);
  CHECK(leases.store->leases().find(1)->lease.remaining_seconds == 400);
  leases.restart();
  CHECK(leases.remaining_seconds(1) == 400);
  const auto end = leases.end_of(1, seconds(1000));
  REQUIRE(end);
  CHECK(*end >= seconds(400));
  CHECK(*end <= seconds(400 + 100 + 2));
}

TEST_CASE("a member that has restarted takes a checkpoint of a leader that has counted for longer") {
  Leases leases;
  leases.grant(1, 1000);
  leases.raft.is_leader = false;
  leases.restart();
  leases.apply(kv::MarkLeases{{1}});
  const std::uint64_t mark = leases.store->leases().find(1)->lease.mark;
  leases.apply(kv::CheckpointLeases{{kv::Lease{1, 0, 300, mark}}});
  CHECK(leases.remaining_seconds(1) == 300);
}

TEST_CASE("a lease that is renewed is not checkpointed") {
  Leases leases;
  leases.grant(1, 600);
  for (int i = 0; i < 10; ++i) {
    leases.pass(seconds(200));
    leases.renew(1);
  }
  CHECK(leases.checkpoints == 0);
}

TEST_CASE("S56: when many leases expire at once, a thousand a second are ended") {
  Leases leases;
  constexpr kv::LeaseId count = 5000;
  for (kv::LeaseId id = 1; id <= count; ++id) leases.grant(id, 2);
  leases.pass(milliseconds(2200));
  const std::size_t before = leases.revokes;
  leases.pass(seconds(1));
  CHECK(leases.revokes - before >= 900);
  CHECK(leases.revokes - before <= 1100);
  leases.pass(seconds(5));
  CHECK(leases.store->leases().all().empty());
  CHECK(leases.revokes == count);
}

TEST_CASE("the longest time that etcd grants can be counted") {
  Leases leases;
  leases.grant(1, 9'000'000'000);
  leases.grant(2, 5);
  leases.pass(seconds(4));
  CHECK(leases.remaining_seconds(1) == 9'000'000'000 - 4);
  CHECK(leases.lessor.by_expiry(leases.store->leases()) == std::vector<kv::LeaseId>{2, 1});
  CHECK(leases.remaining_seconds(3) == 0);
}

TEST_CASE("S125: a lease that may not end stays, and is inherited until this member sees a renewal") {
  Leases s;
  s.grant(1, 2);
  s.restart();
  bool may_end = false;
  std::optional<bool> was_inherited;
  s.lessor.set_may_end([&](kv::LeaseId, bool is_inherited) {
    was_inherited = is_inherited;
    return may_end;
  });
  CHECK(!s.end_of(1, seconds(30)));
  CHECK(was_inherited == true);
  s.renew(1);
  CHECK(!s.end_of(1, seconds(30)));
  CHECK(was_inherited == false);
  may_end = true;
  CHECK(s.end_of(1, seconds(1)));
}

}  // namespace
}  // namespace whitewater::replica
