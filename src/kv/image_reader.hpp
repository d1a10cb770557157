// read_image() loads the saved copy of the key index (its image) into empty in-memory indexes. The function is safe on
// any input, and keeps only one block of the file in memory. It runs on the store's thread, and does I/O only through
// its ImageFile. It does not read the records that are newer than the image; index_loader.hpp adds those.
#pragma once

#include <string>
#include <vector>

#include "kv/image_file.hpp"
#include "kv/image_format.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

struct ReadImage {
  // The reason why the saved key index cannot be used, or null if it can. If it is set, the indexes passed to
  // read_image() may be partly filled.
  const char* doubt = nullptr;
  ImagePoint point;
  // The ids of the records that are not keys, such as leases, users and roles. The store may have erased some of them
  // since the key index was saved.
  std::vector<RecordId> table_records;
  // A sample of keys from across the saved key index, to be checked against the store's records.
  std::vector<std::string> samples;
};

// Loads the saved copy of the key index from `file` into `indexes`. The copy is rejected unless it is consistent with
// `meta`, the store's current metadata.
[[nodiscard]] ReadImage read_image(ImageFile& file, const StoreMeta& meta, const StoreIndexes& indexes);

}  // namespace whitewater::kv
