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

  // Takes every change of the selected keys in those revisions, in their order. Returns whether it is taken back.
  bool add(const Change& change);
  // `before` is the state before the first of those revisions.
  [[nodiscard]] Plan finish(const State& before, const State& present) &&;

 private:
  struct Version {
    Side side;
    kv::Revision created = 0;
  };
  struct Trace {
    std::optional<Version> latest;  // after the last change so far; nothing: there was none
    std::optional<Version> target;  // nothing: what the key holds in `before`
    std::optional<Side> result;     // of the last change that is taken back; nothing: none is
    bool is_latest_taken_back = false;
  };

  std::optional<Kind> only_;
  SaveValue save_;
  std::map<std::string, Trace> traces_;
};

}  // namespace whitewater::undo
