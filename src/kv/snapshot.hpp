// A snapshot transfers a store from one member to another, record by record in revision order. The sender uses a
// SnapshotReader, which reads a fixed view while the store continues to change. The receiver uses a SnapshotWriter,
// which builds a new store and its key index from the chunks. Both are called on the store's thread, do bounded work in
// each call, and do not wait. Their owners are responsible for sending the chunks and for requesting them again.
//
// Header: u8 format, u32 CRC-32C of the rest, and a blob with the encoded meta record (record.hpp). The meta record
// holds the applied index, revisions, compaction state, configuration and feature level. The format is 1 for a store at
// level 0, and 2 otherwise.
//
// Chunk: u32 CRC-32C of the rest; u64 main and u32 sub of the record before the chunk (0, 0 in the first chunk); u64
// main and u32 sub of the chunk's last record; then the records in ascending order, each as u64 main, u32 sub, blob.
// The CRC is seeded with the header's CRC, so that chunks of another snapshot are rejected.
//
// Total: the number of records, and the CRC-32C of all records in order, seeded with the header's CRC. The total does
// not depend on how the records were split into chunks, or on how often chunks were resent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "kv/backend.hpp"
#include "kv/record.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

class Store;

inline constexpr std::uint8_t snapshot_format_max = 2;
inline constexpr std::size_t snapshot_header_bytes_max = configuration_bytes_max + 64;
// The size limit of a chunk. A chunk holds at least one record, so the limit is large enough for any record. Normal
// chunks should be about 256 KiB, so that they do not block the receiver's thread: indexing takes about 1.5 µs per
// record, and small records have 40 bytes.
inline constexpr std::size_t snapshot_chunk_bytes_max = (11UL << 20) + (512UL << 10);

struct SnapshotHeader {
  StoreMeta meta;
  bool operator==(const SnapshotHeader&) const = default;
};
[[nodiscard]] std::string encode_snapshot_header(const SnapshotHeader& header);
// Fails with `limit_exceeded`, `malformed` or `checksum_mismatch`, or with `unsupported_version` if the snapshot comes
// from a newer version.
[[nodiscard]] base::Result<SnapshotHeader> decode_snapshot_header(std::string_view bytes);

struct SnapshotTotal {
  std::uint64_t record_count = 0;
  std::uint32_t checksum = 0;
  bool operator==(const SnapshotTotal&) const = default;
};

struct SnapshotChunk {
  RecordId after;     // The id of the record before this chunk, or RecordId{} for the first chunk.
  RecordId last;      // The id of this chunk's last record. The next chunk starts after it.
  std::string bytes;  // The encoded chunk, to be passed to SnapshotWriter::add_chunk().
  bool is_last = false;
};

// Builds the chunks of a snapshot from records, which must be added in ascending order.
class SnapshotEncoder {
 public:
  explicit SnapshotEncoder(const SnapshotHeader& header);

  // Returns whether another record of `record_bytes` fits into the current chunk. Any record fits into an empty chunk.
  [[nodiscard]] bool has_room(std::size_t record_bytes, std::size_t chunk_bytes_max) const;
  void add(RecordId id, std::string_view bytes);
  [[nodiscard]] bool is_empty() const { return records_.empty(); }
  [[nodiscard]] std::string take_chunk();
  // Returns the id of the last record added, or RecordId{} if none was added yet.
  [[nodiscard]] RecordId position() const { return last_; }
  // Makes the next chunk start after the record `after`. Call it only between two chunks. Returns false if `after` is
  // invalid or beyond every record that was added so far.
  [[nodiscard]] bool seek(RecordId after);
  [[nodiscard]] const SnapshotTotal& total() const { return total_; }

 private:
  std::uint32_t header_checksum_;
  std::string records_;
  RecordId after_;  // The id of the record before the first one in `records_`.
  RecordId last_;
  RecordId counted_upto_;  // Records up to this id are already in `total_`, and are not counted again when resent.
  SnapshotTotal total_;
};

class SnapshotReader {
 public:
  // Store::open_snapshot() creates the reader. The view's backend must outlive the reader.
  explicit SnapshotReader(std::unique_ptr<BackendView> view);

