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

// Builds the in-memory indexes from `backend`, using the saved copy of the key index if possible. Throws StoreDamage if
// records cannot be read or are inconsistent. The saved copy does not reflect an unfinished compaction. The result may
// therefore list obsolete records that such a compaction has already erased.
[[nodiscard]] LoadedIndexes load_indexes(Backend& backend);

// Checks that the in-memory indexes agree with `record`, one stored revision of a key. `meta` is the store's metadata
// at the time when the record was read. Returns a description of the mismatch, or null if there is none. Records up to
// the revision `history_start` may be missing from the index, because a compaction may have dropped them.
[[nodiscard]] const char* check_indexed(const StoreIndexes& indexes, Revision history_start, const StoreMeta& meta,
                                        RecordId id, const RecordView& record);

}  // namespace whitewater::kv
