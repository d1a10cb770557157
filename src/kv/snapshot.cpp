#include "kv/snapshot.hpp"

#include <algorithm>
#include <cstring>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "kv/auth_table.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"
#include "kv/remains.hpp"
#include "kv/store.hpp"

namespace whitewater::kv {
namespace {

using base::Errc;

// Returns the snapshot format for a store. A store at feature level 0 is sent in format 1, so that earlier versions
// accept it.
std::uint8_t format_for(const StoreMeta& meta) { return meta.level == 0 ? 1 : 2; }
constexpr std::size_t checksum_bytes = sizeof(std::uint32_t);
constexpr std::size_t chunk_header_bytes = checksum_bytes + 2 * record_name_bytes;
static_assert(chunk_header_bytes + record_header_bytes + record_bytes_max <= snapshot_chunk_bytes_max);

void put_id(base::ByteWriter& writer, RecordId id) {
  writer.u64(static_cast<std::uint64_t>(id.main));
  writer.u32(id.sub);
}

RecordId get_id(base::ByteReader& reader) {
  const auto main = static_cast<Revision>(reader.u64());
  return {main, reader.u32()};
}

std::string encode_chunk(RecordId after, RecordId last, std::string_view records, std::uint32_t header_checksum) {
  std::string place;
  base::ByteWriter place_writer(place);
  put_id(place_writer, after);
  put_id(place_writer, last);
  std::string out;
  out.reserve(checksum_bytes + place.size() + records.size());
  base::ByteWriter writer(out);
  writer.u32(base::crc32c(records, base::crc32c(place, header_checksum)));
  writer.bytes(place);
  writer.bytes(records);
  return out;
}

// A decoded snapshot chunk. `records` points into the chunk's bytes.
struct DecodedChunk {
  RecordId after;
  RecordId last;
  std::string_view records;
};

base::Result<DecodedChunk> decode_chunk(std::string_view bytes, std::uint32_t header_checksum) {
  if (bytes.size() > snapshot_chunk_bytes_max) return Errc::limit_exceeded;
  if (bytes.size() <= chunk_header_bytes) return Errc::malformed;
  base::ByteReader reader(bytes);
  if (reader.u32() != base::crc32c(bytes.substr(checksum_bytes), header_checksum)) return Errc::checksum_mismatch;
  DecodedChunk chunk;
  chunk.after = get_id(reader);
  chunk.last = get_id(reader);
  chunk.records = reader.bytes(reader.remaining_bytes());
  WW_ASSERT(reader.at_end());
  return chunk;
}

// The decoded records of a snapshot chunk. They point into the chunk's bytes.
struct DecodedRecords {
  std::vector<RecordWrite> writes;
  std::vector<CheckedRecord> checked;  // Has one element for each element of `writes`.
};

// Decodes and checks all records before any is written, so that a chunk is accepted or refused as a whole.
base::Result<DecodedRecords> decode_records(std::string_view records, RecordId after, const StoreMeta& meta) {
  DecodedRecords out;
  const auto add = [&](RecordId id, std::string_view bytes) { out.writes.push_back({id, bytes}); };
  if (!for_each_record(records, add)) return Errc::malformed;
  out.checked.reserve(out.writes.size());
  for (const RecordWrite& write : out.writes) {
    out.checked.push_back(check_record(meta, std::exchange(after, write.id), write.id, write.bytes));
    if (out.checked.back().problem != nullptr) return Errc::malformed;
  }
  return out;
}

std::uint32_t checksum_of(const SnapshotHeader& header) { return base::crc32c(encode_snapshot_header(header)); }

}  // namespace

std::string encode_snapshot_header(const SnapshotHeader& header) {
  std::string meta;
  base::ByteWriter(meta).blob(encode_meta(header.meta));
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(format_for(header.meta));
  writer.u32(base::crc32c(meta));
  writer.bytes(meta);
  return out;
}

base::Result<SnapshotHeader> decode_snapshot_header(std::string_view bytes) {
  if (bytes.size() > snapshot_header_bytes_max) return Errc::limit_exceeded;
  base::ByteReader reader(bytes);
  const auto version = reader.u8();
  if (reader.ok() && (version < 1 || version > snapshot_format_max)) return Errc::unsupported_version;
  const auto checksum = reader.u32();
  if (!reader.ok()) return Errc::malformed;
  if (checksum != base::crc32c(bytes.substr(bytes.size() - reader.remaining_bytes()))) return Errc::checksum_mismatch;
  const auto encoded_meta = reader.blob(snapshot_header_bytes_max);
  if (!reader.at_end()) return Errc::malformed;
  auto meta = decode_meta(encoded_meta);
  if (!meta) return meta.error();
  if (version != format_for(*meta)) return Errc::malformed;
  // A store that has applied no entry cannot have revisions or a configuration.
  if (meta->applied == Index() && *meta != StoreMeta{}) return Errc::malformed;
  return SnapshotHeader{std::move(*meta)};
}

SnapshotEncoder::SnapshotEncoder(const SnapshotHeader& header)
    : header_checksum_(checksum_of(header)), total_{0, header_checksum_} {}

bool SnapshotEncoder::has_room(std::size_t record_bytes, std::size_t chunk_bytes_max) const {
  const std::size_t size_bytes = chunk_header_bytes + records_.size() + record_header_bytes + record_bytes;
  return records_.empty() || size_bytes <= std::min(chunk_bytes_max, snapshot_chunk_bytes_max);
}

void SnapshotEncoder::add(RecordId id, std::string_view bytes) {
  const std::size_t begin = records_.size();
  append_record(records_, id, bytes);
  last_ = id;
  if (id <= counted_upto_) return;
  total_.checksum = base::crc32c(std::string_view(records_).substr(begin), total_.checksum);
  ++total_.record_count;
  counted_upto_ = id;
}

std::string SnapshotEncoder::take_chunk() {
  std::string chunk = encode_chunk(std::exchange(after_, last_), last_, std::exchange(records_, {}), header_checksum_);
  WW_ASSERT(chunk.size() <= snapshot_chunk_bytes_max);
  return chunk;
}

bool SnapshotEncoder::seek(RecordId after) {
  WW_ASSERT(records_.empty());
  const bool is_place = after == RecordId{} || after.main > 0;
  if (!is_place || after > counted_upto_) return false;
  after_ = last_ = after;
  return true;
}

SnapshotReader::SnapshotReader(std::unique_ptr<BackendView> view)
    : view_(std::move(view)), header_{view_->meta()}, encoder_(header_) {}

std::optional<SnapshotChunk> SnapshotReader::next_chunk(std::size_t bytes_max) {
  const RecordId after = position();
  bool has_more = false;
  view_->for_each_after(after, [&](RecordId id, std::string_view bytes) {
    has_more = !encoder_.has_room(bytes.size(), bytes_max);
    if (!has_more) encoder_.add(id, bytes);
    return !has_more;
  });
  if (!has_more) is_read_ = true;
  if (encoder_.is_empty()) return std::nullopt;
  return SnapshotChunk{after, position(), encoder_.take_chunk(), !has_more};
}

base::Result<void> SnapshotReader::seek(RecordId after) {
  if (!encoder_.seek(after)) return Errc::out_of_order;
  return {};
}

std::optional<SnapshotTotal> SnapshotReader::total() const {
  return is_read_ ? std::optional(encoder_.total()) : std::nullopt;
}

SnapshotWriter::SnapshotWriter(std::unique_ptr<Backend> backend, SnapshotHeader header)
    : backend_(std::move(backend)), header_(std::move(header)), header_checksum_(checksum_of(header_)) {
  if (!backend_->is_empty()) {
    throw base::FatalError(base::ExitCode::data_directory, "the store that is to take a snapshot is not empty");
  }
  so_far_.checksum = header_checksum_;
}

SnapshotWriter::~SnapshotWriter() = default;

base::Result<void> SnapshotWriter::add_chunk(std::string_view bytes) {
  if (is_finishing_) return Errc::out_of_order;
  const auto chunk = decode_chunk(bytes, header_checksum_);
  if (!chunk) return chunk.error();
  if (chunk->after != position_) return Errc::out_of_order;
  return take(chunk->records, chunk->last);
}

base::Result<void> SnapshotWriter::add_records(std::string_view records) {
  if (is_finishing_) return Errc::out_of_order;
  if (records.size() > snapshot_chunk_bytes_max) return Errc::limit_exceeded;
  if (records.empty()) return {};
  base::ByteReader reader(records);
  const RecordId first = get_id(reader);
  if (reader.ok() && first.main > 0 && first <= position_) return Errc::out_of_order;
  return take(records, std::nullopt);
}

base::Result<void> SnapshotWriter::take(std::string_view records, std::optional<RecordId> last) {
  WW_ASSERT(!records.empty());
  const auto decoded = decode_records(records, position_, header_.meta);
  if (!decoded) return decoded.error();
  const auto& [writes, checked] = *decoded;
  if (last && writes.back().id != *last) return Errc::malformed;
  if (!backend_->write_without_meta(writes, WriteMode::may_refuse)) return Errc::too_many_requests;

  for (std::size_t i = 0; i < writes.size(); ++i) {
    const char* problem = indexes_.restore(checked[i], writes[i].id, header_.meta.compacted);
    if (problem != nullptr) is_whole_ = false;
  }
  so_far_.record_count += writes.size();
  so_far_.checksum = base::crc32c(records, so_far_.checksum);
  position_ = writes.back().id;
  return {};
}

base::Result<void> SnapshotWriter::begin_finish(const SnapshotTotal& total) {
  if (total != so_far_) return Errc::checksum_mismatch;
  return begin_finish();
}

base::Result<void> SnapshotWriter::begin_finish() {
  if (is_finishing_) return {};
  if (!is_whole_ || indexes_.leases->check_restored() != nullptr) return Errc::malformed;
  // The meta record is written last, so it reaches the disk last. A crash therefore leaves either a complete store or
  // no valid store.
  if (!backend_->write({{}, {}, header_.meta}, WriteMode::may_refuse)) return Errc::too_many_requests;
  is_finishing_ = true;
  is_flush_started_ = backend_->flush_async();
  return {};
}

bool SnapshotWriter::is_durable() {
  if (!is_finishing_) return false;
  if (!is_flush_started_) is_flush_started_ = backend_->flush_async();
  return is_flush_started_ && backend_->flushed_index() >= header_.meta.applied;
}

std::unique_ptr<Store> SnapshotWriter::take_store() {
  WW_ASSERT_MSG(is_durable(), "a snapshot is taken into use only when it would survive a crash");
  return std::unique_ptr<Store>(new Store(std::move(backend_), std::move(indexes_)));
}

}  // namespace whitewater::kv
