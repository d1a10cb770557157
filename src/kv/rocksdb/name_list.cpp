#include "kv/rocksdb/name_list.hpp"

#include <algorithm>
#include <string>

#include "base/assert.hpp"
#include "base/big_endian.hpp"
#include "kv/piece_builder.hpp"
#include "kv/rocksdb/records.hpp"

namespace whitewater::kv {
namespace {

// A record id as a single integer with the same ordering, so that ids can be incremented and bisected.
__extension__ using Ordinal = unsigned __int128;

Ordinal ordinal_of(RecordId id) { return id.main < 0 ? 0 : static_cast<Ordinal>(id.main) << 32 | id.sub; }
RecordId name_at(Ordinal ordinal) {
  return {static_cast<Revision>(ordinal >> 32), static_cast<std::uint32_t>(ordinal)};
}

}  // namespace

std::string seek_name(RecordId id) {
  id = std::max(id, RecordId{});
  std::string name(record_name_bytes, '\0');
  base::put_big_endian(name.data(), static_cast<std::uint64_t>(id.main));
  base::put_big_endian(name.data() + sizeof(std::uint64_t), id.sub);
  return name;
}

RecordId name_after(RecordId id) {
  WW_ASSERT(id < end_of_records);
  return name_at(ordinal_of(id) + 1);
}

NameList list_names(const OpenIterator& open, rocksdb::ReadOptions options, RecordId after, RecordId upto,
                    std::size_t bytes_max) {
  WW_ASSERT(after < upto);
  const std::string end = seek_name(upto) + '\0';
  const rocksdb::Slice bound(end);
  options.iterate_upper_bound = &bound;
  const auto cursor = open(options);
  NameList list{{}, after};
  std::size_t bytes = 0;
  for (cursor->Seek(seek_name(name_after(after))); cursor->Valid(); cursor->Next()) {
    if (cursor->key().size() != record_name_bytes) continue;
    list.upto = decode_name(view(cursor->key()));
    if (list.upto.sub != record_sub_meta) list.names.push_back(list.upto);
    bytes += record_header_bytes + cursor->value().size();
    if (bytes >= bytes_max) return list;
  }
  // Set `list.upto` to the last record id that the scan has covered. If the iterator failed, ask RocksDB where it
  // stopped. It may have skipped many deleted keys since the last key that it returned.
  std::string stop;
  if (cursor->status().ok()) {
    list.upto = upto;
  } else if (cursor->GetProperty("rocksdb.iterator.internal-key", &stop).ok() && stop.size() == record_name_bytes) {
    const RecordId stopped = std::min(decode_name(stop), upto);
    if (stopped > list.upto) list.upto = name_before(stopped);
  }
  return list;
}

// RocksDB does not expose the block index of an SST file, but a seek fails if it lands in a corrupt block. So this
// function seeks forward in doubling steps until a seek succeeds. It then finds the end of the corrupt block by binary
// search.
RecordId end_of_bad_block(const OpenIterator& open, rocksdb::ReadOptions options, RecordId after, RecordId last) {
  WW_ASSERT(after < last);
  // Make each seek test only the block that it lands in. Otherwise it would skip over deleted keys into later blocks,
  // and fail if one of those is corrupt too.
  options.max_skippable_internal_keys = 1;
  const auto is_readable = [&](Ordinal name) {
    const auto cursor = open(options);
    cursor->Seek(seek_name(name_at(name)));
    return cursor->status().ok() || cursor->status().IsIncomplete();
  };
  Ordinal bad = ordinal_of(after) + 1;
  Ordinal good = ordinal_of(last) + 1;
  for (Ordinal step = 1; bad + step < good; step *= 2) {
    if (is_readable(bad + step)) {
      good = bad + step;
    } else {
      bad += step;
    }
  }
  while (good - bad > 1) {
    const Ordinal middle = bad + (good - bad) / 2;
    (is_readable(middle) ? good : bad) = middle;
  }
  return name_at(bad);
}

}  // namespace whitewater::kv
