// This file defines the commands (steps) of a standby cluster, and the command that fences its source. In the Raft log,
// each step is the body of a kv::StandbyCommand. A step that is not valid in the store's current state is refused with
// `out_of_step` and has no effect. This file only encodes and decodes; standby_commands.cpp implements the rules.
//
// Layout: u8 kind, which is the step's 1-based position in StandbyStep, then the fields in declaration order. A list
// starts with a u32 count. A key's record is u64 revision, u32 sub and a blob (record.hpp). In a MirrorRevision it is
// only the blob.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "kv/record.hpp"
#include "kv/standby_record.hpp"

namespace whitewater::kv {

// Returns a placeholder for a lease whose TTL the source has not reported yet. The placeholder never replaces an
// existing lease. After a forced promotion it expires in one hour.
[[nodiscard]] inline Lease lease_without_ttl(LeaseId id) { return {.id = id, .ttl_seconds = 3600, .mark = 1}; }
[[nodiscard]] inline bool lacks_ttl(const Lease& lease) { return lease == lease_without_ttl(lease.id); }

// A forced promotion advances the revision by this much, because the source may already have given the next revisions
// to its clients.
inline constexpr Revision forced_revision_bump = 1'000'000'000;
// The limit on the records in one LoadRecords step. It is needed because the step is applied without yielding.
inline constexpr std::size_t load_records_max = 2048;

// Applies the source's next revision to the standby. Each change must be consistent with the current state of its key,
// and its lease must exist.
struct MirrorRevision {
  Revision revision = 0;
  std::vector<Change> changes;
};
// Copies changes of leases, users, roles, auth settings and quotas from the source, as encoded records. A lease that
// still has keys is not removed. A quota is set only while the store has no keys.
struct MirrorTables {
  enum class Cause : std::uint8_t {
    // The change is part of a load, and is accepted only while the store is loading. No key record may follow it in the
    // current revision.
    load,
    // The change was found by polling the source, and is accepted only while the store is not loading.
    poll,
    // The change results from a client's lease request that any member forwarded to the source. It is accepted only in
    // the phase `following`.
    client,
  };
  Cause cause = Cause::poll;
  std::vector<std::string> set{};
  std::vector<std::string> removed{};
};
struct MirrorCompaction {
  Revision revision = 0;
};
// Starts to load data from the source. The first BeginLoad turns an empty store into a standby.
struct BeginLoad {
  SourceMark source;
  Revision revision = 0;
  std::string reason{};  // Why the data has to be loaded again, or empty if this is not a reload.
};
struct LoadedRecord {
  std::uint32_t sub = 0;
  Change change;

  [[nodiscard]] RecordId id() const { return {change.kv.mod_revision, sub}; }
};
// Adds key records from the source to a loading standby, unchanged. The records may skip revisions, and may end in the
// middle of a revision. `after` must equal Store::position().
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
  // For the change from `fenced` to `promoted`, the source's last revision. The store must be at exactly this revision.
  Revision revision = 0;
  std::string reason{};
};
struct AllowForwarding {
  bool is_allowed = true;
};
// Raises or removes a fence in the source cluster. The source is fenced while at least one fence is raised.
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
