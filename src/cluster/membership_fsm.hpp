// MembershipFsm processes what a member hears from other processes. It decides which of them may ask to join, feeds
// AutopilotFsm and RemovalFsm, and tracks which members are stopping.
//
// The class does no I/O. Its inputs are handshakes, HELLO and GOODBYE messages, and the time. Its outputs are a
// configuration change for the owner to propose, the stopping members, and warnings. Membership or the simulator owns
// it and uses it on the replica's thread.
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

// The action that the owner of MembershipFsm must take for a process that has sent or answered a HELLO.
enum class PeerAction : std::uint8_t {
  none,
  // The peer that sent or answered the HELLO is a member of the cluster, so record its address.
  note_address,
  // The peer wants to join, and `member add` has reserved a node id for its address, so send it that id.
  offer_place,
};

class MembershipFsm {
 public:
  // `attributes` must outlive this object.
  MembershipFsm(const AutopilotOptions& options, SlotOf slot_of, const AttributeTable& attributes)
      : autopilot_(options, std::move(slot_of)), attributes_(attributes) {}

  // Records an accepted handshake with `peer`. `protocol` is the peer protocol version that both sides have agreed on.
  void on_handshake(const core::Node& node, base::NodeId peer, base::Incarnation incarnation, std::uint16_t protocol);
  // Handles a peer that has sent or answered a HELLO. `protocol_needed` is the oldest peer protocol version that a
  // member of this cluster may speak.
  [[nodiscard]] PeerAction on_peer_seen(base::Instant now, const core::Node& node, const founding::PeerInfo& peer,
                                        base::ClusterId cluster, std::uint16_t protocol_needed);
  // Handles a GOODBYE from another member. `departures` lists that member and the others that it knows to have stopped.
  void on_departures(base::Instant now, const core::Node& node, const std::vector<core::Departure>& departures);
  // Records that this member itself is stopping and sends GOODBYE.
  void on_own_departure(base::Instant now, const core::Departure& departure);
  // Returns the configuration change to propose now, if any. Call it several times a second.
  [[nodiscard]] std::optional<AutopilotDecision> on_look(base::Instant now, const core::Node& node);

  // Returns the members that have sent GOODBYE and have not returned. Pass them to the replica after on_look() and
  // after each GOODBYE.
  [[nodiscard]] std::set<base::NodeId> leaving() const;
  // Returns how long ago `node` sent GOODBYE. Returns nullopt if it has sent none, or has returned since.
  [[nodiscard]] std::optional<base::Duration> stopped_for(base::Instant now, base::NodeId node) const;
  // Returns and clears the warning messages that the caller should print for the operator. A repeated warning is
  // returned only once.
  [[nodiscard]] std::vector<std::string> take_warnings() { return std::exchange(warnings_, {}); }

  [[nodiscard]] AutopilotFsm& autopilot() { return autopilot_; }
  [[nodiscard]] const AutopilotFsm& autopilot() const { return autopilot_; }
  [[nodiscard]] RemovalFsm& removal() { return removal_; }

 private:
  [[nodiscard]] PeerAction on_joiner(base::Instant now, const core::Node& node, const core::Member& joiner);
  // Returns true if `peer` is known to speak a peer protocol that supports all features that this cluster uses.
  [[nodiscard]] bool may_join(const founding::PeerInfo& peer, std::uint16_t protocol_needed);
  void note_leaving(base::Instant now);
  void warn_once(const std::string& warning, std::string& last);

  AutopilotFsm autopilot_;
  RemovalFsm removal_;
  const AttributeTable& attributes_;
  // The peer protocol version of each process that has connected but is not in the configuration.
  std::map<base::NodeId, std::uint16_t> joiner_protocols_;
  std::map<base::NodeId, base::Instant> stopped_since_;
  std::vector<std::string> warnings_;
  std::string autopilot_warning_;
  std::string joiner_warning_;
};

}  // namespace whitewater::cluster
