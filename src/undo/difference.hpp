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
  // Returns true if this Side and `other`, two versions of one key, have the same value and lease. Also returns true if
  // the key exists in neither.
  [[nodiscard]] bool holds(const Side& other) const {
    return exists() == other.exists() && digest == other.digest && lease == other.lease;
  }
};

struct Difference {
  std::string key;
  Side from;
  Side to;
  // The key's create revision. It comes from the target state (`to`), or from the original state (`from`) if the key
  // exists only there.
  kv::Revision created = 0;

  [[nodiscard]] Kind kind() const {
    if (!to.exists()) return Kind::deleted;
    return from.exists() ? Kind::changed : Kind::added;
  }
};

// Whether two states come from the same history. If they do, a key with the same mod revision in both has the same
// value, so the value need not be read.
enum class Lineage : std::uint8_t {
  unknown,
  // The two states of the store probably come from the same cluster history. If there are few keys, all values are
  // compared to be safe. If there are many, a key with the same mod revision in both states is assumed to be unchanged.
  presumed,
  same,
};

// A callback for each value that is read while two states of the store are compared. It receives the Difference for the
// key, the Side of that Difference (`from` or `to`) that the value belongs to, and the value itself.
using VisitValue = std::function<void(const Difference&, Side&, std::string_view value)>;

struct Comparison {
  const State& from;
  const State& to;
  Lineage lineage = Lineage::unknown;
  // Called for each key's value that compare() reads. It gets the values in the original state (`from`) first, and then
  // those in the target state (`to`).
  VisitValue on_value{};
};

struct Differences {
  std::vector<Difference> keys;  // The keys that differ, in ascending order.
  // The user's key patterns that match no key in either of the two compared states of the store.
  std::vector<std::string> unmatched{};
};
[[nodiscard]] Differences compare(const Comparison& comparison, const Selection& selection);

// Reads `keys` from `state`, and stores each result in the member `side` (`from` or `to`). If `is_wanted` is given,
// only the keys that it accepts are read. A key that does not exist gets an empty Side.
void read_sides(const State& state, std::vector<Difference>& keys, Side Difference::* side,
                const VisitValue& on_value = {}, const std::function<bool(const Difference&)>& is_wanted = {});

}  // namespace whitewater::undo
