// Reads enough of etcd's write-ahead log to determine whether etcd's database holds every write. It also looks for keys
// of the v2 API, both in the log and in the snapshots that replace the log's beginning. It does I/O only through
// InputFolder.
//
// Each frame is a little-endian u64 followed by a record. The low 56 bits of the u64 are the record's length, and the
// next 3 bits are the length of its padding. A record has a type, a running CRC-32C and data. Type 1 holds the member
// and cluster ids, 2 an entry (type, term, index, request), 4 the CRC that the file begins with, and 5 a snapshot
// (index).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/input.hpp"

namespace whitewater::backup {

struct WalSummary {
  std::uint64_t member = 0;
  // The initial members in etcd's JSON format, if the log still begins with the entries that add them.
  std::vector<std::string> founders;
  std::uint64_t last_index = 0;
  std::uint64_t last_term = 0;
  std::uint64_t snapshot_index = 0;
  // The index of the last entry that may change keys, leases, users or members.
  std::uint64_t last_write_index = 0;
  // Whether a client has written through the v2 API, whose keys are not stored in the database.
  bool writes_v2_keys = false;
};

// Reads and summarizes the WAL in `folder`, which is etcd's member/wal. Throws base::FatalError (corrupt) if the log is
// damaged or torn.
[[nodiscard]] WalSummary read_wal(const InputFolder& folder);

// Returns whether the newest snapshot of etcd's v2 store contains a client's key. `folder` is etcd's member/snap.
[[nodiscard]] bool holds_v2_keys(const InputFolder& folder);

}  // namespace whitewater::backup
