// These functions build a store's in-memory indexes from its backend. They use the saved image of the index plus the
// newer records. If there is any doubt about the image, they read all records instead. They run on the store's thread
// while it opens, and they wait for the disk.
#pragma once

#include <optional>
#include <string>

#include "kv/backend.hpp"
#include "kv/image_format.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

// Describes how the in-memory indexes were built when the store was opened.
struct StoreOpening {
  // If the key index was loaded from its saved copy, the revision and compaction state at which that copy was made.
  std::optional<ImagePoint> image;
  // The reason why the index image was rejected and removed. It is empty if there was no image or if the image was
  // used.
  std::string doubt;
  std::uint64_t records = 0;  // The number of records that were read. `record_bytes` is their total size.
  std::uint64_t record_bytes = 0;
};

struct LoadedIndexes {
  StoreIndexes indexes;
  StoreOpening opening;
};

// Builds the in-memory indexes from `backend`. Throws StoreDamage if records cannot be read or are inconsistent. If a
// compaction is unfinished, indexes that come from an image may list obsolete records that the backend has already
// erased.
[[nodiscard]] LoadedIndexes load_indexes(Backend& backend);

// Checks that the indexes agree with `record`, a key's record that the backend held when its meta record was `meta`.
// Returns a description of the mismatch, or null if there is none. The check allows for a compaction having dropped
// records up to `history_start` from the index.
[[nodiscard]] const char* check_indexed(const StoreIndexes& indexes, Revision history_start, const StoreMeta& meta,
                                        RecordId id, const RecordView& record);

}  // namespace whitewater::kv
