// The machine's files as RocksDB sees them, with one change: a quota that is used up (EDQUOT) is a disk without room.
// RocksDB waits for room only after ENOSPC, and gives up after every other error. Any thread; lives as long as the process.
#pragma once

#include <rocksdb/env.h>

namespace whitewater::kv {

[[nodiscard]] rocksdb::Env* quota_env();

}  // namespace whitewater::kv
