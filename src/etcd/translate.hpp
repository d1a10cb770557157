// Translates etcd's flags, environment and configuration file into the options of `whitewater serve`. This serves tools
// that start a program named `etcd`, such as kubeadm, systemd units and test suites. It does I/O only through the
// callbacks.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "etcd/members.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

struct ConfigFile {
  std::string text;
  std::string problem;  // Why the file could not be read, or empty if it was read.
};
using FileReader = std::function<ConfigFile(const std::string& path)>;
using DataReader = std::function<FoundData(const std::string& data_dir, const std::string& wal_dir)>;

// Translates etcd's settings into arguments for `whitewater`. `arguments` excludes the program's name. `read_file` is
// called only for --config-file.
[[nodiscard]] Translation translate(const std::vector<std::string>& arguments,
                                    const std::map<std::string, std::string>& environment,
                                    const FileReader& read_file = {}, const DataReader& read_data = {});

}  // namespace whitewater::etcd
