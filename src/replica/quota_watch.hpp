// QuotaWatch produces a log line when a key prefix approaches its quota, reaches it, or has room again. MemberFsm owns
// it, and it does no I/O.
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
  // Appends a log line to `lines` for each key prefix that, since the last call, has come close to its quota, has
  // reached it, or has room again.
  void look(const kv::QuotaTable& quotas, std::vector<base::LogLine>& lines);

 private:
  enum class Fill : std::uint8_t { roomy, near, reached };

  std::map<std::string, Fill> told_;  // For each key prefix, how close to its quota it was when that was last logged.
};

}  // namespace whitewater::replica
