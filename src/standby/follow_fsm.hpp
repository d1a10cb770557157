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
  FollowFsm(const FollowFsm&) = delete;
  FollowFsm& operator=(const FollowFsm&) = delete;

  [[nodiscard]] kv::Revision watch_from() const { return first_; }
  [[nodiscard]] kv::Revision reached() const { return last_; }
  // The events of one response, or of a part of it. After a fragment, its last revision may go on. The commands are proposed in their order.
  [[nodiscard]] boost::system::result<Commands, Loss> on_changes(const kv::Store& store,
                                                                 std::vector<kv::Change> changes, bool is_fragment);

 private:
  // The changes of a revision that may go on.
  struct Open {
    kv::Revision revision = 0;
    std::vector<kv::Change> changes{};  // that are in no command yet
    std::size_t size_bytes = 0;
    bool has_puts = false;
    std::uint32_t loaded_count = 0;
    std::optional<RecordSteps> load{};
  };

  [[nodiscard]] bool is_repeat() const { return open_->revision == first_; }
  void add(const kv::Store& store, kv::Change change);
  void load_in_parts(const kv::Store& store);
  [[nodiscard]] std::optional<Loss> end_revision(const kv::Store& store);
  [[nodiscard]] bool has_same_changes(const kv::Store& store) const;
  void announce_leases(const kv::Store& store);

  kv::Revision first_;
  kv::Revision last_;  // that has become a command
  std::size_t entry_bytes_max_;
  std::optional<Open> open_;
  Commands commands_;                              // of the present call
  std::map<kv::LeaseId, kv::Revision> announced_;  // leases that are in the store once it has reached that revision
};

}  // namespace whitewater::standby
