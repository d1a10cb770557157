// These functions help to salvage a damaged store. They list the ids of the records that one SST file or the memtables
// hold in a range, and find which ids a corrupt block makes unreadable. A record's "name" is its id encoded as a
// RocksDB key. A listed record may have been deleted by another SST file. The functions have no state, and any thread
// may call them.
#pragma once

#include <rocksdb/iterator.h>
#include <rocksdb/options.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

struct NameList {
  std::vector<RecordId> names;  // The record ids in ascending order, without those of meta records.
  // The record id up to which the listing in `names` is complete. If a corrupt block stopped list_names() before it
  // read anything, this equals the `after` argument of that call.
  RecordId upto;
};

using OpenIterator = std::function<std::unique_ptr<rocksdb::Iterator>(const rocksdb::ReadOptions&)>;

// Returns the RocksDB key for `id`. Unlike encode_name(), it accepts any id. An id before the first revision yields the
// lowest possible key.
[[nodiscard]] std::string seek_name(RecordId id);
// Returns the next possible record id after `id`. `id` must be less than end_of_records.
[[nodiscard]] RecordId name_after(RecordId id);

// Lists the record ids in (after, upto]. It stops early once their records add up to about `bytes_max` bytes.
[[nodiscard]] NameList list_names(const OpenIterator& open, rocksdb::ReadOptions options, RecordId after, RecordId upto,
                                  std::size_t bytes_max);

// Finds where a corrupt block of an SST file ends. `after` is the last record id before that block. Returns the highest
// id that the block could have contained, but at most `last`.
[[nodiscard]] RecordId end_of_bad_block(const OpenIterator& open, rocksdb::ReadOptions options, RecordId after,
                                        RecordId last);

}  // namespace whitewater::kv
