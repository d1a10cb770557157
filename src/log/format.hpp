// This file defines the on-disk format of the Raft log, version 1: the segment header block, the batch header and the
// records. docs/internals/log-format.md has the details. All integers are little-endian, and the structs below match
// the bytes on disk exactly. The functions do no I/O, and check every length against a bound before they use it. The
// planner decides what is written where and when, and recovery decides what missing data means.
//
//   segment := header block | batch | batch | ...        every part starts on a block
//   batch   := BatchHeader | hard state | truncate | further records | zeros to the block
//   record  := RecordHead | fixed fields of its kind | payload (entries only)
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>

#include "base/codec.hpp"
#include "core/types.hpp"
#include "log/types.hpp"

namespace whitewater::log {

inline constexpr std::uint32_t block_bytes = 4096;
inline constexpr std::uint16_t format_version = 1;
// The smallest segment size that the format allows. Only tests use such small segments; RaftLog requires larger ones.
inline constexpr std::uint32_t segment_bytes_min = 16U << 10;
inline constexpr std::uint32_t segment_bytes_max = 1U << 30;
// The maximum number of segment files, which is also the size of io_uring's table of registered files.
inline constexpr std::uint32_t segment_files_max = 4096;
// The upper bound on sequence numbers, incarnations, indexes and terms. No real log reaches it, and larger values could
// wrap around.
inline constexpr std::uint64_t counter_max = 1ULL << 62;
inline constexpr std::uint64_t segment_magic = 0x31474553474c5757;  // "WWLGSEG1"
inline constexpr std::uint32_t batch_magic = 0x31425757;            // "WWB1"

// The header in the first block of a segment file. It is rewritten each time the file is reused for a new segment.
// `crc` covers the bytes before it.
struct SegmentHeader {
  std::uint64_t magic = segment_magic;
  std::uint16_t version = format_version;
  std::uint16_t header_bytes = 0;
  std::uint32_t slot = 0;  // The number of the segment file that this header was written for.
  std::uint64_t cluster_id = 0;
  std::uint64_t node_id = 0;
  std::uint64_t log_id = 0;
  // The segment's sequence number. Each reuse of a file gets a new one, unique within the log.
  std::uint64_t sequence = 0;
  std::uint64_t prev_sequence = 0;  // The sequence number of the previous segment, or zero if there is none.
  std::uint64_t first_live = 0;     // The sequence number of the oldest segment that is still needed.
  std::uint64_t incarnation = 0;
  std::uint64_t base_index = 0;  // The index of the next log entry at the time when this segment was started.
  // The term of entry base_index - 1, or zero if there is no such entry or its term is unknown.
  std::uint64_t base_prev_term = 0;
  std::uint64_t first_batch_sequence = 0;
  // The highest batch sequence number that was known to be durable when this header was written.
  std::uint64_t durable_upto = 0;
  // `term` and `vote` are the Raft hard state at the start of this segment. They are repeated here so that older
  // segments can be released.
  std::uint64_t term = 0;
  std::uint64_t vote = 0;
  std::uint32_t segment_bytes = 0;
  std::uint32_t prev_crc = 0;  // The header checksum of the last batch before this segment.
  // The number of segment files that existed when this header was written. Earlier versions wrote zero.
  std::uint32_t slot_count = 0;
  std::uint32_t crc = 0;
};
static_assert(sizeof(SegmentHeader) == 136 && std::is_trivially_copyable_v<SegmentHeader>);

// The header of a batch, which is the unit in which the log is written. `crc` covers the bytes before it and is seeded
// with the log id. The next batch repeats it as `prev_crc`, which links the batches into a chain.
struct BatchHeader {
  std::uint32_t magic = batch_magic;
  std::uint16_t version = format_version;
  std::uint16_t header_bytes = 0;
  std::uint32_t length_bytes = 0;   // The total size of the batch: header, records and padding.
  std::uint32_t payload_bytes = 0;  // The size of the batch's records, without this header and the padding.
  std::uint64_t segment_sequence = 0;
  std::uint32_t offset_bytes = 0;  // The offset of this batch in its segment.
  std::uint32_t record_count = 0;
  std::uint64_t sequence = 0;      // The batch's sequence number, which increases by one per batch across all segments.
  std::uint64_t durable_upto = 0;  // All batches up to this sequence number were durable when this batch was submitted.
  std::uint64_t first_live = 0;    // The sequence number of the oldest segment that is still needed.
  std::uint64_t incarnation = 0;
  std::uint64_t first_index = 0;  // The index of the batch's first entry, or zero if it has no entries.
  std::uint32_t entry_count = 0;
  std::uint32_t prev_crc = 0;  // The `crc` of the previous batch's header.
  std::uint64_t last_term = 0;
  std::uint32_t payload_crc = 0;
  std::uint32_t crc = 0;
};
static_assert(sizeof(BatchHeader) == 96 && std::is_trivially_copyable_v<BatchHeader>);

enum class RecordKind : std::uint8_t { entry = 1, hard_state = 2, truncate = 3, reset = 4 };

struct RecordHead {
  std::uint8_t kind = 0;
  std::uint8_t entry_type = 0;  // A core::EntryType. Only entry records use it.
  std::uint16_t reserved = 0;
  std::uint32_t payload_bytes = 0;  // The size of the entry's payload. It is zero in other records.
};
static_assert(sizeof(RecordHead) == 8);

// A record that discards the log entries from index `from` on. The entries written after it replace them.
struct TruncateRecord {
  Index from;
  Term prev_term;  // The term of entry `from` - 1, or zero if it is unknown.
  bool operator==(const TruncateRecord&) const = default;
};

// The size of an entry record without its payload.
inline constexpr std::size_t entry_record_bytes = sizeof(RecordHead) + 32;
inline constexpr std::size_t small_record_bytes = sizeof(RecordHead) + 16;
// The number of records at the start of each batch that restate the log's current state. One holds the term and vote.
// The other is a no-op truncation, which gives the next log index. With them, a batch can be read even if earlier
// batches are lost. Batches from earlier versions lack them.
inline constexpr std::uint32_t restating_records = 2;
inline constexpr std::size_t empty_batch_bytes = sizeof(BatchHeader) + restating_records * small_record_bytes;
inline constexpr std::size_t batch_bytes_max = (sizeof(BatchHeader) + 4 * small_record_bytes + entry_record_bytes +
                                                core::entry_payload_bytes_max + block_bytes - 1) /
                                               block_bytes * block_bytes;
// The size limit of a log batch. Only a batch that holds a single large entry may exceed it, up to batch_bytes_max.
// Whitewater versions that do not support large entries treat a batch above this limit as damage.
inline constexpr std::size_t ordinary_batch_bytes_max =
    batch_bytes_max - (core::entry_payload_bytes_max - core::ordinary_payload_bytes_max);

[[nodiscard]] constexpr std::size_t round_up_to_block(std::size_t bytes) {
  return (bytes + block_bytes - 1) / block_bytes * block_bytes;
}
[[nodiscard]] inline std::size_t record_bytes(const core::Entry& entry) {
  return entry_record_bytes + entry.payload.size_bytes();
}

// Serializes records into a buffer. The caller must have sized the buffer with record_bytes() and small_record_bytes.
class RecordWriter {
 public:
  explicit RecordWriter(char* to) : to_(to) {}
  void put(const core::HardState& state);
  void put(const TruncateRecord& record);
  void put(const LogReset& record);
  void put(const core::Entry& entry);
  [[nodiscard]] char* position() const { return to_; }

