// A standby cluster replicates a source cluster, and tries to detect the clients that still use the source directly.
// The types in this file describe such clients for the operator. The code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace whitewater::standby {

// Before a standby takes over from the cluster that it replicates, it looks for clients that still use that cluster.
// Such a client counts as active for this long after it was last seen. Even an idle kube-apiserver writes every 10
// seconds.
inline constexpr base::Duration quiet_time = base::seconds(15);
inline constexpr std::size_t example_bytes_max = 120;

struct Finding {
  std::string text;
  std::vector<std::string> examples{};  // Examples that illustrate `text`. They may contain keys.
  // Until this time, the detected client is assumed to be still using the standby's source cluster. The time is
  // extended if the client is seen there again.
  base::Instant until{};

  // Adds an example, unless it is a duplicate or there are already three.
  void add_example(std::string example);
};

struct Findings {
  std::vector<Finding> clients;
  std::vector<Finding> caveats;
};

[[nodiscard]] std::vector<std::string> describe(const std::vector<Finding>& findings, bool names_keys);
[[nodiscard]] std::string key_example(std::string_view key);
// Formats a duration like "45 s", "12 min" or "3 h", rounded up.
[[nodiscard]] std::string describe_time(base::Duration time);

}  // namespace whitewater::standby
