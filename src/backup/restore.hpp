// Restore turns a backed-up History into the store with which a new cluster is bootstrapped. It reads the history
// twice. The first pass finds every reason to reject the history, before anything is written. The second pass produces
// the store as a stream, in the format of the snapshots that members send each other (kv/snapshot.hpp). Restore holds
// the live keys in memory, but no values. It does no I/O itself, and the same history and options always give the same
// bytes. A rejection throws base::FatalError (corrupt).
//
// The stream consists of frames, each with a u8 kind and a blob. One header frame (1) is followed by the chunks (2) and
// by the total (3), which holds the u64 record count and the u32 checksum.
//
// The new store's applied index is 1, because log entry 1 stands for the bootstrap of the new cluster. There is no Raft
// configuration yet, so StoreMeta::configuration holds "restored " and a hash of the restored data instead. This hash
// is called the origin. Members bootstrap together only if they have the same origin.
//
// By default, the new cluster computes its first revision from the clock (revision_at_founding()). To request that,
// Restore appends " after REVISION" to StoreMeta::configuration. The computed revision is used only if it exceeds
// REVISION. Earlier versions of Whitewater read this suffix as part of the origin, so they never bootstrap together
// with newer members.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/history.hpp"
#include "backup/input.hpp"

namespace whitewater::backup {

// The default amount by which a restore bumps the revision. It exceeds the number of writes that a cluster accepts
// between its last backup and its loss.
inline constexpr kv::Revision revision_bump_default = 1'000'000'000;

enum class RestoreFrame : std::uint8_t { header = 1, chunk = 2, total = 3 };

struct RestoreOptions {
  // The amount by which the revision is moved forward. All earlier revisions are then marked as compacted. Zero
  // preserves the revisions and the history.
  kv::Revision bump = 0;
  // The newest revision that clients are known to have seen, which may be far above the revision being restored. The
  // restored store's revision is raised in steps of `bump` until it exceeds this value by at least half a step.
  kv::Revision seen = 0;
  // Whether the restored cluster computes its first revision from the time of its bootstrap (revision_at_founding()).
  // This keeps two restores of the same backup from reusing the same revisions. If the clock is too far behind, the
  // cluster starts at the backup's revision raised by `bump` instead.
  bool follows_founding_time = false;
};

struct RestoreSummary {
  kv::Revision saved_revision = 1;  // The revision at which the backup ends.
  kv::Revision revision = 1;        // The revision of the restored store.
  kv::Revision compacted = -1;
  std::uint64_t keys = 0;
  std::uint64_t leases = 0;
  std::uint64_t users = 0;
  std::uint64_t roles = 0;
  std::uint64_t quotas = 0;
  bool has_auth = false;
  std::string origin;
  std::vector<std::string> warnings;
};

// Returns the origin (the hash of the restored data) from the configuration field of a restored store that has not
// bootstrapped its cluster yet. Returns an empty string for any other store.
[[nodiscard]] std::string origin_of(std::string_view configuration);
// Returns the first revision of a restored cluster that is bootstrapped at `founded_at`, in seconds since 1970. The
// result grows by 100,000 per second, which is more than a cluster can write. It therefore exceeds every revision that
// clients saw before the restore.
//
// Returns nullopt if the restored store keeps its revision. That is the case if the restore options asked for it, or if
// the clock would give a revision that is not above the backup's.
[[nodiscard]] std::optional<kv::Revision> revision_at_founding(std::string_view configuration,
                                                               std::uint32_t founded_at);

class Restore {
 public:
  // Runs the first pass, which validates the history. `history` must outlive this object.
  Restore(const History& history, RestoreOptions options, Progress progress);

  [[nodiscard]] const RestoreSummary& summary() const { return summary_; }
  // Reads the backup again and produces the restored store as a byte stream. It calls `take` with the stream's header,
  // with each chunk of records, and with the final checksum.
  void write(const std::function<void(std::string_view)>& take) const;

 private:
  struct Survey;

  void read_keys(Survey& survey, kv::Revision compacted);
  void check_sizes(const Survey& survey);
  void encode_tables(Tables tables, const Survey& survey);
  [[noreturn]] void refuse(const std::string& what) const;

  const History& history_;
  Progress progress_;
  RestoreSummary summary_;
  kv::StoreMeta meta_;
  // The revision in the record ids of the restored leases, users, roles and quotas. The store keeps these as records,
  // like keys, and every record id begins with a revision.
  kv::Revision tables_revision_ = 1;
  // The ids of the records that the compaction has made obsolete, in ascending order.
  std::vector<kv::RecordId> obsolete_;
  std::vector<std::string> table_records_;
};

}  // namespace whitewater::backup
