// MemberFsm alone: what follows from the log's space, a silent disk, a full volume and a clock that has jumped. The
// simulator, which runs the same code, tests the rest.
#include "replica/member_fsm.hpp"

#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "kv/standby_steps.hpp"
#include "replica/log_start.hpp"
#include "replica/replica_env.hpp"

namespace whitewater::replica {
namespace {

constexpr LogStatus roomy_log{4, 4, 64, false, {}};
constexpr VolumeStatus roomy_volume{1UL << 40, 64UL << 20};

// A member that is its own majority, on a disk that is always done.
struct Solo {
  explicit Solo(std::uint64_t quota_bytes = 0, AutoCompactorOptions auto_compaction = {},
                std::uint64_t index_bytes_max = UINT64_MAX)
      : fsm({.replica = options(),
             .disk_stall_limit = base::seconds(5),
             .quota_bytes = quota_bytes,
             .auto_compaction = auto_compaction,
             .index_bytes_max = index_bytes_max},
            test::founded(1, base::Instant{base::seconds(100)}), store()) {
    while (!fsm.replica().is_leader()) pass(base::milliseconds(100));
  }
  static ReplicaOptions options() {
    ReplicaOptions options;
    options.node.id = core::NodeId(1);
    options.incarnation = base::Incarnation(1);
    return options;
  }
  std::unique_ptr<kv::Store> store() {
    auto memory = std::make_unique<kv::MemoryBackend>();
    backend = memory.get();
    return std::make_unique<kv::Store>(std::move(memory));
  }
  void pass(base::Duration duration, const LogStatus& log = roomy_log) {
    now = now + duration;
    fsm.on_tick(now, log);
    settle();
  }
  void settle() {
    bool has_changed = true;
    while (has_changed) {
      const MemberEffects effects = fsm.take_effects(false);
      has_changed = !effects.empty() || !effects.notices.empty() || fsm.has_more();
      if (effects.persist) fsm.replica().on_persisted(now, effects.persist->token);
      for (const base::LogLine& notice : effects.notices) told += notice.message + "\n";
      answered += effects.proposals.size();
      if (effects.revision) revision = *effects.revision;
    }
  }
  void put(std::string value = {}) {
    kv::PutRequest put;
    put.key = "k";
    put.value = std::move(value);
    propose(put);
  }
  void propose(const kv::Command& command) { propose_bytes(kv::encode_command(command)); }
  void propose_bytes(std::string command) {
    REQUIRE(fsm.replica().on_propose(now, now, base::SharedBytes(std::move(command))).has_value());
    settle();
  }
  std::string take_told() { return std::exchange(told, {}); }

  base::Instant now{base::seconds(100)};
  kv::MemoryBackend* backend = nullptr;
  std::string told;
  kv::Revision revision = 0;
  std::size_t answered = 0;  // proposals
  MemberFsm fsm;
};

TEST_CASE("S71: a follower has not caught up before it has applied an entry of its leader's term") {
  const base::Instant now{base::seconds(100)};
  MemberFsm fsm({.replica = Solo::options()}, test::founded(3, now),
                std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>()));
  const core::Term term(5);
  const auto take = [&](std::vector<core::Entry> entries) {
    const core::EntryId last = fsm.replica().node().last_entry();
    core::AppendRequest append;
    append.prev_index = last.index;
    append.prev_term = last.term;
    append.commit = last.index + entries.size();
    append.entries = std::move(entries);
    fsm.replica().on_message(now, {core::NodeId(2), core::NodeId(1), term, std::move(append)});
    for (int step = 0; step < 5; ++step) {
      if (const auto persist = fsm.take_effects(false).persist) fsm.replica().on_persisted(now, persist->token);
      fsm.on_tick(now, roomy_log);
    }
  };
  take({});
  CHECK_FALSE(fsm.catch_up().has_caught_up());
  take({{term, fsm.replica().node().last_entry().index.next(), core::EntryType::noop, {}, {}}});
  CHECK(fsm.catch_up().has_caught_up());
}

// Its ticks follow the leader's heartbeats. Pulses at those ticks would always meet a throttled leader while it runs.
TEST_CASE("S145: a follower at rest sends calm rounds of pulses, however far apart its ticks are") {
  base::Instant now{base::seconds(100)};
  const ReplicaOptions options = Solo::options();
  MemberFsm fsm({.replica = options}, test::founded(3, now),
                std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>()));
  std::uint64_t rounds = 0;
  for (int tick = 0; tick < 50; ++tick) {
    now = now + options.node.heartbeat_interval + base::milliseconds(1);
    fsm.on_message(now, {core::NodeId(2), core::NodeId(1), core::Term(5), core::Heartbeat{}});
    fsm.on_tick(now, roomy_log, {.takes_pulses = true});
    const MemberEffects effects = fsm.take_effects(false);
    if (effects.persist) fsm.replica().on_persisted(now, effects.persist->token);
    for (const core::Message& message : effects.send) {
      const auto* pulse = std::get_if<core::Pulse>(&message.body);
      if (pulse == nullptr) continue;
      rounds = pulse->round;
      CHECK(pulse->leader == core::NodeId(2));
      fsm.on_message(now, {message.to, message.from, {}, core::PulseAnswer{pulse->round}});
    }
  }
  CHECK(rounds == 10);
}

