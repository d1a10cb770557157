// quota_env() returns RocksDB's default environment with one change: it reports an exceeded disk quota (EDQUOT) as a
// full disk. RocksDB waits for free space only after ENOSPC, and gives up after every other error. Any thread may use
// the environment, and it lives as long as the process.
#pragma once

#include <rocksdb/env.h>

namespace whitewater::kv {

[[nodiscard]] rocksdb::Env* quota_env();

}  // namespace whitewater::kv
