// Pure functions that compute majorities of votes and of match indexes, for simple and joint configurations (thesis
// §4.3). Learners never count.
#pragma once

#include <functional>
#include <map>

#include "core/types.hpp"

namespace whitewater::core {

enum class VoteResult : std::uint8_t { pending, won, lost };

// Maps each voter that has responded to whether it granted its vote.
using VoteMap = std::map<NodeId, bool>;
[[nodiscard]] VoteResult count_votes(const Configuration& configuration, const VoteMap& votes);

// Returns the largest index that a quorum holds, given each voter's durable match index (thesis §3.6.2). Returns zero
// if there are no voters.
[[nodiscard]] Index quorum_index(const Configuration& configuration, const std::function<Index(NodeId)>& match_index);

// Returns true if the voters for which `holds` returns true form a quorum. Returns false if there are no voters.
[[nodiscard]] bool is_quorum(const Configuration& configuration, const std::function<bool(NodeId)>& holds);

}  // namespace whitewater::core
