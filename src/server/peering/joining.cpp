#include "server/peering/joining.hpp"

#include "backup/restore.hpp"
#include "base/advice.hpp"
#include "base/backoff.hpp"
#include "options/check.hpp"
#include "replica/member_start.hpp"
#include "server/peering/introduce.hpp"
#include "server/peering/log_beginning.hpp"
#include "server/peering/peering.hpp"
#include "server/peering/placement.hpp"
#include "server/repair/log_repair.hpp"

namespace whitewater::server {
namespace {

using base::ExitCode;
using base::FatalError;

constexpr base::Duration ask_replicas_timeout = base::milliseconds(1500);
constexpr base::Duration ask_replicas_min = base::milliseconds(100);
constexpr base::Duration ask_replicas_max = base::seconds(10);
constexpr base::Duration watch_replicas_interval = base::seconds(30);
constexpr base::Duration rivals_wait_max = base::seconds(3);
constexpr base::Duration rivals_poll_interval = base::milliseconds(5);
// A restore can derive the cluster's starting revision from the bootstrap time, so that a later restore gets a higher
// revision. That time has whole seconds and can be up to two seconds too early. The restored cluster waits this long
// before it serves, so that the next restore is certain to get a later bootstrap time.
constexpr base::Duration founding_time_precision = base::seconds(2);

// Polls the replica count of this member's StatefulSet, which is the number of initial members. Polling continues until
// this member belongs to a cluster, because the StatefulSet may be scaled in the meantime. The count stays unknown if
// the service account lacks permission to read it.
net::Awaitable<void> learn_founders(Peering* peering) {
  base::Backoff backoff(ask_replicas_min, ask_replicas_max, base::Rng(peering->context.rng.next()));
  while (!peering->member) {
    if (const auto replicas = co_await peering->search->ask_replicas(ask_replicas_timeout)) {
      peering->bootstrap->on_replicas(*replicas);
    }
    co_await net::sleep_for(backoff.take_wait());
  }
}

// Polls the StatefulSet's replica count while this member is the leader. The leader needs it to know which unreachable
// members are still wanted and must not be removed.
net::Awaitable<void> watch_replicas(Peering* peering) {
  while (true) {
    if (peering->member->replica.replica().is_leader()) {
      const auto replicas = co_await peering->search->ask_replicas(ask_replicas_timeout);
      if (replicas) peering->member->membership.on_replicas(*replicas);
    }
    co_await net::sleep_for(watch_replicas_interval);
  }
}

void log_outcome(const Peering& peering, const cluster::BootstrapOutcome& outcome, bool was_member) {
  const auto cluster = base::to_hex(peering.disk.identity->cluster());
  const auto* found = std::get_if<founding::Found>(&outcome);
  std::string names;
  const auto add = [&](const core::Member& member) { names += (names.empty() ? "" : ", ") + member.name; };
  if (was_member) {
    peering.context.sink.info("server", "belongs to a cluster since an earlier start", {{"cluster_id", cluster}});
  } else if (found != nullptr) {
    for (const core::Member& member : found->configuration.members()) add(member);
    peering.context.sink.info("server", "founded a cluster", {{"cluster_id", cluster}, {"members", names}});
  } else {
    for (const core::Member& member : std::get<founding::Join>(outcome).members) add(member);
    peering.context.sink.info("server", "found a cluster and waits to be added to it",
                              {{"cluster_id", cluster}, {"members", names}});
  }
}

core::NodeStart node_start(Peering& peering) {
  Disk& disk = peering.disk;
  replica::StoredState stored{disk.store->applied_index(),
                              {},
                              disk.damaged_store ? std::optional(disk.stored) : std::nullopt,
                              disk.notes->acknowledged(),
                              disk.notes->missing(),
                              disk.notes->lineage(disk.identity->cluster())};
  if (const std::string_view bytes = disk.store->configuration(); !bytes.empty()) {
    auto configuration = core::decode_configuration(bytes);
    if (!configuration) throw FatalError(ExitCode::corrupt, "the store holds a configuration that does not decode");
    stored.configuration = std::move(*configuration);
  }
  return replica::node_start(disk.recovered, std::move(stored),
                             base::milliseconds(peering.context.options.election_timeout_ms), peering.context.rng);
}

// Bootstraps the cluster from a store that was restored from a backup. The initial configuration in `founding_entry` is
// written directly into that store, instead of into the Raft log.
//
// A restore may also ask for the store's revision to be raised above any that the old cluster can have reached. The new
// revision is computed from the time at which the cluster is bootstrapped. Returns true if the revision was raised.
bool found_with_restored_store(Disk& disk, const std::optional<core::Entry>& founding_entry) {
  const auto founders = founding::decode_founder_set(disk.identity->bootstrap().founders);
  if (!founding_entry || !founders->token.ends_with(disk.origin)) {
    throw FatalError(ExitCode::corrupt, disk.identity->directory().path() +
                                            " holds restored data that this member's cluster was not founded with. " +
                                            base::replace_disk_advice);
  }
  const auto revision = backup::revision_at_founding(disk.store->configuration(), founding::founding_time(*founders));
  disk.store->rename_configuration(founding_entry->payload.view(), revision);
  disk.origin.clear();
  return revision.has_value();
}

// Initializes the Raft log if it is new, and waits until this member has bootstrapped or found its cluster. It then
// records that cluster in the log.
net::Awaitable<void> find_cluster(Peering* peering) {
  Disk& disk = peering->disk;
  const bool was_member = disk.identity->bootstrap().state == founding::MemberState::member;
  if (disk.recovered.is_fresh) co_await begin_log(peering->context.executor, &disk);
  const cluster::BootstrapOutcome outcome = co_await peering->bootstrap->outcome();
  disk.log->set_cluster(disk.identity->cluster());
  auto entry = founding::founding_entry(disk.identity->bootstrap());
  const bool is_restored = !disk.origin.empty();
  if (is_restored) {
    const bool is_set_by_time = found_with_restored_store(disk, entry);
    peering->context.sink.info("restore", "the restored cluster goes on at this revision",
                               {{"revision", static_cast<std::uint64_t>(disk.store->current_revision())}});
    if (is_set_by_time) co_await net::sleep_for(founding_time_precision);
  } else if (entry && !holds_entries(disk)) {
    co_await write_founding_entry(peering->context.executor, &disk, std::move(*entry));
  }
  log_outcome(*peering, outcome, was_member);
  if (!is_log_behind_snapshot(disk)) co_return;
  if (!is_restored) {
    const core::TermRun end = *disk.slots->installed();
    peering->context.sink.warn("server",
                               "the last stop interrupted the installation of a snapshot: the log now begins behind it",
                               {{"index", end.first.value}, {"term", end.term.value}});
  }
  co_await begin_log_behind_snapshot(peering->context.executor, &disk);
}

// In a single-member cluster, asks the configured peers whether they belong to another cluster, and waits a few seconds
// for their replies. This member may be a former test instance that was later given the addresses of a real cluster.
// Without this check it would elect itself at once, and serve the real cluster's clients from the wrong data.
net::Awaitable<void> look_for_rivals(Peering* peering, std::vector<core::Member> members) {
  const Disk& disk = peering->disk;
  if (members.size() != 1 || members.front().id != peering->node() || disk.damaged_store) co_return;
  founding::ClusterView view = cluster_view_of_disk(true, disk.store->current_revision());
  view.members = std::move(members);
  peering->bootstrap->on_cluster_view(std::move(view));
  const base::Instant give_up = net::now() + rivals_wait_max;
  while (!peering->bootstrap->has_asked_all() && net::now() < give_up) co_await net::sleep_for(rivals_poll_interval);
}

net::Awaitable<void> serve_member(Peering* peering) {
  const bool was_member = peering->disk.identity->bootstrap().state == founding::MemberState::member;
  if (peering->disk.damaged_log) co_await mend_log(&peering->context, &peering->disk, peering->repairs.get());
  co_await find_cluster(peering);
  core::NodeStart start = node_start(*peering);
  peering->lineage_at_start = replica::lineage_at_start(start, peering->node());
  std::map<base::NodeId, core::Testimony> told;
  if (was_member) {
    const bool has_peers = !options::usable_methods(peering->context.options).empty();
    if (has_peers) co_await look_for_rivals(peering, replica::members_to_ask(start));
    co_await introduce(peering, &start);
    told = peering->introduction->fsm().told();
    start.known_term = peering->introduction->fsm().known_term();
  }
  start.now = net::now();
  peering->member = std::make_unique<RunningMember>(*peering, std::move(start));
  RunningMember& member = *peering->member;
  for (const auto& [other, testimony] : told) member.replica.on_told(other, testimony);
  peering->introduction.reset();
  peering->peer_calls.repeat_early_hellos();
  peering->search->refresher().set_formed(true);
  peering->bootstrap->on_peer_seen([peering](const founding::PeerInfo& peer) {
    peering->member->membership.on_peer_seen(peer, peering->disk.identity->cluster());
  });
  peering->bootstrap->on_orphaned([peering] { peering->context.condition.is_orphaned = true; });
  peering->bootstrap->on_goodbye(
      [peering](founding::Goodbye goodbye) { return peering->member->farewell.answer(std::move(goodbye)); });
  net::TaskGroup& tasks = peering->context.tasks;
  tasks.spawn(peering->repairs->run(
      &member.replica, [&member] { return member.attributes.files(); }, peering->hooks.on_store_gone));
  tasks.spawn(member.snapshots.run());
  tasks.spawn(member.attributes.run());
  tasks.spawn(member.places.run());
  tasks.spawn(member.membership.run());
  if (peering->search->kubernetes() != nullptr) tasks.spawn(watch_replicas(peering));
  if (peering->gate->tls()) tasks.spawn(peering->gate->run());
  tasks.spawn(watch_placement(peering));
  peering->hooks.on_member();
  co_await member.replica.run();
}

}  // namespace

net::Awaitable<void> join_the_others(Peering* peering) {
  co_await wait_until_at_home(peering);
  net::TaskGroup& tasks = peering->context.tasks;
  tasks.spawn(peering->search->source().run());
  tasks.spawn(peering->search->refresher().run());
  tasks.spawn(peering->bootstrap->run());
  if (peering->search->kubernetes() != nullptr) tasks.spawn(learn_founders(peering));
  tasks.spawn(peering->peers->run());
  tasks.spawn(peering->exchange->run());
  tasks.spawn(peering->snapshot_installer->run());
  tasks.spawn(serve_member(peering));
}

}  // namespace whitewater::server
