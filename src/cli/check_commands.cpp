// `whitewater check` makes every member read and compare all its data now, and polls until they have finished. It talks
// to one endpoint, which collects the reports of all members. CheckFsm evaluates the reports. The command blocks the
// calling thread.
#include <algorithm>

#include "api/json/writer.hpp"
#include "cli/ask.hpp"
#include "cli/check_fsm.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "status/damage_reports.hpp"

namespace whitewater::cli {
namespace {

// The polling interval starts at the minimum and doubles up to the maximum. The check of a small store thus returns
// quickly, and a large store is polled rarely.
constexpr std::chrono::milliseconds check_pause_min(50);
constexpr std::chrono::milliseconds check_pause_max(1000);

// Fetches every member's progress and findings for `whitewater check`. If `begins` is set, it first tells the members
// to start verifying their data. That is harmless to repeat, so the endpoints are tried in turn, each with the full
// timeout. The endpoint that answers moves to the front of `target`.
client::Outcome ask_for_reports(client::Target& target, bool begins) {
  const std::string path(status::check_path);
  const client::Request request{.path = path, .body = begins ? "{}" : "", .path_beside = begins ? "" : path};
  client::Outcome all{.fate = client::Fate::unreachable, .is_explained = true};
  for (std::size_t tries = 0; tries < target.endpoints.size(); ++tries) {
    const client::Endpoint& endpoint = target.endpoints.front();
    client::Outcome one = client::call({{endpoint}}, request, target.deadline());
    if (one.is_done()) return one;
    if (one.is_unknown_path) {
      one.problem = describe(endpoint) +
                    ": this member is of an earlier version, which has no check; `etcdctl endpoint hashkv --cluster` "
                    "compares such members";
    }
    if (one.fate != client::Fate::unreachable) all.fate = one.fate;
    all.problem.append(all.problem.empty() ? "" : "; ").append(one.problem);
    all.is_explained = all.is_explained && one.is_explained;
    std::ranges::rotate(target.endpoints, target.endpoints.begin() + 1);
  }
  return all;
}

std::vector<repair::MemberReport> reports_in(const std::string& body) {
  auto reports = status::parse_reports(body);
  if (!reports || reports->empty()) throw Failure{CliExit::failure, "the server's answer is no list of reports"};
  return std::move(*reports);
}

std::string check_progress(const CheckFsm& check) {
  std::vector<Words> rows;
  for (const CheckedMember& member : check.members()) rows.push_back({member.name, member.text});
  return format_table({"MEMBER", "PROGRESS"}, rows);
}

std::string check_results(Output output, const CheckFsm& check) {
  if (output != Output::json) {
    std::vector<Words> rows;
    for (const CheckedMember& member : check.members())
      rows.push_back({member.name, base::to_hex(member.id), std::string(describe(member.result)), member.text});
    return format_rows(output, {"MEMBER", "ID", "RESULT", "DETAIL"}, rows);
  }
  std::string text;
  api::JsonWriter json(text);
  json.begin_array();
  for (const CheckedMember& member : check.members()) {
    json.begin_object().key("name").string(member.name).key("id").string(base::to_hex(member.id));
    json.key("result").string(describe(member.result)).key("detail").string(member.text).end_object();
  }
  json.end_array();
  return text + "\n";
}

int run_check(const Line& line) {
  if (!line.words.empty() && (line.words.front() == "perf" || line.words.front() == "datascale")) {
    throw WrongLine{"check looks for damaged data and takes no argument; to measure a cluster, run `etcdctl check " +
                    line.words.front() + "` against it"};
  }
  check_word_count(line);
  client::Target target = connect(line);
  const auto begun = reports_in(body_of(line, ask_for_reports(target, true)));
  Clock::time_point answered_at = Clock::now();
  CheckFsm check(begun, answered_at, target.timeout);
  ProgressLine progress;
  for (auto pause = check_pause_min; !check.is_over(); pause = std::min(2 * pause, check_pause_max)) {
    progress.show(check_progress(check));
    pause_for(pause);
    const client::Outcome outcome = ask_for_reports(target, false);
    if (outcome.is_done()) {
      answered_at = Clock::now();
      check.on_reports(reports_in(outcome.body), answered_at);
    } else if (Clock::now() - answered_at >= target.timeout) {
      throw Failure{exit_of(outcome), outcome.problem +
                                          "\n  The members go on by themselves; `whitewater doctor` at any of them "
                                          "tells what they have found."};
    }
  }
  progress.clear();
  if (!print(check_results(line.output, check))) return CliExit::failure;
  return check.has_passed() ? CliExit::ok : CliExit::not_found;
}

}  // namespace

Commands check_commands() {
  Command check = client_command(
      {.name = "check",
       .summary =
           "Has every member read all its data from its disk and compare it with the others, now and at full speed.",
       .examples =
           "Members do the same by themselves, slowly, and mend what they find. Run it to know now: after a fault of\n"
           "the storage, or before you take a member away. Clients are served meanwhile, and share the disks with it.\n"
           "Ctrl-C ends only the waiting. Where auth is enabled it needs an administrator.\n"
           "Examples:\n  whitewater check\n  kubectl exec whitewater-0 -- whitewater check\n"
           "  whitewater check --endpoints 10.0.0.1:8090,10.0.0.2:8090 --output json\n"
           "Exit code 0: every member was checked and is whole now, also if it had to be mended.\n"
           "1: one is damaged, or was not checked in full. 3: no endpoint answers.",
       .run = run_check,
       .shows_table = true,
       .counts_words = false});
  flag_in(check.flags, "--timeout").help = "longest time for which a member may be silent";
  return {std::move(check)};
}

}  // namespace whitewater::cli
