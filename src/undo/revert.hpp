// Revert: plans how the changes of some revisions are taken back, as `git revert` does. Pure.
//
// A key returns to what it held just before its first change among them. A key that they delete returns as it was deleted,
// so that what others wrote during a slow delete is kept. A key that somebody has written since is left.
#pragma once

#include <map>

#include "undo/plan.hpp"

namespace whitewater::undo {

class Revert {
 public:
  // With `only`, the changes of the other kinds count as other people's writes.
  Revert(std::optional<Kind> only, SaveValue save) : only_(only), save_(std::move(save)) {}

  // Call this for each change of a selected key in the reverted revisions, oldest first. Returns whether the change will be reverted.
  bool add(const Change& change);
  // Returns the plan. `before` is the state of the store just before the first reverted revision.
  [[nodiscard]] Plan finish(const State& before, const State& present) &&;

 private:
  struct Version {
    Side side;
    kv::Revision created = 0;
  };
  struct Trace {
    std::optional<Version> latest;  // the key after its newest change; empty before the first one
    std::optional<Version> target;  // what the key returns to; empty if that is its state in `before`
    std::optional<Side> result;     // the key after its last reverted change; empty if there is none
    bool is_latest_taken_back = false;
  };

  std::optional<Kind> only_;
  SaveValue save_;
  std::map<std::string, Trace> traces_;
};

}  // namespace whitewater::undo
