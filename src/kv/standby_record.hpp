// What a store knows of its cluster as a standby, and as the source of one (docs/decisions/0025). It is one record, named as
// leases are (record.hpp). A cluster that has never been either has none. Pure encoding; StandbyCommands has the rules.
//
// Bytes: u8 kind (8), u8 phase, u8 flags (1 is loading, 2 was whole, 4 forwards), the source as u64 cluster, index and revision,
// u32 restarts, u64 load revision, blob load reason, u32 attempts, u64 revision, blob reason, { u64 fence } to the end.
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
  holding,   // a promotion has begun: writes wait, and the source may be fenced
  fenced,    // the source has confirmed the fence
  undoing,   // that promotion is given up, and its fence may still be there
  diverged,  // the source has another history than this store
  forced,    // promoted without a fence, which is raised if the source comes back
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

// The source at a load. Each later revision of that cluster takes a later entry of its Raft log.
struct SourceMark {
  std::uint64_t cluster = 0;
  std::uint64_t index = 0;
  Revision revision = 0;  // at that index, or later
  bool operator==(const SourceMark&) const = default;
};

struct StandbyState {
  static constexpr std::size_t reason_bytes_max = 1024;
  static constexpr std::size_t fences_max = 64;

  StandbyPhase phase = StandbyPhase::none;
  bool is_loading = false;  // the keys are no state that the source ever had, so no client may see them
  bool was_whole = false;   // a load has ended
  bool forwards = false;    // clients' writes to the source
  SourceMark source{};
  std::uint32_t restarts = 0;  // loads after a loss
  Revision load_revision = 0;  // at which the last load ends
  std::string load_reason{};   // of the last restart
  std::uint32_t attempts = 0;  // at a promotion; each has a fence of its own
  Revision revision = 0;       // once promoted: the last one of the source
  std::string
      reason{};  // why the last attempt was undone, why the histories differ, or what a forced promotion may lack
  std::set<std::uint64_t> fences{};  // that standbys have raised against this cluster

  // The source takes the writes, or nobody does.
  [[nodiscard]] bool is_standby() const { return phase != StandbyPhase::none && phase < StandbyPhase::forced; }
  [[nodiscard]] bool is_promoting() const { return phase == StandbyPhase::holding || phase == StandbyPhase::fenced; }
  // No key and no lease changes by this cluster's own decision.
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
// Errors: malformed.
[[nodiscard]] base::Result<StandbyState> decode_standby(std::string_view bytes);

void write_mark(base::ByteWriter& writer, const SourceMark& mark);
[[nodiscard]] SourceMark read_mark(base::ByteReader& reader);

}  // namespace whitewater::kv
