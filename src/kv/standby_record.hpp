// A standby is a cluster that replicates another cluster, its source (docs/decisions/0025). Each of the two clusters
// stores its StandbyState in a single record, which is created when the state first changes. The record gets its id in
// the same way as a lease record (record.hpp). This file only encodes and decodes; StandbyCommands implements the
// rules.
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
  // The standby has begun to take over from its source cluster, and client writes wait. The source may already have
  // been told to refuse writes.
  holding,
  fenced,    // The source cluster has confirmed that it refuses writes, so the standby can take over.
  undoing,   // The standby has abandoned its takeover, but may still have to unblock writes in the source cluster.
  diverged,  // The standby's source cluster now has a different history, for example after a restore.
  // This cluster was a standby and has replaced its unreachable source cluster by force. It still tries to make the
  // source refuse writes.
  forced,
  promoted,
};

// How a standby took over from its source cluster. This value is not stored. StandbyState::promotion() derives it from
// StandbyState::phase and StandbyState::reason.
enum class Promotion : std::uint8_t {
  none,
  planned,  // Writes to the source cluster were blocked before the standby took over, so none is missing.
  // The standby took over although writes to its source cluster could not be blocked. They will be blocked if that
  // cluster comes back.
  forced_without_fence,
  // The standby replaced its source cluster by force while the source was unreachable. The source has since come back
  // and now refuses writes.
  forced_then_fenced,
  // The standby replaced its source cluster by force after their histories had diverged. The source is never told to
  // refuse writes, because it may have been restored from a backup to serve unrelated clients.
  forced_from_diverged,
};

// The id, Raft index and revision of a standby's source cluster, noted when the standby copied a snapshot. The standby
// uses them to detect that the source was restored from a backup. Without a restore, the revision never grows faster
// than the index.
struct SourceMark {
  std::uint64_t cluster = 0;
  std::uint64_t index = 0;
  // An upper bound on the revision that the standby's source cluster had at the Raft index `index`.
  Revision revision = 0;
  bool operator==(const SourceMark&) const = default;
};

struct StandbyState {
  static constexpr std::size_t reason_bytes_max = 1024;
  static constexpr std::size_t fences_max = 64;

  StandbyPhase phase = StandbyPhase::none;
  // True while the standby loads data from its source. The keys then form a state that the source never had, so clients
  // must not see them.
  bool is_loading = false;
  // True once the standby has held a complete copy of its source cluster's data, even if it is copying again now.
  bool was_whole = false;
  // Whether the standby forwards client writes to the source.
  bool forwards = false;
  SourceMark source{};
  // How many times this standby had to copy a new snapshot of its source cluster, because it could not continue change
  // by change.
  std::uint32_t restarts = 0;
  // A standby starts by copying a snapshot of its source cluster. This is the revision of the current or most recent
  // such snapshot.
  Revision load_revision = 0;
  // Why the standby last had to copy its source cluster's data again.
  std::string load_reason{};
  // The number of times that this standby has tried to take over from its source cluster.
  std::uint32_t attempts = 0;
  // The last revision that this cluster replicated before it took over from its source cluster. It is zero until then.
  Revision revision = 0;
  // A message for the operator. It explains why the standby abandoned its last takeover, how its source cluster's
  // history diverged, or which writes a forced takeover may have lost.
  std::string reason{};
  // The ids of the write blocks (fences) that standbys have placed on this cluster in order to take over from it. While
  // there is any, its keys cannot be changed.
  std::set<std::uint64_t> fences{};

  // Returns whether this cluster still replicates another cluster and has not taken over from it. Such a standby
  // executes no client writes itself. It forwards them if forwarding is enabled, delays them during a takeover, and
  // otherwise refuses them.
  [[nodiscard]] bool is_standby() const { return phase != StandbyPhase::none && phase < StandbyPhase::forced; }
  [[nodiscard]] bool is_promoting() const { return phase == StandbyPhase::holding || phase == StandbyPhase::fenced; }
  // Returns whether this cluster must not change keys or leases by itself, because it is a standby or is fenced.
  [[nodiscard]] bool is_frozen() const { return is_standby() || !fences.empty(); }
  [[nodiscard]] Promotion promotion() const;
  [[nodiscard]] bool was_forced() const { return promotion() > Promotion::planned; }
  bool operator==(const StandbyState&) const = default;
};

// Appends a fixed marker to `reason` and returns the result, to be stored in StandbyState::reason.
// StandbyState::promotion() recognizes Promotion::forced_then_fenced by that marker.
[[nodiscard]] std::string encode_forced_then_fenced(std::string_view reason);

[[nodiscard]] std::string_view describe(StandbyPhase phase);

[[nodiscard]] bool is_standby_record(std::string_view bytes);
[[nodiscard]] std::string encode_standby(const StandbyState& state);
// Returns Errc::malformed if `bytes` is not a valid standby record.
[[nodiscard]] base::Result<StandbyState> decode_standby(std::string_view bytes);

void write_mark(base::ByteWriter& writer, const SourceMark& mark);
[[nodiscard]] SourceMark read_mark(base::ByteReader& reader);

}  // namespace whitewater::kv
