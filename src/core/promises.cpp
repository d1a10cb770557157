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
  // A leader that is no longer a voter makes no promises to followers. It might end up as the only holder of a promised
  // entry, and it could not be elected again.
  if (!configuration().is_voter(options_.id)) return false;
  return is_quorum(configuration(), [&](NodeId id) { return id == options_.id || id == follower; });
}

// Returns the index that the leader should now report to `follower` as durable (promise), or zero if there is none. The
// leader promises only entries that the follower's clients wait for, because all reads have to wait for promised
// entries too.
Index Node::due_promise(NodeId follower, const Progress& progress) const {
  const Index index = std::min({log_.durable_index(), progress.awaited(), progress.next().prev()});
  if (index <= std::max(committed_, progress.promised())) return {};
  if (options_.lease_reads || progress.state() != Progress::State::replicate) return {};
  // Promise an entry only while every voter has log space. If this follower fails, another voter must be able to store
  // the entry, or all reads would block.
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
  // Record that both the leader and this member hold the committed entry. The leader may crash before its heartbeats
  // report that.
  acknowledged_.note(promiser_, {index, hard_state_.term});
  acknowledged_.note(options_.id, {index, hard_state_.term});
}

// Drops a leader's unused promise (its statement that entries are on its disk) when that leader reconnects. The leader
// may have restarted on an older disk. The handshake tells it which committed entries it once held, and would not cover
// an entry that this member commits afterwards.
void Node::forget_promise_of(NodeId peer) {
  if (role_ != Role::leader && peer == promiser_) promised_ = {};
}

}  // namespace whitewater::core
