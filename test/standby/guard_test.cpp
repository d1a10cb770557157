// A promoted cluster beside its source, and what a leader does when it fails to reach the source.
#include "standby/guard_fsm.hpp"

#include "standby/pair.hpp"
#include "standby/source_contact.hpp"
#include "standby/source_copies.hpp"

namespace whitewater::standby::test {
namespace {

using base::seconds;
using enum kv::StandbyPhase;

// Its lease 7 of 10 s has run out here.
struct Guarded : Pair {
  explicit Guarded(std::initializer_list<kv::StandbyPhase> phases = {holding, fenced, promoted}) {
    standby.take(
        kv::MirrorTables{kv::MirrorTables::Cause::poll, {kv::encode_record(kv::Lease{.id = 7, .ttl_seconds = 10})}});
    for (const kv::StandbyPhase phase : phases)
      standby.take(kv::ChangePhase{phase, 3, phase == forced ? "writes" : ""});
  }
  // As the lessor asks.
  bool ends_within(base::Duration time, bool is_inherited = true) {
    for (const base::Instant end = now + time; now < end && guards_source(standby.store().standby());) {
      if (guard.may_end(now, standby.store(), 7, is_inherited)) return true;
      perform(guard.next(now, standby.store()));
    }
    return false;
  }
  void perform(const Action& action) {
    now = now + base::milliseconds(10);
    if (const auto* propose = std::get_if<action::Propose>(&action)) return standby.apply(propose->commands);
    if (std::holds_alternative<action::Wait>(action) || std::holds_alternative<action::AskMembers>(action)) return;
    if (failure) return guard.on_failure(now, {*failure, "no answer"}, is_gone);
    if (std::holds_alternative<action::LookAtFence>(action))
      guard.on_view(now, standby.store(), {revision, 1, has_fence, {{7}}});
    if (std::holds_alternative<action::AskLeases>(action))
      guard.on_times(std::array{LeaseTime{7, 10, remaining_seconds, now, 1}});
    if (std::holds_alternative<action::Fence>(action)) guard.on_fenced();
    has_fence |= std::holds_alternative<action::Fence>(action);
  }
  bool says(std::string_view words) { return guard.problem(now, standby.store()).find(words) != std::string::npos; }

