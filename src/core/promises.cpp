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
  // A leader that is no longer a voter must not let a follower commit entries early. If that follower then failed, only
  // the leader would hold the committed entries, and a non-voter cannot be elected again.
  if (!configuration().is_voter(options_.id)) return false;
  return is_quorum(configuration(), [&](NodeId id) { return id == options_.id || id == follower; });
}

// Returns the index that the leader should now report to `follower` as durable on the leader's disk, or zero for none.
// The follower may commit up to that index and answer its clients before the leader knows. To stay linearizable, every
// later read must wait for that index. To keep reads fast, the report covers only entries that the follower's clients
// are waiting for.
Index Node::due_promise(NodeId follower, const Progress& progress) const {
  const Index index = std::min({log_.durable_index(), progress.awaited(), progress.next().prev()});
  if (index <= std::max(committed_, progress.promised())) return {};
  if (options_.lease_reads || progress.state() != Progress::State::replicate) return {};
  // After `index` is reported to the follower, all reads block until the leader has committed that index. If the
  // follower fails, the commit depends on another voter storing the entry. So report `index` only while every voter has
  // free log space.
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

// Handles a reconnect of the leader by forgetting which entries it has reported as durable. The leader may have
// restarted from an older copy of its disk. Relying on the old report, this follower could commit an entry that exists
// only on its own disk.
void Node::forget_promise_of(NodeId peer) {
  if (role_ != Role::leader && peer == promiser_) promised_ = {};
}

}  // namespace whitewater::core
