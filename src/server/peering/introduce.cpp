#include "server/peering/introduce.hpp"

#include "base/backoff.hpp"
#include "cluster/data_place.hpp"
#include "net/peer/peer_dial.hpp"
#include "options/discovery_setup.hpp"
#include "replica/member_start.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration hello_poll_interval = base::milliseconds(10);
constexpr base::Duration dial_timeout = base::milliseconds(1500);
constexpr base::Duration ask_names_min = base::milliseconds(500);
constexpr base::Duration ask_names_max = base::seconds(5);

// A disk without a configuration is that of a member that was never taken in, or a copy from before it was. Only the
// other members know which, and they answer HELLO with their names.
net::Awaitable<std::vector<core::Member>> members_by_hello(Peering* peering) {
  const base::Instant give_up = net::now() + base::milliseconds(peering->context.options.election_timeout_ms);
  while (peering->bootstrap->known_members().empty() && net::now() < give_up) {
    co_await net::sleep_for(hello_poll_interval);
  }
  co_return peering->bootstrap->known_members();
}

net::Awaitable<base::Result<net::PeerInfo>> dial_for_introduction(Peering* peering, core::Member member,
                                                                  std::function<void(const net::Refusal&)> on_refused) {
  peering->gate->on_introduction_to(member.name);
  const auto endpoints = co_await peering->peers->resolve(member);
  if (!endpoints) co_return endpoints.error();
  const auto hello = net::make_hello(peering->peer_calls.identity(), net::Channel::discovery, member.id,
                                     testimony_for(*peering, member.id));
  auto dialed =
      co_await net::dial_any(*endpoints, hello, dial_timeout, peering->gate.get(), [&](const net::Refusal& refusal) {
        on_refused(refusal);
        peering->peers->on_link_refused(member.id, refusal);
      });
  if (!dialed) co_return dialed.error();
  co_return std::move(dialed->peer);
}

}  // namespace

net::Awaitable<void> wait_until_at_home(Peering* peering) {
  const options::Options& options = peering->context.options;
  runtime::MemberNotes& notes = *peering->disk.notes;
  const runtime::Place here = cluster::place_of(options, peering->advertise);
  const bool holds_a_member = peering->disk.identity->bootstrap().state == founding::MemberState::member;
  const std::optional<runtime::Place> before = notes.place();
  if (!holds_a_member || !before || !cluster::is_elsewhere(*before, here)) {
    // If this start does not know its namespace, the recorded one stays.
    if (!before || !here.name_space.empty()) notes.store(here);
    co_return;
  }
  peering->acceptor->set_closed(true);
  std::string& foreign_data = peering->context.condition.foreign_data;
  base::Backoff backoff(ask_names_min, ask_names_max, base::Rng(peering->context.rng.next()));
  while (options.moved_from != before->name_space) {
    const std::string found = co_await cluster::find_any_name(peering->context.executor, resolver_options(options),
                                                              cluster::names_at(*before));
    if (found.empty()) break;
    std::string reason = cluster::describe_foreign_data(options.name, *before, here, found);
    if (reason != foreign_data) peering->context.sink.error("server", reason);
    foreign_data = std::move(reason);
    co_await net::sleep_for(backoff.take_wait());
  }
  peering->context.sink.warn("server", "this data has moved here from namespace " + before->name_space,
                             {{"old_host", before->host}, {"new_host", here.host}});
  notes.store(here);
  foreign_data.clear();
  peering->acceptor->set_closed(false);
}

net::Awaitable<void> introduce(Peering* peering, const core::NodeStart* start) {
  std::vector<core::Member> others = replica::members_to_ask(*start);
  if (others.empty()) others = co_await members_by_hello(peering);
  std::erase_if(others, [&](const core::Member& member) { return member.id == peering->node(); });
  peering->introduction = std::make_unique<cluster::Introduction>(
      peering->context.executor, std::move(others), base::milliseconds(peering->context.options.election_timeout_ms),
      [peering](core::Member member, std::function<void(const net::Refusal&)> on_refused) {
        return dial_for_introduction(peering, std::move(member), std::move(on_refused));
      });
  co_await peering->introduction->run();
  if (peering->introduction->fsm().silent().size() > 0) {
    peering->context.sink.info(
        "server", "not all members said in time what they know of this one; it starts without their answers",
        {{"silent", peering->introduction->fsm().silent().size()}});
  }
  peering->disk.identity->outgrow(peering->introduction->known_incarnation());
  peering->disk.notes->store_is_copy(false);  // no member says any more that the original runs
}

void on_met(Peering& peering, const net::PeerInfo& peer) {
  if (peer.cluster != peering.disk.identity->cluster() || peer.cluster.is_zero()) return;
  if (peering.introduction) peering.introduction->on_met(peer);
  if (!peering.member) return;
  core::Testimony testimony = peer.testimony;
  // A handshake on the other channels may come without a testimony.
  const bool tells_log_end = peer.channel == net::Channel::raft && peer.version >= net::protocol_version_log_ends;
  testimony.is_log_empty = tells_log_end && testimony.last.index.is_zero();
  peering.member->replica.on_told(peer.node, testimony);
}

core::Testimony testimony_for(Peering& peering, base::NodeId peer) {
  if (peering.member) return peering.member->replica.testimony_for(peer);
  const Disk& disk = peering.disk;
  const repair::Salvage* salvage = disk.damaged_log ? &disk.damaged_log->salvage : nullptr;
  return replica::testimony_at_start(salvage != nullptr ? salvage->hard_state().term : disk.recovered.hard_state.term,
                                     salvage != nullptr ? salvage->survey().last : replica::end_of(disk.recovered),
                                     disk.notes->acknowledged(), peer, peering.lineage_at_start);
}

void note_missing(Peering& peering, const std::optional<core::MissingEntry>& missing) {
  runtime::MemberNotes& notes = *peering.disk.notes;
  const bool was_back = notes.missing() && notes.missing()->was_acknowledged;
  if (replica::is_worth_noting(missing, !peering.introduction)) notes.store(missing);
  std::string& returned_disk = peering.context.condition.returned_disk;
  if (missing && missing->was_acknowledged && (!was_back || returned_disk.empty())) {
    returned_disk = "this member's disk is an older copy, or has lost the end of its log: it lacks entries up to " +
                    std::to_string(missing->entry.index.value) + " that this member had acknowledged";
    peering.context.sink.warn("server", returned_disk +
                                            ". Until it gets them from another member it does not lead, and votes "
                                            "only for members that hold them. If no leader comes: `whitewater doctor`");
  } else if (!missing && was_back) {
    peering.context.sink.info("server", "this member has got back the entries that it had acknowledged");
  }
}

void end_superseded(Disk& disk, const net::Refusal& refusal) {
  if (refusal.reason == net::RefusalReason::copied) end_copied(disk, refusal.text);
  throw base::FatalError(base::ExitCode::superseded,
                         "a newer run of this member (incarnation " + std::to_string(refusal.incarnation.value) +
                             ", this one is " + std::to_string(disk.identity->incarnation().value) +
                             ") is connected to the cluster, and this one is not needed any more");
}

void end_copied(Disk& disk, const std::string& how) {
  disk.notes->store_is_copy(true);
  throw base::FatalError(
      base::ExitCode::superseded,
      disk.identity->directory().path() + " is a copy: the member that it was copied from is alive (" + how +
          ") and stays. Moved: stop the original for good, and start this one again. Copied: set --copy-as "
          "NAME on all members, and they become a cluster of their own with new ids and all keys");
}

}  // namespace whitewater::server
