// BootstrapFsm combines the two state machines that talk to peers outside of Raft. FoundingFsm runs the bootstrap until
// this member belongs to a cluster, and RollCallFsm keeps sending HELLO from then on. Both share one address and one
// PeerBook. The inputs are the time, discovery results, replies, requests and completed writes, and the outputs are
// actions. The class does no I/O, and BootstrapLoop owns it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/roll_call_fsm.hpp"
#include "founding/founding_fsm.hpp"

namespace whitewater::cluster {

class BootstrapFsm {
 public:
  // `options` must be valid according to refusal_of(). `meta` is the state that was read from disk.
  BootstrapFsm(founding::BootstrapOptions options, founding::BootstrapMeta meta, base::Instant now);
  // The class cannot be copied, because its state machines hold references to `book_` and `outbox_`.
  BootstrapFsm(const BootstrapFsm&) = delete;
  BootstrapFsm& operator=(const BootstrapFsm&) = delete;

  void on_tick(base::Instant now);
  // Takes the last known set of peers from discovery. Call it whenever that set has changed or was confirmed.
  void on_peers(base::Instant now, const discovery::PeerSet& peers);
  void on_reply(base::Instant now, std::uint64_t exchange_id, const founding::BootstrapReply& reply);
  void on_exchange_failed(base::Instant now, std::uint64_t exchange_id, std::string reason);
  // Reports that the request `exchange_id` reached this member itself instead of a peer.
  void on_reached_itself(base::Instant now, std::uint64_t exchange_id);
  // Handles a request from a peer. The reply is a SendReply action with the same id, which is emitted either at once or
  // after a Persist has completed.
  void on_request(base::Instant now, std::uint64_t request_id, const founding::BootstrapRequest& request);
  void on_persisted(base::Instant now, std::uint64_t persist_id);
  // Sets the number of initial members to the value from peer discovery, and returns true if that changes it. The call
  // is ignored if the options specify a number, if `expect` is not between 2 and founders_max, or if this member has
  // already accepted a peer's proposal of the initial members.
  bool on_expect_stated(base::Instant now, std::uint32_t expect) { return founding_.on_expect_stated(now, expect); }
  // Reports the StatefulSet's replica count, and returns true if that changes the number of initial members. The
  // replica count is used unless the options specify a higher number. A lower number would be unsafe: a few pods with
  // empty disks could bootstrap a second cluster beside an existing one.
  bool on_replicas(base::Instant now, discovery::Replicas replicas) { return founding_.on_replicas(now, replicas); }
  // Sets the number of initial members after the options were reloaded, and returns true if the number in effect
  // changes immediately. If this member has already accepted a peer's proposal of the initial members, the new number
  // applies only if that proposal is aborted. An `expect` of 0 is ignored, so a configured number cannot be unset.
  bool on_expect_given(base::Instant now, std::uint32_t expect, bool single) {
    return founding_.on_expect_given(now, expect, single);
  }
  // Stops waiting for restored data, so this member may bootstrap an empty cluster after all. The effect lasts until
  // the process restarts.
  void on_restore_waived(base::Instant now) { founding_.on_restore_waived(now); }
  // Sets the bootstrap token to the value from peer discovery, and returns true on success. The call is ignored if this
  // member already has a token, or has already accepted a peer's proposal of the initial members.
  bool on_token_stated(base::Instant now, const std::string& token) { return founding_.on_token_stated(now, token); }
  // Updates this member's view of its running cluster. This may move next_tick() to an earlier time.
  void on_cluster_view(founding::ClusterView view);
  // Reports that a member of `cluster_id` tried to open a Raft connection to this member and was refused. That proves
  // that a cluster exists, so this member must not bootstrap another one. It may bootstrap again once that cluster has
  // made no contact for a while, and every known peer has answered that it belongs to no cluster. `advertise` is the
  // connecting peer's advertised address, and may be empty.
  void on_member_heard(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                       const std::string& advertise);

  [[nodiscard]] std::vector<founding::BootstrapAction> take_actions();
  // Returns the time at which on_tick() must be called next, or nullopt if no timer is pending.
  [[nodiscard]] std::optional<base::Instant> next_tick() const;
  [[nodiscard]] const founding::BootstrapStatus& status() const;
  [[nodiscard]] const founding::BootstrapMeta& meta() const { return founding_.meta(); }
  // Returns the members of this cluster as another member has reported them. The list is empty until another member has
  // answered.
  [[nodiscard]] std::vector<core::Member> known_members() const;
  // Returns true if this member belongs to a cluster, and its HELLO to every known peer has been answered or has
  // failed.
  [[nodiscard]] bool has_asked_all() const { return roll_call_ && roll_call_->has_asked_all(); }
  // Returns true if this member belongs to a cluster and has no COMMIT left to send to the other initial members.
  [[nodiscard]] bool is_settled() const { return founding_.is_settled(); }

 private:
  void note_seen(const founding::PeerInfo& info);
  void on_hello(base::Instant now, const founding::PeerInfo& sender);
  // Creates the RollCallFsm once this member belongs to a cluster. The RollCallFsm keeps polling the peers that
  // discovery lists, to find new members and to detect a second cluster.
  void maybe_call_roll(base::Instant now);

  founding::PeerBook book_;
  founding::BootstrapOutbox outbox_;
  founding::FoundingFsm founding_;
  std::optional<RollCallFsm> roll_call_;
};

}  // namespace whitewater::cluster
