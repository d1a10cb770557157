// A Plan lists the keys that an undo writes and the keys that it leaves alone. Each step is a Difference from a key's
// current content to its target content. This file also decides the order of the writes and whether they fit a quota.
// It does no I/O of its own.
#pragma once

#include "kv/prefix_use.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

// Selects what `whitewater undo` does with keys that were changed or added since the revision that it restores. Keys
// that were deleted since then are always restored.
struct Scope {
  bool reverts_changed = false;
  bool deletes_added = false;
};

struct Plan {
  std::vector<Difference> steps;  // The writes to perform, sorted by key.
  // The keys that `whitewater undo` skips because they have a lease now, or had one at the revision being restored.
  std::vector<std::string> leased{};
  // Keys that were modified since the revision being restored, but are skipped because Scope::reverts_changed is false.
  std::vector<std::string> changed{};
  // Keys that were created since the revision being restored, but are not deleted because Scope::deletes_added is
  // false.
  std::vector<std::string> added{};
  // Keys that are skipped because reverting them would overwrite a newer write by another client.
  std::vector<std::string> overtaken{};
  // The keys that were written and then deleted within the revisions that are being reverted.
  std::vector<std::string> written_before_delete{};
  std::vector<std::string> unmatched{};  // The selection's patterns that match no key.
};

// A callback that saves a value in the file where `whitewater undo` records its planned writes. Returns the value's
// offset in that file.
using SaveValue = std::function<std::uint64_t(std::string_view)>;

// Divides `keys` into those to write and those to leave unchanged, and saves the current values that will be
// overwritten. `keys` must be sorted, and each must have its current content in `from` and its target content in `to`.
// The caller must already have saved the target values.
[[nodiscard]] Plan plan_of(std::vector<Difference> keys, const State& present, Scope scope, const SaveValue& save);
// Returns a plan of writes that restore the selected keys to their state in `past`. For each key to be written, it
// passes both the current value and the target value to `save`.
[[nodiscard]] Plan make_plan(const State& present, const State& past, Lineage lineage, const Selection& selection,
                             Scope scope, const SaveValue& save);

// Returns a plan that finishes an interrupted `whitewater undo`. `steps` are all writes of the original plan. A write
// is kept only if its key still has the content that the original plan saw. The kept writes are conditional on their
// keys' current mod revisions.
[[nodiscard]] Plan rest_of(std::vector<Difference> steps, const State& present);

// Returns the steps in the order in which to write them. Steps that free space come first, so that a plan whose result
// fits a quota never exceeds it on the way. The other keys follow in their original creation order, so that a
// Kubernetes namespace precedes its objects and an owner precedes its dependents.
[[nodiscard]] std::vector<const Difference*> write_order(const std::vector<Difference>& steps);

// Returns a lower bound on the bytes that the planned put or delete `step` adds to the store, including the store's
// history.
[[nodiscard]] std::uint64_t added_bytes(const Difference& step);
// Returns a message if the planned writes in `steps` would exceed the prefix quota `use`, or an empty string if they
// fit.
[[nodiscard]] std::string excess_over(const kv::QuotaUse& use, const std::vector<Difference>& steps);

}  // namespace whitewater::undo
