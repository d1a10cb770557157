// The one wording of the advice to empty a disk. A member that cannot use its disk does not know what the others hold,
// and they may say the same about theirs. So the check comes first. test/tools/test_advice.py finds other wordings.
#pragma once

namespace whitewater::base {

inline constexpr const char* replace_disk_advice =
    "Keep this disk until `whitewater members` at another member shows a ready majority without this one. Only then "
    "empty it (both, where the log has its own): the member joins again as a new one. Without that majority it may "
    "hold the last copy: see the runbook WhitewaterInsufficientMembers";

}  // namespace whitewater::base
