// etcd's flags, environment and configuration file as the options of `whitewater serve`, for tools that start a program
// called `etcd`: kubeadm, systemd units, test suites. Pure.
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
  std::string problem;  // not empty: why it cannot be read
};
using FileReader = std::function<ConfigFile(const std::string& path)>;
using DataReader = std::function<FoundData(const std::string& data_dir, const std::string& wal_dir)>;

// `arguments`: without the program's name. `read_file` is called for --config-file alone.
[[nodiscard]] Translation translate(const std::vector<std::string>& arguments,
                                    const std::map<std::string, std::string>& environment,
                                    const FileReader& read_file = {}, const DataReader& read_data = {});

}  // namespace whitewater::etcd