  base::Instant now{seconds(100)};
  bool has_fence = true;
  kv::Revision revision = 3;
  std::int64_t remaining_seconds = 6;
  std::optional<Failure::Kind> failure;
  bool is_gone = false;
  Holders holders;
  std::vector<base::LogLine> notices;
  GuardFsm guard{base::ClusterId(0x5700000000000000), holders, notices};
};

TEST_CASE("S125: a lease that has run out ends only when it has run out at the source too") {
  Guarded s;
  CHECK(!s.ends_within(seconds(60), GENERATE(true, false)));
  SECTION("etcd tells a time below zero") { s.remaining_seconds = -1; }
  SECTION("Whitewater tells zero") { s.remaining_seconds = 0; }
  CHECK(s.ends_within(seconds(8)));
}

TEST_CASE("S125: a lease in its last second at the source may still be renewed") {
  Guarded s;
  s.remaining_seconds = 0;
  CHECK(!s.ends_within(base::milliseconds(900)));
  s.remaining_seconds = 9;
  CHECK(!s.ends_within(seconds(30)));
}

TEST_CASE("S125: while the source is cut off, only leases that were renewed here end") {
  Guarded s;
  s.failure = Failure::Kind::unreachable;
  CHECK(!s.ends_within(seconds(600)));
  CHECK(s.says("leases that have run out are kept"));
  CHECK(s.ends_within(seconds(1), false));
}

TEST_CASE("S125: a holder believes in its lease for one TTL after the source has gone") {
  Guarded s;
  s.failure = Failure::Kind::unreachable;
  s.is_gone = true;
  CHECK(!s.ends_within(seconds(13)));
  CHECK(s.ends_within(seconds(2)));
  CHECK(s.guard.problem(s.now, s.standby.store()).empty());
}

TEST_CASE("S126: a lifted fence is raised again and reported, and so are the writes that have passed") {
  Guarded s;
  (void)s.ends_within(seconds(1));
  CHECK(s.guard.problem(s.now, s.standby.store()).empty());
  s.has_fence = false;
  s.revision = 5;
  (void)s.ends_within(base::milliseconds(300));
  CHECK(s.has_fence);
  CHECK(s.says("lifted the source's fence (times: 1)"));
  CHECK(s.says("lacks its revisions 4 to 5"));
}

TEST_CASE("S126: after a forced promotion a source that comes back is guarded, unless it has another history") {
  Guarded s({forced});
  s.has_fence = false;
  s.failure = Failure::Kind::unreachable;
  CHECK(s.ends_within(seconds(1)));
  const bool is_restored = GENERATE(false, true);
  s.failure = is_restored ? std::optional(Failure::Kind::restored) : std::nullopt;
  for (int actions = 0; actions < 100 && s.standby.store().standby().phase == forced; ++actions)
    s.perform(s.guard.next(s.now, s.standby.store()));
  CHECK(s.standby.store().standby().phase == promoted);
  CHECK(s.has_fence == !is_restored);
  CHECK(guards_source(s.standby.store().standby()) == !is_restored);
  CHECK(!guards_source(Guarded({diverged, forced}).standby.store().standby()));
}

TEST_CASE("S129: a leader that alone lacks the source hands over, and allows no forced promotion") {
  const base::Instant now(seconds(100));
  SourceContact contact;
  contact.on_failure(now - seconds(3));
  CHECK(contact.judge_force(now, true).is_pending);
  const Reach absent{.knows_members = true};
  Survey survey{{base::NodeId(1), "m1", absent}, {base::NodeId(2), "m2", absent}, {base::NodeId(3), "m3", absent}};
  const auto verdict = [&] {
    contact.on_survey(now, survey);
    return contact.judge_force(now, true);
  };
  CHECK((verdict().refusal.empty() && verdict().caveats.empty() && contact.is_gone(now)));
  CHECK(!contact.is_gone(now + seconds(5)));
  survey[1].reach.reset();
  survey[2].reach->silent = {"e2"};
  CHECK((verdict().refusal.empty() && verdict().caveats.size() == 2 && !contact.is_gone(now)));
  survey[2].reach = {.answering = {"e2"}};
  CHECK(verdict().refusal.starts_with("the source answers, so it may still take writes: m3 reaches e2"));
  CHECK(contact.better_leaders(now).empty());
  survey[2].reach->can_follow = true;
  (void)verdict();
  CHECK(contact.better_leaders(now) == std::set{base::NodeId(3)});
}

TEST_CASE("S190: where no member can ask the source, a forced promotion needs the operator's word") {
  const base::Instant now(seconds(100));
  SourceContact contact;
  contact.on_failure(now - seconds(3));
  Survey survey{{base::NodeId(1), "m1", Reach{.can_ask = false}}, {base::NodeId(2), "m2", std::nullopt}};
  const auto verdict = [&](bool is_confirmed) {
    contact.on_survey(now, survey);
    return contact.judge_force(now, true, is_confirmed);
  };
  CHECK((verdict(false).refusal.ends_with("--source-is-stopped") && !verdict(false).is_pending));
  CHECK((verdict(true).refusal.empty() && verdict(true).caveats.size() == 1));
  survey[1].reach = Reach{.silent = {"e1"}, .knows_members = true};
  CHECK((verdict(false).refusal.empty() && verdict(false).caveats.size() == 1));
  survey[1].reach = Reach{.answering = {"e1"}};
  CHECK(verdict(true).refusal.starts_with("the source answers"));
  // A leader without the options may still know addresses that the source has advertised.
  survey = {{base::NodeId(1), "m1", Reach{.answering = {"e1"}, .can_ask = false}}};
  CHECK(verdict(true).refusal.starts_with("the source answers"));
}

TEST_CASE("S130: members of the source differ by their revisions or by their hashes") {
  std::vector<SourceCopy> copies{{"e1", "3.6.1", 9, {{1, 2}}}, {"e2", "3.6.4", 11, {{1, 2}}}};
  Audit audit;
  std::size_t differences = 0;
  bool are_compared = true;
  SECTION("the same") {}
  SECTION("one is behind after a linearizable read") {
    copies[1] = {"e2", "3.6.4", 8};
    differences = 1;
  }
  SECTION("another hash") {
    copies[1].hash->value = 7;
    differences = 1;
  }
  SECTION("another compaction") {
    copies[1].hash = {7, 3};
    are_compared = false;
  }
  SECTION("another release") {
    copies[1] = {"e2", "3.5.4", 9, {{7, 2}}};
    are_compared = false;
  }
  CHECK(compare_copies(9, copies, audit) == are_compared);
  CHECK(audit.differences.size() == differences);
}

}  // namespace
}  // namespace whitewater::standby::test
