// What a standby can tell of the clients that still use its source. Writers, Holders and Readers each add their part. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace whitewater::standby {

// A client counts for this long after it was last seen. An idle kube-apiserver writes every 10 s.
inline constexpr base::Duration quiet_time = base::seconds(15);
inline constexpr std::size_t example_bytes_max = 120;

struct Finding {
  std::string text;
  std::vector<std::string> examples{};  // they may name keys
  base::Instant until{};                // unless the client is seen again

  // Keeps the first few.
  void add_example(std::string example);
};

struct Findings {
  std::vector<Finding> clients;
  std::vector<Finding> caveats;
};

[[nodiscard]] std::vector<std::string> describe(const std::vector<Finding>& findings, bool names_keys);
[[nodiscard]] std::string key_example(std::string_view key);
// "45 s", "12 min", "3 h"; rounded up.
[[nodiscard]] std::string describe_time(base::Duration time);

}  // namespace whitewater::standby
