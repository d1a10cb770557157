#include "server/ending.hpp"

#include <algorithm>
#include <csignal>

#include "cluster/leave_fsm.hpp"
#include "kv/quota_table.hpp"
#include "net/descriptor.hpp"
#include "net/timeout.hpp"
#include "server/parts.hpp"
#include "server/systemd.hpp"

namespace whitewater::server {
namespace {

using base::Errc;
using base::ExitCode;
using base::FatalError;
using cluster::LeaveStep;
using cluster::RemovalStep;

constexpr base::Duration poll_interval = base::milliseconds(10);
constexpr base::Duration leaving_poll_interval = base::milliseconds(5);
constexpr base::Duration last_answers_time = base::seconds(1);
constexpr base::Duration forwards_turn_back_time = base::milliseconds(200);
constexpr base::Duration ask_again_after = base::milliseconds(50);

base::Duration hand_over_max(const options::Options& options) {
  return base::milliseconds(2 * options.election_timeout_ms);
}

// The process goes on as a new member, since nobody may be there to start it again.
[[noreturn]] void begin_anew(Parts& parts, const std::string& reason) {
  parts.context.sink.warn("server", reason);
  founding::BootstrapMeta meta;
  meta.state = founding::MemberState::removed;  // and no cluster id: the next run sets the data aside
  parts.disk.identity->store(meta);
  parts.peering->member->replica.stop();
  throw DiskChanged{};
}

}  // namespace

net::Awaitable<void> Ending::wait_for_signal() {
  net::Signals signals(parts_.context.executor, {SIGTERM, SIGINT});
  const int signal = co_await signals.next();
  signals.ignore_until_exit();  // another one would end the process in its last flush
  parts_.context.sink.info("server", std::string("stopping on ") + (signal == SIGTERM ? "SIGTERM" : "SIGINT"));
  co_await stop();
}

net::Awaitable<void> Ending::stop() {
  const options::Options& options = parts_.context.options;
  const StopTimes times{base::milliseconds(options.drain_delay_ms), base::milliseconds(options.shutdown_timeout_ms),
                        hand_over_max(options)};
  // A member that is being removed already ends in the same order: leave().
  const base::Instant give_up = net::now() + times.drain_delay + times.timeout;
  while (parts_.context.condition.is_leaving && net::now() < give_up) co_await net::sleep_for(leaving_poll_interval);
  parts_.context.condition.is_stopping = true;
  notify_systemd("STOPPING=1");
  if (!parts_.context.condition.is_leaving) {
    co_await stop_in_order(this, times, discovery::ordinal_of(options.name));
    if (parts_.context.condition.removed) end_removed(parts_);
  }
  parts_.context.tasks.cancel();
}

void Ending::begin_drain() {
  parts_.context.condition.is_draining = true;
  parts_.frontend->set_draining(true);
}

net::Awaitable<std::optional<discovery::Replicas>> Ending::ask_replicas(base::Duration limit) {
  return parts_.peering->search->ask_replicas(limit);
}

net::Awaitable<void> Ending::depart(bool is_for_good, base::Instant give_up) {
  if (parts_.peering->member) co_await parts_.peering->member->farewell.depart(is_for_good, give_up);
}

net::Awaitable<bool> Ending::hand_over(base::Duration limit) {
  if (!parts_.peering->member || !parts_.peering->member->replica.replica().is_leader()) co_return true;
  const bool handed_over = co_await parts_.peering->member->replica.hand_over(limit);
  parts_.context.sink.info("server",
                           handed_over ? "leadership handed over" : "no other member could take over the leadership");
  // Requests that other members have forwarded are still on their way here. Stay to refuse them, so that those members
  // forward them to the new leader; unread, they would keep their clients waiting for a time-out.
  if (handed_over) co_await net::sleep_for(std::min(limit / 2, forwards_turn_back_time));
  co_return handed_over;
}

net::Awaitable<void> Ending::finish_requests(base::Duration limit) {
  const bool have_finished = co_await parts_.frontend->finish_requests(
      limit, parts_.context.condition.waiting_for_own_removal, [this] { parts_.services->end_waits(); });
  if (!have_finished)
    parts_.context.sink.warn("server", "some requests did not finish in time; their clients see an unknown outcome");
}

void Ending::stop_replica() {
  if (parts_.peering->member) parts_.peering->member->replica.stop();
}

net::Awaitable<bool> Ending::drain(base::Duration limit) {
  parts_.context.sink.info("server", "draining by request: not ready until a restart");
  begin_drain();
  // Then no leader hands over to this member, which is about to be restarted.
  if (parts_.peering->member) {
    (void)co_await parts_.peering->member->farewell.say_goodbye(false, std::min(cluster::goodbye_timeout, limit));
  }
  co_return co_await hand_over(limit);
}

base::Result<void> Ending::begin_to_leave(base::Duration limit) {
  if (parts_.context.condition.is_stopping) return Errc::stopped;
  if (!parts_.context.condition.is_leaving) {
    parts_.context.condition.is_leaving = true;
    parts_.context.tasks.spawn(leave(limit));
  }
  return {};
}

net::Awaitable<bool> Ending::wait_until_removed(base::Instant give_up) {
  // finish_requests() does not wait for this request, because this request waits for the removal itself.
  struct Waiting {
    std::size_t& count;
    explicit Waiting(std::size_t& waiting) : count(waiting) { ++count; }
    ~Waiting() { --count; }
  };
  const Waiting waiting(parts_.context.condition.waiting_for_own_removal);
  while (!parts_.context.condition.removed && net::now() < give_up) co_await net::sleep_for(poll_interval);
  co_return parts_.context.condition.removed.has_value();
}

// Carries out LeaveFsm.
net::Awaitable<void> Ending::leave(base::Duration limit) {
  Condition& condition = parts_.context.condition;
  const bool was_draining = condition.is_draining;
  if (!condition.removed) {
    parts_.context.sink.info("server",
                             "a command removes this member from its cluster: its clients are told to go elsewhere");
    // If this process is started again meanwhile, it must not join again in the pod that was removed.
    parts_.disk.identity->store_leaving(parts_.context.options.pod_uid);
  }
  cluster::LeaveFsm fsm(net::now(), limit, base::milliseconds(parts_.context.options.drain_delay_ms));
  while (true) {
    if (condition.removed) fsm.on_removed();
    const cluster::LeaveAction action = fsm.next(net::now());
    switch (action.step) {
      case LeaveStep::turn_away:
        co_await turn_clients_away(action.limit, action.longest);
        break;
      case LeaveStep::hand_over:
        co_await hand_over(std::min<base::Duration>(action.limit, hand_over_max(parts_.context.options)));
        break;
      case LeaveStep::check: {
        const auto answer = co_await parts_.peering->member->removals.ask_leader({RemovalStep::check, parts_.node()},
                                                                                 net::now() + action.limit);
        if (!answer) {
          parts_.context.sink.info("server", "the leader did not agree to this removal: " + answer.error().message());
        }
        fsm.on_answer(answer);
        break;
      }
      case LeaveStep::stay:
        stay_after_all(was_draining);
        co_return;
      case LeaveStep::finish:
        begin_drain();
        co_await finish_requests(action.limit);
        break;
      case LeaveStep::remove: {
        const auto answer = co_await have_itself_removed();
        fsm.on_answer(answer);
        if (answer && !condition.removed) condition.removed = {"the leader says so", true};
        if (!answer) co_await net::sleep_for(ask_again_after);
        break;
      }
      case LeaveStep::end:
        // A removed member gets no results for proposals that it forwarded: tell their clients so. If the removal was
        // requested from this very member, that client now gets its answer.
        stop_replica();
        (void)co_await net::with_timeout(parts_.frontend->wait_drained(0), last_answers_time);
        end_removed(parts_);
      case LeaveStep::give_up:
        throw FatalError(ExitCode::failure,
                         "no leader has removed this member in time, so it still belongs to its cluster. It serves "
                         "again after its next start; then repeat the removal if it is still wanted");
    }
  }
}

net::Awaitable<void> Ending::turn_clients_away(base::Duration calm, base::Duration longest) {
  const base::Instant end = net::now() + longest;
  begin_drain();
  while (true) {
    const std::uint64_t before = parts_.services->kv().calls();
    co_await net::sleep_for(std::min<base::Duration>(calm, end - net::now()));
    if (parts_.services->kv().calls() == before || net::now() >= end) co_return;
  }
}

void Ending::stay_after_all(bool was_draining) {
  parts_.context.sink.warn("server", "this member is not removed, and serves again");
  parts_.context.condition.is_draining = was_draining;
  if (!was_draining) parts_.frontend->set_draining(false);
  parts_.disk.identity->store_leaving("");
  parts_.context.condition.is_leaving = false;
}

net::Awaitable<base::Result<void>> Ending::have_itself_removed() {
  const auto answer =
      co_await parts_.peering->member->removals.ask_leader({RemovalStep::remove, parts_.node()}, net::now());
  if (answer || answer.error() != Errc::unsupported_version) co_return answer;
  // A leader of an earlier version does not know this question, but removes a member that says good-bye for good.
  const bool is_let_go = co_await parts_.peering->member->farewell.say_goodbye(true, cluster::goodbye_timeout);
  if (!is_let_go) co_return answer;
  co_return base::Result<void>{};
}

void Ending::on_removed(std::string how) {
  Condition& condition = parts_.context.condition;
  const options::Options& options = parts_.context.options;
  // If an earlier run in this pod ended less than dead_server_timeout_ms ago, the member was removed on purpose between
  // the two runs, and its pod is not wanted any more. After a longer silence the leader has removed it by itself, and
  // the pod is wanted as before.
  const auto silence_max = options.dead_server_timeout_ms == 0
                               ? std::chrono::seconds::max()
                               : std::chrono::seconds(options.dead_server_timeout_ms / 1000);
  const bool was_between_runs = parts_.disk.identity->has_run_in(options.pod_uid, silence_max);
  condition.removed = {std::move(how),
                       condition.is_leaving || parts_.peering->member->takes_part() || was_between_runs};
  if (condition.is_stopping || condition.is_leaving) return;
  condition.is_leaving = true;
  parts_.context.tasks.spawn(leave(2 * last_answers_time));
}

// The log and the store stay on the disk, because they may turn out to be the last whole copy. If this run
// only learned of an earlier removal, its pod is wanted: no pod is recorded, so that the next start may join.
void end_removed(Parts& parts) {
  const auto& [how, is_of_this_pod] = *parts.context.condition.removed;
  const options::Options& options = parts.context.options;
  parts.disk.identity->store_removed(is_of_this_pod ? options.pod_uid : "");
  throw FatalError(
      ExitCode::superseded,
      "this member was removed from its cluster (" + how + "); " +
          (options.rejoin_removed
               ? "it joins again as a new member when it is started again" +
                     std::string(is_of_this_pod && !options.pod_uid.empty() ? " in another pod" : "")
               : "it will not take part any more. With --rejoin-removed it joins as a new member, and sets its data aside"));
}

// The cluster that this member waited to be added to is gone.
void end_orphaned(Parts& parts) {
  WW_ASSERT_MSG(parts.peering->member->replica.node().log().last_index().is_zero(),
                "a member that holds entries was taken in");
  begin_anew(parts, "this member waited to be added to cluster " + base::to_hex(parts.disk.identity->cluster()) +
                        ", which is gone or replaced");
}

void maybe_end_stray(Parts& parts) {
  const founding::BootstrapStatus& status = parts.peering->bootstrap->status();
  const runtime::ReplicaLoop& replica = parts.peering->member->replica;
  if (!status.is_stray || replica.is_store_damaged() || replica.node().missing()) return;
  const kv::Store& store = replica.store();
  const bool has_applied_all = store.applied_index() == replica.node().log().last_index();
  if (!has_applied_all || !store.is_blank() || !store.quotas().all().empty()) return;
  begin_anew(parts, "this member has never stored anything in cluster " + base::to_hex(parts.disk.identity->cluster()) +
                        ", so it leaves that cluster and joins cluster " + base::to_hex(status.other_cluster));
}

}  // namespace whitewater::server
