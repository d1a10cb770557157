// This file classifies RocksDB's error statuses. An error is either retryable, or means that the store is damaged
// (kv/damage.hpp), or terminates the process with a one-line message. The class Failures records what has failed in one
// store. Any thread may use all of this.
#pragma once

#include <rocksdb/status.h>

#include <atomic>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>

#include "kv/backend.hpp"

namespace whitewater::kv {

// Returns whether this errno from a read means that the disk or the file system has lost the data.
[[nodiscard]] bool is_lost_data(int error);
// Returns whether `status` reports a read that failed with an errno for which is_lost_data() is true.
[[nodiscard]] bool is_unreadable(const rocksdb::Status& status);
// Returns whether `status` means that the store is damaged: data is unreadable, a checksum is wrong, or a record, file
// or directory is missing.
[[nodiscard]] bool is_damage(const rocksdb::Status& status);

// Throws StoreDamage if `status` means that the store is damaged, and otherwise a FatalError with the code `disk`.
[[noreturn]] void fail(const std::string& doing, const rocksdb::Status& status);

// Returns whether the operation is retryable, because the disk is full or the write would have had to wait. RocksDB
// returns Incomplete for a write that would have to wait, for example for a compaction that lacks disk space.
[[nodiscard]] bool is_to_be_tried_again(const rocksdb::Status& status);

// Thrown when the files do not form an intact store. It is converted to StoreDamage if no local repair succeeds.
struct Damage : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws Damage for `status`. If `status` is an I/O error that does not indicate damage, it throws a FatalError
// instead.
[[noreturn]] void tell_damage(const rocksdb::Status& status);

class Failures {
 public:
  // Records that the store is damaged. Only the first report of damage is kept, and it takes precedence over every
  // other failure.
  void note_damage(const std::string& sentence, bool is_of_files = false);
  // Clears damage that a failed file read or checksum caused, and returns false if a failure remains. See
  // Backend::forget_damage().
  [[nodiscard]] bool forget_damage();
  // Records that RocksDB has stopped its background work because of `status`.
  void on_background_error(const rocksdb::Status& status);
  void on_recovered();
  // Returns the recorded failure, if any. It takes no lock as long as nothing has failed.
  [[nodiscard]] std::optional<BackendFailure> failure() const;

  // Records the damage that `sentence` describes, and throws StoreDamage.
  [[noreturn]] void fail_damaged(const std::string& sentence);
  // fail_read() and fail_write() throw like fail(), but first record the damage if `status` indicates any. If the store
  // is damaged, fail_write() always throws StoreDamage and stops all further writes.
  [[noreturn]] void fail_read(const std::string& doing, const rocksdb::Status& status);
  [[noreturn]] void fail_write(const std::string& doing, const rocksdb::Status& status);

  // Marks the store as damaged, and makes it refuse all further writes.
  void stop_writes();
  [[nodiscard]] bool are_writes_stopped() const { return are_writes_stopped_; }
  // Throws StoreDamage if writes have been stopped.
  void check_writable() const;

 private:
  mutable std::mutex mutex_;
  std::optional<BackendFailure> failure_;
  // True after RocksDB's background work has failed. RocksDB then accepts no writes.
  bool has_given_up_ = false;
  std::atomic<bool> has_failure_ = false;
  std::atomic<bool> are_writes_stopped_ = false;
};

}  // namespace whitewater::kv
