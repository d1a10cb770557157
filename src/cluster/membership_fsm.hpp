// MembershipFsm: what a member makes of the processes that it hears. Decides which of them may ask to join, feeds
// AutopilotFsm and RemovalFsm, and notes who is leaving. Pure: handshakes, HELLOs, good-byes and time come in; a change
// to propose, the leaving members and warnings come out. Owned by Membership or the simulator; the replica's thread. Proposes
// nothing itself.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/autopilot_fsm.hpp"
#include "cluster/member_attributes.hpp"
#include "cluster/removal_fsm.hpp"
#include "founding/bootstrap_messages.hpp"

namespace whitewater::cluster {

// What the owner is to do about a process that has said HELLO.
enum class PeerAction : std::uint8_t {
  none,
  note_address,  // it is a member
  offer_place,   // it waits at the address of a place that `member add` has kept
};

class MembershipFsm {
 public:
  // `attributes` outlives it.
  MembershipFsm(const AutopilotOptions& options, SlotOf slot_of, const AttributeTable& attributes)
      : autopilot_(options, std::move(slot_of)), attributes_(attributes) {}

  // An accepted handshake, and the peer protocol that it has agreed on.
  void on_handshake(const core::Node& node, base::NodeId peer, base::Incarnation incarnation, std::uint16_t protocol);
  // A peer said HELLO, or answered one. `protocol_needed`: the oldest peer protocol that a member may speak here.
  [[nodiscard]] PeerAction on_peer_seen(base::Instant now, const core::Node& node, const founding::PeerInfo& peer,
                                        base::ClusterId cluster, std::uint16_t protocol_needed);
  // A member has said good-bye, and named others that it knows to be away.
  void on_departures(base::Instant now, const core::Node& node, const std::vector<core::Departure>& departures);
  // This member says good-bye.
  void on_own_departure(base::Instant now, const core::Departure& departure);
  // What to propose now. Call it several times a second.
  [[nodiscard]] std::optional<AutopilotDecision> on_look(base::Instant now, const core::Node& node);

  // Members that have said good-bye and are not back. The replica needs them after on_look() and after each good-bye.
  [[nodiscard]] std::set<base::NodeId> leaving() const;
  // How long ago this member said good-bye, if it is not back; nothing for any other.
  [[nodiscard]] std::optional<base::Duration> stopped_for(base::Instant now, base::NodeId node) const;
  // For the log. A warning that stays the same is given once.
  [[nodiscard]] std::vector<std::string> take_warnings() { return std::exchange(warnings_, {}); }

  [[nodiscard]] AutopilotFsm& autopilot() { return autopilot_; }
  [[nodiscard]] const AutopilotFsm& autopilot() const { return autopilot_; }
  [[nodiscard]] RemovalFsm& removal() { return removal_; }

 private:
  [[nodiscard]] PeerAction on_joiner(base::Instant now, const core::Node& node, const core::Member& joiner);
  // False for a process that does not know all that this cluster uses.
  [[nodiscard]] bool may_join(const founding::PeerInfo& peer, std::uint16_t protocol_needed);
  void note_leaving(base::Instant now);
  void warn_once(const std::string& warning, std::string& last);

  AutopilotFsm autopilot_;
  RemovalFsm removal_;
  const AttributeTable& attributes_;
  std::map<base::NodeId, std::uint16_t> joiner_protocols_;  // that processes outside the configuration speak
  std::map<base::NodeId, base::Instant> stopped_since_;
  std::vector<std::string> warnings_;
  std::string autopilot_warning_;
  std::string joiner_warning_;
};

}  // namespace whitewater::cluster
