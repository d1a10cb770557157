// FileText is the result of reading a file: its content, or a description of the error.
#pragma once

#include <string>

namespace whitewater::base {

struct FileText {
  std::string text;
  std::string problem;  // A description of the error, or an empty string if the read succeeded.
  bool operator==(const FileText&) const = default;
};

}  // namespace whitewater::base
