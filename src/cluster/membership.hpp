// Membership: the loop around MembershipFsm. Brings it what this member hears (HELLO, handshakes, good-byes, what
// discovery knows), proposes what it decides, and keeps the history. Owned by the server once this process belongs to a
// cluster; reactor thread. Decides nothing.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log_line.hpp"
#include "cluster/attribute_exchange.hpp"
#include "cluster/kept_places.hpp"
#include "cluster/membership_fsm.hpp"
#include "cluster/membership_history.hpp"
#include "discovery/candidate.hpp"
#include "founding/bootstrap_messages.hpp"
#include "net/peer/handshake.hpp"
#include "runtime/peers.hpp"
#include "runtime/replica_loop.hpp"
#include "status/metrics.hpp"

namespace whitewater::cluster {

// The place of a member with this address: its pod's name, or the address where that is no name.
[[nodiscard]] std::string slot_of(const std::string& address);

class Membership {
 public:
  Membership(AutopilotOptions options, std::string own_name, runtime::ReplicaLoop& member, runtime::Peers& peers,
             const AttributeExchange& attributes, KeptPlaces& places, const std::string& history_path,
             status::Registry& registry, base::LogSink& sink);
  // Waits until the history is written.
  ~Membership();
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;

  // Several looks a second; ends only by cancellation.
  net::Awaitable<void> run();

  // A peer said HELLO, or answered one.
  void on_peer_seen(const founding::PeerInfo& peer, base::ClusterId cluster);
  // An accepted handshake of a member.
  void on_hello(const net::PeerInfo& peer);
  // What discovery knows; only methods that name every wanted member count.
  void on_peers(const discovery::PeerSet& peers);
  // What the own StatefulSet wants; counts with the next on_peers().
  void on_replicas(discovery::Replicas replicas) { replicas_ = replicas; }
  // A member has said good-bye, and named others that it knows to be away.
  void on_departures(const std::vector<core::Departure>& departures);
  // This member says good-bye.
  void on_own_departure(const core::Departure& departure);
  // True once AutopilotFsm::may_leave() is; false when `limit` has passed or this member does not lead.
  net::Awaitable<bool> wait_until_may_leave(base::NodeId leaver, base::Duration limit);
  [[nodiscard]] std::vector<core::Departure> departures() const { return fsm_.autopilot().departures(); }
  // There is no leader, and every other member has said good-bye or does not answer.
  [[nodiscard]] bool is_left_alone() const;

  // How long ago this member said good-bye, if it is not back; nothing for any other.
  [[nodiscard]] std::optional<base::Duration> stopped_for(base::NodeId node) const {
    return fsm_.stopped_for(net::now(), node);
  }
  // For how long discovery, which names others, has not named this member; nothing while it does, or does not answer.
  [[nodiscard]] std::optional<base::Duration> absent_for(base::NodeId node) const;
  // See AutopilotFsm::gives_up_at().
  [[nodiscard]] std::optional<base::Instant> gives_up_at(base::NodeId node) const;
  // This member is a learner and is to get a vote.
  [[nodiscard]] bool waits_for_vote() const;
  [[nodiscard]] const MembershipHistory& history() const { return history_; }
  // Called once, out of run(), when this member has been removed from its cluster; may throw. An empty function turns
  // that off.
  void on_removed_call(std::function<void(std::string)> observer) { removed_ = std::move(observer); }

 private:
  void on_base(const core::Configuration& configuration);
  void on_applied(const replica::AppliedConfiguration& applied);
  void log_warnings();
  void note_absent(const discovery::PeerSet& peers);
  net::Awaitable<void> propose(AutopilotDecision decision);

  MembershipFsm fsm_;
  std::string own_name_;
  std::optional<discovery::Replicas> replicas_;
  runtime::ReplicaLoop& member_;
  runtime::Peers& peers_;
  const AttributeExchange& attributes_;
  KeptPlaces& places_;
  bool knows_own_attributes_;  // whether it was added as a voter
  // This thread writes the history file, so that a stalled disk cannot block the replica's thread, which must keep renewing leases.
  std::optional<net::asio::thread_pool> history_thread_;
  MembershipHistory history_;
  status::Registry& registry_;
  base::LogSink& sink_;
  std::function<void(std::string)> removed_;
  std::map<base::NodeId, base::Instant> absent_since_;
  std::optional<base::Instant> in_step_since_;  // as a learner
};

}  // namespace whitewater::cluster
