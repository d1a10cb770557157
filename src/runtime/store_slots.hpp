// StoreSlots tracks which subdirectory of the data directory holds the store. A snapshot is installed into a new
// directory next to the old one. Writing the new directory's name to the file `store.current` commits the switch, and
// the old store is the valid one until that file is durable.
//
// After the switch, the Raft log is reset so that it continues after the snapshot. A crash between these two steps
// leaves the store ahead of the log. A log that has lost entries looks the same. To tell the two cases apart,
// `store.current` also holds the snapshot's last index and term.
//
// If `store.current` is lost or damaged and only one directory contains files, that directory is the store. This is
// safe because a replaced directory is removed only after the switch is durable.
//
// The server owns the StoreSlots. Its functions block only during a switch, for one or two syncs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/log_view.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {

class StoreSlots {
 public:
  // Reads the file `store.current`, which names the active store's directory, and removes the directories of all other
  // stores. Throws FatalError with the exit code `disk` or `newer_format`.
  explicit StoreSlots(std::string data_dir);

  [[nodiscard]] std::string active() const;
  // Returns the last index and term of the snapshot from which the active store was installed, or nullopt if none is
  // recorded.
  [[nodiscard]] std::optional<core::TermRun> installed() const { return installed_; }

  // Returns a message to log if `store.current`, the file that names the store's directory, was lost or damaged but the
  // store was still found. Otherwise returns an empty string.
  [[nodiscard]] const std::string& repaired() const { return repaired_; }

  // Returns an error message if it is unknown which directory holds the store, and otherwise an empty string. After
  // this error nothing is removed, and the caller must not open active().
  [[nodiscard]] const std::string& damage() const { return damage_; }
  // Returns true if any subdirectory of `data_dir` contains the files of a store.
  [[nodiscard]] static bool holds_store(const std::string& data_dir);
  // Returns the name and expected content of the file `store.current`, so that the scrub can verify it. The list is
  // empty if that file was never written.
  [[nodiscard]] std::vector<SmallFile> files() const;

  // Returns the path for a new store's directory, which does not exist yet.
  [[nodiscard]] std::string fresh();
  // Durably makes `folder` the active store. `folder` must come from fresh(), and `end` is the last entry that its
  // store includes.
  void activate(const std::string& folder, core::TermRun end);
  // Removes a store directory that fresh() returned or that activate() replaced. If that fails, the next start removes
  // it.
  static void remove(const std::string& folder);

 private:
  void read_record();
  void do_without_record(const std::string& problem);
  void remove_unused() const;

  std::string data_dir_;
  std::string name_;  // The name of the active store's directory.
  std::optional<core::TermRun> installed_;
  std::uint64_t next_ = 1;
  std::string repaired_;
  std::string damage_;
};

}  // namespace whitewater::runtime
