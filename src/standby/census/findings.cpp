#include "standby/census/findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/utf8.hpp"

namespace whitewater::standby {

void Finding::add_example(std::string example) {
  constexpr std::size_t examples_max = 3;
  if (examples.size() < examples_max && std::ranges::count(examples, example) == 0)
    examples.push_back(std::move(example));
}

std::vector<std::string> describe(const std::vector<Finding>& findings, bool names_keys) {
  std::vector<std::string> texts;
  texts.reserve(findings.size());
  for (const Finding& one : findings) {
    texts.push_back(names_keys && !one.examples.empty()
                        ? fmt::format("{} ({})", one.text, fmt::join(one.examples, ", "))
                        : one.text);
  }
  return texts;
}

std::string key_example(std::string_view key) { return '"' + base::key_text(key.substr(0, example_bytes_max)) + '"'; }

std::string describe_time(base::Duration time) {
  const std::int64_t seconds = std::max<std::int64_t>(std::chrono::ceil<std::chrono::seconds>(time).count(), 0);
  if (seconds <= 180) return fmt::format("{} s", seconds);
  const std::int64_t minutes = (seconds + 59) / 60;
  return minutes <= 180 ? fmt::format("{} min", minutes) : fmt::format("{} h", (minutes + 59) / 60);
}

}  // namespace whitewater::standby
