// RollCallFsm: how a member of a formed cluster goes on saying HELLO, so that the cluster and those who should be in it
// find each other, whatever became of discovery, disks and addresses. It also notices when the cluster that this member
// waits for is gone, and when two clusters answer under one service: docs/decisions/0005. Pure; owned by BootstrapFsm.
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
  bool has_founded = false;      // this member was one of the founders, so that its cluster has taken it in
  std::uint32_t founded_at = 0;  // as ClusterFacts::founded_at
  base::Duration poll_min = base::milliseconds(250);  // after discovery has found a new peer
  base::Duration exchange_timeout = base::seconds(2);
  base::Duration orphan_after = base::seconds(30);  // silence after which the cluster that was joined counts as gone
  bool is_rebuilt = false;                          // as ClusterFacts::is_rebuilt
  bool is_restored = false;                         // as BootstrapMeta::is_restored
};

class RollCallFsm {
 public:
  // `self`: what this member says of itself, without what a view of its cluster adds. `first_members`: those of the
  // cluster when this member founded or joined it. `book` and `outbox` outlive it.
  RollCallFsm(RollCallOptions options, founding::PeerInfo self, std::vector<core::Member> first_members,
              founding::BootstrapStatus status, base::Instant now, founding::PeerBook& book,
              founding::BootstrapOutbox& outbox);

  void on_tick(base::Instant now);
  // Discovery knows a new peer: do not wait for the period's end.
  void on_new_peer() { is_ask_wanted_ = true; }
  void on_cluster_view(founding::ClusterView view);
  void on_hello(base::Instant now, const founding::PeerInfo& sender);
  // A member of another cluster dialled this one for Raft.
  void on_member_heard(base::ClusterId cluster_id);
  // These three return false for an exchange that is not this machine's.
  bool on_reply(base::Instant now, std::uint64_t exchange_id, const founding::BootstrapReply& reply);
  bool on_exchange_failed(std::uint64_t exchange_id);
  bool on_reached_itself(std::uint64_t exchange_id);

  [[nodiscard]] base::Instant next_tick() const;
  [[nodiscard]] const founding::BootstrapStatus& status() const { return status_; }
  // The members of its cluster, as the newest answer of another member has them; empty until one has answered.
  [[nodiscard]] const std::vector<core::Member>& known_members() const { return witnessed_; }
  // Every peer that discovery knows has been asked, and has answered or failed to.
  [[nodiscard]] bool has_asked_all() const;
  // What this member says of itself and of its cluster.
  [[nodiscard]] founding::PeerInfo own_info() const;
  // True for a joiner while this cluster is outranked. Once added, the joiner could not begin anew in the other one.
  [[nodiscard]] bool keeps_out(const founding::PeerInfo& peer) const;

 private:
  struct Pending {
    base::HostPort address;
    base::Instant deadline;
  };
  // A cluster that is not this member's.
  struct OtherCluster {
    std::string who;  // the first member of it that spoke
    founding::ClusterFacts facts;
    std::set<std::string> addresses;  // that its members have advertised
    base::Instant heard_at;
    std::optional<base::Instant> rival_at;  // when a member spoke that discovery finds under this very service
    bool has_led_beside = false;            // the own cluster has had a leader while this one was known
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
  // No member with a configuration has spoken for long, and every peer answers without one.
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
  std::vector<core::Member> witnessed_;  // its cluster's, as the newest answer of another member has them
  base::Index witnessed_commit_;
  std::map<base::HostPort, base::Instant> answered_;  // where a configured member answered, and when
  founding::ClusterFacts told_;                       // of the own cluster, by its other members
  std::optional<base::Instant> told_leader_at_;       // when one of them last said that it has a leader
  std::map<base::ClusterId, OtherCluster> other_clusters_;
  base::Instant begun_;
  // For a joiner that was never added: when a member that has the configuration spoke last, and which addresses
  // answered without one.
  base::Instant configured_heard_at_;
  std::map<base::HostPort, base::Instant> empty_answers_;
  bool is_orphaned_ = false;
};

}  // namespace whitewater::cluster
