#include "sim/quota_model.hpp"

namespace whitewater::sim {

void QuotaModel::apply(const kv::ChangeQuota& change) {
  if (change.is_removal) {
    quotas_.erase(change.quota.prefix);
  } else {
    quotas_[change.quota.prefix] = change.quota;
  }
}

bool QuotaModel::try_put(const std::string& key, std::size_t value_bytes) {
  const auto old = bytes_.find(key);
  const std::uint64_t bytes_before = old == bytes_.end() ? 0 : old->second;
  const std::uint64_t bytes_after = key.size() + value_bytes;
  for (const auto& [prefix, quota] : quotas_) {
    if (quota.is_warn_only || !key.starts_with(prefix)) continue;
    std::uint64_t keys = 1;
    std::uint64_t bytes = bytes_after;
    for (const auto& [other, size] : bytes_) {
      if (other == key || !other.starts_with(prefix)) continue;
      ++keys;
      bytes += size;
    }
    if (bytes_before == 0 && keys > quota.keys_max) return false;
    if (bytes_after > bytes_before && bytes > quota.bytes_max) return false;
  }
  bytes_[key] = bytes_after;
  return true;
}

}  // namespace whitewater::sim
