// Two histories: a majority has gone back to older disks and has committed other entries than the member that was away.
#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

// Entries with these terms, all proposed by one run of a member. Two runs never use the same request ids.
std::vector<Entry> log_of_run(std::uint64_t run, const std::vector<std::uint64_t>& terms, std::size_t shared = 0) {
  std::vector<Entry> log = make_log(terms);
  for (Entry& entry : log)
    entry.request = {NodeId(1), (entry.index.value <= shared ? 0 : run << 20U) + entry.index.value};
  return log;
}

Lineage lineage_from(const std::vector<Entry>& log, std::uint64_t committed) {
  Lineage lineage{{}, Index(committed)};
  for (const Entry& entry : log) lineage.append(entry);
  return lineage;
}

Testimony testimony_of(const std::vector<Entry>& log) {
  const EntryId last{log.back().index, log.back().term};
  return {last.term, last, {}, last, false, lineage_from(log, last.index.value)};
}

// Member 1 has committed four entries of term 3, which the others have lost.
SoloStart with_first_history() {
  return {.hard_state = {Term(3), {}}, .log = log_of_run(1, {1, 2, 2, 3, 3, 3, 3}, 3), .applied = 7};
}

}  // namespace

TEST_CASE("S170: two lineages fork where their committed terms differ, or where one term has two second entries") {
  const auto first = log_of_run(1, {1, 2, 2, 3, 3, 3}, 3);
  const auto later_term = log_of_run(2, {1, 2, 2, 4, 4}, 3);
  const auto same_term = log_of_run(2, {1, 2, 2, 3, 3}, 3);
  CHECK(find_fork(lineage_from(first, 6), lineage_from(later_term, 5)) == Index(4));
  CHECK(find_fork(lineage_from(first, 6), lineage_from(same_term, 5)) == Index(5));
  CHECK(find_fork(lineage_from(first, 3), lineage_from(same_term, 3)) == Index(5));
  // A later leader replaces entries that are not committed.
  CHECK_FALSE(find_fork(lineage_from(first, 3), lineage_from(later_term, 5)));
  CHECK_FALSE(find_fork(lineage_from(first, 6), lineage_from({first.begin(), first.begin() + 5}, 5)));
}

TEST_CASE("S171: a member that came by a snapshot does not take its first entry for the second one of that term") {
  const auto log = log_of_run(1, {1, 2, 2, 2, 2, 2});
  Lineage joined{{}, Index(6)};
  joined.extend(Index(4), Index(4), Term(2));
  joined.append(log[4]);
  joined.append(log[5]);
  CHECK_FALSE(find_fork(joined, lineage_from(log, 6)));
}

TEST_CASE("S171: a stamp does not outlast the entry that it was made from") {
  Lineage lineage = lineage_from(log_of_run(1, {1, 2, 2}), 1);
  REQUIRE(lineage.spans.back().stamp != 0);
  lineage.truncate_from(Index(3));
  CHECK(lineage.spans.back() == TermSpan{Index(2), Index(2), Term(2), 0});
}

TEST_CASE("a restart takes the released terms and the stamps from the note, and everything else from the log") {
  const auto log = log_of_run(1, {1, 2, 2, 2, 3, 3, 3, 5, 5});
  const Lineage whole = lineage_from(log, 8);
  const Lineage noted = lineage_from(log_of_run(1, {1, 2, 2, 2, 3, 3, 3, 4, 4, 4}), 7);
  LogStart start{{{Index(7), Term(3)}, {Index(8), Term(5)}}, Term(3), Index(9), {log.back()}};
  CHECK(lineage_of(start, noted, Index(8)) == whole);
  const Lineage without_note = lineage_of(start, {}, Index(8));
  CHECK(without_note.spans == std::vector{TermSpan{Index(6), Index(7), Term(3), 0}, whole.spans.back()});
  CHECK(lineage_of({}, noted, {}) == Lineage());
}

TEST_CASE("a lineage keeps the newest terms, stays within its bound, and decodes only if it is whole") {
  Lineage lineage{{}, Index(UINT64_MAX)};
  for (std::uint64_t term = 1; term <= 100; ++term) {
    lineage.extend(Index(term << 56U), Index((term << 56U) + (1ULL << 55U)), Term(term << 56U));
  }
  REQUIRE(lineage.spans.size() == lineage_spans_max);
  CHECK(lineage.spans.back().term == Term(100ULL << 56U));
  const std::string bytes = encode(lineage);
  CHECK(bytes.size() <= lineage_bytes_max);
  CHECK(decode_lineage(bytes) == lineage);
  CHECK_FALSE(decode_lineage(bytes.substr(0, bytes.size() - 1)));
  CHECK_FALSE(decode_lineage(bytes + bytes.substr(bytes.size() - 30)));
  CHECK_FALSE(decode_lineage(""));
  CHECK_FALSE(decode_lineage(std::string(40, '\xff')));
}

