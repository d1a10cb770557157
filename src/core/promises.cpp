// Lets a follower answer its clients after one round trip to the leader instead of two (docs/decisions/0023). If the
// leader and one follower form a majority, the leader sends that follower a promise, which states that an entry is
// durable on the leader's disk. The follower commits the entry as soon as it is durable on its own disk too. The
// follower may then answer a client before the leader knows of the commit, so every read index must cover all promised
// entries.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

bool Node::is_majority_with(NodeId follower) const {
  if (!do_all_know_promises_ || !has_committed_in_term()) return false;
  if (has_uncommitted_change() || configuration().is_joint()) return false;
  // Only a leader that is still a voter lets a follower commit an entry before the leader does. If that follower
  // failed, the leader could be the only holder of a committed entry, and a non-voter cannot be elected again.
  if (!configuration().is_voter(options_.id)) return false;
  return is_quorum(configuration(), [&](NodeId id) { return id == options_.id || id == follower; });
}

// Returns the index up to which the leader should now tell `follower` that the leader's own log is durable, or zero if
// there is nothing to report. The follower may commit such entries before the leader knows, so every later read must
// wait for them. To keep reads fast, only entries that the follower's clients wait for are reported.
Index Node::due_promise(NodeId follower, const Progress& progress) const {
  const Index index = std::min({log_.durable_index(), progress.awaited(), progress.next().prev()});
  if (index <= std::max(committed_, progress.promised())) return {};
  if (options_.lease_reads || progress.state() != Progress::State::replicate) return {};
  // Once told that `index` is durable on the leader, the follower may commit it, so later reads must wait until the
  // leader commits it too. If the follower fails, that needs another voter to store the entry. So report `index` only
  // while every voter has log space.
  return is_majority_with(follower) && do_all_voters_have_room() ? index : Index();
}

Index Node::make_promise(NodeId follower, Progress& progress) {
  const Index index = due_promise(follower, progress);
  if (index.is_zero()) return {};
  WW_ASSERT(log_.matches(index, hard_state_.term));
  progress.on_promised(index);
  promised_ = std::max(promised_, index);
  return index;
}

Index Node::read_index() const { return std::max(committed_, promised_); }

void Node::commit_promised() {
  const Index index = std::min(promised_, log_.durable_index());
  if (index <= committed_ || !log_.matches(index, hard_state_.term)) return;
  set_committed(index);
  // Note in `acknowledged_` that both the leader and this member hold the entry that was just committed. If the leader
  // restarts on a disk that has lost the entry, this member can then warn it when they reconnect. The leader's next
  // heartbeat would update `acknowledged_` too, but the leader may crash before it sends one.
  acknowledged_.note(promiser_, {index, hard_state_.term});
  acknowledged_.note(options_.id, {index, hard_state_.term});
}

// If the reconnecting `peer` is the leader, forgets which entries it has reported as durable on its disk. The leader
// may have restarted on an older copy of that disk. The connection handshake checks the leader's log only for entries
// that are already committed, so it would miss the loss of an entry that this member commits afterwards.
void Node::forget_promise_of(NodeId peer) {
  if (role_ != Role::leader && peer == promiser_) promised_ = {};
}

}  // namespace whitewater::core
