// The commands of a standby, and the one that fences its source. In the log each is the body of a kv::StandbyCommand. A step
// that does not fit the store's state is refused with out_of_step, and has no effect. Pure encoding; standby_commands.cpp has the
// rules.
//
// Bytes: u8 kind, which is the position in StandbyStep from 1 on, then the fields in their order. A list has a u32 count. A
// record of a key is u64 revision, u32 sub and a blob (record.hpp); in a MirrorRevision it is the blob alone.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "kv/record.hpp"
#include "kv/standby_record.hpp"

namespace whitewater::kv {

// A lease whose TTL the source has not told yet. It never replaces a lease, and lasts this long after a forced promotion.
[[nodiscard]] inline Lease lease_without_ttl(LeaseId id) { return {.id = id, .ttl_seconds = 3600, .mark = 1}; }
[[nodiscard]] inline bool lacks_ttl(const Lease& lease) { return lease == lease_without_ttl(lease.id); }

// A forced promotion moves the revision by this much, because the source may have handed out the next ones.
inline constexpr Revision forced_revision_bump = 1'000'000'000;
// A LoadRecords is applied without a break.
inline constexpr std::size_t load_records_max = 2048;

// The next revision. Each change must follow from the keys as they are, and its lease must be there.
struct MirrorRevision {
  Revision revision = 0;
  std::vector<Change> changes;
};
// Leases, users, roles, the settings of auth and quotas, as their records. A lease that holds keys is not removed, and a quota
// is set only while there is no key.
struct MirrorTables {
  enum class Cause : std::uint8_t {
    load,    // only while the store is loading. No record of a key follows in the present revision
    poll,    // only while it is not
    client,  // a lease call that any member has forwarded: only while the phase is `following`
  };
  Cause cause = Cause::poll;
  std::vector<std::string> set{};
  std::vector<std::string> removed{};
};
struct MirrorCompaction {
  Revision revision = 0;
};
// The first one makes an empty store a standby.
struct BeginLoad {
  SourceMark source;
  Revision revision = 0;
  std::string reason{};  // of a restart; else empty
};
struct LoadedRecord {
  std::uint32_t sub = 0;
  Change change;

  [[nodiscard]] RecordId id() const { return {change.kv.mod_revision, sub}; }
};
// Records as they are. They may skip revisions, and end within one. `after` is Store::position().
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
  Revision revision = 0;  // from `fenced` to `promoted`: the source's last one, which the store must have
  std::string reason{};
};
struct AllowForwarding {
  bool is_allowed = true;
};
// At the source. It is fenced while any fence is raised.
struct ChangeFence {
  std::uint64_t id = 0;
  bool is_raised = true;
};

using StandbyStep = std::variant<MirrorRevision, MirrorTables, MirrorCompaction, BeginLoad, LoadRecords, EndLoad,
                                 ChangePhase, AllowForwarding, ChangeFence>;

// A whole command for the log. A reason is cut to StandbyState::reason_bytes_max.
[[nodiscard]] std::string encode_step(const StandbyStep& step);
// Of StandbyCommand::step. Errors: malformed.
[[nodiscard]] base::Result<StandbyStep> decode_step(std::string_view bytes);

// What a change adds to a step, at most.
[[nodiscard]] inline std::size_t step_bytes(const Change& change) {
  return 4 + record_size_bytes(change.is_delete, change.kv.key.size(), change.kv.value.size());
}
[[nodiscard]] RecordView record_of(const Change& change);

}  // namespace whitewater::kv