TEST_CASE("S170: a member neither follows nor answers a member of another history") {
  const auto other = log_of_run(2, GENERATE(Ids{1, 2, 2, 3, 3}, Ids{1, 2, 2, 4, 4, 4, 4, 4, 4}), 3);
  SoloEnv env(with_first_history());
  env.node.on_told(env.now, NodeId(2), testimony_of(other));
  CHECK(env.node.has_forks());
  CHECK(env.node.may_have_majority());
  env.node.on_told(env.now, NodeId(3), testimony_of(other));
  CHECK_FALSE(env.node.may_have_majority());
  CHECK_FALSE(env.node.missing());
  CHECK(env.receive(2, 4, Heartbeat{}).empty());
  CHECK(env.node.leader().is_zero());
  CHECK(env.campaign().messages.empty());

  // The operator gives member 2 a disk of this history again.
  env.node.on_told(env.now, NodeId(2), testimony_of(log_of_run(1, {1, 2, 2, 3, 3}, 3)));
  CHECK(env.node.may_have_majority());
  CHECK(find_body<VoteRequest>(env.campaign().messages, 2) != nullptr);
}

TEST_CASE("S170: a leader goes on with its majority when a member of another history returns") {
  SoloEnv env({.hard_state = {Term(3), {}}, .log = log_of_run(2, {1, 2, 2}, 3), .applied = 3});
  env.become_leader();
  const Testimony returned = testimony_of(with_first_history().log);
  env.acknowledge(2);
  env.node.on_told(env.now, NodeId(3), returned);
  CHECK(env.node.role() == Role::leader);
  CHECK(env.node.is_forked(NodeId(3)));
  const Output output = env.propose();
  CHECK(std::ranges::none_of(output.messages, [](const Message& message) { return message.to == NodeId(3); }));
}

TEST_CASE("S170: a fork that appears after the handshake is found, and the other history's entries are not awaited") {
  SoloEnv env({.hard_state = {Term(4), {}}, .log = log_of_run(2, {1, 2, 2, 4}, 3), .applied = 3});
  env.node.on_told(env.now, NodeId(3), testimony_of(with_first_history().log));
  REQUIRE(env.node.missing());
  REQUIRE_FALSE(env.node.has_forks());
  env.receive(2, 4, AppendRequest{Index(4), Term(4), Index(4), {}});
  env.node.on_log_ends(env.now, {});
  CHECK(env.node.is_forked(NodeId(3)));
  CHECK_FALSE(env.node.missing());
}

// A leader of an earlier version tells no lineage.
TEST_CASE("S170: an append that contradicts a committed entry changes nothing, and ends no member") {
  SoloEnv env(with_first_history());
  const AppendRequest append = GENERATE(AppendRequest{Index(3), Term(2), Index(4), {make_noop(4, 4)}},
                                        AppendRequest{Index(5), Term(4), Index(5), {}});
  const Output output = env.receive(2, 4, append);
  CHECK(output.after_persist.empty());
  CHECK(env.node.last_entry() == EntryId{Index(7), Term(3)});
  CHECK(env.node.is_forked(NodeId(2)));
  CHECK(env.node.leader().is_zero());
}

TEST_CASE("S172: a member notices that a majority lacks what it had acknowledged") {
  SoloEnv env(with_first_history());
  const EntryId acknowledged{Index(7), Term(3)};
  Heartbeat heartbeat;
  heartbeat.acknowledged = {{NodeId(1), acknowledged}, {NodeId(2), acknowledged}, {NodeId(3), acknowledged}};
  env.receive(2, 3, heartbeat);
  const Testimony restored{Term(3), {}, {}, {Index(5), Term(3)}};
  // While there is a leader, a handshake may be older than the acknowledgement.
  for (const std::uint64_t member : {2U, 3U}) env.node.on_told(env.now, NodeId(member), restored);
  CHECK_FALSE(env.node.has_met_restored_majority());
  env.campaign();
  env.node.on_told(env.now, NodeId(2), restored);
  CHECK_FALSE(env.node.has_met_restored_majority());
  env.node.on_told(env.now, NodeId(3), restored);
  CHECK(env.node.has_met_restored_majority());
}

TEST_CASE("S173: the only member takes no other one in while its store is damaged") {
  SoloEnv env({.configuration = make_configuration({1}), .hard_state = {}, .log = {}});
  env.become_leader();
  const ConfigurationChange add{{{ChangeKind::add_learner, {NodeId(2), "m2"}}}};
  env.node.set_lone_damage(true);
  CHECK(env.node.check_change(add).error() == base::Errc::only_copy_damaged);
  env.node.set_lone_damage(false);
  REQUIRE(env.node.on_propose_change(env.now, {}, add));
  env.take();
  // A learner that holds nothing yet cannot repair this member, so this member must go on with its own store.
  CHECK(env.node.holds_only_copy());
  env.acknowledge(2);
  CHECK_FALSE(env.node.holds_only_copy());
}

TEST_CASE("only a leader changes the address of a member") {
  const ConfigurationChange move{{{ChangeKind::readdress, {NodeId(2), "elsewhere:1"}}}};
  SoloEnv follower;
  follower.receive(2, 1, Heartbeat{});
  CHECK(follower.node.on_propose_change(follower.now, {}, move).error() == base::Errc::change_in_progress);
  const Configuration moved = next_configuration(make_configuration({1, 2, 3}), move).value();
  CHECK(moved.find(NodeId(2))->name == "elsewhere:1");
  CHECK((moved.is_voter(NodeId(2)) && !moved.is_joint()));
  CHECK(next_configuration(make_configuration({1}), move).error() == base::Errc::member_not_found);
}

}  // namespace whitewater::core::test
