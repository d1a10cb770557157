#include "server/housekeeping.hpp"

#include "net/worker_thread.hpp"
#include "server/parts.hpp"
#include "server/peering/introduce.hpp"
#include "server/status/own_facts.hpp"
#include "server/systemd.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration watch_interval = base::milliseconds(100);
constexpr base::Duration note_interval = base::seconds(1);

void log_first_steps(const Parts& parts) {
  const std::string& address = parts.peering->advertise;
  parts.context.sink.info(
      "server", "try `whitewater put greeting hello --endpoints " + address + "`, and open http://" + address +
                    "/ui. Ctrl-C stops this member. Its data stays in " + parts.context.options.data_dir);
}

// A line whenever other checks fail than before. Compares the names of the checks, not their texts: these count up while
// a member catches up.
void log_readiness(const Parts& parts, const Facts& facts, std::string& last_failing) {
  std::string failing;
  for (const status::CheckResult& check : status::run_checks(status::ProbeKind::readyz, health_of(facts))) {
    if (!check.error.empty()) failing += std::string(check.name) + " ";
  }
  if (failing == last_failing) return;
  if (failing.empty()) {
    const auto since_start = net::now() - parts.context.started;
    // etcd's own test suites wait for these words.
    parts.context.sink.info("server", "ready to serve client requests",
                            {{"since_start_ms", static_cast<std::uint64_t>(since_start / base::milliseconds(1))}});
    if (parts.context.options.dev) log_first_steps(parts);
  } else {
    parts.context.sink.warn("server", "not ready: " + unreadiness_of(facts));
  }
  last_failing = std::move(failing);
}

std::function<bool()> begin_storing_notes(Parts& parts) {
  runtime::ReplicaLoop& replica = parts.peering->member->replica;
  std::vector<core::Acknowledged> acknowledged = replica.acknowledged_by_all();
  return parts.disk.notes->begin_storing(std::move(acknowledged),
                                         {parts.disk.identity->cluster(), replica.node().lineage()});
}

}  // namespace

void store_last_notes(Parts& parts) {
  if (const auto work = begin_storing_notes(parts)) parts.disk.notes->end_storing(work());
}

// Options that are read from the context at each use take effect by the copy; the others need a call here.
void take_live_options(Parts& parts, const options::Options& changed) {
  options::Options& options = parts.context.options;
  const std::uint64_t founders = options.bootstrap_expect;
  for (const options::OptionRow& row : options::option_table()) {
    if (row.change == options::OptionChange::live) copy_value(row, changed, options);
  }
  if (changed.bootstrap_expect == 0) options.bootstrap_expect = founders;  // a peers file may have stated it
  parts.peering->bootstrap->on_expect_given(static_cast<std::uint32_t>(changed.bootstrap_expect),
                                            changed.bootstrap_single);
  parts.services->kv().set_max_txn_ops(options.max_txn_ops);
  parts.services->guard().set_serves_before_catch_up(options.serve_before_catch_up);
  parts.services->slow_log().set_threshold(base::milliseconds(options.slow_request_ms));
  parts.services->set_backup_rate(options.backup_rate_bytes);
  parts.frontend->listener().set_client_connections_max(options.max_connections);
  if (!parts.peering->member) return;
  parts.peering->member->replica.set_pending_max(options.proposal_queue_requests, options.proposal_queue_bytes);
  parts.peering->member->snapshots.set_rate(options.snapshot_rate_bytes);
}

net::Awaitable<void> watch_member(Parts* parts) {
  RunningMember& member = *parts->peering->member;
  runtime::Identity& identity = *parts->disk.identity;
  std::string last_failing;
  base::Instant kept_at;
  bool is_announced = false;
  while (true) {
    if (discovery::KubernetesSource* kubernetes = parts->peering->search->kubernetes()) {
      kubernetes->set_role(member.replica.replica().is_leader() ? "leader" : "follower");
    }
    const core::Node& node = member.replica.node();
    // Entry 2, the first leader's no-op, is committed: a majority has started, so no founder needs the founding set any
    // more.
    if (node.committed().value >= 2) identity.forget_founders();
    const Facts own = facts_of(*parts);
    parts->peering->bootstrap->on_cluster_view(cluster_view_of(own));
    parts->peering->peers->close_left_links(net::now(), parts->peering->acceptor->senders());
    note_missing(*parts->peering, node.missing());
    if (net::now() - kept_at >= note_interval) {
      kept_at = net::now();
      parts->services->keep_house();
    }
    const options::Options& options = parts->context.options;
    member.replica.set_in_preferred_zone(!options.zone.empty() && options.zone == options.preferred_leader_zone);
    member.replica.set_refuses_clients(own.serving.is_outranked);
    if (!parts->context.condition.is_stopping) {
      if (parts->context.condition.is_orphaned) end_orphaned(*parts);
      maybe_end_stray(*parts);
    }
    // As in etcd: from the moment at which it serves clients, and also as a learner.
    if (!is_announced && member.replica.has_caught_up()) is_announced = notify_systemd("READY=1");
    log_readiness(*parts, own, last_failing);
    co_await net::sleep_aligned(watch_interval);
  }
}

// On a thread of its own, because a member whose disk stands still has to send its clients away.
net::Awaitable<void> keep_notes(Parts* parts) {
  RunningMember& member = *parts->peering->member;
  runtime::MemberNotes& notes = *parts->disk.notes;
  net::WorkerThread worker("notes");
  const std::string pod_uid = parts->context.options.pod_uid;
  while (true) {
    if (const auto work = begin_storing_notes(*parts)) notes.end_storing(co_await worker.run(work));
    if (member.takes_part() && !pod_uid.empty()) co_await worker.run([&] { parts->disk.identity->note_run(pod_uid); });
    co_await net::sleep_aligned(note_interval);
  }
}

net::Awaitable<void> watch_activity(Parts* parts) {
  while (true) {
    parts->context.metrics->take_sample(net::now());
    parts->top->take_sample(net::now());
    co_await net::sleep_for(status::sample_interval);
  }
}

}  // namespace whitewater::server
