// Words in the remedy of a repair::Report that have a next step of their own in `doctor` and `check`. Reports travel between
// members of different versions, and have no field for these cases.
#pragma once

#include <string_view>

namespace whitewater::base {

inline constexpr std::string_view remedy_volume_full = "its volume is almost full";
inline constexpr std::string_view remedy_reads_again = "reading all data again, to see whether the error lasts";
inline constexpr std::string_view remedy_alone = "there is no other member to mend it from";
inline constexpr std::string_view remedy_needs_restart = "all data reads back whole, but its disk fails too often";
// The only remedy of a member that counts as whole: it serves on.
inline constexpr std::string_view remedy_log_file = "it makes that log file anew once its store holds the entries";

}  // namespace whitewater::base
