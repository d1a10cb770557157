// The standby record holds the cluster's state as a standby, and as the source of a standby (docs/decisions/0025). It
// is a single record that gets its id in the same way as a lease record (record.hpp). A cluster that has never been a
// standby or a source has no such record. This file only encodes and decodes; StandbyCommands implements the rules.
//
// Layout: u8 kind (8), u8 phase, u8 flags (1 is_loading, 2 was_whole, 4 forwards), the source's u64 cluster, u64 index
// and u64 revision, u32 restarts, u64 load_revision, blob load_reason, u32 attempts, u64 revision, blob reason. The
// remaining bytes are the fence ids, each a u64.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "base/codec.hpp"
#include "base/error.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

enum class StandbyPhase : std::uint8_t {
  none,
  following,
  holding,   // A promotion has begun. Writes wait, and the source may already be fenced.
  fenced,    // The source has confirmed the fence.
  undoing,   // The promotion was abandoned, but its fence may still be raised at the source.
  diverged,  // The source's history differs from this store's.
  forced,    // The standby was promoted without a fence. The source will be fenced if it comes back.
  promoted,
};

// How a standby was promoted. The record has no field for this, so StandbyState::promotion() decodes it from the phase
// and the reason.
enum class Promotion : std::uint8_t {
  none,
  planned,               // The source was fenced first, so no write is missing.
  forced_without_fence,  // The source could not be fenced, and will be fenced if it comes back.
  forced_then_fenced,    // The source came back after a forced promotion, and was fenced then.
  forced_from_diverged,  // The source has another history and may serve other clients, so it is never fenced.
};

// Identifies the source cluster and its position when the standby loaded its data. Every later revision of the source
// needs a later Raft log entry, so the standby can detect a source that was restored from a backup.
struct SourceMark {
  std::uint64_t cluster = 0;
  std::uint64_t index = 0;
  Revision revision = 0;  // The source's revision at `index`, or a later revision.
  bool operator==(const SourceMark&) const = default;
};

struct StandbyState {
  static constexpr std::size_t reason_bytes_max = 1024;
  static constexpr std::size_t fences_max = 64;

  StandbyPhase phase = StandbyPhase::none;
  // True while the standby loads data from its source. The keys then form a state that the source never had, so clients
  // must not see them.
  bool is_loading = false;
  // True once a load has completed.
  bool was_whole = false;
  // Whether the standby forwards client writes to the source.
  bool forwards = false;
  SourceMark source{};
  // The number of times that the standby had to load the source's data again after it could no longer follow.
  std::uint32_t restarts = 0;
  // The source revision at which the most recent load ends.
  Revision load_revision = 0;
  // The reason for the most recent reload.
  std::string load_reason{};
  // The number of promotion attempts. Each attempt uses its own fence.
  std::uint32_t attempts = 0;
  Revision revision = 0;  // After a promotion, this is the last revision that came from the source.
  // Explains why the last promotion attempt was undone, why the histories diverged, or which writes a forced promotion
  // may have lost.
  std::string reason{};
  // The ids of the fences that standbys have raised against this cluster.
  std::set<std::uint64_t> fences{};

  // Returns whether this cluster is a standby that has not been promoted. Writes then go to the source, or are not
  // accepted at all.
  [[nodiscard]] bool is_standby() const { return phase != StandbyPhase::none && phase < StandbyPhase::forced; }
  [[nodiscard]] bool is_promoting() const { return phase == StandbyPhase::holding || phase == StandbyPhase::fenced; }
  // Returns whether this cluster must not change keys or leases by itself, because it is a standby or is fenced.
  [[nodiscard]] bool is_frozen() const { return is_standby() || !fences.empty(); }
  [[nodiscard]] Promotion promotion() const;
  [[nodiscard]] bool was_forced() const { return promotion() > Promotion::planned; }
  bool operator==(const StandbyState&) const = default;
};

// Returns the reason to store with the phase `promoted` so that it decodes as Promotion::forced_then_fenced.
[[nodiscard]] std::string encode_forced_then_fenced(std::string_view reason);

[[nodiscard]] std::string_view describe(StandbyPhase phase);

[[nodiscard]] bool is_standby_record(std::string_view bytes);
[[nodiscard]] std::string encode_standby(const StandbyState& state);
// Returns Errc::malformed if `bytes` is not a valid standby record.
[[nodiscard]] base::Result<StandbyState> decode_standby(std::string_view bytes);

void write_mark(base::ByteWriter& writer, const SourceMark& mark);
[[nodiscard]] SourceMark read_mark(base::ByteReader& reader);

}  // namespace whitewater::kv
