// Reports this executable's version, its commit and the formats that it supports. The values are constants, so any
// thread may call these functions. The build generates the first two functions (cmake/write_version.cmake), so a new
// commit recompiles nothing else. The etcd version that is reported to clients is in api/version.hpp.
#pragma once

#include <string>

namespace whitewater::runtime {

// Returns the version as MAJOR.MINOR.PATCH, which comes from CMakeLists.txt.
[[nodiscard]] const char* version_number();
// Returns the commit hash as 12 hexadecimal digits, followed by "-dirty" if a tracked file was modified. Returns
// "unknown" if the build could not determine the commit.
[[nodiscard]] const char* source_commit();
// Returns the output of `whitewater version`. Scripts rely on its first line, "whitewater MAJOR.MINOR.PATCH".
[[nodiscard]] std::string describe_version();

}  // namespace whitewater::runtime
