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
  std::uint32_t value_bytes = 0;
  bool is_leased = false;
  bool is_text = false;  // only a diff finds that out

  [[nodiscard]] static Side of(kv::RecordId id, const kv::RecordView& record);
  [[nodiscard]] bool exists() const { return id.main != 0; }
  [[nodiscard]] bool has_value_of(const Side& other) const {
    return exists() == other.exists() && digest == other.digest;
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

struct Comparison {
  const State& from;
  const State& to;
  // Both are of one history, so a key with the same revision in both has the same value and need not be read.
  bool share_revisions = false;
  // Gets each value that is read, with its side filled in. All those of `from` come first.
  std::function<void(const Difference&, Side&, std::string_view value)> on_value{};
};

struct Differences {
  std::vector<Difference> keys;  // ascending
  bool has_found_keys = false;   // the selection matches something, different or not
};
[[nodiscard]] Differences compare(const Comparison& comparison, const Selection& selection);

}  // namespace whitewater::undo
