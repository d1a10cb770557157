#include "etcd/corruption_checks.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

#include "base/text.hpp"
#include "etcd/values.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

// The default and the minimum of the option --scrub-interval-ms. A test checks both against the option itself.
constexpr std::uint64_t scrub_interval_ms_default = 86'400'000;
constexpr std::uint64_t scrub_interval_ms_min = 1'000;

// Returns `settings` with the equivalent flag set for each enabled corruption-check feature gate. Other gates only
// cause a warning.
Settings with_gates(Settings settings, Translation& out) {
  std::vector<std::string> others;
  for (const std::string& gate : options::split_list(settings.value_of("feature-gates", ""))) {
    const std::size_t mark = gate.find('=');
    const std::string_view name = base::trimmed(std::string_view(gate).substr(0, mark));
    const Flag* flag = name == "InitialCorruptCheck" ? find_flag("initial-corrupt-check")
                       : name == "CompactHashCheck"  ? find_flag("compact-hash-check-enabled")
                                                     : nullptr;
    Settings read;
    if (flag == nullptr || mark == std::string::npos ||
        !read.set(*flag, base::trimmed(gate.substr(mark + 1))).empty()) {
      others.push_back(gate);
    } else if (read.asks_for(*flag)) {
      settings.values[std::string(flag->name)] = "true";
    }
  }
  if (!others.empty()) out.warnings.push_back("--feature-gates: no effect here: " + options::join_list(others, ", "));
  return settings;
}

// Returns the check interval that `flag` requests, in milliseconds, or UINT64_MAX if it requests no check.
std::uint64_t interval_ms_of(const Settings& settings, const std::string& flag, Translation& out) {
  const std::string text = settings.value_of(flag, "0");
  const auto time = parse_go_duration(text);
  if (!time) out.warnings.push_back("--" + flag + ": " + text + " is no duration, such as 4h, and has no effect");
  if (!time || time->count() <= 0) return UINT64_MAX;
  const auto wanted_ms = static_cast<std::uint64_t>(*time / std::chrono::milliseconds(1));
  if (wanted_ms < scrub_interval_ms_min)
    out.warnings.push_back("--" + flag + ": " + text + " is raised to the least here, 1s");
  return std::max(wanted_ms, scrub_interval_ms_min);
}

}  // namespace

void add_corruption_checks(const Settings& settings, const std::map<std::string, std::string>& environment,
                           Translation& out) {
  const Settings gated = with_gates(settings, out);
  if (gated.is_on("initial-corrupt-check")) out.add("initial-check", "true");
  std::uint64_t wanted_ms = interval_ms_of(gated, "corrupt-check-time", out);
  if (gated.is_on("compact-hash-check-enabled"))
    wanted_ms = std::min(wanted_ms, interval_ms_of(gated, "compact-hash-check-time", out));
  const auto variable = environment.find("WHITEWATER_SCRUB_INTERVAL_MS");
  const auto stated_ms = variable == environment.end() ? std::nullopt : options::parse_milliseconds(variable->second);
  if (wanted_ms < stated_ms.value_or(scrub_interval_ms_default))
    out.add("scrub-interval-ms", std::to_string(wanted_ms));
}

}  // namespace whitewater::etcd
