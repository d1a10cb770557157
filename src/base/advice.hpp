// This file holds the only permitted wording of the advice to wipe a member's disk; test/tools/test_advice.py detects
// other wordings. The advice starts with a check for a healthy majority. A member that cannot use its disk does not
// know what the other members hold, and they may be printing the same advice.
#pragma once

namespace whitewater::base {

inline constexpr const char* replace_disk_advice =
    "Keep this disk until `whitewater members` at another member shows a ready majority without this one. Only then "
    "empty it (both, where the log has its own): the member joins again as a new one. Without that majority it may "
    "hold the last copy: see the runbook WhitewaterInsufficientMembers";

}  // namespace whitewater::base
