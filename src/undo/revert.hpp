// Revert plans how to undo the changes of a range of revisions, as `git revert` does for commits. It does no I/O of its
// own.
//
// A key normally returns to the value that it had just before its first change in that range. There are two exceptions:
// - A key that someone has written since the range is left unchanged.
// - A key that was deleted in the range gets the value that it had just before the delete. A mass delete can take a
//   while, and this keeps what other clients wrote to the key before the delete reached it.
#pragma once

#include <map>

#include "undo/plan.hpp"

namespace whitewater::undo {

class Revert {
 public:
  // If `only` is set, only changes of that kind are reverted, such as only deletions. Changes of other kinds are
  // preserved: a key is left alone if such a change came after the one to revert.
  Revert(std::optional<Kind> only, SaveValue save) : only_(only), save_(std::move(save)) {}

  // Call this for each change to a selected key within the range of revisions to undo, oldest first. Returns whether
  // the change will be reverted.
  bool add(const Change& change);
  // Returns the writes that revert the changes passed to add(). `before` is the state of the store just before the
  // first revision to undo, and `present` is the live cluster's current state.
  [[nodiscard]] Plan finish(const State& before, const State& present) &&;

 private:
  struct Version {
    Side side;
    kv::Revision created = 0;
  };
  struct Trace {
    std::optional<Version> latest;  // The key's state after its latest change, or nullopt before the first.
    // The version of the key to write back. If it is nullopt, the key gets the value that it had before the whole range
    // of revisions to undo.
    std::optional<Version> target;
    // The key's content just after the latest change that will be undone. It is nullopt if no change to this key will
    // be undone.
    std::optional<Side> result;
    bool is_latest_taken_back = false;
  };

  std::optional<Kind> only_;
  SaveValue save_;
  std::map<std::string, Trace> traces_;
};

}  // namespace whitewater::undo
