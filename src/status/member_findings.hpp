// What `whitewater doctor` says about the set of members: how many there are, which are being replaced, and which hold
// another history. Pure, any thread; the facts come with DoctorInput.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

// Returns true if `peer` is unreachable, and a reachable member has taken over its name or its address.
[[nodiscard]] bool is_being_replaced(const DoctorInput& input, const DoctorInput::Peer& peer);
// Returns the names of the peers that are expected to stay in the cluster; this member's own name is not included. An
// unreachable peer is left out if another member replaces it, or if a scale-in has removed it.
[[nodiscard]] std::vector<std::string> lasting_peer_names(const DoctorInput& input);
// The number of members that the cluster is meant to have: a member and its replacement count once. Zero without a cluster.
[[nodiscard]] std::size_t lasting_members(const DoctorInput& input);

// Warns if the cluster is configured for several members, but the loss of one voter would cost it the majority.
void add_too_few_voters(const DoctorInput& input, std::vector<Finding>& findings);
// A problem if the log moves on faster than a member can receive its snapshot and follow.
void add_outrun_members(const DoctorInput& input, std::vector<Finding>& findings);
// A problem if some members hold another history than this one.
[[nodiscard]] std::optional<Finding> judge_histories(const DoctorInput& input);

}  // namespace whitewater::status
