// The versions that this server reports to its clients. etcd's clients enable features based on the emulated etcd
// version and parse it as integers, so it contains only digits and dots. Whitewater's own version has a separate JSON
// key, which those clients ignore.
#pragma once

#include <string>
#include <string_view>

#include "api/http_answer.hpp"

namespace whitewater::api {

inline constexpr std::string_view emulated_etcd_version = "3.6.17";
inline constexpr std::string_view emulated_cluster_version = "3.6.0";
inline constexpr std::string_view emulated_storage_version = "3.6.0";

// Returns the versions as JSON:
// {"etcdserver":"3.6.17","etcdcluster":"3.6.0","storage":"3.6.0","whitewater":"<whitewater_version>"}
[[nodiscard]] std::string encode_version(std::string_view whitewater_version);
[[nodiscard]] HttpAnswer answer_version(std::string_view method, std::string_view whitewater_version);

}  // namespace whitewater::api
