// How `whitewater force-new-cluster` asks the running member: by two files in its data directory. Whoever may write
// there may ask, and nobody over the network. No login is possible without a majority anyway.
#pragma once

#include <cstddef>

namespace whitewater::runtime {

// Made by the command, and empty: the member may run as another user. The member removes it.
inline constexpr const char* new_cluster_request_name = "force-new-cluster.request";
// Written by the member: its report behind `new_cluster_done`, or why it refuses.
inline constexpr const char* new_cluster_answer_name = "force-new-cluster.answer";
inline constexpr const char* new_cluster_done = "done: ";
inline constexpr std::size_t new_cluster_answer_bytes_max = 2048;
// The member's own note. Exists while the option force_new_cluster stays set, so that it takes effect once.
inline constexpr const char* forced_name = "forced";

}  // namespace whitewater::runtime
