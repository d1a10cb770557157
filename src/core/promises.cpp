// One round trip at a follower (docs/decisions/0023). Where the leader and a follower are a majority, the leader promises
// that its disk holds an entry, and the follower commits the entry once its own disk does. The follower may answer before
// the leader knows of the commit, so every read covers all promises.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

bool Node::is_majority_with(NodeId follower) const {
  if (!do_all_know_promises_ || !has_committed_in_term()) return false;
  if (has_uncommitted_change() || configuration().is_joint()) return false;
  // A leader that no longer votes could not be elected again, and may be the only one that holds a promised entry.
  if (!configuration().is_voter(options_.id)) return false;
  return is_quorum(configuration(), [&](NodeId id) { return id == options_.id || id == follower; });
}

// Only what the follower's clients wait for is promised, because reads have to wait for it too.
Index Node::due_promise(NodeId follower, const Progress& progress) const {
  const Index index = std::min({log_.durable_index(), progress.awaited(), progress.next().prev()});
  if (index <= std::max(committed_, progress.promised())) return {};
  if (options_.lease_reads || progress.state() != Progress::State::replicate) return {};
  // Should the follower fail, another voter has to take the entry before any read goes on.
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
  // The leader may end before its heartbeats tell of this commit.
  acknowledged_.note(promiser_, {index, hard_state_.term});
  acknowledged_.note(options_.id, {index, hard_state_.term});
}

// The peer may be a new run on an older disk, and is told now what it has held. A later commit would come too late for that.
void Node::forget_promise_of(NodeId peer) {
  if (role_ != Role::leader && peer == promiser_) promised_ = {};
}

}  // namespace whitewater::core
