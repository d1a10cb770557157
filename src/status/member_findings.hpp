// The findings of `whitewater doctor` about the cluster's membership: how many members there are, which are being
// replaced, and whose logs have forked. The functions read only their DoctorInput, do no I/O, and may run on any
// thread.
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
// Returns the number of members that are expected to stay in the cluster, counting a member and its replacement once.
// Returns 0 if there is no cluster yet.
[[nodiscard]] std::size_t lasting_members(const DoctorInput& input);

// Warns if the cluster is configured for several members, but the loss of one voter would cost it the majority.
void add_too_few_voters(const DoctorInput& input, std::vector<Finding>& findings);
// Reports a problem for each member that cannot catch up, because the log advances faster than the member can receive
// and apply snapshots.
void add_outrun_members(const DoctorInput& input, std::vector<Finding>& findings);
// Returns a finding of severity `problem` if the log of any peer has forked from this member's, and nullopt otherwise.
[[nodiscard]] std::optional<Finding> judge_histories(const DoctorInput& input);

}  // namespace whitewater::status