TEST_CASE("followers are waited for until half of the log's budget is in use, and nobody at three quarters") {
  CHECK(pressure_of({40, 9, 64, false, {}}) == LogPressure::low);
  CHECK(pressure_of({40, 8, 64, false, {}}) == LogPressure::high);
  CHECK(pressure_of({47, 0, 64, false, {}}) == LogPressure::high);
  CHECK(pressure_of({48, 0, 64, false, {}}) == LogPressure::critical);
}

TEST_CASE("a full log is critical only when it cannot grow any more") {
  CHECK(pressure_of({2, 0, 64, true, {}}) == LogPressure::low);
  CHECK(pressure_of({4, 2, 4, true, {}}) == LogPressure::critical);
}

TEST_CASE("a disk that does not answer is reported once, and so is its return") {
  Solo solo;
  (void)solo.take_told();
  LogStatus log = roomy_log;
  log.oldest_write_age = base::seconds(5);
  solo.pass(base::milliseconds(10), log);
  CHECK(solo.take_told().empty());
  log.oldest_write_age = base::milliseconds(5001);
  solo.pass(base::milliseconds(10), log);
  CHECK(solo.take_told() == "the disk does not answer: not ready, and leadership goes to another member\n");
  solo.pass(base::milliseconds(10), log);
  CHECK(solo.take_told().empty());
  CHECK(solo.fsm.counters().disk_stalls == 1);
  solo.pass(base::milliseconds(10));
  CHECK(solo.take_told() == "the disk answers again\n");
}

TEST_CASE("a leader that did not run for a while answers no read, whichever input comes first") {
  test::ReplicaEnv env;
  env.become_leader();
  REQUIRE(env.replica->is_leader());
  env.now = env.now + base::seconds(60);
  const auto before = env.replica->stalls().stalls;
  (void)env.read();
  CHECK(env.replica->stalls().stalls == before + 1);
  CHECK(env.replica->stalls().last_gap >= base::seconds(59));
  CHECK(env.take().find("read 1 ok") == std::string::npos);
}

TEST_CASE("a leader that did not run for a while trusts no lease from before, though its clock says that it lasts") {
  test::EnvOptions options;
  options.tweak = [](ReplicaOptions& replica) { replica.node.lease_reads = true; };
  test::ReplicaEnv env(options);
  env.become_leader();
  env.advance(base::milliseconds(100));
  (void)env.take();
  for (const core::Message& message : std::vector(env.sent)) {
    const auto* heartbeat = std::get_if<core::Heartbeat>(&message.body);
    if (heartbeat != nullptr) env.receive(message.to.value, 2, core::HeartbeatResponse{heartbeat->read_round});
  }
  REQUIRE(env.replica->node().holds_lease(env.now));
  env.now = env.now + base::milliseconds(600);
  REQUIRE(env.replica->node().holds_lease(env.now));
  (void)env.read();
  CHECK_FALSE(env.replica->node().holds_lease(env.now));
}

