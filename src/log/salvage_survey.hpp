// This file has the internals of salvage(). survey() scans the segments and records every intact segment header and
// batch header. Each batch links to its predecessor. The links form a tree, because batches that were discarded at a
// restart may remain on disk as dead branches. prove_end() finds the end of the live branch.
//
// Both functions may run on any thread and do no I/O of their own. They need about 150 bytes of memory per batch.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "log/format.hpp"
#include "log/salvage.hpp"

namespace whitewater::log {

// A position in the log's chain of batches: the point just after the batch with this sequence number and header
// checksum.
struct ChainPoint {
  std::uint64_t sequence = 0;
  std::uint32_t crc = 0;
  auto operator<=>(const ChainPoint&) const = default;
};

// What the salvage scan knows about a batch whose header is intact.
struct SeenBatch {
  ChainPoint point;
  std::uint64_t incarnation = 0;
  std::uint64_t segment_sequence = 0;
  std::uint32_t prev_crc = 0;
  std::uint32_t end_bytes = 0;
  core::HardState hard_state;  // The hard state after this batch. It is valid if `tells_hard_state` is set.
  TermRun last;  // The index and term of the log's last entry after this batch. It is valid if `tells_last` is set.
  bool tells_hard_state = false;
  bool tells_last = false;
  // Whether the batch is damaged and held records other than entries, such as a hard state or a truncation.
  bool hides_records = false;
  bool is_whole = false;
  bool may_end_segment = true;
  [[nodiscard]] ChainPoint parent() const { return {point.sequence - 1, prev_crc}; }
};

struct SeenSlot {
  // The sequence number in the file's segment header, or zero if the file has no intact header that belongs to it.
  std::uint64_t header_sequence = 0;
  std::uint64_t segment_sequence = 0;  // The highest segment sequence number in the file's header and in its batches.
  // The highest sequence number among the batches in this segment file. If the file has only a segment header, it is
  // the number of the last batch before the segment.
  std::uint64_t point_sequence = 0;
  bool begins_blank = false;          // Whether the file's first two blocks are all zeros.
  std::vector<ByteRange> unreadable;  // The file's unreadable byte ranges, in ascending order.
};

// The lowest and highest `durable_upto` in the log headers that one server process wrote. That header field holds the
// number of the last durable batch.
struct SeenRun {
  std::uint64_t vouched_min = 0;
  std::uint64_t vouched_max = 0;
};

struct Survey {
  std::uint64_t log_id = 0;
  // False if some intact data belongs to another log, has a newer format, or is inconsistent.
  bool is_understood = true;
  // The intact segment headers, indexed by the position in the log at which their segment starts.
  std::multimap<ChainPoint, SegmentHeader> headers;
  // All batches that were found with an intact batch header. They are deduplicated, and sorted by sequence number and
  // checksum.
  std::vector<SeenBatch> batches;
  // The range of batch numbers that the log's headers report as durable, for each start of the member. The key is the
  // member's start counter (incarnation).
  std::map<std::uint64_t, SeenRun> runs;
  std::vector<SeenSlot> slots;
  std::vector<SalvagedPiece> pieces;

  [[nodiscard]] const SeenBatch* batch_at(ChainPoint point) const;
  // Returns the header of the newest segment that directly follows the batch identified by `point`, or nullptr if there
  // is none.
  [[nodiscard]] const SegmentHeader* header_at(ChainPoint point) const;
  // Returns the index and term of the log's last entry as of the batch `point`. Returns nullopt if damaged or missing
  // batches leave that unknown.
  [[nodiscard]] std::optional<TermRun> last_at(ChainPoint point) const;
};

[[nodiscard]] Survey survey(LogImage& image);

struct ProvenEnd {
  core::HardState hard_state;
  TermRun last;
  std::vector<Slot> idle_slots;
};
[[nodiscard]] std::optional<ProvenEnd> prove_end(const Survey& seen);

}  // namespace whitewater::log
