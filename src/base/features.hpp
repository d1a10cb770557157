// The table of the features that change what a cluster writes (docs/decisions/0012). The first use of one raises the
// cluster's level, once every member knows it. A member of an earlier version must never skip such a command, so each level
// has its own command format, entry type and peer protocol. A new feature needs an enumerator and its row. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace whitewater::base {

enum class Feature : std::uint8_t { leases, users, large_entries, quotas, standby };

struct FeatureRow {
  std::uint16_t level;
  std::uint8_t command_format;
  std::uint8_t entry_type;
  std::uint16_t protocol;
  std::string_view refusal;  // while a member lacks it
};

// In the order of Feature, which is that of the levels.
inline constexpr auto features = std::to_array<FeatureRow>({
    {1, 2, 4, 3, "etcdserver: leases can be used once every member knows them"},
    {1, 2, 4, 3, "etcdserver: users and roles can be used once every member knows them"},
    {2, 4, 5, 4, "etcdserver: a request over 2 MiB needs a --max-request-bytes that allows it on every member"},
    {3, 5, 6, 7, "the first quota can be set once every member has said that it runs version 1.3.0 or later"},
    {4, 6, 7, 8,
     "a cluster can be a standby, or be fenced by one, once every member has said that it runs version 1.4.0 or later"},
});
// What every version knows.
inline constexpr FeatureRow no_feature{0, 1, 3, 1, {}};

[[nodiscard]] constexpr const FeatureRow& row_of(Feature feature) {
  return features.at(static_cast<std::size_t>(feature));
}

// The row that has `value` in this column, or no_feature.
template <class Number>
[[nodiscard]] constexpr const FeatureRow& feature_with(Number FeatureRow::* column, unsigned value) {
  for (const FeatureRow& row : features) {
    if (row.*column == value) return row;
  }
  return no_feature;
}

}  // namespace whitewater::base