TEST_CASE("the operator hears of a stall with its length") {
  Solo solo;
  (void)solo.take_told();
  solo.pass(base::seconds(30));
  CHECK(solo.take_told().starts_with("the process did not run for a while: "));
}

TEST_CASE("what the store has written down is released from the log, once") {
  Solo solo;
  for (int i = 0; i < 5; ++i) solo.put();
  solo.pass(base::milliseconds(100));
  solo.fsm.replica().store().flush_async();
  const auto upto = solo.fsm.keep_house(roomy_log, roomy_volume);
  REQUIRE(upto);
  CHECK(*upto == solo.fsm.replica().store().durable_applied_index().prev());
  CHECK_FALSE(solo.fsm.keep_house(roomy_log, roomy_volume));
}

TEST_CASE("a long log has the store written down, unless the volume has no room for that") {
  constexpr LogStatus long_log{8, 4, 64, false, {}};
  Solo solo;
  solo.put();
  const core::Index before = solo.fsm.replica().store().durable_applied_index();
  (void)solo.fsm.keep_house({8, 5, 64, false, {}}, roomy_volume);
  CHECK(solo.fsm.replica().store().durable_applied_index() == before);
  (void)solo.fsm.keep_house(long_log, {(16UL << 20) - 1, 0});
  CHECK(solo.fsm.replica().store().durable_applied_index() == before);
  (void)solo.fsm.keep_house(long_log, roomy_volume);
  CHECK(solo.fsm.replica().store().durable_applied_index() > before);
}

TEST_CASE("a volume below its reserve is full until it has that much again") {
  Solo solo;
  (void)solo.take_told();
  (void)solo.fsm.keep_house(roomy_log, {(64UL << 20) - 1, 64UL << 20});
  solo.settle();
  CHECK(solo.fsm.is_volume_full());
  CHECK(solo.take_told() == "the volume is almost full: writes that need space are refused, reads and deletes go on\n");
  (void)solo.fsm.keep_house(roomy_log, {64UL << 20, 64UL << 20});
  solo.settle();
  CHECK_FALSE(solo.fsm.is_volume_full());
  CHECK(solo.take_told() == "the volume has space again\n");
}

