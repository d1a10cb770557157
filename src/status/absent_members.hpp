// The findings of `whitewater doctor` about members that are absent on purpose, because they were scaled in, or were
// stopped and not started again. A member that merely does not respond does not count as absent on purpose. The
// functions read only their DoctorInput, do no I/O, and may run on any thread.
#pragma once

#include <optional>
#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

// How long a member must be missing from discovery before it counts as scaled in. A pod that is being replaced has no
// address for some seconds, or longer on a slow volume. A DNS cache may then hide the new address for up to 30 s more.
inline constexpr std::int64_t absent_ms_min = 60'000;

// The last-resort advice that `whitewater doctor` appends whenever it reports that the cluster has lost its majority.
inline constexpr const char* lost_volumes_step =
    "Only if the volumes of a majority are gone for good: run `whitewater force-new-cluster` beside the member with "
    "the highest commit index (`whitewater members`), or start its `etcd` with --force-new-cluster. That member goes "
    "on alone with its data, and its last writes may be missing. The runbook WhitewaterInsufficientMembers has the "
    "steps";

struct AbsentMembers {
  std::optional<Finding> finding;
  std::vector<const DoctorInput::Peer*> members;  // The absent members that `finding` is about.
  // True if the absence of the members in `members` has cost the cluster its majority, and so its leader.
  bool explains_no_leader = false;
};
[[nodiscard]] AbsentMembers judge_absent_members(const DoctorInput& input);

}  // namespace whitewater::status
