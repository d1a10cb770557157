// The inside of salvage(). survey() reads the segments and notes every intact header. The notes form a tree: a batch
// leads from one point of the chain to the next, and a batch that a recovery has dropped begins a dead branch.
// prove_end() finds the end of the living branch. Pure, any thread; about 150 bytes of memory for each batch.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "log/format.hpp"
#include "log/salvage.hpp"

namespace whitewater::log {

// The log as it was after the batch with this sequence and checksum.
struct ChainPoint {
  std::uint64_t sequence = 0;
  std::uint32_t crc = 0;
  auto operator<=>(const ChainPoint&) const = default;
};

// A batch whose header is intact.
struct SeenBatch {
  ChainPoint point;
  std::uint64_t incarnation = 0;
  std::uint64_t segment_sequence = 0;
  std::uint32_t prev_crc = 0;
  std::uint32_t end_bytes = 0;
  core::HardState hard_state;  // after it
  TermRun last;                // the log's last entry after it
  bool tells_hard_state = false;
  bool tells_last = false;
  bool hides_records = false;  // it is not whole, and held more than entries
  bool is_whole = false;
  bool may_end_segment = true;
  [[nodiscard]] ChainPoint parent() const { return {point.sequence - 1, prev_crc}; }
};

struct SeenSlot {
  std::uint64_t header_sequence = 0;   // zero: it has no intact header of its own
  std::uint64_t segment_sequence = 0;  // the highest in that header and in its batches
  std::uint64_t point_sequence = 0;    // the highest that anything in it speaks of
  bool begins_blank = false;           // its first two blocks
  std::vector<ByteRange> unreadable;   // in order
};

// The lowest and the highest durable_upto that one run of the process has written.
struct SeenRun {
  std::uint64_t vouched_min = 0;
  std::uint64_t vouched_max = 0;
};

struct Survey {
  std::uint64_t log_id = 0;
  bool is_understood = true;  // false: something intact is of another log, of a newer format, or makes no sense
  std::multimap<ChainPoint, SegmentHeader> headers;  // by the point at which the segment begins
  std::vector<SeenBatch> batches;                    // by point, each once
  std::map<std::uint64_t, SeenRun> runs;             // by incarnation
  std::vector<SeenSlot> slots;
  std::vector<SalvagedPiece> pieces;

  [[nodiscard]] const SeenBatch* batch_at(ChainPoint point) const;
  // The newest segment that begins there.
  [[nodiscard]] const SegmentHeader* header_at(ChainPoint point) const;
  // The log's last entry at this point, if the chain before it tells.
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
