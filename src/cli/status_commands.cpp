// The commands that show the state of a cluster: `members`, `status`, `doctor` and `alarm`. They only print what the
// members report; the diagnosis is made by the members (status/doctor.hpp).
#include <algorithm>

#include "base/ids.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/doctor_report.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/families.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "options/config.hpp"
#include "options/value.hpp"
#include "status/door.hpp"

namespace whitewater::cli {
namespace {

int run_members(const Line& line) {
  const client::Target target = connect(line);
  const std::string path = "/whitewater/members";
  const std::string body = body_of(line, call(target, {.path = path, .path_beside = path}, target.deadline()));
  const auto members = status::parse_member_table(body);
  if (!members) return complain(CliExit::failure, "the server's answer is no list of members");
  if (line.output != Output::json) return finish(line, format_members(line.output, *members));
  return finish(line, body.ends_with('\n') ? body : body + "\n");
}

Words status_row(const std::string& endpoint, const etcdserverpb::StatusResponse& status) {
  const bool is_leader = status.leader() != 0 && status.leader() == status.header().member_id();
  return {endpoint,
          status.has_header() ? base::to_hex(status.header().member_id()) : "",
          status.version(),
          options::format_bytes(static_cast<std::uint64_t>(status.dbsize())),
          is_leader ? "yes" : "no",
          std::to_string(status.raftterm()),
          std::to_string(status.raftindex()),
          std::to_string(status.raftappliedindex()),
          options::join_list({status.errors().begin(), status.errors().end()}, "; ")};
}

int run_status(const Line& line) {
  const client::Target target = connect(line);
  const auto deadline = target.deadline();
  auto request = request_of(reading("/etcdserverpb.Maintenance/Status"), etcdserverpb::StatusRequest());
  request.path_beside = status::status_path;
  std::vector<Words> rows;
  Words answers;
  Words problems;
  for (const client::Endpoint& endpoint : target.endpoints) {
    const client::Outcome outcome = client::call({{endpoint}}, request, deadline);
    if (const auto status = client::message_in<etcdserverpb::StatusResponse>(outcome.body)) {
      rows.push_back(status_row(describe(endpoint), *status));
      answers.push_back(R"({"Endpoint":")" + describe(endpoint) + R"(","Status":)" + outcome.body + "}");
    } else {
      problems.push_back(outcome.is_done() ? "the answer is no status" : outcome.problem);
      rows.push_back({describe(endpoint), "-", "-", "-", "-", "-", "-", "-", problems.back()});
    }
  }
  const Words header{"ENDPOINT", "ID", "API VERSION", "SIZE", "LEADER", "TERM", "INDEX", "APPLIED", "ERRORS"};
  const bool is_json = line.output == Output::json;
  if (!print(is_json ? "[" + options::join_list(answers) + "]\n" : format_rows(line.output, header, rows)))
    return CliExit::failure;
  if (is_json) {
    for (const std::string& problem : problems) complain(CliExit::unreachable, problem);
  }
  return problems.empty() ? CliExit::ok : CliExit::unreachable;
}

DoctorReport report_without_answer(const Line& line, const client::Endpoint& endpoint, const client::Outcome& outcome) {
  const options::LoadedOptions loaded = load_options(options::gather_option_inputs({}));
  return report_of_silence(endpoint.address, {outcome.problem, outcome.is_explained}, loaded,
                           loaded.errors.empty() ? line.process.describe_place(loaded.options) : std::string());
}

int run_doctor(const Line& line) {
  client::Request request{"/whitewater/doctor"};
  if (!line.text("--members").empty())
    request.path += "?members=" + std::to_string(read_member_count(line, "--members"));
  request.path_beside = request.path;
  const client::Target target = connect(line);
  const auto deadline = target.deadline();
  std::vector<DoctorReport> reports;
  bool has_silence = false;
  for (const client::Endpoint& endpoint : target.endpoints) {
    const client::Outcome outcome = client::call({{endpoint}}, request, deadline);
    if (outcome.fate == client::Fate::unreachable) {
      has_silence = true;
      reports.push_back(report_without_answer(line, endpoint, outcome));
      continue;
    }
    auto report = parse_doctor(describe(endpoint), body_of(line, outcome));
    if (!report) return complain(CliExit::failure, describe(endpoint) + ": the answer is no report of a member");
    reports.push_back(std::move(*report));
  }
  if (!print(line.output == Output::json ? doctor_as_json(reports) : format_doctor(reports))) return CliExit::failure;
  if (has_silence) return CliExit::unreachable;
  return std::ranges::any_of(reports, &DoctorReport::has_problem) ? CliExit::not_found : CliExit::ok;
}

int show_alarms(const Line& line, const etcdserverpb::AlarmResponse& response) {
  const std::string json = client::json_of(response);
  Forms forms{"", header_fields(response.header()), etcdctl_json(json)};
  for (const auto& alarm : response.alarms()) {
    const std::string& type = etcdserverpb::AlarmType_Name(alarm.alarm());
    forms.lines += "memberID:" + std::to_string(alarm.memberid()) + " alarm:" + type + " \n";
    forms.fields += field("MemberID", alarm.memberid()) + field("AlarmType", type) + "\n";
  }
  return finish(line, format_answer(line.output, forms, json));
}

etcdserverpb::AlarmResponse ask_alarms(const Line& line, const client::Target& target) {
  const auto outcome = call(target, reading("/etcdserverpb.Maintenance/Alarm"), etcdserverpb::AlarmRequest());
  return response_in<etcdserverpb::AlarmResponse>(body_of(line, outcome));
}

int run_alarm_list(const Line& line) { return show_alarms(line, ask_alarms(line, connect(line))); }

// Lists the alarms and sends one request for each, because the API disarms only one alarm at a time.
int run_alarm_disarm(const Line& line) {
  const client::Target target = connect(line);
  const auto deadline = target.deadline();
  etcdserverpb::AlarmResponse list = ask_alarms(line, target);
  for (const auto& alarm : list.alarms()) {
    etcdserverpb::AlarmRequest request;
    request.set_action(etcdserverpb::AlarmRequest::DEACTIVATE);
    request.set_memberid(alarm.memberid());
    request.set_alarm(alarm.alarm());
    const auto ended = response_in<etcdserverpb::AlarmResponse>(body_of(
        line, call(target, request_of(writing("/etcdserverpb.Maintenance/Alarm"), request), deadline), safe_to_repeat));
    if (alarm.alarm() == etcdserverpb::CORRUPT && ended.alarms().empty()) {
      complain(CliExit::ok, "CORRUPT stays until member " + base::to_hex(alarm.memberid()) +
                                " is whole again: `whitewater doctor` has the next step");
    }
  }
  if (line.output == Output::etcd_json) list.clear_header();  // etcdctl prints no header for this command.
  return show_alarms(line, list);
}

}  // namespace

Commands status_commands() {
  const auto etcdctl_spelling = [](const char* name, const std::string& own, int (*run)(const Line&)) {
    return client_command({.name = name, .summary = "The same as `" + own + "`.", .run = run, .shows_table = true});
  };
  return {client_command({.name = "members",
                          .summary = "Shows the members of the cluster, as the first endpoint that answers sees them.",
                          .examples = "Examples:\n  whitewater members\n  whitewater members --output json",
                          .run = run_members,
                          .shows_table = true}),
          client_command({.name = "status",
                          .summary = "Asks every endpoint for its own state.",
                          .examples = "Examples:\n  whitewater status --endpoints 10.0.0.1:8090,10.0.0.2:8090\n"
                                      "Exit code 3: an endpoint did not answer.",
                          .run = run_status,
                          .shows_table = true}),
          etcdctl_spelling("member list", "members", run_members),
          etcdctl_spelling("endpoint status", "status", run_status),
          client_command({"doctor",
                          "Explains why a member is not ready, and what would hurt later: cause and next step.",
                          "Examples:\n  whitewater doctor\n  kubectl exec whitewater-2 -- whitewater doctor\n"
                          "  whitewater doctor --members 3        (a problem unless there are exactly three)\n"
                          "Exit code 1: there is a problem. 3: an endpoint did not answer; what can be said without it "
                          "is printed.",
                          run_doctor,
                          {},
                          {{"--members", "N", "a problem unless there are exactly N, all voting, with one leader"}}}),
          etcdctl_command(
              {"alarm list",
               "Shows the alarms of the member that answers: NOSPACE, and CORRUPT for its damage or a standby's fence.",
               "Example:\n  whitewater alarm list", run_alarm_list}),
          etcdctl_command({"alarm disarm",
                           "Ends every alarm but that of a damaged member, and shows which ones there were.",
                           "Example:\n  whitewater alarm disarm       (after the cause is gone)", run_alarm_disarm})};
}

}  // namespace whitewater::cli
