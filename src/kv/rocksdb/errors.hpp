// What becomes of a status of RocksDB that is not ok: it is tried again, it is damage (kv/damage.hpp), or it ends the
// process with one line. Failures remembers for one store what has failed. Any thread.
#pragma once

#include <rocksdb/status.h>

#include <atomic>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>

#include "kv/backend.hpp"

namespace whitewater::kv {

// Whether a read that ends with this errno has found damage: the disk or the file system has lost the data.
[[nodiscard]] bool is_lost_data(int error);
// A read has failed in this way.
[[nodiscard]] bool is_unreadable(const rocksdb::Status& status);
// That, or a wrong checksum, or a missing record, file or folder.
[[nodiscard]] bool is_damage(const rocksdb::Status& status);

// Throws StoreDamage, or else a FatalError (disk).
[[noreturn]] void fail(const std::string& doing, const rocksdb::Status& status);

// Whether the disk has no room now. RocksDB answers Incomplete to a write that would have to wait, for example for a
// compaction that lacks room.
[[nodiscard]] bool is_to_be_tried_again(const rocksdb::Status& status);

// The files do not make up a whole store. Becomes a StoreDamage where no local repair helps.
struct Damage : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws Damage; or a FatalError after an error of the system that says nothing about the store.
[[noreturn]] void tell_damage(const rocksdb::Status& status);

class Failures {
 public:
  // The first one stays, and hides every other failure.
  void note_damage(const std::string& sentence, bool is_of_files = false);
  // See Backend.
  [[nodiscard]] bool forget_damage();
  // RocksDB has given its background work up.
  void on_background_error(const rocksdb::Status& status);
  void on_recovered();
  // Without a lock while nothing has failed.
  [[nodiscard]] std::optional<BackendFailure> failure() const;

  // Notes it, and throws StoreDamage.
  [[noreturn]] void fail_damaged(const std::string& sentence);
  // These two are fail() that notes damage. Every write that fails on a damaged store throws StoreDamage, and stops it.
  [[noreturn]] void fail_read(const std::string& doing, const rocksdb::Status& status);
  [[noreturn]] void fail_write(const std::string& doing, const rocksdb::Status& status);

  // The store is damaged, and takes no write any more.
  void stop_writes();
  [[nodiscard]] bool are_writes_stopped() const { return are_writes_stopped_; }
  // Throws StoreDamage if they are.
  void check_writable() const;

 private:
  mutable std::mutex mutex_;
  std::optional<BackendFailure> failure_;
  bool has_given_up_ = false;  // RocksDB takes no write after a failure of its background work
  std::atomic<bool> has_failure_ = false;
  std::atomic<bool> are_writes_stopped_ = false;
};

}  // namespace whitewater::kv