  [[nodiscard]] const SnapshotHeader& header() const { return header_; }
  // Returns a chunk with the next records after position(), or nullopt if no record is left. The chunk has at least one
  // record. Beyond that, its size including its header is limited by `bytes_max` and snapshot_chunk_bytes_max. Throws
  // StoreDamage, or base::FatalError if the disk fails.
  [[nodiscard]] std::optional<SnapshotChunk> next_chunk(std::size_t bytes_max);
  // Returns the id of the last record that was put into a chunk, or RecordId{} before the first chunk.
  [[nodiscard]] RecordId position() const { return encoder_.position(); }
  // Makes next_chunk() continue after the record `after`, so that part of the snapshot can be sent again. RecordId{}
  // restarts from the beginning. Fails with `out_of_order` if `after` is beyond every record that was read so far.
  base::Result<void> seek(RecordId after);
  // Returns the record count and checksum of the whole snapshot, or nullopt until the last record has been read. For an
  // empty snapshot, they are available after the first call of next_chunk().
  [[nodiscard]] std::optional<SnapshotTotal> total() const;

 private:
  std::unique_ptr<BackendView> view_;
  SnapshotHeader header_;
  SnapshotEncoder encoder_;
  bool is_read_ = false;
};

class SnapshotWriter {
 public:
  // Takes ownership of an empty backend, and throws base::FatalError (data_directory) if it is not empty. Until
  // begin_finish() the backend has no meta record and is not a valid store, so the owner must remove it if the transfer
  // is abandoned.
  SnapshotWriter(std::unique_ptr<Backend> backend, SnapshotHeader header);
  ~SnapshotWriter();
  SnapshotWriter(const SnapshotWriter&) = delete;
  SnapshotWriter& operator=(const SnapshotWriter&) = delete;

  // Adds the chunk that starts after position(). On an error, the whole chunk is refused and nothing changes:
  // - limit_exceeded, checksum_mismatch, malformed: The chunk is damaged. Request it again from position().
  // - out_of_order: The chunk is a duplicate or came too early. Request the chunk after position().
  // - too_many_requests: The backend is busy. Retry with the same chunk later.
  base::Result<void> add_chunk(std::string_view bytes);
  // Like add_chunk(), but adds the records of a RecordPiece (remains.hpp). They have no checksum of their own, and
  // `records` may be empty. Fails with `out_of_order` if the first record is not after position().
  base::Result<void> add_records(std::string_view records);
  // Returns the id of the last accepted record, or RecordId{} if there is none yet. The next chunk must start after it.
  [[nodiscard]] RecordId position() const { return position_; }
  [[nodiscard]] const SnapshotTotal& so_far() const { return so_far_; }

  // Turns the received records into a store and starts to make it durable. Call it after the last chunk, because no
  // chunk is accepted afterwards. On an error, nothing changes:
  // - checksum_mismatch: The records are incomplete, or differ from those that were sent.
  // - malformed: The records are inconsistent, for example the leases do not match the keys.
  // - too_many_requests: The backend is busy. Retry later.
  base::Result<void> begin_finish(const SnapshotTotal& total);
  // Turns the received records into a store, like the overload above, but does not verify their count and checksum. It
  // is for a caller that already knows that all records have arrived.
  base::Result<void> begin_finish();
  // Returns whether the new store is durable. Poll it after begin_finish(), because it also starts a flush that the
  // backend has postponed. It stays false while the disk accepts no writes, so the owner needs a timeout.
  [[nodiscard]] bool is_durable();
  // Returns the finished store. is_durable() must be true, and the writer cannot be used afterwards. The call is cheap,
  // because the key index is already built.
  [[nodiscard]] std::unique_ptr<Store> take_store();

 private:
  // Checks the records, and adds them to the backend and the indexes. If `last` is given, it must be the id of the last
  // record.
  base::Result<void> take(std::string_view records, std::optional<RecordId> last);

  std::unique_ptr<Backend> backend_;
  StoreIndexes indexes_;
  SnapshotHeader header_;
  std::uint32_t header_checksum_;
  RecordId position_;
  SnapshotTotal so_far_;
  bool is_finishing_ = false;
  bool is_flush_started_ = false;
  bool is_whole_ = true;  // False if the received records are inconsistent with each other.
};

}  // namespace whitewater::kv
