#include "standby/source_copies.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace whitewater::standby {

// Compares the revisions and HashKV results of the members of the standby's source cluster, and adds any differences to
// `audit`. Two members' hashes are comparable only if both run the same etcd release and have compacted to the same
// revision. Returns false if no difference was found but some hashes could not be compared.
bool compare_copies(kv::Revision revision, std::span<const SourceCopy> copies, Audit& audit) {
  constexpr const char* step = "Replace the wrong member there, and then start a new standby";
  const auto release_of = [](const SourceCopy& copy) { return copy.version.substr(0, copy.version.rfind('.')); };
  bool are_compared = true;
  for (const SourceCopy& copy : copies) {
    const SourceCopy& first = copies.front();
    if (copy.revision < revision) {
      audit.differences.push_back(
          fmt::format("the source's members differ: {} is at revision {}, after another was at {}. {}", copy.name,
                      copy.revision, revision, step));
    } else if (!copy.hash || !first.hash || copy.hash->compacted != first.hash->compacted ||
               release_of(copy) != release_of(first)) {
      are_compared = false;
    } else if (copy.hash->value != first.hash->value) {
      audit.differences.push_back(
          fmt::format("the source's members differ: {} and {} have other keys at revision {}. {}", first.name,
                      copy.name, revision, step));
    }
  }
  return are_compared || !audit.differences.empty();
}

}  // namespace whitewater::standby
