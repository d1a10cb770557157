// EtcdDirectory: the data directory of a real etcd, opened for an import. Only two kinds hold every write of their
// cluster: what `etcdutl snapshot restore` has made, and that of a cluster of one that was stopped cleanly. All others
// are refused with the way out: base::FatalError (data_directory). Changes nothing, and blocks the calling thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "backup/snapshot_file.hpp"

namespace whitewater::backup {

class EtcdDirectory {
 public:
  explicit EtcdDirectory(const std::string& data_dir);

  [[nodiscard]] const SnapshotFile& database() const { return *database_; }
  // The members of a restored directory, as in etcd's --initial-cluster: NAME=URL each. Empty for a stopped member.
  [[nodiscard]] const std::vector<std::string>& founders() const { return founders_; }

 private:
  std::unique_ptr<SnapshotFile> database_;
  std::vector<std::string> founders_;
};

// Another text after etcd has run on these files, or after they were replaced. Copying them does not change it.
[[nodiscard]] std::string fingerprint_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::backup
