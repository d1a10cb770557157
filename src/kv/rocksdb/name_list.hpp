// The names that one table or the write buffer holds in a range, and where a bad block interrupts them. Functions without
// state, for the remains of a store; any thread. A name in the list may be erased in another table.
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
  std::vector<RecordId> names;  // ascending, without those of meta records
  RecordId upto;                // no name is left out up to here; `after` itself: what follows cannot be read
};

using OpenIterator = std::function<std::unique_ptr<rocksdb::Iterator>(const rocksdb::ReadOptions&)>;

// As RocksDB holds it. Unlike encode_name() it takes any id: one before the first revision gives the lowest name.
[[nodiscard]] std::string seek_name(RecordId id);
// `id` is not the last of all.
[[nodiscard]] RecordId name_after(RecordId id);

// Of (after, upto], until their records take about `bytes_max`.
[[nodiscard]] NameList list_names(const OpenIterator& open, rocksdb::ReadOptions options, RecordId after, RecordId upto,
                                  std::size_t bytes_max);

// For a table that cannot be read right behind `after`: the last name that the bad block may hide, at most `last`.
[[nodiscard]] RecordId end_of_bad_block(const OpenIterator& open, rocksdb::ReadOptions options, RecordId after,
                                        RecordId last);

}  // namespace whitewater::kv
