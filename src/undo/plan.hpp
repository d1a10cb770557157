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
  std::uint64_t leased = 0;              // then or now
  std::uint64_t changed = 0;             // outside the scope
  std::uint64_t added = 0;               // the same
  std::vector<std::string> overtaken{};  // of a saved plan: somebody else has written them since
  bool has_found_keys = true;
};

// Keeps a value, and returns where.
using SaveValue = std::function<std::uint64_t(std::string_view)>;
// Saves both values of each step.
[[nodiscard]] Plan make_plan(const State& present, const State& past, bool share_revisions, const Selection& selection,
                             Scope scope, const SaveValue& save);

// What the keys of these steps hold now.
[[nodiscard]] std::vector<Side> read_sides(const State& present, std::span<const Difference* const> steps);
// A key holds this side, and no lease.
[[nodiscard]] inline bool holds(const Side& now, const Side& side) { return !now.is_leased && now.has_value_of(side); }
// The steps of a saved plan that are still to do. They are guarded by the present revisions.
[[nodiscard]] Plan rest_of(std::vector<Difference> steps, const State& present);

// First what makes room, so that a plan whose result fits a quota fits it all the way. Then the keys come back as they
// were created: a namespace before its objects, an owner before its dependents.
[[nodiscard]] std::vector<const Difference*> write_order(const std::vector<Difference>& steps);

// What the steps add to the store with its history, at least.
[[nodiscard]] std::uint64_t added_bytes(const std::vector<Difference>& steps);
// Why this quota would stop the steps; empty: it would not.
[[nodiscard]] std::string excess_over(const kv::QuotaUse& use, const std::vector<Difference>& steps);

}  // namespace whitewater::undo
