#include "backup/history.hpp"

#include "kv/quota_record.hpp"
#include "kv/standby_record.hpp"

namespace whitewater::backup {
namespace {

template <class Table, class Key, class Row>
void set_row(Table& table, const Key& key, const Row& row, bool is_removal) {
  if (is_removal) {
    table.erase(key);
  } else {
    table.insert_or_assign(key, row);
  }
}

}  // namespace

bool Tables::apply(std::string_view record, bool is_removal) {
  // Skip the standby state, because a restored cluster neither follows a source nor is fenced.
  if (kv::is_standby_record(record)) return true;
  if (kv::is_quota_record(record)) {
    const auto quota = kv::decode_quota(record);
    if (quota) set_row(quotas, quota->prefix, *quota, is_removal);
    return quota.has_value();
  }
  if (!kv::is_auth_record(record)) {
    const auto lease = kv::decode_lease(record);
    if (lease) set_row(leases, static_cast<std::uint64_t>(lease->id), *lease, is_removal);
    return lease.has_value();
  }
  const auto decoded = kv::decode_auth_record(record);
  if (!decoded) return false;
  if (const auto* user = std::get_if<kv::User>(&*decoded)) set_row(users, user->name, *user, is_removal);
  if (const auto* role = std::get_if<kv::Role>(&*decoded)) set_row(roles, role->name, *role, is_removal);
  if (const auto* settings = std::get_if<kv::AuthSettings>(&*decoded))
    auth = {settings->is_enabled, settings->revision, {}};
  return true;
}

}  // namespace whitewater::backup
