#include "cluster/membership.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ctime>
#include <set>
#include <utility>

#include "net/worker_thread.hpp"
#include "options/options.hpp"

namespace whitewater::cluster {
namespace {

constexpr base::Duration look_interval = base::milliseconds(100);
constexpr base::Duration leave_poll_interval = base::milliseconds(10);

// An operator may put several members on one host, or on hosts whose names differ only in their domains.
std::string whole_address(const std::string& address) { return address; }

}  // namespace

std::string slot_of(const std::string& address) {
  const auto place = base::parse_host_port(address, base::raft_port_default);
  if (!place || base::is_ip_literal(place->host)) return address;
  return discovery::pod_name_of(place->host);
}

Membership::Membership(AutopilotOptions options, std::string own_name, runtime::ReplicaLoop& member,
                       runtime::Peers& peers, const AttributeExchange& attributes, KeptPlaces& places,
                       const std::string& history_path, status::Registry& registry, base::LogSink& sink)
    : fsm_(options, options.is_manual ? whole_address : slot_of, attributes.table()),
      own_name_(std::move(own_name)),
      member_(member),
      peers_(peers),
      attributes_(attributes),
      places_(places),
      knows_own_attributes_(!options.is_manual),
      history_(history_path,
               [this](MembershipHistory::Write write) {
                 net::asio::post(net::started(history_thread_, "history"), std::move(write));
               }),
      registry_(registry),
      sink_(sink) {
  fsm_.autopilot().set_directory({.name_of =
                                      [this](base::NodeId id) {
                                        const MemberAttributes* row = attributes_.table().find(id);
                                        return row != nullptr ? row->name : std::string();
                                      },
                                  .address_of =
                                      [this](const core::Member& one) {
                                        return one.id == member_.node().id() ? peers_.identity().address
                                                                             : peers_.address_of(one);
                                      }});
  on_base(member.node().committed_configuration());
  member_.observers().on_snapshot_configuration = [this](const core::Configuration& configuration) {
    on_base(configuration);
  };
  member_.observers().on_applied_configuration = [this](const replica::AppliedConfiguration& applied) {
    on_applied(applied);
  };
}

Membership::~Membership() {
  if (history_thread_) history_thread_->join();
}

// The history begins here: no entry that this member applies tells of earlier changes.
void Membership::on_base(const core::Configuration& configuration) {
  history_.on_base(configuration);
  fsm_.removal().on_base(member_.node(), configuration);
}

net::Awaitable<void> Membership::run() {
  while (true) {
    co_await net::sleep_aligned(look_interval);
    const core::Node& node = member_.node();
    auto decision = fsm_.on_look(net::now(), node);
    if (const std::string& how = fsm_.removal().how(); !how.empty()) {
      if (auto observer = std::exchange(removed_, nullptr)) observer(how);
    }
    const bool is_in_step = node.configuration().is_learner(node.id()) && member_.has_caught_up();
    if (!is_in_step) in_step_since_.reset();
    if (is_in_step && !in_step_since_) in_step_since_ = net::now();
    knows_own_attributes_ = knows_own_attributes_ || (is_in_step && attributes_.is_settled());
    member_.set_leaving(fsm_.leaving());
    log_warnings();
    if (decision) co_await propose(std::move(*decision));
  }
}

net::Awaitable<void> Membership::propose(AutopilotDecision decision) {
  const std::string what = std::string(describe(decision.kind)) + ": " + decision.change.reason;
  const auto outcome = co_await member_.change(std::move(decision.change));
  if (outcome) {
    sink_.info("membership", what);
    registry_
        .counter("whitewater_autopilot_changes_total", "Changes of the members that this leader made by itself.",
                 {{"kind", std::string(describe(decision.kind))}})
        .add();
  } else if (outcome.error() != base::Errc::change_in_progress) {
    sink_.warn("membership", "change of the members not completed: " + what + " (" + outcome.error().message() + ")");
  }
}

void Membership::log_warnings() {
  for (const std::string& warning : fsm_.take_warnings()) sink_.warn("membership", warning);
}

void Membership::on_peer_seen(const founding::PeerInfo& peer, base::ClusterId cluster) {
  const PeerAction action = fsm_.on_peer_seen(net::now(), member_.node(), peer, cluster, member_.protocol_needed());
  if (action == PeerAction::note_address) peers_.note_address(peer.node_id, peer.advertise, peer.incarnation);
  if (action == PeerAction::offer_place) places_.offer({peer.node_id, peer.advertise});
  log_warnings();
}

void Membership::on_hello(const net::PeerInfo& peer) {
  fsm_.on_handshake(member_.node(), peer.node, peer.incarnation, peer.version);
  peers_.note_address(peer.node, peer.address, peer.incarnation);
  if (peer.channel == net::Channel::raft || peer.channel == net::Channel::control) {
    peers_.answer(peer.node, peer.address);
  }
}

void Membership::on_peers(const discovery::PeerSet& peers) {
  if (peers.source != "dns" && peers.source != "kubernetes") return;
  note_absent(peers);
  if (!peers.is_known || peers.is_stale) return;
  fsm_.autopilot().on_places(discovery::wanted_places(peers, replicas_, own_name_));
}

void Membership::on_departures(const std::vector<core::Departure>& departures) {
  fsm_.on_departures(net::now(), member_.node(), departures);
  member_.set_leaving(fsm_.leaving());
}

void Membership::on_own_departure(const core::Departure& departure) {
  fsm_.on_own_departure(net::now(), departure);
  member_.set_leaving(fsm_.leaving());
}

// Discovery keeps a name for a while after good answers have ceased to hold it, so look at is_current.
void Membership::note_absent(const discovery::PeerSet& peers) {
  std::set<std::string> named;
  for (const discovery::Candidate& peer : peers.peers) {
    if (!peer.is_current || peer.is_guess) continue;
    named.insert(peer.name);
    named.insert(discovery::pod_name_of(peer.address.host));
  }
  const bool is_answered = peers.is_known && peers.last_error.empty() && !named.empty();
  const core::Configuration& configuration = member_.node().configuration();
  std::erase_if(absent_since_, [&](const auto& item) { return !is_answered || !configuration.contains(item.first); });
  if (!is_answered) return;
  for (const core::Member& member : configuration.members()) {
    if (named.contains(slot_of(member.name))) {
      absent_since_.erase(member.id);
    } else {
      absent_since_.emplace(member.id, net::now());
    }
  }
}

std::optional<base::Duration> Membership::absent_for(base::NodeId node) const {
  const auto since = absent_since_.find(node);
  return since == absent_since_.end() ? std::nullopt : std::optional(net::now() - since->second);
}

std::optional<base::Instant> Membership::gives_up_at(base::NodeId node) const {
  return fsm_.autopilot().gives_up_at(net::now(), member_.node(), node);
}

bool Membership::is_left_alone() const {
  const core::Node& node = member_.node();
  if (!node.leader().is_zero()) return false;
  const std::set<base::NodeId> leaving = fsm_.leaving();
  return std::ranges::none_of(node.configuration().members(), [&](const core::Member& member) {
    return member.id != node.id() && peers_.is_connected(member.id) && !leaving.contains(member.id);
  });
}

bool Membership::waits_for_vote() const {
  if (!knows_own_attributes_) return member_.node().configuration().is_learner(member_.node().id());
  const base::Duration in_step = in_step_since_ ? net::now() - *in_step_since_ : base::Duration{0};
  return fsm_.autopilot().waits_for_vote(member_.node().id(), member_.node().configuration(), in_step);
}

net::Awaitable<bool> Membership::wait_until_may_leave(base::NodeId leaver, base::Duration limit) {
  const base::Instant give_up = net::now() + limit;
  while (member_.replica().is_leader()) {
    if (fsm_.autopilot().may_leave(net::now(), leaver, member_.node())) co_return true;
    if (net::now() >= give_up) co_return false;
    co_await net::sleep_for(leave_poll_interval);
  }
  co_return false;
}

void Membership::on_applied(const replica::AppliedConfiguration& applied) {
  for (const MembershipEvent& event : history_.on_configuration(applied, std::time(nullptr))) {
    // A new member applies old changes while it catches up: do not log these.
    if (member_.has_caught_up()) {
      sink_.info("membership", event.kind + " " + event.name + ": " + event.reason,
                 {{"member_id", event.id}, {"index", event.index}});
      sink_.info(base::audit_component, "MembersChanged",
                 {{"kind", event.kind}, {"address", event.name}, {"member_id", event.id}, {"reason", event.reason}});
    }
    registry_
        .counter("whitewater_membership_events_total", "Changes of the members, as this member applied them.",
                 {{"kind", event.kind}})
        .add();
  }
  fsm_.removal().on_applied(member_.node(), applied.configuration);
}

}  // namespace whitewater::cluster
