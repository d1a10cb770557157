// RestoreTarget: a data directory that gets a restored store while no member runs on it. The directory has no identity
// afterwards, so its member begins as a fresh one, and founds a cluster with those that hold the same store. Blocks the
// calling thread. Throws base::FatalError.
//
// The file `restoring` exists until the store is whole. No member starts meanwhile, and the next restore begins anew.
#pragma once

#include <chrono>
#include <string>

#include "backup/restore.hpp"
#include "core/log_view.hpp"
#include "kv/rocksdb/backend.hpp"
#include "log/executor.hpp"

namespace whitewater::runtime {

// A restored store has applied the entry that founds its cluster. No log holds that entry, so a member that joins later
// gets a snapshot.
inline constexpr core::TermRun restored_end{core::Index(1), core::Term(1)};

// While a RestoreReceiver is busy: the time between two steps, and after which its volume counts as full.
inline constexpr auto restore_pause = std::chrono::milliseconds(2);
inline constexpr auto restore_stall_limit = std::chrono::seconds(30);

// For a store that is filled while nothing else needs the disk.
[[nodiscard]] kv::RocksdbOptions options_for_restore(std::string directory);

class RestoreTarget {
 public:
  // Makes the directory if it is missing, and locks it. Refuses one with the data of a member.
  explicit RestoreTarget(std::string data_dir);
  // Unless finish() was called, it removes all that was written.
  ~RestoreTarget();
  RestoreTarget(const RestoreTarget&) = delete;
  RestoreTarget& operator=(const RestoreTarget&) = delete;

  void write(const backup::Restore& restore);
  void finish();

 private:
  void remove_store() const;

  std::string data_dir_;
  bool was_there_;
  log::UniqueFd lock_;
  bool is_finished_ = false;
};

// A restore into this directory was interrupted.
[[nodiscard]] bool is_half_restored(const std::string& data_dir);

}  // namespace whitewater::runtime