 private:
  void small(RecordKind kind, std::uint64_t a, std::uint64_t b);
  char* to_;
};

// One decoded log record. An entry's payload points into the buffer that was read, which the `owner` argument of
// read_record() keeps alive.
using Record = std::variant<core::HardState, TruncateRecord, LogReset, core::Entry>;
// Decodes the next record from `reader`. Fails with malformed, with limit_exceeded, or with unsupported_version if the
// record's kind is unknown.
[[nodiscard]] base::Result<Record> read_record(base::ByteReader& reader, const std::shared_ptr<const void>& owner);

// Fills in the header's size and checksum, and writes the header to `block`. `block` must be block_bytes long; the rest
// of it is zeroed.
void seal_segment_header(SegmentHeader header, char* block);
// Fills in the header's size and checksums, and writes the header to the start of `batch`. The records must already be
// in `batch`, after the space for the header. Pads the batch with zeros up to length_bytes, and returns the header's
// checksum.
std::uint32_t seal_batch(BatchHeader header, std::uint64_t log_id, char* batch);

enum class HeaderCheck : std::uint8_t {
  valid,
  blank,    // The block is all zeros, so it was never written.
  foreign,  // The bytes read from disk do not start with the magic number of a segment or batch header.
  damaged,  // The magic number matches, but the checksum is wrong or a field is impossible.
  newer,    // The header is intact, but has a newer format version.
};
[[nodiscard]] bool is_blank(std::string_view bytes);
[[nodiscard]] HeaderCheck check_segment_header(std::string_view block, SegmentHeader& header);
[[nodiscard]] HeaderCheck check_batch_header(std::string_view block, std::uint64_t log_id, BatchHeader& header);
[[nodiscard]] bool is_payload_intact(const BatchHeader& header, std::string_view batch);
// Works out the log id from the batch header in `block`, for a damaged log whose segment headers are unreadable. This
// is possible because the log id seeds the header's checksum. Some id fits any block, even garbage, so the caller must
// confirm the result with a second header.
[[nodiscard]] std::uint64_t log_id_that_fits(std::string_view block);
// Returns whether the log may continue in another segment after this intact batch. That is the case if the batch fills
// its segment, or is the empty batch with which the writer closes a segment early.
//
// Older Whitewater versions wrote no closing batch. For a batch that they wrote, the result is true if the segment has
// less than batch_bytes_max left.
[[nodiscard]] bool may_end_segment(const BatchHeader& header, std::string_view batch, std::uint32_t segment_bytes);

// Decodes the entries from `first` to `ref.last` out of `batch`, which holds a complete batch as read from disk. Fails
// with checksum_mismatch or malformed if the bytes are not the batch that `ref` describes.
[[nodiscard]] base::Result<std::vector<core::Entry>> read_entries(const BatchRef& ref, std::uint64_t log_id,
                                                                  Index first, const std::shared_ptr<const void>& owner,
                                                                  std::string_view batch);

}  // namespace whitewater::log
