#include "kv/image_writer.hpp"

#include <algorithm>
#include <array>

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/protobuf.hpp"
#include "kv/auth_table.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"
#include "kv/quota_table.hpp"

namespace whitewater::kv {
namespace {

constexpr std::size_t item_numbers_max = 6;
constexpr std::size_t varint_bytes_max = 10;
constexpr std::size_t key_bytes_per_unit = 256;
constexpr std::size_t scouted_keys = 128;

std::uint64_t number(std::int64_t value) { return static_cast<std::uint64_t>(value); }

}  // namespace

ImageWriter::ImageWriter(std::string_view owner, ImagePoint point) : point_(point), block_(image_magic) {
  write_item(
      ImageItem::head,
      {image_version, number(point.revision), point.lease_changes, number(point.compaction_finished), owner.size()},
      owner);
}

void ImageWriter::write_item(ImageItem kind, std::initializer_list<std::uint64_t> numbers, std::string_view bytes) {
  WW_ASSERT(numbers.size() <= item_numbers_max);
  std::array<char, 1 + item_numbers_max * varint_bytes_max> item;
  item[0] = static_cast<char>(kind);
  char* end = item.data() + 1;
  for (const std::uint64_t one : numbers) end = base::put_varint(end, one);
  block_.append(item.data(), static_cast<std::size_t>(end - item.data()));
  if (!bytes.empty()) block_ += bytes;
  if (block_.size() >= image_block_bytes || kind == ImageItem::end) seal();
}

void ImageWriter::seal() {
  WW_ASSERT(block_.size() <= image_block_bytes_max);
  checksum_ = base::crc32c(block_, checksum_);
  base::ByteWriter writer(sealed_);
  writer.u32(static_cast<std::uint32_t>(block_.size()));
  writer.u32(checksum_);
  writer.bytes(block_);
  block_.clear();
}

bool ImageWriter::write_some(const StoreIndexes& indexes, std::size_t units) {
  WW_ASSERT(units > 0);
  switch (stage_) {
    case Stage::keys:
      if (write_keys(indexes, units)) stage_ = Stage::leases;
      return false;
    case Stage::leases:
      if (write_leases(*indexes.leases, units)) stage_ = Stage::rest;
      return false;
    case Stage::rest:
      write_rest(indexes);
      stage_ = Stage::done;
      return true;
    case Stage::done:
      break;
  }
  return true;
}

bool ImageWriter::write_keys(const StoreIndexes& indexes, std::size_t units) {
  std::size_t spent = 0;
  auto place = indexes.keys->lower_bound(next_key_);
  auto scout = place;
  for (std::size_t visited = 0; place.is_valid(); place.next(), next_mark_ = 0) {
    // Advancing an iterator prefetches index entries into the CPU cache. So run a second iterator, `scout`, ahead of
    // `place`. It advances in bursts, which lets the CPU overlap the memory accesses.
    if (visited++ % scouted_keys == 0) {
      for (std::size_t i = 0; i < scouted_keys && scout.is_valid(); ++i) scout.next();
    }
    const IndexEntry& entry = *place.entry();
    const std::size_t marks = entry.marks_upto(point_.revision);
    for (; next_mark_ < marks && spent < units; ++next_mark_, ++spent) {
      if (next_mark_ == 0) write_key(entry.key());
      write_record(entry, next_mark_, *indexes.leases);
    }
    if (next_mark_ < marks || (marks == 0 && spent >= units)) {
      next_key_ = entry.key();
      return false;
    }
    spent += (marks == 0 ? 1 : 0) + entry.key().size() / key_bytes_per_unit;
  }
  return true;
}

void ImageWriter::write_key(std::string_view key) {
  const auto shared = static_cast<std::size_t>(std::ranges::mismatch(key, last_key_).in1 - key.begin());
  write_item(ImageItem::key, {shared, key.size() - shared}, key.substr(shared));
  last_key_ = key;
}

// Serializes one revision of a key. For older revisions, the version, creation revision and lease are not in memory, so
// placeholders are written. The placeholders are harmless, because the loader overwrites them with the values of the
// key's newest revision.
void ImageWriter::write_record(const IndexEntry& entry, std::size_t position, const LeaseTable& leases) {
  const RecordMark mark = entry.mark(position);
  if (mark.tombstone) return write_item(ImageItem::record, {number(mark.main), mark.sub, 0});
  if (mark.id() != entry.newest()) {
    return write_item(ImageItem::record, {number(mark.main), mark.sub, 1, 0, ValueSize::decode(mark.value_size), 0});
  }
  const PutOutcome outcome = entry.outcome();
  write_item(ImageItem::record,
             {number(mark.main), mark.sub, number(outcome.version), number(mark.main - outcome.create_revision),
              entry.value_bytes(), number(leases.lease_of(entry))});
}

void ImageWriter::write_table_record(RecordId id) {
  if (id != RecordId() && id <= point_.last()) write_item(ImageItem::table_record, {number(id.main), id.sub});
}

bool ImageWriter::write_leases(const LeaseTable& leases, std::size_t units) {
  auto next = leases.all().lower_bound(next_lease_);
  for (; next != leases.all().end() && units > 0; ++next, --units) write_table_record(next->second.record);
  if (next == leases.all().end()) return true;
  next_lease_ = next->first;
  return false;
}

void ImageWriter::write_rest(const StoreIndexes& indexes) {
  const AuthTable& auth = *indexes.auth;
  write_table_record(auth.version());
  for (const auto& [name, user] : auth.users()) write_table_record(user.place.record);
  for (const auto& [name, role] : auth.roles()) write_table_record(role.place.record);
  for (const QuotaTable::Entry& quota : indexes.quotas->all()) write_table_record(quota.record);
  write_table_record(indexes.standby->record);
  indexes.keys->kept_tombstones().for_each([this](RecordId first, std::uint32_t count, std::uint64_t record_bytes) {
    write_item(ImageItem::kept_tombstones, {number(first.main), first.sub, count, record_bytes});
  });
}

void ImageWriter::end(Index applied) {
  WW_ASSERT(stage_ == Stage::done);
  write_item(ImageItem::end, {applied.value});
}

}  // namespace whitewater::kv
