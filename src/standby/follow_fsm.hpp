// FollowFsm: turns one watch of all the source's keys into commands: one entry for each revision. The watch begins at the
// store's own revision, so that the source must show the same change there. Pure; lives as long as its watch.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "kv/command_codec.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

// The watch cannot be trusted any more, and only a snapshot tells what is missing.
struct Loss {
  std::string reason;
};
[[nodiscard]] Loss overtaken_by_compaction(kv::Revision compacted, kv::Revision reached);
// The store has refused the next revision with contradicts_keys.
[[nodiscard]] Loss contradiction_after(kv::Revision reached);

class FollowFsm {
 public:
  // Nothing that was proposed before is still on its way to the store. A revision over `entry_bytes_max` is loaded in parts.
  explicit FollowFsm(const kv::Store& store, std::size_t entry_bytes_max = kv::ordinary_command_bytes_max - 64)
      : first_(store.current_revision()), last_(first_), entry_bytes_max_(entry_bytes_max) {}

  [[nodiscard]] kv::Revision watch_from() const { return first_; }
  [[nodiscard]] kv::Revision reached() const { return last_; }
  // The events of one response. After a fragment, its last revision may go on. The commands are proposed in their order.
  [[nodiscard]] boost::system::result<Commands, Loss> on_changes(const kv::Store& store,
                                                                 std::vector<kv::Change> changes, bool is_fragment);

 private:
  [[nodiscard]] std::optional<Loss> end_revision(const kv::Store& store, Commands& commands);
  [[nodiscard]] bool has_same_changes(const kv::Store& store, const std::vector<kv::Change>& changes) const;
  void announce_leases(const kv::Store& store, const kv::MirrorRevision& revision, Commands& commands);

  kv::Revision first_;
  kv::Revision last_;  // that has become a command
  std::size_t entry_bytes_max_;
  std::vector<kv::Change> open_;                   // of a revision that may go on
  std::map<kv::LeaseId, kv::Revision> announced_;  // leases that are in the store once it has reached that revision
};

}  // namespace whitewater::standby
