// The keys that differ between two states. It holds their names and a digest of each value in memory, but no value. Pure.
#pragma once

#include <array>

#include "undo/state.hpp"

namespace whitewater::undo {

// The first half of a value's SHA-256.
using Digest = std::array<char, 16>;
[[nodiscard]] Digest digest_of(std::string_view value);

// What a key holds in one state.
struct Side {
  kv::RecordId id{};  // zero: the key does not exist
  Digest digest{};
  std::uint64_t saved_at = 0;  // where the plan's file has the value
  kv::LeaseId lease = 0;
  std::uint32_t value_bytes = 0;
  bool is_text = false;  // only a diff finds that out

  [[nodiscard]] static Side of(kv::Revision revision, std::string_view value, kv::LeaseId lease = 0);
  [[nodiscard]] bool exists() const { return id.main != 0; }
  // Both have the same value and the same lease, or neither exists.
  [[nodiscard]] bool holds(const Side& other) const {
    return exists() == other.exists() && digest == other.digest && lease == other.lease;
  }
};

struct Difference {
  std::string key;
  Side from;
  Side to;
  kv::Revision created = 0;  // the key's create revision, of `to` if it exists there

  [[nodiscard]] Kind kind() const {
    if (!to.exists()) return Kind::deleted;
    return from.exists() ? Kind::changed : Kind::added;
  }
};

// Whether two states belong to the same history. If so, a key with equal revisions in both has equal values, and need not be read.
enum class Lineage : std::uint8_t {
  unknown,
  presumed,  // probably the same; this is trusted only where reading all values would take long
  same,
};

// Gets each value that is read, with its side filled in.
using VisitValue = std::function<void(const Difference&, Side&, std::string_view value)>;

struct Comparison {
  const State& from;
  const State& to;
  Lineage lineage = Lineage::unknown;
  VisitValue on_value{};  // all values of `from` come first
};

struct Differences {
  std::vector<Difference> keys;          // ascending
  std::vector<std::string> unmatched{};  // the patterns that match no key of either state
};
[[nodiscard]] Differences compare(const Comparison& comparison, const Selection& selection);

// Fills in this side of `keys`, or of those for which `is_wanted` holds. The side of a key that does not exist is empty.
void read_sides(const State& state, std::vector<Difference>& keys, Side Difference::* side,
                const VisitValue& on_value = {}, const std::function<bool(const Difference&)>& is_wanted = {});

}  // namespace whitewater::undo
