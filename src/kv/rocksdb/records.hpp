// Records and the meta record as RocksDB holds them: their names as its keys, the search for the meta record, and the
// check of a whole store. Functions without state, called on the store's thread. Does not write, and does not encode
// (record.hpp).
//
// One column family. The meta record is named (current revision, record_sub_meta) and so sorts behind every record it
// speaks of. Each write group erases the meta record before it, except the one that ends a large table. So the next table
// does not overlap that one, and both move down the levels without being rewritten. Only the last meta record counts.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/slice.h>

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

inline constexpr std::size_t open_readahead_bytes = 2UL << 20;

[[nodiscard]] inline rocksdb::Slice slice(const std::array<char, record_name_bytes>& name) {
  return {name.data(), name.size()};
}
[[nodiscard]] inline std::string_view view(const rocksdb::Slice& bytes) { return {bytes.data(), bytes.size()}; }

[[nodiscard]] inline RecordId meta_id(const StoreMeta& meta) { return {meta.current, record_sub_meta}; }

// For every iterator. One of RocksDB 7.8 that looks for range deletions loses the error of a table that it cannot begin to
// read: it leaves out the rest of that level, and reports success. A store has no range deletions.
[[nodiscard]] inline rocksdb::ReadOptions scan_options() {
  rocksdb::ReadOptions options;
  options.ignore_range_deletions = true;
  return options;
}

// The newest name is the meta record's; an empty database is a new store. Throws Damage (rocksdb/errors.hpp).
[[nodiscard]] std::optional<StoreMeta> read_meta(rocksdb::DB& db);

// Reads every record. An older meta record marks the end of a table, so a gap in the history behind it is a missing
// table. Throws Damage.
[[nodiscard]] StoreMeta check_everything(rocksdb::DB& db);

}  // namespace whitewater::kv
