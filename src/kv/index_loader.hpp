// Builds what a store keeps in memory from its backend: from the image of the index and the newer records, or on any doubt
// from all records. The store's thread, while it opens. It waits for the disk.
#pragma once

#include <optional>
#include <string>

#include "kv/backend.hpp"
#include "kv/image_format.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

// How the indexes came to be.
struct StoreOpening {
  std::optional<ImagePoint> image;  // that they began with
  std::string doubt;                // why an image was not used; it is removed. Empty: there was none, or it was used
  std::uint64_t records = 0;        // that were read, and their size
  std::uint64_t record_bytes = 0;
};

struct LoadedIndexes {
  StoreIndexes indexes;
  StoreOpening opening;
};

// Throws StoreDamage when records cannot be read or make no sense. Beside an unfinished compaction, indexes from an image
// may name obsolete records that the backend has erased already.
[[nodiscard]] LoadedIndexes load_indexes(Backend& backend);

// What is wrong with the indexes if the backend has held this record of a key while its meta record was `meta`; null:
// nothing. A compaction may have had the index forget records up to `history_start`.
[[nodiscard]] const char* check_indexed(const StoreIndexes& indexes, Revision history_start, const StoreMeta& meta,
                                        RecordId id, const RecordView& record);

}  // namespace whitewater::kv
