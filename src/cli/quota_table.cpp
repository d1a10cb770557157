#include "cli/quota_table.hpp"

#include <fmt/format.h>

#include <cmath>

#include "base/utf8.hpp"
#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

const char* state_of(const kv::QuotaUse& use) {
  if (use.is_reached()) return use.quota.is_warn_only ? "reached; only warns" : "reached; refuses what adds";
  if (use.is_near()) return use.quota.is_warn_only ? "near; only warns" : "near";
  return use.quota.is_warn_only ? "ok; only warns" : "ok";
}

}  // namespace

Table quota_table(const std::vector<kv::QuotaUse>& quotas) {
  std::vector<Words> rows;
  for (const kv::QuotaUse& use : quotas) {
    const kv::Quota& quota = use.quota;
    std::string keys = std::to_string(use.used.keys);
    if (quota.keys_max != kv::Quota::no_limit) keys += " of " + std::to_string(quota.keys_max);
    std::string bytes = describe_bytes(static_cast<std::uint64_t>(use.used.bytes));
    if (quota.bytes_max != kv::Quota::no_limit) bytes += " of " + describe_bytes(quota.bytes_max);
    rows.push_back({base::key_text(quota.prefix), keys, bytes, fmt::format("{:.0f} %", std::floor(100 * use.ratio())),
                    std::to_string(use.refusals), state_of(use)});
  }
  return {{"QUOTA", "KEYS", "BYTES", "USED", "REFUSED", "STATE"}, std::move(rows), {"STATE", "BYTES", "KEYS"}};
}

std::string format_quotas(Output output, const std::vector<kv::QuotaUse>& quotas) {
  const Table table = quota_table(quotas);
  return format_rows(output, table.header, table.rows);
}

}  // namespace whitewater::cli
