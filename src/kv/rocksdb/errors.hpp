// What becomes of a status of RocksDB that is not ok: tried again, taken for damage that a repair may mend, or the end
// of the process with one line. Functions without state; any thread. Does not note failures of background work
// (rocksdb/listener.hpp).
#pragma once

#include <rocksdb/status.h>

#include <stdexcept>
#include <string>

namespace whitewater::kv {

[[noreturn]] void refuse_damaged(const std::string& what);

[[noreturn]] void fail(const std::string& doing, const rocksdb::Status& status);

// Whether the disk has no room now. RocksDB answers Incomplete to a write that would have to wait, for example for a
// compaction that lacks room.
[[nodiscard]] bool is_to_be_tried_again(const rocksdb::Status& status);

// The files do not make up a whole store. Becomes a FatalError where no repair helps.
struct Damage : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws Damage; or a FatalError when the disk cannot be read, which says nothing about the store.
[[noreturn]] void tell_damage(const rocksdb::Status& status);

}  // namespace whitewater::kv
