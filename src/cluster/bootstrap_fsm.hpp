// BootstrapFsm: everything that members say to each other beside Raft: FoundingFsm until this member belongs to a
// cluster, RollCallFsm from then on, behind one address and with one book of peers. Time, candidates, replies, requests
// and "that is durable now" come in; actions go out. Pure; owned by BootstrapLoop.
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
  // `options` passed refusal_of; `meta` is what the disk holds.
  BootstrapFsm(founding::BootstrapOptions options, founding::BootstrapMeta meta, base::Instant now);
  // The machines hold references to the book and the outbox.
  BootstrapFsm(const BootstrapFsm&) = delete;
  BootstrapFsm& operator=(const BootstrapFsm&) = delete;

  void on_tick(base::Instant now);
  // The last known set; called whenever it changed or was confirmed.
  void on_peers(base::Instant now, const discovery::PeerSet& peers);
  void on_reply(base::Instant now, std::uint64_t exchange_id, const founding::BootstrapReply& reply);
  void on_exchange_failed(base::Instant now, std::uint64_t exchange_id, std::string reason);
  // The exchange ended at this very member.
  void on_reached_itself(base::Instant now, std::uint64_t exchange_id);
  // A peer's request; the answer is a SendReply with the same id, at once or after a Persist.
  void on_request(base::Instant now, std::uint64_t request_id, const founding::BootstrapRequest& request);
  void on_persisted(base::Instant now, std::uint64_t persist_id);
  // The source of the peers states the number of founders. True when that is the number from now on: the options state
  // none, it is 2 to founders_max, and this member has promised nothing that it may not take back.
  bool on_expect_stated(base::Instant now, std::uint32_t expect) { return founding_.on_expect_stated(now, expect); }
  // The StatefulSet wants so many members. The same where the options state no number; where they do, a larger one
  // outweighs theirs: a cluster may have grown to it.
  bool on_replicas(base::Instant now, discovery::Replicas replicas) { return founding_.on_replicas(now, replicas); }
  // The options were changed while this member runs. True when another number of founders is in force at once. A
  // founder that has promised a set to another one takes the number over once it is free. 0 changes nothing: a number
  // is not taken back.
  bool on_expect_given(base::Instant now, std::uint32_t expect, bool single) {
    return founding_.on_expect_given(now, expect, single);
  }
  // Nothing is going to be restored: this member may found an empty cluster after all. Holds until it restarts.
  void on_restore_waived(base::Instant now) { founding_.on_restore_waived(now); }
  // The source of the peers states the cluster's token. True when it is this member's from now on, under the same
  // conditions.
  bool on_token_stated(base::Instant now, const std::string& token) { return founding_.on_token_stated(now, token); }
  // A member's view of its cluster. May bring next_tick() forward.
  void on_cluster_view(founding::ClusterView view);
  // A member of `cluster_id` dialled this one for Raft and was refused: there is a cluster, so this member founds none
  // until it is restarted. `advertise` is where it says that it is, and may be empty.
  void on_member_heard(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                       const std::string& advertise);

  [[nodiscard]] std::vector<founding::BootstrapAction> take_actions();
  // When on_tick is due next; nothing while only requests can change anything.
  [[nodiscard]] std::optional<base::Instant> next_tick() const;
  [[nodiscard]] const founding::BootstrapStatus& status() const;
  [[nodiscard]] const founding::BootstrapMeta& meta() const { return founding_.meta(); }
  // As another member of this member's cluster has answered; empty while none has.
  [[nodiscard]] std::vector<core::Member> known_members() const;
  // See RollCallFsm::has_asked_all().
  [[nodiscard]] bool has_asked_all() const { return roll_call_ && roll_call_->has_asked_all(); }
  // A member that has nothing left to tell the other founders.
  [[nodiscard]] bool is_settled() const { return founding_.is_settled(); }

 private:
  void note_seen(const founding::PeerInfo& info);
  void on_hello(base::Instant now, const founding::PeerInfo& sender);
  // Starts RollCallFsm once this member belongs to a cluster.
  void maybe_call_roll(base::Instant now);

  founding::PeerBook book_;
  founding::BootstrapOutbox outbox_;
  founding::FoundingFsm founding_;
  std::optional<RollCallFsm> roll_call_;
};

}  // namespace whitewater::cluster
