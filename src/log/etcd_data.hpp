// Recognizes the files of a real etcd in a data directory, so that no empty cluster takes that etcd's place. Reads names
// and times only, and changes nothing.
#pragma once

#include <string>

namespace whitewater::log {

// Holds the fingerprint of etcd's files at the time of their import.
inline constexpr const char* imported_name = "imported";

[[nodiscard]] bool holds_etcd_data(const std::string& data_dir);
[[nodiscard]] bool was_imported(const std::string& data_dir);
// The directory's member belongs to a cluster, or did.
[[nodiscard]] bool has_been_member(const std::string& data_dir);
// Why no member may start in this directory, with the way out; empty if one may. A member's own data opens beside etcd's
// files only if it was imported from them, or ran after etcd last wrote to them.
[[nodiscard]] std::string refusal_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::log
