// What `whitewater doctor` says about members that are absent on purpose: scaled in, or stopped and not started again.
// Silence alone is no sign of that. Pure, any thread; the facts come with DoctorInput.
#pragma once

#include <optional>
#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

// A pod that is replaced has no address for some seconds, or longer on a slow volume, and DNS remembers that for up to
// 30 s.
inline constexpr std::int64_t absent_ms_min = 60'000;

// The end of each next step for a lost majority.
inline constexpr const char* lost_volumes_step =
    "Only if the volumes of a majority are gone for good: run `whitewater force-new-cluster` beside the member with "
    "the highest commit index (`whitewater members`), or start its `etcd` with --force-new-cluster. That member goes "
    "on alone with its data, and its last writes may be missing. The runbook WhitewaterInsufficientMembers has the "
    "steps";

struct AbsentMembers {
  std::optional<Finding> finding;
  std::vector<const DoctorInput::Peer*> members;  // the members that the finding is about
  bool explains_no_leader = false;                // without them there is no majority
};
[[nodiscard]] AbsentMembers judge_absent_members(const DoctorInput& input);

}  // namespace whitewater::status
