#include "replica/quota_watch.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "kv/quota_table.hpp"

namespace whitewater::replica {
namespace {

// A prefix is reported as having room again below this share of its quota. The value is lower than the warning
// threshold, so that usage near a threshold does not flood the log.
constexpr double roomy_ratio = 0.7;

}  // namespace

void QuotaWatch::look(const kv::QuotaTable& quotas, std::vector<base::LogLine>& lines) {
  std::erase_if(told_, [&](const auto& one) { return quotas.find(one.first) == nullptr; });
  for (const kv::QuotaUse& use : quotas.all()) {
    Fill& told = told_[use.quota.prefix];
    Fill fill = use.ratio() < roomy_ratio ? Fill::roomy : told;
    if (use.is_near()) fill = std::max(fill, use.is_reached() ? Fill::reached : Fill::near);
    if (fill == std::exchange(told, fill)) continue;
    std::string message =
        fill == Fill::roomy ? "a prefix has room in its quota again" : "a prefix has used 80 % of its quota";
    if (fill == Fill::reached) {
      message = use.quota.is_warn_only ? "a prefix has reached its quota, which only warns"
                                       : "a prefix has reached its quota: writes that add to it are refused";
    }
    lines.push_back({fill == Fill::roomy ? base::LogLevel::info : base::LogLevel::warn,
                     "store",
                     std::move(message),
                     {{"prefix", base::key_text(use.quota.prefix)},
                      {"keys", static_cast<std::uint64_t>(use.used.keys)},
                      {"bytes", static_cast<std::uint64_t>(use.used.bytes)}}});
  }
}

}  // namespace whitewater::replica
