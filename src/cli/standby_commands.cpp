// `whitewater standby`: a cluster that follows a source, and takes over from it. Blocking; the calling thread.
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
// For an election, and for a member that restarts.
constexpr auto standby_patience = 30s;
// An order that its leader has not carried out by then is void.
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

// For an order that may be repeated, once the cluster has answered before.
std::string insist(const Line& line, const client::Target& target, const status::StandbyOrder& order,
                   bool has_ordered) {
  for (const auto give_up = Clock::now() + standby_patience;; std::this_thread::sleep_for(check_poll_interval)) {
    client::Outcome outcome = send_order(target, order);
    const bool may_pass = outcome.fate == client::Fate::unreachable || outcome.may_pass;
    if (!outcome.is_done() && may_pass && Clock::now() < give_up) continue;
    if (!outcome.is_done() && has_ordered) outcome.fate = client::Fate::unknown;
    return body_of(line, std::move(outcome), see_status);
  }
}

int run_standby_status(const Line& line) {
  const client::Target target = connect(line);
  const std::string path(status::standby_path);
  const std::string body =
      body_of(line, with_hint_for_earlier(client::call(target, {.path = path, .path_beside = path}, target.deadline()),
                                          "standby", "1.4.0"));
  const status::StandbyReport report = report_in(body);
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
  const int exit = finish(line, line.output == Output::json ? status::encode_page(all) + "\n" : format_comparison(all));
  return exit == CliExit::ok && all.difference_count > 0 ? CliExit::not_found : exit;
}

// Returns the source's version.
std::string pass_check(const Line& line, const client::Target& target, const status::StandbyOrder& order) {
  ProgressLine progress;
  complain(CliExit::ok, "looking for clients that still use the source; this takes a few seconds");
  while (true) {
    const status::StandbyReport report = report_in(insist(line, target, order, false));
    const status::StandbyLeader leader = report.leader.value_or(status::StandbyLeader());
    if (!leader.step.empty())
      progress.callback()(("for the users, " + leader.step).c_str(), leader.done_bytes, leader.total_bytes);
    if (leader.has_checked) {
      const std::string failed = format_failed_check(leader, order.accepts_clients);
      if (!failed.empty()) throw Failure{CliExit::refused, failed};
      return leader.source_version;
    }
    std::this_thread::sleep_for(check_poll_interval);
  }
}

// `attempts`: of the cluster before the order. Returns the report of a cluster that is promoted.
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
  const bool is_promoted =
      before.phase == status::StandbyPhase::forced || before.phase == status::StandbyPhase::promoted;
  std::string source_version;
  if (!is_dry && !is_forced &&
      (before.phase == status::StandbyPhase::holding || before.phase == status::StandbyPhase::fenced)) {
    body = await_promotion(line, target, before.attempts - 1);
  } else if (!is_promoted) {
    status::StandbyOrder order{is_forced ? OrderAction::check_force : OrderAction::check,
                               std::uint64_t{std::random_device()()} + 1, line.is_on("--despite-clients")};
    if (is_forced) body = insist(line, target, order, false);
    if (!is_forced) source_version = pass_check(line, target, order);
    if (is_dry) return finish(line, line.output == Output::json ? body : format_dry_run(report_in(body), is_forced));
    order.action = is_forced ? OrderAction::force : OrderAction::promote;
    if (client::Outcome sent = send_order(target, order); sent.fate != client::Fate::unknown)
      (void)body_of(line, std::move(sent));
    body = await_promotion(line, target, before.attempts);
  }
  return finish(line, line.output == Output::json ? body : format_promotion(report_in(body), source_version));
}

}  // namespace

Commands standby_commands() {
  const Flags of_promote{
      {.name = "--dry-run", .help = "only check"},
      {.name = "--despite-clients", .help = "promote although the source has other clients; their writes then fail"},
      {.name = "--force",
       .help = "the source is gone: promote without a fence. Its last writes may be missing",
       .excludes = "--despite-clients"}};
  return {
      {"standby",
       "For an empty cluster that was started with --source-endpoints: it follows an etcd or a Whitewater, and can take "
       "over from it."},
      client_command(
          {.name = "standby status",
           .summary = "What the standby does, and how far this member is behind. Exit code 1: there is a problem.",
           .run = run_standby_status}),
      client_command({.name = "standby verify",
                      .summary = "Compares every key with the source, at one revision. Exit code 1: some differ.",
                      .run = run_standby_verify}),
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
