// This table lists the features that change what a cluster writes (docs/decisions/0012). Each feature has a level, a
// number that a member's version must support. The first use of a feature raises the cluster's level, which is allowed
// only once every member supports the new level.
//
// Each level has its own command format, entry type and peer protocol version. An older member therefore rejects data
// of a newer level instead of silently skipping its commands.
//
// To add a feature, add an enumerator and its row.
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
  std::string_view refusal;  // The error message that clients get while some member does not support the feature.
};

// One row per Feature, in the order of the enum, which is also the order of the feature levels.
inline constexpr auto features = std::to_array<FeatureRow>({
    {1, 2, 4, 3, "etcdserver: leases can be used once every member knows them"},
    {1, 2, 4, 3, "etcdserver: users and roles can be used once every member knows them"},
    {2, 4, 5, 4, "etcdserver: a request over 2 MiB needs a --max-request-bytes that allows it on every member"},
    {3, 5, 6, 7, "the first quota can be set once every member has said that it runs version 1.3.0 or later"},
    {4, 6, 7, 8,
     "a cluster can be a standby, or be fenced by one, once every member has said that it runs version 1.4.0 or later"},
});
// The row for feature level 0, which every version supports.
inline constexpr FeatureRow no_feature{0, 1, 3, 1, {}};

[[nodiscard]] constexpr const FeatureRow& row_of(Feature feature) {
  return features.at(static_cast<std::size_t>(feature));
}

// Returns the first row of `features` whose `column` equals `value`, or no_feature if there is none.
template <class Number>
[[nodiscard]] constexpr const FeatureRow& feature_with(Number FeatureRow::* column, unsigned value) {
  for (const FeatureRow& row : features) {
    if (row.*column == value) return row;
  }
  return no_feature;
}

}  // namespace whitewater::base
