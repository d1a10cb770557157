// Detects and handles forks, in which two members' logs hold different committed histories (docs/decisions/0011). For
// example, two of three members are restored from older copies of their disks. They commit new entries while the third
// member, which kept its disk, is unreachable.
//
// Plain Raft would splice the two logs or overwrite one of them, although both hold acknowledged writes. Instead, the
// two sides ignore each other until an operator has chosen a history. A side that has a majority keeps working.
#include <algorithm>

#include "core/node.hpp"

namespace whitewater::core {

// Returns the highest index of this log that is known to be committed. The commit index is not persisted, so it may be
// too low after a restart. This function therefore also uses `acknowledged_`, the persisted record of the newest
// committed entry that each member has acknowledged.
Index Node::surely_committed() const {
  const std::optional<EntryId> noted = acknowledged_.of(options_.id);
  return noted && log_.matches(noted->index, noted->term) ? std::max(committed_, noted->index) : committed_;
}

Lineage Node::lineage() const { return {lineage_.spans, surely_committed()}; }

bool Node::has_forks() const {
  return std::ranges::any_of(forks_, [this](const auto& fork) { return configuration().contains(fork.first); });
}

bool Node::may_have_majority() const {
  return is_quorum(configuration(), [this](NodeId id) { return !is_forked(id); });
}

void Node::note_lineage(NodeId member, const Testimony& testimony) {
  if (testimony.lineage.spans.empty() && !testimony.is_log_empty) return;
  if (told_lineages_.size() >= 2 * configuration_members_max) {
    std::erase_if(told_lineages_,
                  [this](const auto& told) { return !configuration().contains(told.first) && !is_forked(told.first); });
    if (told_lineages_.size() >= 2 * configuration_members_max && !told_lineages_.contains(member)) return;
  }
  told_lineages_.insert_or_assign(member, testimony.lineage);
  // Each handshake decides anew whether the logs diverge, because the peer's disk may have been replaced in between.
  if (const std::optional<Index> fork = find_fork(lineage(), testimony.lineage)) return add_fork(member, {*fork});
  forks_.erase(member);
}

// Checks again whether this member's log has diverged from a peer's, using the log summary from each peer's handshake.
// Differing entries prove a divergence only once both sides have committed them. This member may have committed more
// entries since the handshake.
void Node::look_for_forks() {
  const Lineage own = lineage();
  for (const auto& [member, told] : told_lineages_) {
    if (is_forked(member)) continue;
    if (const std::optional<Index> fork = find_fork(own, told)) add_fork(member, {*fork});
  }
}

// Returns true, and records that the two logs have diverged, if the leader's entry at `index` conflicts with an entry
// that this member has committed. Raft rules that out within a single history.
//
// Entries up to `fetched_commit_` are exempt. They were fetched from another follower and may come from a later term,
// so a conflict may only mean that this leader has been deposed.
bool Node::note_contradiction(NodeId leader, Index index, Term term) {
  const std::optional<Term> own = log_.term_at(index);
  if (!own || *own == term || index <= fetched_commit_ || index > surely_committed()) return false;
  add_fork(leader, {index, hard_state_.term});
  return true;
}

// Returns true if the sender's committed log is known to diverge from this member's. A divergence that was detected in
// an append request is forgotten once the sender reaches a later term. If the logs still diverge, the next append
// request reveals it again.
bool Node::is_from_other_history(const Message& message) {
  const auto fork = forks_.find(message.from);
  if (fork == forks_.end()) return false;
  const Term term = fork->second.seen_in_term;
  if (term.is_zero() || message.term <= term) return true;
  forks_.erase(fork);
  return false;
}

void Node::add_fork(NodeId member, Fork fork) {
  forks_.insert_or_assign(member, fork);
  log_ends_.on_gone(member);
  if (leader_ == member) become_follower(hard_state_.term, NodeId{});
  // `missing_` is a committed entry that this member is waiting to receive. Stop waiting if that entry belongs to the
  // diverged part of the peer's log, because this member will never accept it.
  const auto told = told_lineages_.find(member);
  if (missing_ && missing_->entry.index >= fork.index && told != told_lineages_.end() &&
      told->second.term_at(missing_->entry.index) == missing_->entry.term) {
    missing_.reset();
  }
  // After a divergence, an operator compares the two members' stores to choose one, so this store should be up to date.
  // Advance the commit index as far as is known to be safe. Do not wait for a leader, because this side may be a
  // minority that can never elect one.
  set_committed(surely_committed());
}

// Detects that `member` was restored from an older copy of its disk. The evidence is that its log, which ends at
// `last`, lacks an entry that it once acknowledged.
//
// The check is skipped while there is a leader. `last` comes from a handshake, and the member may have acknowledged
// newer entries since then.
void Node::note_restored_disk(NodeId member, EntryId last) {
  if (!leader_.is_zero()) return;
  const std::optional<EntryId> acknowledged = acknowledged_.of(member);
  if (!acknowledged || last.index.is_zero() || last.index >= acknowledged->index) return;
  if (configuration().contains(member)) restored_disks_.insert(member);
  if (is_quorum(configuration(), [this](NodeId id) { return restored_disks_.contains(id); })) {
    has_met_restored_majority_ = true;
  }
}

}  // namespace whitewater::core
