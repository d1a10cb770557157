#include "options/retention.hpp"

#include "base/number.hpp"
#include "options/value.hpp"

namespace whitewater::options {

std::optional<Retention> retention_of(const Options& options) {
  const std::string& text = options.auto_compaction_retention;
  if (text.empty()) return Retention{};
  const std::int64_t number = base::parse_number<std::int64_t>(text).value_or(-1);
  const bool is_number = number >= 0;
  if (options.auto_compaction_mode == CompactionMode::revision) {
    return is_number ? std::optional(Retention{.revisions = number}) : std::nullopt;
  }
  if (is_number && number > retention_hours_max) return std::nullopt;
  const std::optional<base::Duration> time = is_number ? base::seconds(3600) * number : parse_duration(text);
  const bool is_time = time && (*time == base::Duration{0} || *time >= base::milliseconds(1)) &&
                       *time <= base::seconds(3600) * retention_hours_max;
  return is_time ? std::optional(Retention{.time = *time}) : std::nullopt;
}

}  // namespace whitewater::options
