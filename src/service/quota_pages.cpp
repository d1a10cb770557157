#include "service/quota_pages.hpp"

#include <utility>

#include "base/utf8.hpp"
#include "kv/command_codec.hpp"
#include "kv/quota_table.hpp"
#include "service/guard.hpp"
#include "status/quotas.hpp"

namespace whitewater::service {
namespace {

std::vector<base::LogField> audit_fields_of(const kv::Quota& quota) {
  const auto limit = [](std::uint64_t max) { return max == kv::Quota::no_limit ? std::string() : std::to_string(max); };
  return {{"prefix", base::key_text(quota.prefix)},
          {"keys", limit(quota.keys_max)},
          {"bytes", limit(quota.bytes_max)},
          {"warn_only", quota.is_warn_only ? "true" : ""}};
}

}  // namespace

std::vector<kv::QuotaUse> quotas_of(const kv::Store& store) {
  return {store.quotas().all().begin(), store.quotas().all().end()};
}

net::Awaitable<QuotaList> list_quotas(Host* host, Caller* caller) {
  if (auto refused = co_await host->guard().admit(caller, administrator("QuotaList", Reach::cluster))) {
    co_return std::move(*refused);
  }
  co_return quotas_of(host->replica()->store());
}

net::Awaitable<QuotaList> change_quota(Host* host, std::string body, Caller* caller) {
  if (auto refused = co_await host->guard().admit(caller, administrator("QuotaChange", Reach::cluster))) {
    co_return std::move(*refused);
  }
  const auto change = status::parse_quota_change(body);
  if (!change) co_return change.error();
  if (auto refused = host->guard().refusal_of(calls::write)) co_return std::move(*refused);
  if (host->replica()->store().level() < kv::level_quotas) {
    // The store's feature level does not support quotas yet, so there is no quota to remove. Fail without raising the
    // level, because a higher level prevents a rollback to an earlier version.
    if (change->is_removal) co_return api::to_status(kv::ErrorCode::quota_not_found);
    if (auto refused = co_await host->require(base::Feature::quotas)) co_return std::move(*refused);
  }
  Audit audit(host->guard(), *caller, change->is_removal ? "QuotaRemove" : "QuotaSet", audit_fields_of(change->quota));
  const Guard::Refusal refusal =
      refusal_in(co_await host->replica()->write(net::now(), kv::encode_command(*change, caller->actor)));
  audit.set_outcome(refusal);
  if (refusal) co_return *refusal;
  co_return quotas_of(host->replica()->store());
}

}  // namespace whitewater::service
