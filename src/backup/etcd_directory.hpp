// EtcdDirectory opens the data directory of a real etcd for an import. Only two kinds of directory are sure to hold
// every write of their cluster: one that `etcdutl snapshot restore` has created, and that of a cleanly stopped
// single-member cluster. Any other directory causes base::FatalError (data_directory), with a message that explains
// what to do. The class modifies nothing, and blocks the calling thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "backup/snapshot_file.hpp"

namespace whitewater::backup {

// An etcd data directory that is open for an import. While this object exists, its file lock prevents etcd from opening
// the database.
class EtcdDirectory {
 public:
  explicit EtcdDirectory(const std::string& data_dir);

  [[nodiscard]] const SnapshotFile& database() const { return *database_; }
  // If `etcdutl snapshot restore` created this data directory, returns the members that were given in its
  // --initial-cluster, each as NAME=URL. Returns an empty list if etcd has ever run on the directory.
  [[nodiscard]] const std::vector<std::string>& founders() const { return founders_; }
  // Returns whether the directory holds keys of etcd's v2 API. etcd stores those keys outside its database, so they are
  // not imported.
  [[nodiscard]] bool has_v2_keys() const { return has_v2_keys_; }

 private:
  std::unique_ptr<SnapshotFile> database_;
  std::vector<std::string> founders_;
  bool has_v2_keys_ = false;
};

// Returns the same initial members as EtcdDirectory::founders(). `folder` is the current path of etcd's `member`
// folder, which may have been renamed.
[[nodiscard]] std::vector<std::string> founders_in(const std::string& folder);

// Locks etcd's database, so that etcd cannot open it while the result exists. Returns null if etcd is running or the
// file cannot be opened.
[[nodiscard]] std::unique_ptr<Input> lock_etcd_database(const std::string& data_dir);

// Returns a text that identifies the state of etcd's data. The text changes when etcd runs on the files or when they
// are replaced, but not when they are copied.
[[nodiscard]] std::string fingerprint_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::backup
