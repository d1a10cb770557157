#include "server/startup.hpp"

#include "replica/log_start.hpp"
#include "server/client_memory.hpp"
#include "server/introduce.hpp"
#include "server/log_beginning.hpp"
#include "server/new_cluster.hpp"
#include "server/parts.hpp"
#include "server/placement.hpp"
#include "server/users.hpp"
#include "server/watches.hpp"

namespace whitewater::server {
namespace {

using base::ExitCode;
using base::FatalError;

void log_outcome(const Parts& parts, const cluster::BootstrapOutcome& outcome, bool was_member) {
  const auto cluster = base::to_hex(parts.disk.identity->cluster());
  const auto* found = std::get_if<founding::Found>(&outcome);
  std::string names;
  const auto add = [&](const core::Member& member) { names += (names.empty() ? "" : ", ") + member.name; };
  if (was_member) {
    parts.sink.info("server", "belongs to a cluster since an earlier start", {{"cluster_id", cluster}});
  } else if (found != nullptr) {
    for (const core::Member& member : found->configuration.members()) add(member);
    parts.sink.info("server", "founded a cluster", {{"cluster_id", cluster}, {"members", names}});
  } else {
    for (const core::Member& member : std::get<founding::Join>(outcome).members) add(member);
    parts.sink.info("server", "found a cluster and waits to be added to it",
                    {{"cluster_id", cluster}, {"members", names}});
  }
}

core::NodeStart node_start(Parts& parts) {
  Disk& disk = parts.disk;
  core::NodeStart start;
  start.hard_state = disk.recovered.hard_state;
  start.log = replica::take_log_start(disk.recovered);
  start.applied = disk.store->applied_index();
  if (const std::string_view bytes = disk.store->configuration(); !bytes.empty()) {
    auto configuration = core::decode_configuration(bytes);
    if (!configuration) throw FatalError(ExitCode::corrupt, "the store holds a configuration that does not decode");
    start.configuration = std::move(*configuration);
  }
  start.now = net::now();
  start.rng_seed = parts.rng.next();
  // After a start the first campaign may begin before an election time-out: its pre-vote disturbs no live leader.
  const auto half_timeout_us = parts.options.election_timeout_ms * 1000 / 2;
  start.first_election_delay = base::microseconds(parts.rng.in_range(half_timeout_us / 3, half_timeout_us));
  start.acknowledged = disk.notes->acknowledged();
  start.missing = disk.notes->missing();
  return start;
}

// The restored store stands for the founding entry, and gets its configuration.
void found_with_restored_store(Disk& disk, const std::optional<core::Entry>& founding_entry) {
  const auto founders = founding::decode_founder_set(disk.identity->bootstrap().founders);
  if (!founding_entry || !founders->token.ends_with(disk.origin)) {
    throw FatalError(ExitCode::corrupt,
                     "this member holds restored data that its cluster was not founded with. Empty " +
                         disk.identity->directory().path() + ": it then joins as a new member");
  }
  disk.store->rename_configuration(founding_entry->payload.view());
  disk.origin.clear();
}

// The log's beginning, and then the cluster that this member belongs to from now on.
net::Awaitable<void> find_cluster(Parts* parts) {
  Disk& disk = parts->disk;
  const bool was_member = disk.identity->bootstrap().state == founding::MemberState::member;
  if (disk.recovered.is_fresh) co_await begin_log(parts->executor, &disk);
  const cluster::BootstrapOutcome outcome = co_await parts->bootstrap->outcome();
  disk.log->set_cluster(disk.identity->cluster());
  auto entry = founding::founding_entry(disk.identity->bootstrap());
  const bool is_restored = !disk.origin.empty();
  if (is_restored) {
    found_with_restored_store(disk, entry);
  } else if (entry && !holds_entries(disk)) {
    co_await write_founding_entry(parts->executor, &disk, std::move(*entry));
  }
  log_outcome(*parts, outcome, was_member);
  if (!is_log_behind_snapshot(disk)) co_return;
  if (!is_restored) {
    const core::TermRun end = *disk.slots->installed();
    parts->sink.warn("server", "the last stop interrupted the installation of a snapshot: the log now begins behind it",
                     {{"index", end.first.value}, {"term", end.term.value}});
  }
  co_await begin_log_behind_snapshot(parts->executor, &disk);
}

net::Awaitable<void> serve_member(Parts* parts) {
  const bool was_member = parts->disk.identity->bootstrap().state == founding::MemberState::member;
  co_await find_cluster(parts);
  core::NodeStart start = node_start(*parts);
  core::Testimony told;
  if (was_member) {
    co_await introduce(parts, &start);
    told = parts->introduction->testimony();
    start.now = net::now();
    start.known_term = told.term;
  }
  parts->member = std::make_unique<RunningMember>(*parts, std::move(start));
  RunningMember& member = *parts->member;
  member.replica.on_told(told);
  parts->introduction.reset();
  parts->peer_calls.repeat_early_hellos();
  parts->search->refresher().set_formed(true);
  parts->bootstrap->on_peer_seen([parts](const founding::PeerInfo& peer) {
    parts->member->membership.on_peer_seen(peer, parts->disk.identity->cluster());
  });
  parts->bootstrap->on_orphaned([parts] { parts->condition.is_orphaned = true; });
  parts->bootstrap->on_goodbye(
      [parts](founding::Goodbye goodbye) { return parts->member->farewell.answer(std::move(goodbye)); });
  net::TaskGroup& tasks = parts->tasks;
  tasks.spawn(parts->turn_meter.run());
  tasks.spawn(member.snapshots.run());
  tasks.spawn(member.attributes.run());
  tasks.spawn(member.places.run());
  tasks.spawn(member.membership.run());
  if (parts->search->kubernetes() != nullptr) tasks.spawn(watch_replicas(parts));
  tasks.spawn(watch_member(parts));
  if (parts->gate->tls()) tasks.spawn(parts->gate->run());
  if (!parts->root_password.empty()) tasks.spawn(enable_auth(parts));
  tasks.spawn(watch_overload(parts));
  tasks.spawn(watch_store(parts));
  tasks.spawn(watch_placement(parts));
  co_await member.replica.run();
}

// Starts all tasks that talk to other members, once it is certain that this data runs where it belongs.
net::Awaitable<void> join_the_others(Parts* parts) {
  co_await wait_until_at_home(parts);
  net::TaskGroup& tasks = parts->tasks;
  tasks.spawn(parts->search->source().run());
  tasks.spawn(parts->search->refresher().run());
  tasks.spawn(parts->bootstrap->run());
  if (parts->search->kubernetes() != nullptr) tasks.spawn(learn_founders(parts));
  tasks.spawn(parts->peers->run());
  tasks.spawn(parts->snapshot_installer->run());
  tasks.spawn(serve_member(parts));
}

}  // namespace

net::Awaitable<void> run(Parts* parts) {
  net::TaskGroup& tasks = parts->tasks;
  tasks.spawn(parts->watchdog.run());
  tasks.spawn(parts->listener->run());
  tasks.spawn(parts->local_door->run());
  tasks.spawn(parts->ending.wait_for_signal());
  if (parts->config.has_file()) tasks.spawn(watch_config(parts));
  if (parts->client_tls) tasks.spawn(watch_tls(parts->client_tls.get()));
  if (parts->gate->tls()) tasks.spawn(watch_tls(parts->gate->files()));
  tasks.spawn(watch_for_new_cluster(parts));
  tasks.spawn(join_the_others(parts));
  co_await tasks.join();
}

}  // namespace whitewater::server
