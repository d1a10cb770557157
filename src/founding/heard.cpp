#include <algorithm>

#include "base/assert.hpp"
#include "founding/founding_fsm.hpp"

// This file tracks members of existing clusters that contact this member before it belongs to a cluster. Such a contact
// shows that a cluster exists, so this member must not bootstrap a new one.
namespace whitewater::founding {

namespace {

constexpr base::Duration hasten_pause = base::seconds(1);
// The size limit of FoundingFsm::heard_, which lists the existing clusters that have contacted this member.
constexpr std::size_t clusters_max = 8;

}  // namespace

void FoundingFsm::on_hello(base::Instant now, const PeerInfo& sender) {
  if (!sender.cluster_id.is_zero() && !sender.members.empty()) {
    hear_member(now, sender.cluster_id, sender.name, sender.advertise);
  }
}

void FoundingFsm::on_member_heard(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                                  const std::string& advertise) {
  hear_member(now, cluster_id, name, advertise);
  if (const auto address = base::parse_host_port(advertise)) {
    book_.add_contact(now, *address, base::is_member_name_valid(name) ? name : discovery::pod_name_of(address->host));
    hasten(now, *address);
  }
}

// Polls the peers sooner than planned, because a peer that has connected to this member is probably reachable by now.
// This happens at most once per second. Otherwise a peer that keeps connecting but cannot be reached would cause
// constant polling.
void FoundingFsm::hasten(base::Instant now, const base::HostPort& address) {
  const auto known = answers_.find(address);
  const bool answers_already = known != answers_.end() && (known->second.info || known->second.is_pending);
  if (answers_already || now - hastened_at_ < hasten_pause) return;
  hastened_at_ = now;
  next_round_ = std::min(next_round_, std::max(now, round_started_ + options_.poll_min));
}

void FoundingFsm::hear_member(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                              const std::string& advertise) {
  // If the sender already belongs to the cluster that this member has accepted a PREPARE for, the bootstrap's two-phase
  // commit has succeeded. Commit it here too, without waiting for COMMIT.
  if (meta_.state == MemberState::prepared && cluster_id == cluster_id_of(prepared_)) commit_own();
  // Contact from a member of an existing cluster normally blocks the bootstrap. Ignore the contact if this member holds
  // restored data, because that data is meant to replace the old cluster. The bootstrap is still blocked if the old
  // cluster answers when this member polls its peers (bootstrap rule 10).
  if (!options_.origin.empty()) return;
  // Remember that the sender's cluster exists. If `heard_` is full, overwrite another cluster's entry. That is safe,
  // because this member does not bootstrap as long as `heard_` has any entry.
  const auto id = heard_.size() < clusters_max ? cluster_id : heard_.begin()->first;
  heard_.insert_or_assign(id, Heard{(name.empty() ? "a member" : name) + " of cluster " + base::to_hex(cluster_id) +
                                        (advertise.empty() ? "" : " at " + advertise),
                                    now});
}

std::string FoundingFsm::describe_heard() const {
  WW_ASSERT(!heard_.empty());
  return heard_.begin()->second.who + " has contacted this member and does not answer it yet; this member joins when " +
         "it is answered, and founds nothing before that cluster is silent and every known peer answers without it";
}

// Removes clusters that no longer exist from `heard_`, because this member does not bootstrap while `heard_` has an
// entry. For example, an old pod may have contacted this member just before all old pods exited. Nothing is removed
// while a discovered pod is silent, because that pod may belong to such a cluster.
void FoundingFsm::forget_heard(base::Instant now, const Round& round) {
  if (round.infos.empty() || !round.clusters.empty() || !round.waiting.empty()) return;
  for (const auto& [address, known] : book_.discovered) {
    const auto answer = answers_.find(address);
    if (known.may_be_member && (answer == answers_.end() || !answer->second.info)) return;
  }
  std::erase_if(heard_, [&](const auto& item) { return now - item.second.at >= options_.orphan_after; });
}

}  // namespace whitewater::founding
