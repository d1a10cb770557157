// RestoreTarget writes a store from a backup into a data directory on which no member is running. Afterwards the
// directory has no member identity, so its member starts as a new one and bootstraps a cluster with the members that
// hold the same store. The methods block the calling thread and throw base::FatalError.
//
// The file `restoring` exists until the store is complete. While it exists, no member starts on the directory, and
// another restore starts from scratch.
#pragma once

#include <chrono>
#include <string>

#include "backup/restore.hpp"
#include "core/log_view.hpp"
#include "kv/rocksdb/backend.hpp"
#include "log/executor.hpp"

namespace whitewater::runtime {

// The index and term of the entry that bootstraps a restored cluster. A restored store counts as having applied it. No
// log contains this entry, so a member that joins later must get a snapshot.
inline constexpr core::TermRun restored_end{core::Index(1), core::Term(1)};

// While a RestoreReceiver is busy, it is polled every `restore_pause`. If it stays busy for `restore_stall_limit`, its
// volume is assumed to be full.
inline constexpr auto restore_pause = std::chrono::milliseconds(2);
inline constexpr auto restore_stall_limit = std::chrono::seconds(30);

// Returns the RocksDB options for filling a store during a restore. They allow a high background write rate, because
// nothing else needs the disk.
[[nodiscard]] kv::RocksdbOptions options_for_restore(std::string directory);

class RestoreTarget {
 public:
  // Creates the directory if it is missing, and locks it. Throws if the directory already holds a member's data.
  explicit RestoreTarget(std::string data_dir);
  // Removes everything that was written, unless finish() was called.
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

// Returns true if a restore into this directory was interrupted.
[[nodiscard]] bool is_half_restored(const std::string& data_dir);

}  // namespace whitewater::runtime
