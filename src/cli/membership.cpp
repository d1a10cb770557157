#include "cli/membership.hpp"

#include <algorithm>
#include <cstdio>
#include <limits>
#include <optional>
#include <thread>
#include <utility>

#include "base/ids.hpp"
#include "cli/call.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "cli/scale_plan.hpp"

namespace whitewater::cli {
namespace {

constexpr std::chrono::milliseconds poll_interval{200};
// The members are asked again only if there is enough time for an answer. Otherwise the last known reason is reported,
// which says more than a time-out.
constexpr std::chrono::milliseconds look_time{1500};

struct MembersAnswer {
  std::vector<status::MemberRow> members;
  int exit = 0;  // not 0: the reason was printed already
};

MembersAnswer ask_members(CliCommand command, CliClock::time_point deadline) {
  command.verb = CliVerb::members;
  const CallOutcome outcome = call_endpoints(command, make_request(command, ""), deadline);
  if (outcome.exit != CliExit::ok) return {{}, complain(outcome.exit, outcome.problem)};
  auto members = status::parse_member_table(outcome.body);
  if (!members) return {{}, complain(CliExit::failure, "the server's answer is no list of members")};
  return {std::move(*members), 0};
}

// Finds the member by name, else by id. Two members may have one name while one replaces the other.
int find_member(CliCommand& command, CliClock::time_point deadline) {
  const MembersAnswer answer = ask_members(command, deadline);
  if (answer.exit != 0) return answer.exit;
  std::vector<std::uint64_t> found;
  std::string names;
  for (const status::MemberRow& member : answer.members) {
    names += (names.empty() ? "" : ", ") + member.name;
    if (member.name == command.member || base::to_hex(member.id) == command.member ||
        member.address == command.member) {
      found.push_back(member.id);
    }
  }
  if (found.size() > 1) {
    return complain(CliExit::usage, "two members are called " + command.member + "; give the id (whitewater members)");
  }
  if (found.empty()) {
    return complain(CliExit::refused, "no member is called " + command.member + "; the members are " + names);
  }
  command.member_id = found.front();
  return 0;
}

int change_member(CliCommand command, CliClock::time_point deadline) {
  if (command.verb != CliVerb::member_add) {
    if (const int exit = find_member(command, deadline); exit != 0) return exit;
  }
  const CallOutcome outcome = call_endpoints(command, make_request(command, ""), deadline);
  if (outcome.exit == CliExit::outcome_unknown) {
    return complain(outcome.exit, outcome.problem +
                                      "\n  The change may or may not have been made; whitewater members "
                                      "shows it.");
  }
  if (outcome.exit != CliExit::ok) return complain(outcome.exit, outcome.problem);
  if (command.output == CliOutput::json) return print(outcome.body + "\n") ? 0 : exit_code(CliExit::failure);
  const char* done = command.verb == CliVerb::member_add      ? "joined as a learner"
                     : command.verb == CliVerb::member_remove ? "removed"
                                                              : "promoted";
  return print(command.member + " " + done + "\n") ? 0 : exit_code(CliExit::failure);
}

int show_history(const CliCommand& command, CliClock::time_point deadline) {
  const CallOutcome outcome = call_endpoints(command, make_request(command, ""), deadline);
  if (outcome.exit != CliExit::ok) return complain(outcome.exit, outcome.problem);
  if (command.output == CliOutput::json) return print(outcome.body) ? 0 : exit_code(CliExit::failure);
  const auto events = parse_history(outcome.body);
  if (!events) return complain(CliExit::failure, "the server's answer is no history");
  std::vector<std::vector<std::string>> rows;
  for (const CliMembershipEvent& event : *events) {
    rows.push_back(
        {time_text(event.unix_seconds), std::to_string(event.index), event.kind, event.name, event.id, event.reason});
  }
  return print(format_table({"TIME", "INDEX", "WHAT", "MEMBER", "ID", "REASON"}, rows)) ? 0
                                                                                        : exit_code(CliExit::failure);
}

// Removes one member after the other; each removal may use the whole time. An answer may be lost and a change may be
// under way, so each step looks at the members again.
int scale(const CliCommand& command) {
  CallOutcome obstacle;  // to the last removal
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  auto deadline = CliClock::now() + command.timeout;
  while (true) {
    const auto ask_deadline = std::max(deadline, CliClock::now() + std::min(command.timeout, look_time));
    const MembersAnswer answer = ask_members(command, ask_deadline);
    if (answer.exit != 0) return obstacle.problem.empty() ? answer.exit : complain(obstacle.exit, obstacle.problem);
    const std::string count = std::to_string(answer.members.size());
    const ScaleStep step = next_scale_step(answer.members, command.scale_to);
    if (!step.refusal.empty()) return complain(CliExit::refused, step.refusal);
    if (step.leaving == nullptr) {
      const bool is_short = answer.members.size() < command.scale_to;
      return print(count + " members, none with an ordinal from " + std::to_string(step.end) + " on" +
                   (is_short ? "; to grow, start more: they join by themselves\n" : "\n"))
                 ? 0
                 : exit_code(CliExit::failure);
    }
    if (answer.members.size() < fewest) deadline = CliClock::now() + command.timeout;
    fewest = std::min(fewest, answer.members.size());

    // This usually passes: a member that was just promoted, or has just lost its leader, is well again in a moment.
    obstacle = {CliExit::refused, "", step.obstacle};
    if (obstacle.problem.empty()) {
      CliCommand removal = command;
      removal.member_id = step.leaving->id;
      obstacle = call_endpoints(removal, make_request(removal, ""), deadline);
      if (obstacle.exit == CliExit::ok &&
          !print("removed " + step.leaving->name + " (" + count + " members before)\n")) {
        return exit_code(CliExit::failure);
      }
    }
    const bool has_time = CliClock::now() + look_time < deadline;
    if (!obstacle.problem.empty() && !has_time) return complain(obstacle.exit, obstacle.problem);
    if (CliClock::now() >= deadline) break;
    std::this_thread::sleep_for(poll_interval);
  }
  return complain(CliExit::failure, "the number of members does not go down; see whitewater membership history");
}

int drain(CliCommand command) {
  if (command.endpoints.size() > 1) return complain(CliExit::usage, "drain is for one member: name one endpoint");
  // The server's own time limit is a little shorter, so that its answer arrives in time.
  const auto deadline = CliClock::now() + command.timeout;
  command.timeout = std::max(command.timeout - std::chrono::milliseconds(500), std::chrono::milliseconds(1));
  const CallOutcome outcome = call_beside(command, make_request(command, ""), deadline);
  if (outcome.exit != CliExit::ok) return complain(outcome.exit, outcome.problem);
  return print("drained: not ready, not the leader\n") ? 0 : exit_code(CliExit::failure);
}

}  // namespace

bool is_membership_verb(CliVerb verb) {
  return verb == CliVerb::member_add || verb == CliVerb::member_remove || verb == CliVerb::member_promote ||
         verb == CliVerb::membership_history || verb == CliVerb::scale || verb == CliVerb::drain;
}

int run_membership_command(CliCommand command) {
  const auto deadline = CliClock::now() + command.timeout;
  switch (command.verb) {
    case CliVerb::membership_history:
      return show_history(command, deadline);
    case CliVerb::scale:
      return scale(command);
    case CliVerb::drain:
      return drain(std::move(command));
    default:
      return change_member(std::move(command), deadline);
  }
}

}  // namespace whitewater::cli
