#include "server/introduce.hpp"

#include "base/backoff.hpp"
#include "cluster/data_place.hpp"
#include "net/peer/peer_dial.hpp"
#include "options/discovery_setup.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration hello_poll_interval = base::milliseconds(10);
constexpr base::Duration dial_timeout = base::milliseconds(1500);
constexpr base::Duration ask_names_min = base::milliseconds(500);
constexpr base::Duration ask_names_max = base::seconds(5);

// The configuration at the end of the log, committed or not.
core::Configuration last_configuration(const core::NodeStart& start) {
  for (auto entry = start.log.entries.rbegin(); entry != start.log.entries.rend(); ++entry) {
    if (entry->type != core::EntryType::configuration) continue;
    if (auto configuration = core::decode_configuration(entry->payload.view())) return std::move(*configuration);
  }
  return start.configuration;
}

// A disk without a configuration is that of a member that was never taken in, or a copy from before it was. Only the
// other members know which, and they answer HELLO with their names.
net::Awaitable<std::vector<core::Member>> members_by_hello(Parts* parts) {
  const base::Instant give_up = net::now() + base::milliseconds(parts->options.election_timeout_ms);
  while (parts->bootstrap->known_members().empty() && net::now() < give_up) {
    co_await net::sleep_for(hello_poll_interval);
  }
  co_return parts->bootstrap->known_members();
}

net::Awaitable<base::Result<net::PeerInfo>> dial_for_introduction(Parts* parts, core::Member member,
                                                                  std::function<void(const net::Refusal&)> on_refused) {
  parts->gate->on_introduction_to(member.name);
  const auto endpoints = co_await parts->peers->resolve(member);
  if (!endpoints) co_return endpoints.error();
  const auto hello = net::make_hello(parts->peer_calls.identity(), net::Channel::discovery, member.id,
                                     testimony_for(*parts, member.id));
  auto dialed =
      co_await net::dial_any(*endpoints, hello, dial_timeout, parts->gate.get(), [&](const net::Refusal& refusal) {
        on_refused(refusal);
        parts->peers->on_link_refused(member.id, refusal);
      });
  if (!dialed) co_return dialed.error();
  co_return std::move(dialed->peer);
}

}  // namespace

net::Awaitable<void> wait_until_at_home(Parts* parts) {
  const options::Options& options = parts->options;
  runtime::MemberNotes& notes = *parts->disk.notes;
  const runtime::Place here = cluster::place_of(options, parts->advertise);
  const bool holds_a_member = parts->disk.identity->bootstrap().state == founding::MemberState::member;
  const std::optional<runtime::Place> before = notes.place();
  if (!holds_a_member || !before || !cluster::is_elsewhere(*before, here)) {
    // If this start does not know its namespace, the recorded one stays.
    if (!before || !here.name_space.empty()) notes.store(here);
    co_return;
  }
  parts->acceptor->set_closed(true);
  std::string& foreign_data = parts->condition.foreign_data;
  base::Backoff backoff(ask_names_min, ask_names_max, base::Rng(parts->rng.next()));
  while (options.moved_from != before->name_space) {
    const std::string found =
        co_await cluster::find_any_name(parts->executor, resolver_options(options), cluster::names_at(*before));
    if (found.empty()) break;
    std::string reason = cluster::describe_foreign_data(options.name, *before, here, found);
    if (reason != foreign_data) parts->sink.error("server", reason);
    foreign_data = std::move(reason);
    co_await net::sleep_for(backoff.take_wait());
  }
  parts->sink.warn("server", "this data has moved here from namespace " + before->name_space,
                   {{"old_host", before->host}, {"new_host", here.host}});
  notes.store(here);
  foreign_data.clear();
  parts->acceptor->set_closed(false);
}

net::Awaitable<void> introduce(Parts* parts, const core::NodeStart* start) {
  std::vector<core::Member> others = last_configuration(*start).members();
  if (others.empty()) others = co_await members_by_hello(parts);
  std::erase_if(others, [&](const core::Member& member) { return member.id == parts->node(); });
  parts->introduction = std::make_unique<cluster::Introduction>(
      parts->executor, std::move(others), base::milliseconds(parts->options.election_timeout_ms),
      [parts](core::Member member, std::function<void(const net::Refusal&)> on_refused) {
        return dial_for_introduction(parts, std::move(member), std::move(on_refused));
      });
  co_await parts->introduction->run();
  if (parts->introduction->silent_count() > 0) {
    parts->sink.info("server",
                     "not all members said in time what they know of this one; it starts without their answers",
                     {{"silent", parts->introduction->silent_count()}});
  }
  parts->disk.identity->outgrow(parts->introduction->known_incarnation());
  parts->disk.notes->store_is_copy(false);  // no member says any more that the original runs
}

void on_met(Parts& parts, const net::PeerInfo& peer) {
  if (peer.cluster != parts.disk.identity->cluster() || peer.cluster.is_zero()) return;
  if (parts.introduction) parts.introduction->on_met(peer);
  if (parts.member) parts.member->replica.on_told(peer.testimony);
}

core::Testimony testimony_for(Parts& parts, base::NodeId peer) {
  if (parts.member) return parts.member->replica.testimony_for(peer);
  const core::AcknowledgedEntries known(parts.disk.notes->acknowledged());
  return {parts.disk.recovered.hard_state.term, {}, known.of(peer).value_or(core::EntryId{})};
}

void note_missing(Parts& parts, const std::optional<core::MissingEntry>& missing) {
  runtime::MemberNotes& notes = *parts.disk.notes;
  const bool was_back = notes.missing() && notes.missing()->was_acknowledged;
  // After the introduction, a member that lacks entries that it never acknowledged is only behind: do not record that.
  const bool is_only_behind = missing && !missing->was_acknowledged && !parts.introduction;
  if (!is_only_behind) notes.store(missing);
  std::string& returned_disk = parts.condition.returned_disk;
  if (missing && missing->was_acknowledged && !was_back) {
    returned_disk = "this member's disk is an older copy: it lacks entries up to " +
                    std::to_string(missing->entry.index.value) +
                    " that this member had acknowledged, and gets them from the others";
    parts.sink.warn("server",
                    returned_disk + ". Until it holds them it does not lead, and votes only for members that do");
  } else if (!missing && was_back) {
    parts.sink.info("server", "this member has got back the entries that it had acknowledged");
  }
}

}  // namespace whitewater::server
