#include "backup/increment.hpp"

#include "backup/etcd_records.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "kv/store.hpp"

namespace whitewater::backup {
namespace {

constexpr std::uint64_t never_verified = UINT64_MAX;
constexpr std::size_t frame_sum_bytes = 4;
constexpr std::size_t frame_header_bytes = frame_sum_bytes + 8 + 4;
// The size limit for one batch of changes in a backup file. It leaves room for a full batch of key records, one more
// record of the maximum size, and all lease and auth changes that a member keeps in memory.
constexpr std::size_t increment_bytes_max = 32UL << 20;
// A member builds each batch of changes for a backup on its event loop, and stops at a size limit. Each record counts
// as this many extra bytes, so that thousands of tiny records block the loop no longer than a few large ones.
constexpr std::size_t record_work_bytes = 256;

void put_position(base::ByteWriter& writer, kv::RecordId id) {
  writer.u64(static_cast<std::uint64_t>(id.main));
  writer.u32(id.sub);
}

kv::RecordId take_position(base::ByteReader& reader) { return {static_cast<kv::Revision>(reader.u64()), reader.u32()}; }

void put_cursor(base::ByteWriter& writer, const Cursor& cursor) {
  writer.u64(cursor.cluster.value);
  put_position(writer, cursor.position);
  writer.u64(cursor.index.value);
}

Cursor take_cursor(base::ByteReader& reader) {
  return {base::ClusterId(reader.u64()), take_position(reader), base::Index(reader.u64())};
}

std::string increment_header(const Cursor& from, const Cursor& to, kv::Revision compacted, bool has_more,
                             std::uint32_t record_count) {
  std::string out;
  base::ByteWriter header(out);
  header.u8(increment_format);
  put_cursor(header, from);
  put_cursor(header, to);
  header.u64(static_cast<std::uint64_t>(compacted));
  header.u8(has_more ? 1 : 0);
  header.u32(record_count);
  return out;
}

bool is_place(const Cursor& cursor) { return cursor.position.main > 0 && cursor.position.main <= revision_max; }

std::optional<Gap> gap_after(const kv::Store& store, const Cursor& now, const Cursor& cursor) {
  if (cursor.cluster != now.cluster) {
    return Gap{"this is cluster " + base::to_hex(now.cluster) + ", and the backup is of " +
               base::to_hex(cursor.cluster)};
  }
  if (!now.covers(cursor)) return Gap{"the backup holds changes that the cluster does not have"};
  if (cursor.revision() + 1 < store.history_start()) {
    return Gap{"a compaction has removed the changes after revision " + std::to_string(cursor.revision())};
  }
  if (cursor.index < store.journal().start()) {
    return Gap{"this member does not know any more how leases and users changed after revision " +
               std::to_string(cursor.revision())};
  }
  return std::nullopt;
}

}  // namespace

std::string encode(const Question& question) {
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(increment_format);
  put_cursor(writer, question.cursor);
  writer.u64(question.verified_age ? static_cast<std::uint64_t>(question.verified_age->count()) : never_verified);
  return out;
}

base::Result<Question> decode_question(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.u8() > increment_format) return base::Errc::unsupported_version;
  Question question{take_cursor(reader), std::nullopt};
  const std::uint64_t age = reader.u64();
  if (age <= static_cast<std::uint64_t>(revision_max)) question.verified_age = std::chrono::milliseconds(age);
  if (!reader.at_end() || (question.cursor != Cursor() && !is_place(question.cursor))) return base::Errc::malformed;
  return question;
}

