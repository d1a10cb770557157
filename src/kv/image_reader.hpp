// Reads an image into empty indexes. It accepts any bytes, and holds one block in memory. It reads no record: index_loader.hpp
// adds what is newer than the image. The store's thread; pure but for its ImageFile.
#pragma once

#include <string>
#include <vector>

#include "kv/image_file.hpp"
#include "kv/image_format.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

struct ReadImage {
  const char* doubt = nullptr;  // why the image cannot be used; the indexes then hold some part of it
  ImagePoint point;
  std::vector<RecordId> table_records;  // of leases, users and roles; the store may have erased some since
  std::vector<std::string> samples;     // some keys, from all over the image
};

// `meta` is that of the store that the image has to fit.
[[nodiscard]] ReadImage read_image(ImageFile& file, const StoreMeta& meta, const StoreIndexes& indexes);

}  // namespace whitewater::kv
