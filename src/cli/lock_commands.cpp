// The commands `lock` and `elect`. They hold the lock or the leadership until Ctrl-C, SIGTERM or the exit of the user's
// command.
#include <algorithm>
#include <optional>
#include <thread>
#include <utility>
#include <variant>

#include "cli/ask.hpp"
#include "cli/campaign_fsm.hpp"
#include "cli/child_process.hpp"
#include "cli/client_flags.hpp"
#include "cli/election_view.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/families.hpp"
#include "cli/lease_keeper.hpp"
#include "cli/output.hpp"
#include "cli/watch_loop.hpp"

namespace whitewater::cli {
namespace {

constexpr auto retry_pause = std::chrono::milliseconds(200);
constexpr std::int64_t elect_ttl_seconds = 60;  // This is the default session TTL of etcd's clients.

// Grants a lease. The request is retried like a read, because a lease whose response was lost simply expires.
etcdserverpb::LeaseGrantResponse grant_lease(const Line& line, const client::Target& target, std::int64_t ttl_seconds) {
  etcdserverpb::LeaseGrantRequest request;
  request.set_ttl(ttl_seconds);
  auto grant = client::message_in<etcdserverpb::LeaseGrantResponse>(
      body_of(line, call(target, reading("/etcdserverpb.Lease/LeaseGrant"), request)));
  if (!grant || grant->id() == 0) throw Failure{EtcdctlExit::error, "the answer is no lease"};
  return std::move(*grant);
}

// One attempt to acquire and hold a lock or win an election, together with the lease that backs it. The session catches
// Ctrl-C and SIGTERM, so that it can release what it holds before the process exits.
class Session {
 public:
  Session(const Line& line, std::int64_t ttl_seconds)
      : line_(line),
        target_(connect(line)),
        on_signal_(control_.stop, SignalStop::Second::is_ignored),
        lease_(grant_lease(line, target_, ttl_seconds)),
        keeper_(target_, lease_.id(), lease_.ttl(), control_.stop) {}

  // Waits until the lock or election is won. Then runs the command `child`, or, if `child` is empty, holds the lock
  // until the session is stopped. Returns the exit code.
  [[nodiscard]] int run(const std::string& proposal, const Words& child) {
    CampaignFsm fsm(line_.words[0], lease_.id(), proposal);
    const auto result = campaign(fsm);
    if (const auto* problem = std::get_if<std::string>(&result))
      return give_back(complain(EtcdctlExit::error, *problem));
    const auto& won = std::get<CampaignFsm::Step>(result);
    if (child.empty()) return hold(won.answer);
    const ChildEnd end =
        run_child(child, {{"ETCD_LOCK_KEY", fsm.key()}, {"ETCD_LOCK_REV", std::to_string(won.revision)}});
    if (end.exit != 0) complain(EtcdctlExit::error, end.problem);
    return give_back(end.exit);
  }

 private:
  // Drives `fsm` until the lock or election is won, and returns its final step. On failure, returns an error message.
  std::variant<CampaignFsm::Step, std::string> campaign(CampaignFsm& fsm) {
    CampaignFsm::Step step = fsm.begin();
    while (!control_.stop.is_wanted) {
      switch (step.next) {
        case CampaignFsm::Next::ask: {
          const client::Outcome outcome = call(target_, step.request, target_.deadline());
          if (auto next = outcome.is_done() ? fsm.on_answer(outcome.body) : std::nullopt) {
            step = std::move(*next);
          } else if (outcome.is_retryable) {
            std::this_thread::sleep_for(retry_pause);  // Retry for as long as the lease is alive.
          } else {
            return outcome.is_done() ? not_etcds_answer : outcome.problem;
          }
          break;
        }
        case CampaignFsm::Next::wait_for_rival:
          if (wait_for_deletion(step)) step = fsm.on_rival_gone();
          break;
        case CampaignFsm::Next::held:
          return step;
        case CampaignFsm::Next::lost:
          return "the lease has ended before it was won";
      }
    }
    return keeper_.has_ended() ? "no member has renewed the lease in time" : "stopped while waiting";
  }

  // Waits for the deletion of the key `step.rival`. Returns true once it is deleted, or if the watch was cancelled, for
  // example by a compaction. Returns false if the session was stopped.
  bool wait_for_deletion(const CampaignFsm::Step& step) {
    const WatchEnd end = run_watch(target_, {step.rival, "", step.revision + 1}, control_, [](const auto& response) {
      return std::ranges::count(response.events(), mvccpb::Event::DELETE, &mvccpb::Event::type) == 0;
    });
    return !end.is_stopped || !control_.stop.is_wanted;
  }

  int hold(const etcdserverpb::RangeResponse& key) {
    if (!print(format_answer(line_.output, key, client::json_of(key)))) return give_back(EtcdctlExit::error);
    while (!control_.stop.is_wanted) control_.stop.wait(std::chrono::hours(1));
    if (!keeper_.has_ended()) return give_back(0);
    return complain(EtcdctlExit::error, "the lease has ended: no member has renewed it in time. Others may hold " +
                                            line_.words[0] + " now");
  }

