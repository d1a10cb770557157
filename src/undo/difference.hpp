// Finds the keys that differ between two states of the store. Only the keys and a digest of each value are kept in
// memory, not the values. This code does no I/O of its own.
#pragma once

#include <array>

#include "undo/state.hpp"

namespace whitewater::undo {

// The first half of a value's SHA-256.
using Digest = std::array<char, 16>;
[[nodiscard]] Digest digest_of(std::string_view value);

// A key's value digest, lease and revision in one of the two compared states.
struct Side {
  kv::RecordId id{};  // The id of the key's last change, or zero if the key does not exist.
  Digest digest{};
  std::uint64_t saved_at = 0;  // The offset of the value in the undo plan's file.
  kv::LeaseId lease = 0;
  std::uint32_t value_bytes = 0;
  bool is_text = false;  // Whether the value is text. Only the diff command sets this.

  [[nodiscard]] static Side of(kv::Revision revision, std::string_view value, kv::LeaseId lease = 0);
  [[nodiscard]] bool exists() const { return id.main != 0; }
  // Returns true if both sides have the same value and lease, or if the key exists in neither.
  [[nodiscard]] bool holds(const Side& other) const {
    return exists() == other.exists() && digest == other.digest && lease == other.lease;
  }
};

struct Difference {
  std::string key;
  Side from;
  Side to;
  kv::Revision created = 0;  // The key's create revision in `to`, or in `from` if the key does not exist in `to`.

  [[nodiscard]] Kind kind() const {
    if (!to.exists()) return Kind::deleted;
    return from.exists() ? Kind::changed : Kind::added;
  }
};

// Whether two states come from the same history. If they do, a key with the same mod revision in both has the same
// value, so the value need not be read.
enum class Lineage : std::uint8_t {
  unknown,
  presumed,  // The history is probably the same. This is trusted only if reading all values would take long.
  same,
};

// A callback that receives each value as it is read, together with the key's Difference and the Side that was just
// filled in.
using VisitValue = std::function<void(const Difference&, Side&, std::string_view value)>;

struct Comparison {
  const State& from;
  const State& to;
  Lineage lineage = Lineage::unknown;
  // Called for each value that is read, first for all values of `from` and then for those of `to`.
  VisitValue on_value{};
};

struct Differences {
  std::vector<Difference> keys;          // The keys that differ, in ascending order.
  std::vector<std::string> unmatched{};  // The selection's patterns that match no key in either state.
};
[[nodiscard]] Differences compare(const Comparison& comparison, const Selection& selection);

// Reads `keys` from `state`, and stores each result in the member `side` (`from` or `to`). If `is_wanted` is given,
// only the keys that it accepts are read. A key that does not exist gets an empty Side.
void read_sides(const State& state, std::vector<Difference>& keys, Side Difference::* side,
                const VisitValue& on_value = {}, const std::function<bool(const Difference&)>& is_wanted = {});

}  // namespace whitewater::undo
