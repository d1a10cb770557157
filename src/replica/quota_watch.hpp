// QuotaWatch: a line in the log when a prefix comes near its quota, reaches it, and has room again. Pure; owned by the
// MemberFsm.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/log_line.hpp"

namespace whitewater::kv {
class QuotaTable;
}  // namespace whitewater::kv

namespace whitewater::replica {

class QuotaWatch {
 public:
  // Appends a line for each change since the last look.
  void look(const kv::QuotaTable& quotas, std::vector<base::LogLine>& lines);

 private:
  enum class Fill : std::uint8_t { roomy, near, reached };

  std::map<std::string, Fill> told_;  // by prefix
};

}  // namespace whitewater::replica
