#include "cluster/membership_fsm.hpp"

#include "net/peer/handshake.hpp"

namespace whitewater::cluster {
namespace {

constexpr std::size_t joiner_protocols_max = 1024;

}  // namespace

void MembershipFsm::on_handshake(const core::Node& node, base::NodeId peer, base::Incarnation incarnation,
                                 std::uint16_t protocol) {
  if (joiner_protocols_.size() >= joiner_protocols_max) joiner_protocols_.clear();
  if (!node.configuration().contains(peer)) joiner_protocols_[peer] = protocol;
  autopilot_.on_heard(peer, incarnation);
}

PeerAction MembershipFsm::on_peer_seen(base::Instant now, const core::Node& node, const founding::PeerInfo& peer,
                                       base::ClusterId cluster, std::uint16_t protocol_needed) {
  if (peer.cluster_id != cluster || peer.node_id == node.id() || peer.node_id.is_zero()) return PeerAction::none;
  if (peer.state != founding::MemberState::member) return PeerAction::none;
  autopilot_.on_heard(peer.node_id, peer.incarnation);
  removal_.on_told(now, node, {peer.node_id, peer.name, peer.commit, peer.members});
  if (node.configuration().contains(peer.node_id)) return PeerAction::note_address;
  // This peer has the cluster's id but is not in the Raft configuration. A commit index of zero means that it is new
  // and waits to be added. A higher one means that it was once a member and has been removed, so do not add it again.
  // The peer detects its removal by itself (RemovalFsm).
  if (!peer.commit.is_zero() || !may_join(peer, protocol_needed)) return PeerAction::none;
  return on_joiner(now, node, {peer.node_id, peer.advertise});
}

PeerAction MembershipFsm::on_joiner(base::Instant now, const core::Node& node, const core::Member& joiner) {
  const auto protocol = joiner_protocols_.find(joiner.id);
  // `member add` may have reserved a node id for the joining process. The leader can send that id to the process only
  // if the process's protocol version has the rpc::assign request. If the version is not known yet, do nothing, because
  // the process asks to join again every second.
  const bool is_met = protocol != joiner_protocols_.end();
  const bool may_take_id = !is_met || protocol->second >= rpc::assign.protocol;
  if (may_take_id && attributes_.place_kept_at(joiner.name, node)) {
    return is_met ? PeerAction::offer_place : PeerAction::none;
  }
  autopilot_.on_joiner(now, joiner);
  return PeerAction::none;
}

bool MembershipFsm::may_join(const founding::PeerInfo& peer, std::uint16_t protocol_needed) {
  if (protocol_needed == net::protocol_version_min) return true;
  const auto protocol = joiner_protocols_.find(peer.node_id);
  // Do not let the peer join while its protocol version is unknown. It asks again with its next HELLO, which comes
  // every second.
  if (protocol == joiner_protocols_.end()) return false;
  if (protocol->second >= protocol_needed) return true;
  warn_once(peer.name + " cannot join: it speaks peer protocol " + std::to_string(protocol->second) +
                ", and this cluster uses what members know from " + std::to_string(protocol_needed) +
                " on; start it with the version of whitewater that the members run",
            joiner_warning_);
  return false;
}

void MembershipFsm::on_departures(base::Instant now, const core::Node& node,
                                  const std::vector<core::Departure>& departures) {
  for (const core::Departure& departure : departures) {
    // Ignore a shutdown announcement about this member itself, which peers may still relay from before its restart. An
    // announcement is normally cleared when its sender reconnects. This member never connects to itself, so its own
    // announcement would never be cleared.
    if (departure.node != node.id()) autopilot_.on_departure(departure);
  }
  note_leaving(now);
}

void MembershipFsm::on_own_departure(base::Instant now, const core::Departure& departure) {
  autopilot_.on_departure(departure);
  note_leaving(now);
}

std::optional<AutopilotDecision> MembershipFsm::on_look(base::Instant now, const core::Node& node) {
  removal_.on_look(now, node);
  autopilot_.on_added_as_voters(attributes_.added_as_voters());
  auto decision = autopilot_.decide(now, node);
  note_leaving(now);
  warn_once(autopilot_.warning(), autopilot_warning_);
  return decision;
}

std::set<base::NodeId> MembershipFsm::leaving() const {
  std::set<base::NodeId> nodes;
  for (const core::Departure& departure : autopilot_.departures()) nodes.insert(departure.node);
  return nodes;
}

std::optional<base::Duration> MembershipFsm::stopped_for(base::Instant now, base::NodeId node) const {
  const auto since = stopped_since_.find(node);
  return since == stopped_since_.end() ? std::nullopt : std::optional(now - since->second);
}

void MembershipFsm::note_leaving(base::Instant now) {
  const std::set<base::NodeId> nodes = leaving();
  std::erase_if(stopped_since_, [&](const auto& item) { return !nodes.contains(item.first); });
  for (const base::NodeId node : nodes) stopped_since_.emplace(node, now);
}

void MembershipFsm::warn_once(const std::string& warning, std::string& last) {
  if (!warning.empty() && warning != last) warnings_.push_back(warning);
  last = warning;
}

}  // namespace whitewater::cluster
