// What the reading of a file has given. Pure.
#pragma once

#include <string>

namespace whitewater::base {

struct FileText {
  std::string text;
  std::string problem;  // empty: there was none
  bool operator==(const FileText&) const = default;
};

}  // namespace whitewater::base
