// This file holds the only permitted wording of the advice to wipe a member's disk; test/tools/test_advice.py detects
// other wordings. The advice tells the operator to check for a healthy majority first. Several members may be printing
// it at the same time, and wiping all their disks could destroy the last copy of the data.
#pragma once

namespace whitewater::base {

inline constexpr const char* replace_disk_advice =
    "Keep this disk until `whitewater members` at another member shows a ready majority without this one. Only then "
    "empty it (both, where the log has its own): the member joins again as a new one. Without that majority it may "
    "hold the last copy: see the runbook WhitewaterInsufficientMembers";

}  // namespace whitewater::base
