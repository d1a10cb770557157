// RollCallFsm keeps sending HELLO to peers after this member has bootstrapped or joined a cluster. This lets the
// cluster and its intended members find each other, even after discovery has failed, disks were lost or addresses have
// changed. It also detects two failures (docs/decisions/0005):
// 1. This member is waiting to be added to a cluster that no longer exists.
// 2. The discovered peers, such as the pods of one Kubernetes service, have formed two separate clusters.
// The class does no I/O, and BootstrapFsm owns it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "founding/bootstrap.hpp"
#include "founding/peer_book.hpp"

namespace whitewater::cluster {

struct RollCallOptions {
  // True if this member is one of the cluster's initial members, so it never has to wait to be added.
  bool has_founded = false;
  // The time at which the cluster was bootstrapped, in the format of ClusterFacts::founded_at.
  std::uint32_t founded_at = 0;
  // The shortened interval between HELLO requests that applies after discovery has found a new peer.
  base::Duration poll_min = base::milliseconds(250);
  base::Duration exchange_timeout = base::seconds(2);
  // The timeout for a new member that is waiting to be added to a cluster. If it hears from no member of that cluster
  // for this long, it assumes that the cluster no longer exists.
  base::Duration orphan_after = base::seconds(30);
  // True if the cluster was created from an earlier cluster's data (see ClusterFacts::is_rebuilt).
  bool is_rebuilt = false;
  bool is_restored = false;  // True if this member bootstrapped the cluster with data restored from a backup.
};

class RollCallFsm {
 public:
  // `self` is what this member reports about itself in HELLO, without the fields that come from its ClusterView.
  // `first_members` lists the cluster's members at the time when this member bootstrapped or joined it. `book` and
  // `outbox` must outlive this object.
  RollCallFsm(RollCallOptions options, founding::PeerInfo self, std::vector<core::Member> first_members,
              founding::BootstrapStatus status, base::Instant now, founding::PeerBook& book,
              founding::BootstrapOutbox& outbox);

  void on_tick(base::Instant now);
  // Call this when discovery has found a new peer. The next HELLO requests are then sent before the regular interval
  // has passed.
  void on_new_peer() { is_ask_wanted_ = true; }
  void on_cluster_view(founding::ClusterView view);
  void on_hello(base::Instant now, const founding::PeerInfo& sender);
  // Reports that a member of another cluster has tried to open a Raft connection to this member.
  void on_member_heard(base::ClusterId cluster_id);
  // The next three functions return false if `exchange_id` is not a pending request of this state machine.
  bool on_reply(base::Instant now, std::uint64_t exchange_id, const founding::BootstrapReply& reply);
  bool on_exchange_failed(std::uint64_t exchange_id);
  bool on_reached_itself(std::uint64_t exchange_id);

  [[nodiscard]] base::Instant next_tick() const;
  [[nodiscard]] const founding::BootstrapStatus& status() const { return status_; }
  // Returns the members of this cluster according to the most up-to-date HELLO answer from another member. The list is
  // empty until another member has answered.
  [[nodiscard]] const std::vector<core::Member>& known_members() const { return witnessed_; }
  // Returns true if HELLO has been sent to every peer that discovery knows, and each request has been answered or has
  // failed.
  [[nodiscard]] bool has_asked_all() const;
  // Returns the state that this member reports in HELLO about itself and its cluster.
  [[nodiscard]] founding::PeerInfo own_info() const;
  // Returns true if `peer` wants to join this cluster but must not be added. This applies once this cluster has stopped
  // serving clients in favour of a second cluster behind the same service. New members must stay free to join that
  // second cluster.
  [[nodiscard]] bool keeps_out(const founding::PeerInfo& peer) const;

 private:
  struct Pending {
    base::HostPort address;
    base::Instant deadline;
  };
  // The information collected about a different cluster whose members have sent or answered a HELLO.
  struct OtherCluster {
    // The name and address of the first peer that reported belonging to this other cluster, for use in messages.
    std::string who;
    founding::ClusterFacts facts;
    // The advertised addresses of the peers that have reported belonging to this other cluster.
    std::set<std::string> addresses;
    base::Instant heard_at;
    // The last time at which this member heard from a peer that belongs to the other cluster but is also listed by
    // discovery. If this is set, both clusters run behind the same service, so clients may reach either of them.
    std::optional<base::Instant> rival_at;
    // True if this member's own cluster has had a leader at any time since this member discovered the second cluster.
    // It helps to decide which of the two clusters keeps serving clients.
    bool has_led_beside = false;
  };

  void on_answer(base::Instant now, const base::HostPort& address, const founding::PeerInfo& info);
  [[nodiscard]] founding::ClusterFacts own_facts() const;
  [[nodiscard]] bool is_only_member() const;
  [[nodiscard]] bool is_of_this_service(const founding::PeerInfo& info) const;
  void note_other_cluster(base::Instant now, const founding::PeerInfo& info);
  void forget_replaced_member(base::Instant now, const founding::PeerInfo& info);
  void judge_other_clusters(base::Instant now);
  void note_configured(base::Instant now, const founding::PeerInfo& info);
  void maybe_orphaned(base::Instant now);
  // Returns true if the cluster that this member is waiting to join appears to have no members left. A member includes
  // the Raft configuration in its HELLO messages. So no peer may have sent one for `orphan_after`, and every discovered
  // pod must have answered without one.
  [[nodiscard]] bool is_deserted(base::Instant now) const;
  void maybe_ask(base::Instant now);
  [[nodiscard]] base::Instant next_ask() const;
  [[nodiscard]] std::map<base::HostPort, std::string> targets(base::Instant now);

  RollCallOptions options_;
  founding::PeerInfo self_;
  std::vector<core::Member> first_members_;
  founding::BootstrapStatus status_;
  founding::PeerBook& book_;
  founding::BootstrapOutbox& outbox_;

  std::map<std::uint64_t, Pending> pending_;
  bool is_ask_wanted_ = false;
  std::optional<base::Instant> asked_at_;
  founding::ClusterView view_;
  bool has_view_ = false;
  // The members of this cluster according to the most up-to-date HELLO answer from another member.
  std::vector<core::Member> witnessed_;
  base::Index witnessed_commit_;
  // The addresses at which members of the configuration have answered, each with the time of the last answer.
  std::map<base::HostPort, base::Instant> answered_;
  founding::ClusterFacts told_;  // The facts that other members have reported about this member's own cluster.
  // The last time that another member of this cluster reported having a leader.
  std::optional<base::Instant> told_leader_at_;
  std::map<base::ClusterId, OtherCluster> other_clusters_;
  base::Instant begun_;
  // A joining member uses the next two fields to detect that the cluster no longer exists (see is_deserted()). The
  // first is the last time at which any peer reported a Raft configuration. The second holds the addresses of the peers
  // that have answered without one.
  base::Instant configured_heard_at_;
  std::map<base::HostPort, base::Instant> empty_answers_;
  bool is_orphaned_ = false;
};

}  // namespace whitewater::cluster