TEST_CASE("0013: a store at its quota says so until a compaction has freed what was deleted") {
  Solo solo(10'000);
  CHECK(solo.fsm.quota_bytes() == 10'000);
  (void)solo.take_told();
  const auto keep_house = [&] {
    (void)solo.fsm.keep_house(roomy_log, roomy_volume);
    solo.settle();
  };
  for (int i = 0; i < 9; ++i) solo.put(std::string(1000, 'v'));
  keep_house();
  CHECK_FALSE(solo.fsm.is_quota_used_up());
  solo.put(std::string(1000, 'v'));
  CHECK(solo.fsm.is_quota_used_up());
  keep_house();
  keep_house();
  CHECK(solo.take_told() ==
        "the store has used up its quota: writes that need space are refused, reads, deletes and compactions go on\n");
  solo.propose(kv::DeleteRangeRequest{.key = "k", .range_end = {}});
  CHECK(solo.fsm.is_quota_used_up());  // the history is still there
  solo.propose(kv::CompactionRequest{.revision = solo.revision, .physical = false});
  while (solo.fsm.compact_some(solo.fsm.replica().now(), false)) {
  }
  CHECK_FALSE(solo.fsm.is_quota_used_up());
  keep_house();
  CHECK(solo.take_told() == "the store is below its quota again\n");
  CHECK_FALSE(solo.fsm.is_volume_full());
}

TEST_CASE("0013: keys that come and go end in a warning, then fill the index, and a compaction empties it") {
  Solo solo(0, {}, 5000);
  (void)solo.take_told();
  std::string warned;
  for (int i = 0; i < 200 && !solo.fsm.is_index_full(); ++i) {
    warned += solo.take_told();
    solo.propose(kv::PutRequest{std::to_string(i), ""});
    (void)solo.fsm.keep_house(roomy_log, roomy_volume);
    solo.propose(kv::DeleteRangeRequest{std::to_string(i), ""});
  }
  CHECK(solo.fsm.is_index_full());
  CHECK(
      warned ==
      "the index of the keys will soon have used up its memory: compact the history, or give the members more memory\n");
  CHECK_THAT(solo.take_told(), contains_text("writes that need space are refused"));
  solo.propose(kv::CompactionRequest{.revision = solo.revision, .physical = false});
  while (solo.fsm.compact_some(solo.fsm.replica().now(), false)) {
  }
  CHECK_FALSE(solo.fsm.is_index_full());
}

TEST_CASE("0015: a long entry takes several turns, and what follows it waits within the memory of the log") {
  ReplicaOptions options = Solo::options();
  options.slice_units = 1;
  options.node.cache_bytes_max = options.node.uncommitted_bytes_max = 5000;
  base::Instant now{base::seconds(100)};
  Replica replica(options, test::founded(1, now), std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>()));
  std::size_t refused = 0;
  std::size_t answered = 0;
  const auto turn = [&] {
    replica.on_tick(now = now + base::milliseconds(1));
    const Effects effects = replica.take_effects();
    if (effects.persist) replica.on_persisted(now, effects.persist->token);
    for (const ProposalDone& done : effects.proposals) ++(done.outcome ? answered : refused);
  };
  const auto propose = [&](const kv::Command& command) {
    REQUIRE(replica.on_propose(now, now, base::SharedBytes(kv::encode_command(command))).has_value());
    turn();
  };
  for (int i = 0; i < 5000 && !replica.is_leader(); ++i) turn();
  kv::TxnRequest txn;
  for (int i = 0; i < 100; ++i) txn.success.push_back({kv::PutRequest{std::to_string(i), ""}});
  propose(txn);
  for (int i = 0; i < 50; ++i) propose(kv::PutRequest{"later", std::string(1000, 'v')});
  CHECK(answered == 0);
  CHECK(replica.node().log().last_index().value < 15);
  CHECK(replica.store().current_revision() == 1);
  for (int i = 0; i < 1000 && replica.pending_proposals() > 0; ++i) turn();
  CHECK(answered == 51);
  CHECK(refused == 0);
  CHECK(replica.store().size().keys == 101);
}

TEST_CASE("0013: without a quota the store may take its volume") {
  Solo solo;
  solo.put(std::string(100'000, 'v'));
  (void)solo.fsm.keep_house(roomy_log, {1UL << 40, 0, 1UL << 41});
  CHECK_FALSE(solo.fsm.is_quota_used_up());
  CHECK(solo.fsm.quota_bytes() == 1UL << 41);
}

TEST_CASE("0013: the leader compacts by a proposal of its own, which answers nobody") {
  Solo solo(0, {.revisions = 3});
  for (int i = 0; i < 9; ++i) solo.put();
  const std::size_t answered = solo.answered;
  const base::Duration before = solo.fsm.uncompacted_time();
  for (int i = 0; i < 5 * 60; ++i) solo.pass(base::milliseconds(1000));
  CHECK(solo.fsm.replica().store().compact_revision() == 7);
  CHECK(solo.answered == answered);
  CHECK(solo.fsm.uncompacted_time() < before + base::seconds(5 * 60));
  // A client was faster: that is as good, and the next one is due in its turn.
  for (int i = 0; i < 9; ++i) solo.put();
  solo.propose(kv::CompactionRequest{.revision = 18, .physical = false});
  for (int i = 0; i < 10 * 60; ++i) solo.pass(base::milliseconds(1000));
  CHECK(solo.fsm.replica().store().compact_revision() == 18);
  for (int i = 0; i < 9; ++i) solo.put();
  for (int i = 0; i < 5 * 60; ++i) solo.pass(base::milliseconds(1000));
  CHECK(solo.fsm.replica().store().compact_revision() == 25);
}

TEST_CASE("the effects name each new revision of the store, once") {
  Solo solo;
  CHECK(solo.revision == 1);
  solo.put();
  CHECK(solo.revision == 2);
  solo.fsm.replica().on_tick(solo.now);
  CHECK_FALSE(solo.fsm.take_effects(false).revision);
}

TEST_CASE("S56: a leader ends what is not renewed by proposals of its own, which answer nobody") {
  Solo solo;
  solo.propose(kv::RaiseLevel{kv::level_leases});
  solo.pass(base::milliseconds(100));
  solo.propose(kv::GrantLease{7, 2});
  kv::PutRequest put;
  put.key = "k";
  put.lease = 7;
  solo.propose(put);
  const std::size_t answered = solo.answered;
  for (int i = 0; i < 21; ++i) solo.pass(base::milliseconds(100));
  CHECK(solo.fsm.replica().store().leases().all().size() == 1);
  for (int i = 0; i < 4; ++i) solo.pass(base::milliseconds(100));
  CHECK(solo.fsm.replica().store().leases().all().empty());
  CHECK(solo.revision == 3);
  CHECK(solo.answered == answered);
  CHECK(solo.fsm.lessor().by_expiry(solo.fsm.replica().store().leases()).empty());
}

TEST_CASE("leases are counted as etcd counts them: an expiry is also a revocation, and a grant is no renewal") {
  Solo solo;
  solo.propose(kv::RaiseLevel{kv::level_leases});
  solo.pass(base::milliseconds(100));
  for (const kv::LeaseId id : {7, 8, 9}) solo.propose(kv::GrantLease{id, id == 7 ? 2 : 60});
  solo.propose(kv::RenewLeases{{8, 404}});
  solo.propose(kv::RevokeLease{9});
  for (int i = 0; i < 30; ++i) solo.pass(base::milliseconds(100));
  const MemberCounters& counters = solo.fsm.counters();
  CHECK(counters.leases_granted == 3);
  CHECK(counters.leases_renewed == 1);
  CHECK(counters.leases_revoked == 2);
  CHECK(counters.leases_expired == 1);
}

TEST_CASE("S114: a frozen cluster proposes nothing for its leases, and each has its whole TTL afterwards") {
  Solo solo;
  const kv::Store& store = solo.fsm.replica().store();
  solo.propose(kv::RaiseLevel{kv::level_standby});
  solo.pass(base::milliseconds(100));
  solo.propose(kv::GrantLease{7, 2});
  solo.propose_bytes(kv::encode_step(kv::ChangeFence{1}));
  const base::Index applied = store.applied_index();
  for (int i = 0; i < 50; ++i) solo.pass(base::milliseconds(100));
  CHECK(store.applied_index() == applied);
  solo.propose_bytes(kv::encode_step(kv::ChangeFence{1, false}));
  for (int i = 0; i < 19; ++i) solo.pass(base::milliseconds(100));
  CHECK(store.leases().all().size() == 1);
  for (int i = 0; i < 8; ++i) solo.pass(base::milliseconds(100));
  CHECK(store.leases().all().empty());
}

TEST_CASE("a log that does not hold the end of an installed snapshot begins anew behind it") {
  log::RecoveredLog recovered;
  recovered.last_index = core::Index(5);
  recovered.terms.append(core::Index(1), core::Term(1));
  for (std::uint64_t i = 2; i <= 5; ++i) recovered.terms.append(core::Index(i), core::Term(1));
  const core::TermRun end{core::Index(9), core::Term(4)};
  CHECK_FALSE(is_log_behind_snapshot(recovered, core::Index(9), std::nullopt));
  CHECK_FALSE(is_log_behind_snapshot(recovered, core::Index(10), end));  // the store has gone on, so the log had it
  CHECK(is_log_behind_snapshot(recovered, core::Index(9), end));
  CHECK(is_log_behind_snapshot(recovered, core::Index(5), core::TermRun{core::Index(5), core::Term(4)}));
  CHECK_FALSE(is_log_behind_snapshot(recovered, core::Index(5), core::TermRun{core::Index(5), core::Term(1)}));

  recovered.hard_state = {core::Term(2), core::NodeId(3)};
  const log::LogAppend beginning = begin_behind_snapshot(recovered, end, 7);
  CHECK(beginning.token == 7);
  CHECK(beginning.reset == log::LogReset{core::Index(10), core::Term(4)});
  CHECK(beginning.hard_state == core::HardState{core::Term(4), core::NodeId{}});
  const core::LogStart start = take_log_start(recovered);
  CHECK(start.last_index == core::Index(9));
  CHECK(start.prev_term == core::Term(4));
  CHECK(start.entries.empty());
}

}  // namespace
}  // namespace whitewater::replica
