#include "undo/obstacles.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.hpp"
#include "options/value.hpp"
#include "status/quotas.hpp"
#include "undo/plan.hpp"

namespace whitewater::undo {
namespace {

// The server checks the permissions for both branches of a transaction. Without a condition the second one never runs.
bool may_write(Cluster& cluster, const KeyRange& range) {
  etcdserverpb::TxnRequest request;
  set_range(*request.add_failure()->mutable_request_delete_range(), range);
  try {
    (void)cluster.ask<etcdserverpb::TxnResponse>(client::writing("/etcdserverpb.KV/Txn"), request);
    return true;
  } catch (const Refusal& refusal) {
    if (refusal.is_too_large()) return true;  // keys of megabytes; the writes will tell
    if (!refusal.is(api::Error::permission_denied)) throw;
    return false;
  }
}

// A user may have a permission for each key, and none for the range that holds them all.
const Difference* first_forbidden(Cluster& cluster, std::span<const Difference> steps) {
  for (std::size_t count = steps.size(); !steps.empty();) {
    count = std::min(count, steps.size());
    cluster.observer().on_count("checking the permissions", 0, 0);
    if (may_write(cluster, {steps.front().key, steps[count - 1].key + '\0'})) {
      steps = steps.subspan(count);
      count *= 2;
    } else if ((count /= 2) == 0) {
      return &steps.front();
    }
  }
  return nullptr;
}

// The status of an etcd before 3.6 lacks it.
std::int64_t quota_in_metrics(Cluster& cluster) {
  constexpr std::string_view name = "\netcd_server_quota_backend_bytes ";
  const std::string page = cluster.send({"/metrics"});
  const std::size_t at = page.find(name);
  if (at == std::string::npos) return 0;
  const std::string_view rest = std::string_view(page).substr(at + name.size());
  return static_cast<std::int64_t>(options::parse_count(rest.substr(0, rest.find('\n'))).value_or(0));
}

std::string obstacle_of_store(Cluster& cluster, std::int64_t added, bool is_etcd) {
  const auto status = cluster.ask<etcdserverpb::StatusResponse>(client::reading("/etcdserverpb.Maintenance/Status"),
                                                                etcdserverpb::StatusRequest());
  const auto is_alarm = [](const std::string& error) { return error.find("NOSPACE") != std::string::npos; };
  if (is_etcd && std::ranges::any_of(status.errors(), is_alarm))
    return "etcd has the alarm NOSPACE. Make room, and run `etcdctl alarm disarm`";
  const std::int64_t quota = status.dbsizequota() != 0 ? status.dbsizequota() : quota_in_metrics(cluster);
  if (quota <= 0) return {};
  const std::int64_t needed = std::max(status.dbsizeinuse() + added, is_etcd ? status.dbsize() : 0);
  if (needed > quota) {
    return fmt::format(
        "the store would hold {} bytes with its history, and its quota is {}. Raise --quota-backend-bytes, or select "
        "less. A compaction makes room too, but removes the history: run `whitewater snapshot save` first",
        needed, quota);
  }
  if (is_etcd && needed + added > quota)
    cluster.observer().on_note(
        "etcd's pages may take twice the bytes of the keys, and then its quota stops all writes");
  return {};
}

}  // namespace

std::vector<std::string> find_obstacles(Cluster& cluster, const std::vector<Difference>& steps) {
  std::vector<std::string> obstacles;
  if (const Difference* step = first_forbidden(cluster, steps)) {
    obstacles.push_back("permission denied: this user may not write the key " + base::key_text(step->key) +
                        ". Leave it out with --exclude, or give another --user");
  }
  if (std::ranges::none_of(steps, &Side::exists, &Difference::to)) return obstacles;

  bool is_etcd = false;
  try {
    const auto quotas = status::from_json<std::vector<kv::QuotaUse>>(cluster.send({std::string(status::quotas_path)}));
    for (const kv::QuotaUse& use : quotas.value_or(std::vector<kv::QuotaUse>())) {
      if (const std::string excess = excess_over(use, steps); !excess.empty())
        obstacles.push_back(excess + ". Raise it with `whitewater quota set`, or select less");
    }
  } catch (const Refusal& refusal) {
    is_etcd = refusal.says("HTTP 404");
    if (!is_etcd) cluster.observer().on_note(std::string("the quotas of prefixes were not checked: ") + refusal.what());
  }
  try {
    std::string obstacle = obstacle_of_store(cluster, static_cast<std::int64_t>(added_bytes(steps)), is_etcd);
    if (!obstacle.empty()) obstacles.push_back(std::move(obstacle));
  } catch (const Refusal& refusal) {
    cluster.observer().on_note(std::string("the store's quota was not checked: ") + refusal.what());
  }
  return obstacles;
}

}  // namespace whitewater::undo
