// Plan: what an undo writes, what it leaves, in which order it writes, and whether that fits a quota. Pure.
// A step is a Difference from what the key holds now to what it is to hold.
#pragma once

#include "kv/prefix_use.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

// Missing keys are always brought back.
struct Scope {
  bool reverts_changed = false;
  bool deletes_added = false;
};

struct Plan {
  std::vector<Difference> steps;  // ascending
  // The keys that differ and stay as they are:
  std::vector<std::string> leased{};     // then or now
  std::vector<std::string> changed{};    // outside the scope
  std::vector<std::string> added{};      // the same
  std::vector<std::string> overtaken{};  // somebody has written them after the change or the plan that is taken back
  // The keys that were written and then deleted within the revisions that are taken back.
  std::vector<std::string> written_before_delete{};
  std::vector<std::string> unmatched{};  // the patterns of the selection that match no key
};

// Keeps a value, and returns where.
using SaveValue = std::function<std::uint64_t(std::string_view)>;

// Divides `keys` into steps and keys that stay, and saves the values that the steps overwrite. The caller has sorted `keys`,
// filled in both sides of each, and saved the values that are to be written.
[[nodiscard]] Plan plan_of(std::vector<Difference> keys, const State& present, Scope scope, const SaveValue& save);
// Plans the way back to `past`, and saves both values of each step.
[[nodiscard]] Plan make_plan(const State& present, const State& past, Lineage lineage, const Selection& selection,
                             Scope scope, const SaveValue& save);

// The steps of a saved plan that are still to do. They are guarded by the present revisions.
[[nodiscard]] Plan rest_of(std::vector<Difference> steps, const State& present);

// First what makes room, so that a plan whose result fits a quota fits it all the way. Then the keys come back as they
// were created: a namespace before its objects, an owner before its dependents.
[[nodiscard]] std::vector<const Difference*> write_order(const std::vector<Difference>& steps);

// What a step adds to the store with its history, at least.
[[nodiscard]] std::uint64_t added_bytes(const Difference& step);
// Why this quota would stop the steps; empty: it would not.
[[nodiscard]] std::string excess_over(const kv::QuotaUse& use, const std::vector<Difference>& steps);

}  // namespace whitewater::undo
