// The commands that change or explain the membership: `member`, `membership`, `scale` and `drain`. The cluster enforces
// the membership rules; these commands only send requests and print the results.
#include <algorithm>
#include <limits>
#include <thread>

#include "api/proto/rpc.pb.h"
#include "base/ids.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "cli/scale_plan.hpp"
#include "status/membership_event.hpp"

namespace whitewater::cli {
namespace {

constexpr std::chrono::milliseconds poll_interval{200};
// `scale` polls the members again only if at least this much time is left for a response. Otherwise it reports the last
// known error, which is more informative than a timeout.
constexpr std::chrono::milliseconds look_time{1500};

std::string body_of_done(client::Outcome outcome) {
  if (!outcome.is_done()) throw Failure{exit_of(outcome), outcome.problem};
  return std::move(outcome.body);
}

std::vector<status::MemberRow> ask_members(const client::Target& target, Clock::time_point deadline) {
  auto members = status::parse_member_table(body_of_done(call(target, {"/whitewater/members"}, deadline)));
  if (!members) throw Failure{CliExit::failure, "the server's answer is no list of members"};
  return std::move(*members);
}

// Returns the id of the member whose name, id or address is `word`. Throws Failure unless exactly one member matches.
// Two members can have the same name while one replaces the other.
std::uint64_t find_member(const std::vector<status::MemberRow>& members, const std::string& word) {
  std::vector<std::uint64_t> found;
  std::string names;
  for (const status::MemberRow& member : members) {
    names += (names.empty() ? "" : ", ") + member.name;
    if (member.name == word || base::to_hex(member.id) == word || member.address == word) found.push_back(member.id);
  }
  if (found.size() > 1)
    throw Failure{CliExit::usage, "two members are called " + word + "; give the id (whitewater members)"};
  if (found.empty()) throw Failure{CliExit::refused, "no member is called " + word + "; the members are " + names};
  return found.front();
}

client::Request removal_of(std::uint64_t member) {
  etcdserverpb::MemberRemoveRequest request;
  request.set_id(member);
  return request_of(writing("/etcdserverpb.Cluster/MemberRemove"), request);
}

int report_change(const Line& line, client::Outcome outcome, const char* done) {
  if (outcome.fate == client::Fate::unknown)
    outcome.problem += "\n  The change may or may not have been made; whitewater members shows it.";
  const std::string body = body_of_done(std::move(outcome));
  return finish(line, (line.output == Output::json ? body : line.words[0] + " " + done) + "\n");
}

int run_member_add(const Line& line) {
  etcdserverpb::MemberAddRequest request;
  request.add_peerurls(line.words[0]);
  request.set_mustrun(true);
  return report_change(line, call(connect(line), writing("/etcdserverpb.Cluster/MemberAdd"), request),
                       "joined as a learner");
}

int run_member_remove(const Line& line) {
  const client::Target target = connect(line);
  const auto deadline = target.deadline();
  const std::uint64_t member = find_member(ask_members(target, deadline), line.words[0]);
  return report_change(line, call(target, removal_of(member), deadline), "removed");
}

int run_member_promote(const Line& line) {
  const client::Target target = connect(line);
  const auto deadline = target.deadline();
  etcdserverpb::MemberPromoteRequest request;
  request.set_id(find_member(ask_members(target, deadline), line.words[0]));
  return report_change(
      line, call(target, request_of(writing("/etcdserverpb.Cluster/MemberPromote"), request), deadline), "promoted");
}

int run_history(const Line& line) {
  const client::Target target = connect(line);
  const std::string body = body_of_done(call(target, {"/whitewater/membership"}, target.deadline()));
  if (line.output == Output::json) return finish(line, body);
  const auto events = status::from_json<std::vector<status::MembershipEvent>>(body);
  if (!events) return complain(CliExit::failure, "the server's answer is no history");
  std::vector<Words> rows;
  for (const status::MembershipEvent& event : *events) {
    rows.push_back(
        {time_text(event.unix_seconds), std::to_string(event.index), event.kind, event.name, event.id, event.reason});
  }
  return finish(line, format_table({"TIME", "INDEX", "WHAT", "MEMBER", "ID", "REASON"}, rows));
}

// Removes the surplus members one at a time, with the full timeout for each removal. Each step fetches the member list
// again, because a response may have been lost or a membership change may be in progress.
int run_scale(const Line& line) {
  const std::uint32_t wanted = read_member_count(line, "--to");
  const client::Target target = connect(line);
  client::Outcome obstacle;  // The outcome of the last attempt to remove a member.
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  auto deadline = target.deadline();
  while (true) {
    std::vector<status::MemberRow> members;
    try {
      members = ask_members(target, std::max(deadline, Clock::now() + std::min(target.timeout, look_time)));
    } catch (const Failure& failure) {
      complain(failure.exit, failure.problem);
      return obstacle.problem.empty() ? failure.exit : complain(exit_of(obstacle), obstacle.problem);
    }
    const std::string count = std::to_string(members.size());
    const ScaleStep step = next_scale_step(members, wanted);
    if (!step.refusal.empty()) return complain(CliExit::refused, step.refusal);
    if (step.leaving == nullptr) {
      return finish(line, count + " members, none with an ordinal from " + std::to_string(step.end) + " on" +
                              (members.size() < wanted ? "; to grow, start more: they join by themselves\n" : "\n"));
    }
    if (members.size() < fewest) deadline = target.deadline();
    fewest = std::min(fewest, members.size());

    // If the member cannot be removed now, try again until the deadline. The usual cause is that another member is
    // briefly unhealthy, because it was just promoted or has just lost its leader.
    obstacle = {client::Fate::refused, "", step.obstacle};
    if (obstacle.problem.empty()) obstacle = call(target, removal_of(step.leaving->id), deadline);
    if (obstacle.is_done() && !print("removed " + step.leaving->name + " (" + count + " members before)\n"))
      return CliExit::failure;
    const bool has_time = Clock::now() + look_time < deadline;
    if (!obstacle.problem.empty() && !has_time) return complain(exit_of(obstacle), obstacle.problem);
    if (Clock::now() >= deadline) break;
    std::this_thread::sleep_for(poll_interval);
  }
  return complain(CliExit::failure, "the number of members does not go down; see whitewater membership history");
}

int run_drain(const Line& line) {
  const client::Target target = connect(line);
  if (target.endpoints.size() > 1) return complain(CliExit::usage, "drain is for one member: name one endpoint");
  // Give the server a slightly shorter timeout than the client's, so that its response arrives before the deadline.
  const auto limit = std::max(target.timeout - std::chrono::milliseconds(500), std::chrono::milliseconds(1));
  const client::Request request{"/whitewater/drain?timeout_ms=" + std::to_string(limit.count()), "{}", true};
  (void)body_of_done(call_beside(target, request, target.deadline()));
  return finish(line, "drained: not ready, not the leader\n");
}

}  // namespace

Commands membership_commands() {
  const Flag to{.name = "--to",
                .value = "N",
                .help = "members that stay: the pods of a StatefulSet with N replicas",
                .is_required = true};
  return {
      {"member", "Changes who is a member."},
      client_command(
          {"member add",
           "Asks the process at an address to join. It is a learner until it has caught up, then it votes.",
           "Members that find each other by discovery join without this.\nExample:\n  whitewater member add 10.0.0.9:8090",
           run_member_add,
           {{"ADDRESS"}}}),
      client_command({"member remove",
                      "Removes a member, by name or id. Its process ends.",
                      "Refused when the members that answer would be no majority afterwards.\n"
                      "Examples:\n  whitewater member remove whitewater-4\n  whitewater member remove 8f3a00c1d2e4b596",
                      run_member_remove,
                      {{"MEMBER"}}}),
      client_command(
          {"member promote",
           "Gives a learner a vote now, by name or id.",
           "Learners that keep up get theirs by themselves.\nExample:\n  whitewater member promote whitewater-3",
           run_member_promote,
           {{"MEMBER"}}}),
      {"membership", "What changed in the membership."},
      client_command(
          {"membership history",
           "Who joined, was promoted, demoted or removed, when and why, as the first endpoint that answers saw it.", "",
           run_history}),
      client_command({"scale",
                      "Takes members out, highest ordinal first, one at a time, before their pods are removed.",
                      "Examples:\n  whitewater scale --to 3 && kubectl scale statefulset whitewater --replicas=3\n"
                      "To grow, start more members: they join by themselves. --timeout is for each step.",
                      run_scale,
                      {},
                      {to}}),
      client_command({"drain", "Prepares the member for its stop: not ready any more, leadership handed over.",
                      "For a preStop hook; a restart ends it.\nExample:\n  whitewater drain --timeout 30s",
                      run_drain})};
}

}  // namespace whitewater::cli
