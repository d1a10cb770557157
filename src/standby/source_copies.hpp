// Checks whether all members of the source cluster that a standby replicates hold the same data. The standby copies
// from just one of them, and the source cluster may not notice if that one differs from the rest. The code does no I/O.
#pragma once

#include <span>
#include <string>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

// The revision and hash of one member of the source cluster that a standby replicates. To compare the members, the
// standby does a linearizable read at each, and then hashes them all at the highest revision returned.
struct SourceCopy {
  struct Hash {
    std::uint32_t value = 0;
    kv::Revision compacted = 0;
  };
  std::string name;
  std::string version{};
  // The current revision of one member of the standby's source cluster, from a linearizable read. A value lower than
  // what another member reported earlier means that the member has lost writes.
  kv::Revision revision = 0;
  // The member's HashKV result, at a revision that is the same for all compared members.
  std::optional<Hash> hash{};
};

// Compares the members of the source cluster that a standby replicates, and adds the differences to `audit`. `revision`
// is the revision at which they were hashed. Returns false if the hashes cannot be compared, in which case a retry may
// succeed.
[[nodiscard]] bool compare_copies(kv::Revision revision, std::span<const SourceCopy> copies, Audit& audit);

}  // namespace whitewater::standby
