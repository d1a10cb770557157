// recover() reads the log back after a clean stop or a crash. It returns a prefix of what was written that includes
// everything that was ever reported as durable. If it cannot, it fails with the location and the reason; it never
// guesses and changes nothing. It reads only through LogImage, and runs once on the thread that opens the log, before
// the planner exists.
//
// An invalid batch counts as damage if a later batch or segment header has a `durable_upto` at or above its sequence
// number, which proves that the batch was acknowledged. salvage.hpp can then read what is left. Without that proof, the
// batch counts as a torn write at the end of the log.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "log/batch_index.hpp"
#include "log/types.hpp"

namespace whitewater::log {

inline constexpr std::size_t recovery_read_bytes = 1U << 20;

// The interface through which recovery reads the segment files. Reads must be block-aligned and lie inside one segment.
class LogImage {
 public:
  virtual ~LogImage() = default;
  [[nodiscard]] virtual Slot slot_count() const = 0;
  [[nodiscard]] virtual std::uint32_t segment_bytes() const = 0;
  // Reads from the segment file `slot`. The returned view is valid until the next call. An error means that the device
  // could not read the range.
  [[nodiscard]] virtual base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                            std::uint32_t size_bytes) = 0;
};

struct RecoveryOptions {
  NodeId node;        // The node id of the data directory. Recovery rejects segments with a different node id.
  ClusterId cluster;  // The expected cluster id. If it is zero, the segments' cluster id is not checked.
  Index keep_from;    // Recovery keeps the entries from this index on in memory, up to `keep_bytes_max`.
  // The size limit for the entries kept in memory. The newest entries are kept.
  std::size_t keep_bytes_max = 64U << 20;
};

// A recovered segment whose batches the log still needs.
struct RecoveredSegment {
  Slot slot = 0;
  std::uint64_t sequence = 0;
  Index max_index;
  std::uint64_t last_sequence = 0;  // The sequence number of the segment's last batch, or zero if it has none.
  std::uint32_t end_bytes = 0;      // The offset just after the segment's last batch.
};

struct RecoveredLog {
  bool is_fresh = true;  // Whether the log is new, which means that nothing was ever written to it.
  std::uint64_t log_id = 0;
  core::HardState hard_state;
  Index first_index{1};  // The index of the oldest entry, or last_index + 1 if there is none.
  Index last_index;
  // The terms of the entries from first_index - 1 to last_index. The term at first_index - 1 is zero if it is unknown.
  TermRuns terms;
  BatchIndex index;  // The location of each entry on disk.
  // The newest entries, as requested by RecoveryOptions::keep_from and keep_bytes_max.
  std::deque<core::Entry> entries;

  // The following fields are the state from which the planner continues to write.
  std::vector<RecoveredSegment> live;  // The segments that are still needed, oldest first.
  std::uint32_t tail_offset_bytes = 0;
  std::uint64_t next_sequence = 1;
  std::uint32_t chain = 0;
  std::uint64_t next_segment_sequence = 1;
  Incarnation next_incarnation{1};  // An incarnation greater than that of any process that ever wrote to this log.
  // Whether the last recovered segment is full or closed, so that another segment could follow it. If so, a missing
  // segment file may have held later entries.
  bool may_end_segment = true;

  // The following fields are statistics that are logged for the operator.
  std::uint64_t batches = 0;
  // The size of the batches that were in flight when the process stopped, and that recovery dropped.
  std::uint64_t torn_bytes = 0;
  std::uint64_t scanned_bytes = 0;
};

enum class RefusalKind : std::uint8_t {
  corrupt = 1,    // Acknowledged data is damaged or missing.
  newer_format,   // A newer version wrote the log.
  other_member,   // The segments carry another node's id.
  other_cluster,  // The segments carry another cluster's id.
  unreadable,     // The device returned a read error.
};

struct RecoveryRefusal {
  RefusalKind kind = RefusalKind::corrupt;
  Slot slot = 0;
  std::uint32_t offset_bytes = 0;
  std::string reason;  // The reason for the failure, as a sentence without a full stop.
};

using RecoveryResult = std::variant<RecoveredLog, RecoveryRefusal>;

[[nodiscard]] RecoveryResult recover(LogImage& image, const RecoveryOptions& options);

[[nodiscard]] std::string describe(RefusalKind kind);
[[nodiscard]] std::string describe(const RecoveryRefusal& refusal);

}  // namespace whitewater::log
