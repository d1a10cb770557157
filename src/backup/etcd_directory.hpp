// EtcdDirectory: the data directory of a real etcd, opened for an import. Only two kinds hold every write of their
// cluster: what `etcdutl snapshot restore` has made, and that of a cluster of one that was stopped cleanly. All others
// are refused with the way out: base::FatalError (data_directory). Changes nothing, and blocks the calling thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "backup/snapshot_file.hpp"

namespace whitewater::backup {

// Keeps etcd from opening its database for as long as it lives.
class EtcdDirectory {
 public:
  explicit EtcdDirectory(const std::string& data_dir);

  [[nodiscard]] const SnapshotFile& database() const { return *database_; }
  // The members of a restored directory, as in etcd's --initial-cluster: NAME=URL each. Empty for a stopped member.
  [[nodiscard]] const std::vector<std::string>& founders() const { return founders_; }
  // etcd keeps them outside its database, so no import takes them.
  [[nodiscard]] bool has_v2_keys() const { return has_v2_keys_; }

 private:
  std::unique_ptr<SnapshotFile> database_;
  std::vector<std::string> founders_;
  bool has_v2_keys_ = false;
};

// EtcdDirectory::founders() of etcd's folder, wherever that lies now.
[[nodiscard]] std::vector<std::string> founders_in(const std::string& folder);

// Keeps etcd from opening its database for as long as the result lives. Null if etcd runs, or the file does not open.
[[nodiscard]] std::unique_ptr<Input> lock_etcd_database(const std::string& data_dir);

// Another text after etcd has run on these files, or after they were replaced. Copying them does not change it.
[[nodiscard]] std::string fingerprint_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::backup
