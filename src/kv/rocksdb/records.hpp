// Records and the meta record as RocksDB holds them: their names as its keys, the search for the meta record, and the
// check of a whole store. Functions without state, called on the store's thread. Does not write, and does not encode
// (record.hpp).
//
// One column family. The meta record is named (current revision, record_sub_meta) and so sorts behind every record it
// speaks of: files stay disjoint and move down the levels without being rewritten. A fixed name would make every file
// overlap.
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

[[nodiscard]] RecordId checked_name(const rocksdb::DB& db, const rocksdb::Slice& name);

// The newest name is the meta record's; an empty database is a new store. Throws Damage (rocksdb_errors.hpp).
[[nodiscard]] std::optional<StoreMeta> read_meta(rocksdb::DB& db);

// Reads every record. Each write group erases the meta record of the one before it, so that a store with two of them is
// a mixture of tables of different ages. Throws Damage.
[[nodiscard]] StoreMeta check_everything(rocksdb::DB& db);

}  // namespace whitewater::kv
