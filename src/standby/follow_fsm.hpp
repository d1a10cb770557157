// A standby replicates its source cluster through one watch of all keys. FollowFsm turns the events of that watch into
// commands for the standby's Raft log, normally one entry for each revision. The watch starts at the last revision that
// the standby already has, and FollowFsm compares that revision's events with the store to detect diverged histories.
//
// The watch requests no fragments from the source, because etcd's fragmenting takes time quadratic in the number of
// events. SourceWatch splits the responses instead. A FollowFsm does no I/O, and lives as long as its watch.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "kv/command_codec.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

// Reports that the watch through which the standby replicates its source cluster has missed changes, or disagrees with
// the store. The standby must load a snapshot of the source to find out what it is missing.
struct Loss {
  std::string reason;
};
[[nodiscard]] Loss overtaken_by_compaction(kv::Revision compacted, kv::Revision reached);
// Builds the report that replication cannot continue after the revision `reached`, because the standby's store has
// rejected the next revision as inconsistent with its keys (the error contradicts_keys).
[[nodiscard]] Loss contradiction_after(kv::Revision reached);

class FollowFsm {
 public:
  // Requires that no earlier proposal is still waiting to be applied to the store. A revision that is larger than
  // `entry_bytes_max` is split over several log entries.
  explicit FollowFsm(const kv::Store& store, std::size_t entry_bytes_max = kv::ordinary_command_bytes_max - 64)
      : first_(store.current_revision()), last_(first_), entry_bytes_max_(entry_bytes_max) {}
  FollowFsm(const FollowFsm&) = delete;
  FollowFsm& operator=(const FollowFsm&) = delete;

  [[nodiscard]] kv::Revision watch_from() const { return first_; }
  [[nodiscard]] kv::Revision reached() const { return last_; }
  // Takes the events of one watch response, or of a part of one, and returns the commands to propose, in order. If
  // `is_fragment` is true, the next call may bring more events of the last revision.
  [[nodiscard]] boost::system::result<Commands, Loss> on_changes(const kv::Store& store,
                                                                 std::vector<kv::Change> changes, bool is_fragment);

 private:
  // The revision that is being received. More of its changes may still arrive.
  struct Open {
    kv::Revision revision = 0;
    // The key changes of this revision that have been received, but not yet turned into a command for the standby's
    // Raft log.
    std::vector<kv::Change> changes{};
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
  // The last revision of the source cluster that has been converted into commands for the standby's Raft log.
  kv::Revision last_;
  std::size_t entry_bytes_max_;
  std::optional<Open> open_;
  Commands commands_;  // The commands that the current call of on_changes() has produced.
  // The leases whose creation has been proposed but may not be applied yet. This map prevents a second proposal for the
  // same lease. Each value is the revision by which the store will contain the lease.
  std::map<kv::LeaseId, kv::Revision> announced_;
};

}  // namespace whitewater::standby
