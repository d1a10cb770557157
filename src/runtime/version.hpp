// What this executable is: its version, its commit, and the formats that it knows. Constants, for any thread.
// The build generates the first two functions (cmake/write_version.cmake), so a new commit recompiles nothing else.
// The version of etcd that clients are told is in api/version.hpp.
#pragma once

#include <string>

namespace whitewater::runtime {

// MAJOR.MINOR.PATCH, from CMakeLists.txt.
[[nodiscard]] const char* version_number();
// 12 hexadecimal digits, with "-dirty" if a tracked file differed. "unknown" if the sources did not tell.
[[nodiscard]] const char* source_commit();
// What `whitewater version` prints. Scripts read its first line: "whitewater MAJOR.MINOR.PATCH".
[[nodiscard]] std::string describe_version();

}  // namespace whitewater::runtime
