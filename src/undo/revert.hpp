// Revert plans how to undo the changes of a range of revisions, as `git revert` does for commits. It does no I/O of its
// own.
//
// Each key returns to its value just before its first change in that range. A key that was deleted in the range instead
// gets the value that it had when it was deleted, which preserves what other clients wrote during a slow delete. A key
// that someone has written since the range is left unchanged.
#pragma once

#include <map>

#include "undo/plan.hpp"

namespace whitewater::undo {

class Revert {
 public:
  // If `only` is set, only changes of that kind are reverted. Changes of other kinds are treated as writes by other
  // clients.
  Revert(std::optional<Kind> only, SaveValue save) : only_(only), save_(std::move(save)) {}

  // Must be called for each change to a selected key in the reverted revisions, oldest first. Returns whether the
  // change will be reverted.
  bool add(const Change& change);
  // Returns the plan. `before` is the state of the store just before the first reverted revision.
  [[nodiscard]] Plan finish(const State& before, const State& present) &&;

 private:
  struct Version {
    Side side;
    kv::Revision created = 0;
  };
  struct Trace {
    std::optional<Version> latest;  // The key's state after its latest change, or nullopt before the first.
    // The state to restore, or nullopt for the key's state before the reverted revisions.
    std::optional<Version> target;
    std::optional<Side> result;  // The key's state after its last reverted change, or nullopt if there is none.
    bool is_latest_taken_back = false;
  };

  std::optional<Kind> only_;
  SaveValue save_;
  std::map<std::string, Trace> traces_;
};

}  // namespace whitewater::undo
