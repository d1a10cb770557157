// What a standby has found out about the clients that still use its source. Writers, Holders and Readers each
// contribute findings. The code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace whitewater::standby {

// How long a client of the source counts as active after it was last seen. Even an idle kube-apiserver writes every 10
// s.
inline constexpr base::Duration quiet_time = base::seconds(15);
inline constexpr std::size_t example_bytes_max = 120;

struct Finding {
  std::string text;
  std::vector<std::string> examples{};  // Examples that illustrate `text`. They may contain keys.
  base::Instant until{};                // When the finding lapses, unless the client is seen again.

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
