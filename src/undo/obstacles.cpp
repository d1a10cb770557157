#include "undo/obstacles.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.hpp"
#include "options/value.hpp"
#include "status/quotas.hpp"
#include "undo/plan.hpp"

namespace whitewater::undo {
namespace {

// Returns whether the user may write `range`, by sending a transaction that deletes the range in its failure branch.
// The server checks the permissions of both branches, but never runs the failure branch of a transaction without
// conditions.
bool may_write(Cluster& cluster, const KeyRange& range) {
  etcdserverpb::TxnRequest request;
  set_range(*request.add_failure()->mutable_request_delete_range(), range);
  try {
    (void)cluster.ask<etcdserverpb::TxnResponse>(client::writing("/etcdserverpb.KV/Txn"), request);
    return true;
  } catch (const Refusal& refusal) {
    // If the keys are several megabytes long, `request` exceeds the size limit, and the permission cannot be tested.
    // Assume that the user has it. If not, `whitewater undo` fails later, when it writes these keys.
    if (refusal.is_too_large()) return true;
    if (!refusal.is(api::Error::permission_denied)) throw;
    return false;
  }
}

// Returns the first of the planned writes in `steps` whose key the user may not write, or null if there is none. It
// tests a whole range of keys at once. If permission is denied, it halves the range and retries, because a user may
// have permission for each key but not for the range that spans them.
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

// Reads the store's quota from /metrics, because etcd before 3.6 does not report it in its status. Returns 0 if the
// metric is missing.
std::int64_t quota_in_metrics(Cluster& cluster) {
  constexpr std::string_view name = "\netcd_server_quota_backend_bytes ";
  const std::string page = cluster.get_page("/metrics").body;
  const std::size_t at = page.find(name);
  if (at == std::string::npos) return 0;
  const std::string_view rest = std::string_view(page).substr(at + name.size());
  return static_cast<std::int64_t>(options::parse_count(rest.substr(0, rest.find('\n'))).value_or(0));
}

}  // namespace

StoreRoom check_store(Cluster& cluster, std::uint64_t added_bytes) {
  etcdserverpb::StatusResponse status;
  try {
    status = cluster.ask<etcdserverpb::StatusResponse>(client::reading("/etcdserverpb.Maintenance/Status"),
                                                       etcdserverpb::StatusRequest());
  } catch (const Refusal&) {
    return {};
  }
  const auto is_alarm = [](const std::string& error) { return error.find("NOSPACE") != std::string::npos; };
  if (cluster.is_etcd() && std::ranges::any_of(status.errors(), is_alarm))
    return {"etcd has the alarm NOSPACE. Make room, and run `etcdctl alarm disarm`"};
  const std::int64_t quota = status.dbsizequota() != 0 ? status.dbsizequota() : quota_in_metrics(cluster);
  if (quota <= 0) return {};
  const auto added = static_cast<std::int64_t>(added_bytes);
  // etcd rejects the writes of all clients once its database file reaches the quota, so estimate with a margin. The new
  // data counts twice, because the file's pages may be half empty. Another 5% of the quota is kept free, because the
  // size that etcd reports lags behind the writes.
  const std::int64_t needed =
      cluster.is_etcd()
          ? std::max(status.dbsizeinuse() + 2 * added, status.dbsize() + std::min(added, quota / 20)) + quota / 20
          : status.dbsizeinuse() + added;
  if (needed <= quota) return {"", static_cast<std::uint64_t>(quota)};
  return {fmt::format(
      "the store would need {} bytes with its history, and its quota is {}. Raise --quota-backend-bytes, or select less. "
      "A compaction{} makes room too, but removes the history: run `whitewater snapshot save` first",
      needed, quota, cluster.is_etcd() ? " with `etcdctl defrag`" : "")};
}

std::vector<std::string> find_obstacles(Cluster& cluster, const std::vector<Difference>& steps) {
  std::vector<std::string> obstacles;
  if (const Difference* step = first_forbidden(cluster, steps)) {
    obstacles.push_back("permission denied: this user may not write the key " + base::key_text(step->key) +
                        ". Leave it out with --exclude, or give another --user");
  }
  if (std::ranges::none_of(steps, &Side::exists, &Difference::to)) return obstacles;

  if (!cluster.is_etcd()) {
    const client::Outcome page = cluster.get_page(std::string(status::quotas_path));
    if (!page.is_done()) cluster.observer().on_note("the quotas of prefixes were not checked: " + page.problem);
    for (const kv::QuotaUse& use :
         status::from_json<std::vector<kv::QuotaUse>>(page.body).value_or(std::vector<kv::QuotaUse>())) {
      if (const std::string excess = excess_over(use, steps); !excess.empty())
        obstacles.push_back(excess + ". Raise it with `whitewater quota set`, or select less");
    }
  }
  std::uint64_t added = 0;
  for (const Difference& step : steps) added += added_bytes(step);
  const StoreRoom room = check_store(cluster, added);
  if (!room.obstacle.empty()) obstacles.push_back(room.obstacle);
  if (room.obstacle.empty() && room.quota_bytes == 0)
    cluster.observer().on_note("the store's quota was not checked, because the server does not tell it to this user");
  return obstacles;
}

}  // namespace whitewater::undo
