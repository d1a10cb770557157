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
  // A leader that is no longer a voter does not let followers commit early. It might end up as the only holder of an
  // entry that a follower has committed, and it could not be elected again.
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
  // Let the follower commit early only while every voter has log space. Later reads wait until the entry at `index` is
  // committed, so another voter must be able to store it if this follower fails.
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
  // Record that both the leader and this member hold the entry that was just committed. If the leader later restarts on
  // a disk that has lost the entry, this record tells it so. Heartbeats normally supply the record, but the leader may
  // crash before it sends the next one.
  acknowledged_.note(promiser_, {index, hard_state_.term});
  acknowledged_.note(options_.id, {index, hard_state_.term});
}

// When the leader `peer` reconnects, forgets which entries it has reported as durable, because it may have restarted on
// an older copy of its disk. The handshake warns the leader only about lost entries that are already committed. If this
// member committed another entry based on the old report, the leader would not learn that it has lost that entry.
void Node::forget_promise_of(NodeId peer) {
  if (role_ != Role::leader && peer == promiser_) promised_ = {};
}

}  // namespace whitewater::core
