// Recognizes the files of a real etcd in a data directory, so that no empty cluster takes that etcd's place. Reads names
// and times only, and changes nothing.
#pragma once

#include <string>

namespace whitewater::log {

[[nodiscard]] bool holds_etcd_data(const std::string& data_dir);
// Why no member may start in this directory, with the way out; empty if one may. A member's own data opens beside etcd's
// files only if it ran after etcd last wrote to them.
[[nodiscard]] std::string refusal_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::log