  // Revokes the session's lease, which deletes its key, and returns the exit code. The request is safe to retry: if the
  // lease is not found, an earlier attempt whose response was lost has revoked it.
  int give_back(int exit) {
    if (keeper_.has_ended()) {
      return complain(exit, "the lease ended early: no member has renewed it in time. Others may have held it since");
    }
    etcdserverpb::LeaseRevokeRequest request;
    request.set_id(lease_.id());
    const auto deadline = target_.deadline();
    while (true) {
      const auto outcome = call(target_, request_of(reading("/etcdserverpb.Lease/LeaseRevoke"), request), deadline);
      if (outcome.is_done() || outcome.error == api::Error::lease_not_found) return exit;
      if (!outcome.is_retryable || Clock::now() + retry_pause >= deadline) {
        return complain(exit != 0 ? exit : EtcdctlExit::error, outcome.problem +
                                                                   "\n  The key was not given back; it is free in " +
                                                                   std::to_string(lease_.ttl()) + " s at the latest.");
      }
      std::this_thread::sleep_for(retry_pause);
    }
  }

  const Line& line_;
  const client::Target target_;
  WatchControl control_;
  const SignalStop on_signal_;
  const etcdserverpb::LeaseGrantResponse lease_;
  LeaseKeeper keeper_;
};

// Prints each leader of the election until Ctrl-C.
int show_holders(const Line& line) {
  const client::Target target = connect(line);
  WatchControl control;
  const SignalStop on_signal(control.stop, SignalStop::Second::is_ignored);
  WatchRange watched = watch_range_of(line.words[0] + "/", true);
  etcdserverpb::RangeRequest request;
  request.set_key(watched.key);
  request.set_range_end(watched.range_end);
  bool is_printed = true;
  const auto print_each = [&](const ElectionView::Holders& holders) {
    for (const auto& holder : holders)
      is_printed = is_printed && print(format_answer(line.output, holder, client::json_of(holder)));
    return is_printed;
  };
  // Whether the range read of the election's candidates has succeeded at least once. Until it has, a failed read ends
  // the command, because the endpoints may be wrong. Later failures are retried.
  bool is_shown = false;
  while (!control.stop.is_wanted && is_printed) {
    const client::Outcome outcome = call(target, reading("/etcdserverpb.KV/Range"), request);
    if (outcome.is_retryable && is_shown) {
      std::this_thread::sleep_for(retry_pause);
      continue;
    }
    const auto range = response_in<etcdserverpb::RangeResponse>(body_of(line, outcome));
    is_shown = true;
    ElectionView view;
    if (!print_each(view.on_range(range))) break;
    watched.revision = range.header().revision() + 1;
    const WatchEnd end =
        run_watch(target, watched, control, [&](const auto& response) { return print_each(view.on_watch(response)); });
    // If the server cancelled the watch because the history was compacted, read the keys again after a short delay.
    if (!end.is_stopped) std::this_thread::sleep_for(retry_pause);
  }
  return is_printed ? 0 : EtcdctlExit::error;
}

int run_lock(const Line& line) {
  const std::int64_t ttl_seconds = read_signed("--ttl", line.text("--ttl"), "a number of seconds");
  return Session(line, ttl_seconds).run("", {line.words.begin() + 1, line.words.end()});
}

int run_elect(const Line& line) {
  const bool listens = line.is_on("--listen");
  if (line.words.size() == 1 && !listens) throw WrongLine{"PROPOSAL is required; to watch only, add --listen"};
  if (line.words.size() == 2 && listens) throw WrongLine{"--listen only watches; leave the proposal out"};
  return listens ? show_holders(line) : Session(line, elect_ttl_seconds).run(line.words[1], {});
}

}  // namespace

Commands lock_commands() {
  const Flag ttl{.name = "--ttl",
                 .value = "N",
                 .help = "seconds until the lock is free after this process or its machine has died",
                 .fallback = "10"};
  return {long_etcdctl_command(
              {"lock",
               "Waits for a lock, then runs a command or holds the lock until Ctrl-C.",
               "Examples:\n  whitewater lock backup -- tar -czf /backup/data.tar.gz /data\n"
               "  whitewater lock backup       (prints its key once it is held)\n"
               "The exit code is that of the command. The lock works together with that of etcd's clients.",
               run_lock,
               {{"NAME", "", true}, {"[COMMAND...]"}},
               {ttl}}),
          long_etcdctl_command(
              {"elect",
               "Stands for election: prints the proposal once it has won, and holds the office until Ctrl-C.",
               "Examples:\n  whitewater elect scheduler \"$HOSTNAME\"\n"
               "  whitewater elect --listen scheduler       (prints each one who wins)",
               run_elect,
               {{"NAME", "", true}, {"[PROPOSAL]"}},
               {{"--listen", "", "only watch who wins", "-l"}}})};
}

}  // namespace whitewater::cli
