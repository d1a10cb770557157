// Whether the members of the source hold the same data. A standby copies one of them, and the source itself may not notice that
// this one differs. Pure.
#pragma once

#include <span>
#include <string>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

// Of one member, after a linearizable read at each.
struct SourceCopy {
  struct Hash {
    std::uint32_t value = 0;
    kv::Revision compacted = 0;
  };
  std::string name;
  std::string version{};
  kv::Revision revision = 0;   // of a second read
  std::optional<Hash> hash{};  // at the newest revision of the first reads
};

// `revision` is that newest one. False: the hashes cannot be compared, and another try may do better.
[[nodiscard]] bool compare_copies(kv::Revision revision, std::span<const SourceCopy> copies, Audit& audit);

}  // namespace whitewater::standby
