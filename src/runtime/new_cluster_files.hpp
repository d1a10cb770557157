// `whitewater force-new-cluster` communicates with the running member through two files in its data directory. Anyone
// who can write to that directory can make the request, and nobody can make it over the network. A network login would
// be impossible anyway without a majority.
#pragma once

#include <cstddef>

namespace whitewater::runtime {

// `whitewater force-new-cluster` creates this file to ask the running member to become a single-member cluster, and the
// member removes it. The file is empty, because the member may run as another user and lack permission to read it.
inline constexpr const char* new_cluster_request_name = "force-new-cluster.request";
// The response file, which the member writes. It contains either `new_cluster_done` followed by a report, or the reason
// for a refusal.
inline constexpr const char* new_cluster_answer_name = "force-new-cluster.answer";
inline constexpr const char* new_cluster_done = "done: ";
inline constexpr std::size_t new_cluster_answer_bytes_max = 2048;
// A marker file that the member keeps for as long as the force_new_cluster option stays set, so that the option takes
// effect only once.
inline constexpr const char* forced_name = "forced";

}  // namespace whitewater::runtime
