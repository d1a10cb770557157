// Checks whether all members of the source hold the same data. A standby copies from just one of them, and the source
// itself may not notice that this member differs. The code does no I/O.
#pragma once

#include <span>
#include <string>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

// The state of one member of the source. It is collected after a first linearizable read at every member.
struct SourceCopy {
  struct Hash {
    std::uint32_t value = 0;
    kv::Revision compacted = 0;
  };
  std::string name;
  std::string version{};
  kv::Revision revision = 0;   // The revision that a second linearizable read at this member returned.
  std::optional<Hash> hash{};  // The member's HashKV result at the highest revision that the first reads returned.
};

// Compares the source's members, and adds the differences to `audit`. `revision` is the revision at which they were
// hashed. Returns false if the hashes cannot be compared, in which case a retry may succeed.
[[nodiscard]] bool compare_copies(kv::Revision revision, std::span<const SourceCopy> copies, Audit& audit);

}  // namespace whitewater::standby
