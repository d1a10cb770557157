// Reads etcd's write-ahead log far enough to tell whether its database holds every write. Pure.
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
};

// `folder` is member/wal. Refuses a log that is damaged or torn: base::FatalError (corrupt).
[[nodiscard]] WalSummary read_wal(const InputFolder& folder);

}  // namespace whitewater::backup
