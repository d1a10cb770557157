// Restore: turns a history into the store that a new cluster is founded with. It reads the history twice. The first
// pass finds everything that would refuse it, so that nothing is written in vain. The second one makes the store, as a
// stream of the snapshots that members send each other (kv/snapshot.hpp). Holds the live keys in memory, but no value.
// Pure; the same history and options give the same bytes. A refusal leaves as base::FatalError (corrupt).
//
// The stream: frames of u8 kind and a blob. One header (1), the chunks (2), and the total (3): u64 records, u32 checksum.
//
// The store has applied entry 1, which stands for the founding of its cluster. Until then it has no configuration, and
// that field holds its origin: "restored " and a hash of the content. " after REVISION" follows if the time of the founding
// is to set the revision. An earlier version takes these words for a part of the origin, so it founds no cluster with
// members that understand them.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/history.hpp"
#include "backup/input.hpp"

namespace whitewater::backup {

// More writes than a cluster takes between a backup and its loss.
inline constexpr kv::Revision revision_bump_default = 1'000'000'000;

enum class RestoreFrame : std::uint8_t { header = 1, chunk = 2, total = 3 };

struct RestoreOptions {
  // Moves the revision forward and marks everything before it as compacted. Zero keeps revisions and history.
  kv::Revision bump = 0;
  // The newest revision that clients are known to have seen. The bump is repeated until it is well beyond.
  kv::Revision seen = 0;
  // The bump only stands in for revision_at_founding(). No bump can tell a second restore of a backup from the first.
  bool follows_founding_time = false;
};

struct RestoreSummary {
  kv::Revision saved_revision = 1;  // of the history
  kv::Revision revision = 1;        // of the new store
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

// The origin of a restored store that has not founded its cluster yet; else empty.
[[nodiscard]] std::string origin_of(std::string_view configuration);
// The revision at which such a store goes on when its cluster is founded at this time, in seconds since 1970. It grows
// faster than a cluster writes, so it is beyond every revision of the clusters before. Nothing: the store keeps its
// revision, because its restore has said so or the clock is behind the backup.
[[nodiscard]] std::optional<kv::Revision> revision_at_founding(std::string_view configuration,
                                                               std::uint32_t founded_at);

class Restore {
 public:
  // The first pass. `history` outlives it.
  Restore(const History& history, RestoreOptions options, Progress progress);

  [[nodiscard]] const RestoreSummary& summary() const { return summary_; }
  // The second pass: hands over one frame after the other.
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
  kv::Revision tables_revision_ = 1;    // names the table records
  std::vector<kv::RecordId> obsolete_;  // ascending
  std::vector<std::string> table_records_;
};

}  // namespace whitewater::backup