std::variant<std::string, Gap> make_increment(const kv::Store& store, base::ClusterId cluster, Cursor cursor,
                                              std::size_t bytes_max) {
  const Cursor now = Cursor::after(cluster, store.current_revision(), store.applied_index());
  if (cursor == Cursor()) cursor = now;
  if (auto gap = gap_after(store, now, cursor)) return std::move(*gap);
  Cursor to = now;
  std::string body;
  base::ByteWriter writer(body);
  std::uint32_t record_count = 0;
  kv::RecordId last;
  store.for_each_change_after(cursor.position, [&](kv::RecordId id, std::string_view bytes) {
    if (record_count > 0 && body.size() + record_count * record_work_bytes >= bytes_max) {
      to = {cluster, id.main == last.main ? last : kv::RecordId{id.main - 1, kv::record_sub_meta}, cursor.index};
      return false;
    }
    put_position(writer, id);
    writer.blob(bytes);
    ++record_count;
    last = id;
    return true;
  });
  store.journal().for_each_after(cursor.index, [&](const kv::TableChange& change) {
    if (change.revision > to.revision()) return false;
    writer.u64(change.index.value);
    writer.u64(static_cast<std::uint64_t>(change.revision));
    writer.u8(change.is_removal ? 1 : 0);
    writer.blob(change.record);
    to.index = std::max(to.index, change.index);
    return true;
  });
  return increment_header(cursor, to, store.compact_revision(), to != now, record_count) + body;
}

std::string empty_increment(const Cursor& at) { return increment_header(at, at, -1, false, 0); }

base::Result<Increment> decode_increment(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.u8() > increment_format) return base::Errc::unsupported_version;
  Increment increment;
  increment.from = take_cursor(reader);
  increment.to = take_cursor(reader);
  increment.compacted = static_cast<kv::Revision>(reader.u64());
  increment.has_more = reader.u8() != 0;
  kv::RecordId last = increment.from.position;
  for (std::uint32_t left = reader.u32(); left > 0; --left) {
    const kv::RecordWrite record{take_position(reader), reader.blob(kv::record_bytes_max)};
    const bool is_in_order = record.id > last && record.id <= increment.to.position;
    if (!reader.ok() || !is_in_order || record.id.sub >= kv::record_sub_lease) return base::Errc::malformed;
    increment.records.push_back(record);
    last = record.id;
  }
  while (reader.ok() && !reader.at_end()) {
    increment.table_changes.push_back({base::Index(reader.u64()), static_cast<kv::Revision>(reader.u64()),
                                       reader.u8() != 0, reader.blob(kv::record_bytes_max)});
  }
  const bool is_step = is_place(increment.from) && is_place(increment.to) && increment.to.covers(increment.from);
  if (!reader.ok() || !is_step) return base::Errc::malformed;
  return increment;
}

std::string frame_increment(Time time, std::string_view encoded) {
  std::string summed;
  base::ByteWriter writer(summed);
  writer.u64(static_cast<std::uint64_t>(time.time_since_epoch().count()));
  writer.blob(encoded);
  std::string out;
  base::ByteWriter(out).u32(base::crc32c(summed));
  return out + summed;
}

std::uint64_t for_each_increment(const Input& file, const std::function<bool(Time, const Increment&)>& visit) {
  std::uint64_t offset = 0;
  std::string header;
  std::string encoded;
  while (file.size_bytes() - offset >= frame_header_bytes) {
    file.read(offset, frame_header_bytes, header);
    base::ByteReader reader(header);
    const std::uint32_t checksum = reader.u32();
    const Time time{std::chrono::milliseconds(reader.u64())};
    const std::uint32_t size_bytes = reader.u32();
    if (size_bytes > std::min<std::uint64_t>(increment_bytes_max, file.size_bytes() - offset - header.size())) break;
    file.read(offset + header.size(), size_bytes, encoded);
    if (checksum != base::crc32c(encoded, base::crc32c(std::string_view(header).substr(frame_sum_bytes)))) break;
    const auto increment = decode_increment(encoded);
    if (!increment && increment.error() == base::Errc::unsupported_version) {
      throw base::FatalError(base::ExitCode::newer_format, file.name() + " was written by a newer version");
    }
    if (!increment || !visit(time, *increment)) break;
    offset += header.size() + size_bytes;
  }
  return offset;
}

}  // namespace whitewater::backup
