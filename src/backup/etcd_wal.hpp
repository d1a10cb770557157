// Reads etcd's write-ahead log far enough to tell whether its database holds every write, and looks for keys
// of the v2 API there and in the snapshots that replace the log's beginning. Pure.
//
// A frame: little-endian u64 (low 56 bits: length; the next 3: padding), then a record: type, running CRC-32C, data.
// Types: 1 the ids (member, cluster), 2 an entry (type, term, index, request), 4 the CRC that the file begins with,
// 5 a snapshot (index).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/input.hpp"

namespace whitewater::backup {

struct WalSummary {
  std::uint64_t member = 0;
  std::vector<std::string> founders;  // in JSON, if the log still begins with them
  std::uint64_t last_index = 0;
  std::uint64_t last_term = 0;
  std::uint64_t snapshot_index = 0;
  std::uint64_t last_write_index = 0;  // of an entry that may change keys, leases, users or members
  bool writes_v2_keys = false;         // a client has used the v2 API, whose keys are not in the database
};

// `folder` is member/wal. Refuses a log that is damaged or torn: base::FatalError (corrupt).
[[nodiscard]] WalSummary read_wal(const InputFolder& folder);

// Whether the newest snapshot of the v2 store holds a client's key. `folder` is member/snap.
[[nodiscard]] bool holds_v2_keys(const InputFolder& folder);

}  // namespace whitewater::backup
