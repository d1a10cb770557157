// The `whitewater standby` commands. They control a standby cluster, which replicates a source cluster and can take
// over from it. They block the calling thread.
#include <fmt/format.h>

#include <random>
#include <thread>

#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/standby_report.hpp"

namespace whitewater::cli {
namespace {

using namespace std::chrono_literals;
using OrderAction = status::StandbyOrder::Action;

constexpr auto check_poll_interval = 100ms;
constexpr auto promotion_poll_interval = 20ms;
// How long the commands keep retrying. It is long enough for a leader election or the restart of a member.
constexpr auto standby_patience = 30s;
// A promotion request expires if the standby's leader has not acted on it within this time.
constexpr auto order_lifetime = 12s;
constexpr const char* see_status =
    "It goes on, or is undone, without this command; `whitewater standby status` shows which.";

client::Outcome send_order(const client::Target& target, const status::StandbyOrder& order) {
  const client::Request request{.path = std::string(status::standby_path),
                                .body = status::encode_order(order),
                                .is_write = order.action == OrderAction::promote || order.action == OrderAction::force};
  return with_hint_for_earlier(client::call(target, request, target.deadline()), "standby", "1.4.0");
}

status::StandbyReport report_in(const std::string& body) {
  auto report = status::parse_standby(body);
  if (!report) throw Failure{CliExit::failure, "the server's answer is no report of a standby"};
  return std::move(*report);
}

// Sends `order` to the standby cluster, retries it for up to standby_patience, and returns the response body. Use it
// only for requests that are safe to retry, and only after the cluster has answered once.
//
// Set `has_ordered` if the standby has already been told to take over from its source cluster. A failure is then
// reported as an unknown outcome, because the takeover may still complete.
std::string insist(const Line& line, const client::Target& target, const status::StandbyOrder& order,
                   bool has_ordered) {
  for (const auto give_up = Clock::now() + standby_patience;; std::this_thread::sleep_for(check_poll_interval)) {
    client::Outcome outcome = send_order(target, order);
    const bool is_retryable = outcome.fate == client::Fate::unreachable || outcome.is_retryable;
    if (!outcome.is_done() && is_retryable && Clock::now() < give_up) continue;
    if (!outcome.is_done() && has_ordered) outcome.fate = client::Fate::unknown;
    return body_of(line, std::move(outcome), see_status);
  }
}

int run_standby_status(const Line& line) {
  const client::Target target = connect(line);
  const std::string path(status::standby_path);
  std::string body =
      body_of(line, with_hint_for_earlier(client::call(target, {.path = path, .path_beside = path}, target.deadline()),
                                          "standby", "1.4.0"));
  status::StandbyReport report = report_in(body);
  // If clients still use the standby's source cluster, request a more detailed report with examples of their keys.
  // Ignore a failure, because that request needs administrator rights and a leader.
  if (report.leader && !(report.leader->other_clients.empty() && report.leader->caveats.empty())) {
    if (client::Outcome named = send_order(target, {.names_keys = true}); named.is_done()) {
      body = body_of(line, std::move(named));
      report = report_in(body);
    }
  }
  const int exit = finish(line, line.output == Output::json ? body : format_standby(report));
  return exit == CliExit::ok && !report.problem().empty() ? CliExit::not_found : exit;
}

int run_standby_forward(const Line& line) {
  const std::string& word = line.words.at(0);
  if (word != "on" && word != "off") throw is_not("on|off", word, "on or off");
  const std::string body =
      body_of(line, send_order(connect(line), {word == "on" ? OrderAction::forward : OrderAction::stop_forwarding}),
              safe_to_repeat);
  return finish(line, line.output == Output::json ? body : summary_of(report_in(body)) + "\n");
}

std::uint64_t new_ticket() { return std::uint64_t{std::random_device()()} + 1; }

// Polls while the standby checks whether it can safely take over from the source cluster that it replicates, and shows
// the progress. Returns the response body once that check has finished.
std::string await_check(const Line& line, const client::Target& target, const status::StandbyOrder& order) {
  ProgressLine progress;
  for (;; std::this_thread::sleep_for(check_poll_interval)) {
    std::string body = insist(line, target, order, false);
    const status::StandbyLeader leader = report_in(body).leader.value_or(status::StandbyLeader());
    if (leader.has_checked) return body;
    if (!leader.step.empty()) {
      progress.callback()(("for the users, " + leader.step).c_str(), leader.done_bytes, leader.total_bytes);
    } else if (leader.wait_ms > 0) {
      progress.show(fmt::format("a client has used the source lately; waiting {} s to see that it stays away\n",
                                leader.wait_ms / 1000 + 1));
    } else {
      progress.show("comparing the source's members, and asking about its leases\n");
    }
  }
}

// Asks the standby to check the source cluster that it replicates, and adds the findings to `all`. The standby checks
// whether the source's members agree with each other, and whether the source accepts larger requests than the standby
// does. A failed check only adds a note, because `standby verify` has already done its main work of comparing the keys.
void add_audit(const Line& line, const client::Target& target, status::ComparedPage& all) {
  const status::StandbyOrder order{.action = OrderAction::check,
                                   .ticket = new_ticket(),
                                   .accepts_limits = line.is_on("--despite-limits"),
                                   .only_compares = true};
  try {
    const status::StandbyLeader audit = *report_in(await_check(line, target, order)).leader;
    all.obstacles = audit.obstacles;
    all.caveats = audit.caveats;
  } catch (const Failure& failure) {
    all.caveats = {"the source's members and limits were not compared: " + failure.problem};
  }
}

int run_standby_verify(const Line& line) {
  const client::Target target = connect(line);
  ProgressLine progress;
  status::ComparedPage all;
  status::StandbyOrder order{OrderAction::verify};
  do {
    const auto page = status::parse_page(all.revision == 0 ? body_of(line, send_order(target, order))
                                                           : insist(line, target, order, false));
    if (!page || (!page->next_key.empty() && page->next_key <= order.key))
      throw Failure{CliExit::failure, "the server's answer is no page of a comparison"};
    order.revision = all.revision = page->revision;
    order.key = page->next_key;
    progress.show(
        fmt::format("comparing at revision {}: {} of {} keys\n", all.revision, all.keys, all.keys + page->keys_left));
    all.keys += page->keys;
    all.difference_count += page->difference_count;
    for (const std::string& difference : page->differences) {
      if (all.differences.size() < status::ComparedPage::differences_max) all.differences.push_back(difference);
    }
  } while (!order.key.empty());
  progress.clear();
  add_audit(line, target, all);
  const int exit = finish(line, line.output == Output::json ? status::encode_page(all) + "\n" : format_comparison(all));
  return exit == CliExit::ok && (all.difference_count > 0 || !all.obstacles.empty()) ? CliExit::not_found : exit;
}

// Asks the standby to check that it can safely take over from its source cluster, for example that no clients still use
// the source. Returns the response body, or throws Failure if a takeover is not safe.
std::string pass_check(const Line& line, const client::Target& target, const status::StandbyOrder& order) {
  complain(CliExit::ok, "looking for clients that still use the source; this takes a few seconds");
  std::string body = await_check(line, target, order);
  const std::string failed = format_failed_check(*report_in(body).leader, order.accepts_clients);
  if (!failed.empty()) throw Failure{CliExit::refused, failed};
  return body;
}

// Polls until the standby is promoted, and returns its report. Throws Failure if the promotion does not start, is
// rolled back or takes too long. `attempts` is the cluster's count of promotion attempts before this one.
std::string await_promotion(const Line& line, const client::Target& target, std::uint64_t attempts) {
  for (const auto began = Clock::now();; std::this_thread::sleep_for(promotion_poll_interval)) {
    const auto asked_at = Clock::now();
    std::string body = insist(line, target, {}, true);
    const status::StandbyReport report = report_in(body);
    if (!report.is_standby()) return body;
    if (report.attempts == attempts && asked_at - began > order_lifetime)
      throw Failure{CliExit::refused, "the promotion has not begun, and nothing was changed; run the command again"};
    if (report.attempts > attempts && report.phase == status::StandbyPhase::following) {
      throw Failure{CliExit::refused,
                    "the promotion was undone: " + report.reason + "\n  The source takes the writes as before."};
    }
    if (asked_at - began > standby_patience)
      throw Failure{CliExit::outcome_unknown, summary_of(report) + ": " + report.problem() + "\n  " + see_status};
  }
}

int run_standby_promote(const Line& line) {
  const client::Target target = connect(line);
  std::string body = body_of(line, send_order(target, {}));
  const status::StandbyReport before = report_in(body);
  const bool is_dry = line.is_on("--dry-run");
  const bool is_forced = line.is_on("--force");
  status::StandbyLeader check;
  if (!is_dry && !is_forced &&
      (before.phase == status::StandbyPhase::holding || before.phase == status::StandbyPhase::fenced)) {
    body = await_promotion(line, target, before.attempts - 1);
  } else if (!before.is_promoted()) {
    status::StandbyOrder order{.action = is_forced ? OrderAction::check_force : OrderAction::check,
                               .ticket = new_ticket(),
                               .accepts_clients = line.is_on("--despite-clients"),
                               .accepts_limits = line.is_on("--despite-limits"),
                               .is_source_stopped = line.is_on("--source-is-stopped")};
    body = is_forced ? insist(line, target, order, false) : pass_check(line, target, order);
    check = report_in(body).leader.value_or(check);
    if (is_dry) return finish(line, line.output == Output::json ? body : format_dry_run(check, is_forced));
    order.action = is_forced ? OrderAction::force : OrderAction::promote;
    if (client::Outcome sent = send_order(target, order); sent.fate != client::Fate::unknown)
      (void)body_of(line, std::move(sent));
    body = await_promotion(line, target, before.attempts);
  }
  return finish(line, line.output == Output::json ? body : format_promotion(report_in(body), check));
}

}  // namespace

Commands standby_commands() {
  const Flag despite_limits{.name = "--despite-limits",
                            .help = "accept that the source takes larger requests than this cluster"};
  const Flags of_promote{
      {.name = "--dry-run", .help = "only check"},
      {.name = "--despite-clients",
       .help = "promote although the source has other clients. Their writes fail, their reads are old, and they go on "
               "believing in their locks; this cluster keeps those only until source_endpoints is removed"},
      despite_limits,
      {.name = "--force",
       .help = "the source is gone: promote without a fence. Its last writes may be missing",
       .excludes = "--despite-clients"},
      {.name = "--source-is-stopped",
       .help = "with --force, where the members have no source_endpoints and cannot ask: confirm that every member of "
               "the source is stopped",
       .needs = "--force"}};
  return {
      {"standby",
       "For an empty cluster that was started with --source-endpoints: it follows an etcd or a Whitewater, and can take "
       "over from it."},
      client_command(
          {.name = "standby status",
           .summary =
               "What the standby does, how far this member is behind, and who still uses the source. Exit code 1: there is a problem.",
           .run = run_standby_status}),
      client_command(
          {.name = "standby verify",
           .summary =
               "Compares every key with the source, the source's members with each other, and the limits. Exit code 1: some differ.",
           .run = run_standby_verify,
           .flags = {despite_limits}}),
      client_command({.name = "standby forward",
                      .summary = "Whether the standby passes its clients' writes and lease calls on to the source.",
                      .examples =
                          "Until `standby promote` the source has every write, so clients can go back at any time.\n"
                          "Example:\n  whitewater standby forward on",
                      .run = run_standby_forward,
                      .arguments = {{"on|off"}}}),
      client_command({.name = "standby promote",
                      .summary = "Fences the source, and lets this cluster take the writes.",
                      .examples =
                          "It first looks for clients that still use the source. Writes wait for a moment, and none\n"
                          "fails. If a step fails, all are undone. Stop the source afterwards.\n"
                          "Examples:\n  whitewater standby promote --dry-run\n  whitewater standby promote",
                      .run = run_standby_promote,
                      .flags = of_promote})};
}

}  // namespace whitewater::cli
