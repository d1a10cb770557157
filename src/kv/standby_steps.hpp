// This file defines the commands (steps) with which a standby cluster replicates another cluster, its source, and takes
// over from it. One step, ChangeFence, runs in the source and blocks its writes. In the Raft log, each step is the body
// of a kv::StandbyCommand. A step that is not valid in the store's current state is refused with `out_of_step` and has
// no effect. This file only encodes and decodes; standby_commands.cpp implements the rules.
//
// Layout: u8 kind, which is the step's 1-based position in StandbyStep, then the fields in declaration order. A list
// starts with a u32 count. Each put or deletion of a key is a blob in the format of record.hpp. In LoadRecords, a u64
// revision and a u32 sub revision precede each blob.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "kv/record.hpp"
#include "kv/standby_record.hpp"

namespace whitewater::kv {

// Returns a placeholder for a lease whose TTL is not known yet. A standby cluster needs one when it copies a key from
// its source cluster before it has copied the key's lease. The placeholder never replaces an existing lease. Its TTL of
// one hour applies if the standby is promoted by force before it learns the real TTL.
[[nodiscard]] inline Lease lease_without_ttl(LeaseId id) { return {.id = id, .ttl_seconds = 3600, .mark = 1}; }
[[nodiscard]] inline bool lacks_ttl(const Lease& lease) { return lease == lease_without_ttl(lease.id); }

// A standby that is forced to take over advances its revision by this much. Its source cluster may have been ahead, and
// clients must not see the same revision with different contents.
inline constexpr Revision forced_revision_bump = 1'000'000'000;
// The limit on the records in one LoadRecords step. It is needed because the step is applied without yielding.
inline constexpr std::size_t load_records_max = 2048;

// A command with which a standby applies the next revision of its source cluster. Each change must be consistent with
// the current state of its key. If a change attaches a key to a lease, that lease must exist.
struct MirrorRevision {
  Revision revision = 0;
  std::vector<Change> changes;
};
// A command that copies leases, users, roles, auth settings and quotas from a standby's source cluster into the
// standby. `set` and `removed` hold encoded records. A lease that still has keys is not removed. Quotas are copied only
// into a store without keys, because this command does not count existing keys against them.
struct MirrorTables {
  enum class Cause : std::uint8_t {
    // The command is part of a snapshot that a standby is copying from its source cluster. It is valid only between
    // BeginLoad and EndLoad. Keys that are copied after it must have a higher revision than the store has now.
    load,
    // A standby found the changes in this command by polling its source cluster. The command is refused while a
    // snapshot is being copied (between BeginLoad and EndLoad).
    poll,
    // A standby forwarded a client's lease request to its source cluster, and this command carries the result. It is
    // accepted only in StandbyPhase::following.
    client,
  };
  Cause cause = Cause::poll;
  std::vector<std::string> set{};
  std::vector<std::string> removed{};
};
struct MirrorCompaction {
  Revision revision = 0;
};
// A command that starts copying a snapshot of another cluster into this store. The first BeginLoad turns an empty
// cluster into a standby, which replicates that other cluster from then on.
struct BeginLoad {
  SourceMark source;
  Revision revision = 0;
  std::string reason{};  // Why the standby has to copy its source cluster's data again, or empty for the first copy.
};
struct LoadedRecord {
  std::uint32_t sub = 0;
  Change change;

  [[nodiscard]] RecordId id() const { return {change.kv.mod_revision, sub}; }
};
// A command that adds key records to a standby cluster's store, unchanged. They come from a snapshot of the standby's
// source cluster. The command is valid only between BeginLoad and EndLoad. The records may skip revisions, and may end
// in the middle of a revision. `after` must equal Store::position().
struct LoadRecords {
  RecordId after;
  std::vector<LoadedRecord> records{};
};
struct EndLoad {
  RecordId after;
  Revision revision = 0;
  Revision compacted = -1;
};
struct ChangePhase {
  StandbyPhase phase = StandbyPhase::none;
  // The last revision of the standby's source cluster, whose writes are blocked. It is used only when the phase changes
  // to `promoted` in a planned takeover. The standby must be at exactly this revision, so that no write is lost.
  Revision revision = 0;
  std::string reason{};
};
struct AllowForwarding {
  bool is_allowed = true;
};
// A command that adds or removes a fence. A cluster refuses changes to its keys while it has at least one fence. A
// standby fences its source cluster before taking over, so that only one of them accepts writes.
struct ChangeFence {
  std::uint64_t id = 0;
  bool is_raised = true;
};

using StandbyStep = std::variant<MirrorRevision, MirrorTables, MirrorCompaction, BeginLoad, LoadRecords, EndLoad,
                                 ChangePhase, AllowForwarding, ChangeFence>;

// Encodes `step` as a complete command for the Raft log. A reason string is truncated to
// StandbyState::reason_bytes_max.
[[nodiscard]] std::string encode_step(const StandbyStep& step);
// Decodes the bytes of StandbyCommand::step. Returns Errc::malformed if they are invalid.
[[nodiscard]] base::Result<StandbyStep> decode_step(std::string_view bytes);

// Returns an upper bound on the bytes that `change` adds to an encoded MirrorRevision step.
[[nodiscard]] inline std::size_t step_bytes(const Change& change) {
  return 4 + record_size_bytes(change.is_delete, change.kv.key.size(), change.kv.value.size());
}
[[nodiscard]] RecordView record_of(const Change& change);

}  // namespace whitewater::kv
