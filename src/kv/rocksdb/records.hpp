// These functions map record ids to RocksDB keys, find the meta record, and verify a whole store. They have no state
// and are called on the store's thread. They do not write, and the encoding is in record.hpp.
//
// The store uses one column family. Its metadata (StoreMeta) is kept in a meta record under the key (current revision,
// record_sub_meta), which sorts after all other records. Only the last meta record is valid.
//
// Each write adds a new meta record and normally deletes the previous one. The exception is a meta record that ends a
// large SST file. Its deletion would go into the next file and make the two key ranges overlap. RocksDB would then have
// to rewrite both files instead of just moving them to the next level.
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

// Returns the options that every iterator must use. They work around a bug in RocksDB 7.8: an iterator that looks for
// range deletions loses the error of an SST file that it cannot open. It skips the rest of that level and reports
// success. The store never uses range deletions, so they can be ignored.
[[nodiscard]] inline rocksdb::ReadOptions scan_options() {
  rocksdb::ReadOptions options;
  options.ignore_range_deletions = true;
  return options;
}

// Reads the meta record, which has the highest key in the database. Returns nullopt if the database is empty, which
// means that the store is new. Throws Damage (rocksdb/errors.hpp) if the record is missing or invalid.
[[nodiscard]] std::optional<StoreMeta> read_meta(rocksdb::DB& db);

// Reads and checks every record, and returns the store's metadata. Throws Damage if a record is invalid, or if a gap in
// the revisions shows that an SST file is missing.
[[nodiscard]] StoreMeta check_everything(rocksdb::DB& db);

}  // namespace whitewater::kv
