// UnreadPair: a pair that the store has found and not read, because the read may have to wait for the disk. Any thread may
// read it and destroy it. While it lives no compaction erases its record, and the Store is_held().
#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "kv/backend.hpp"

namespace whitewater::kv {

struct UnreadPair {
  // Nothing: the store was closed. Throws base::FatalError when the record cannot be read.
  [[nodiscard]] std::optional<KeyValue> read() const {
    std::optional<KeyValue> pair;
    (void)records->read({&record, 1}, Caching::fill, [this, &pair](std::size_t, std::string_view bytes) {
      pair = to_key_value(record, decode_own_record(bytes));
    });
    return pair;
  }

  RecordId record;
  std::size_t memory_bytes = 0;  // once it is read, by the index's estimate
  std::shared_ptr<const RecordSource> records{};
};

}  // namespace whitewater::kv
