#include "undo/writer.hpp"

#include <boost/scope/scope_exit.hpp>

#include "undo/obstacles.hpp"
#include "undo/plan.hpp"
#include "undo/plan_file.hpp"

namespace whitewater::undo {
namespace {

// The size limit of one transaction. It is well below the usual request limit, and small enough not to delay other
// clients for long.
constexpr std::size_t batch_bytes_max = 512UL << 10;

etcdserverpb::Compare guard_of(const std::string& key, kv::Revision revision) {
  etcdserverpb::Compare guard;
  guard.set_key(key);
  guard.set_target(etcdserverpb::Compare::MOD);
  guard.set_mod_revision(revision);
  return guard;
}

}  // namespace

Writer::Writer(Cluster& cluster, const std::vector<Difference>& steps, const backup::Input& values,
               std::size_t batch_keys)
    : cluster_(cluster), values_(values), total_(steps.size()), batch_keys_max_(batch_keys), batch_keys_(batch_keys) {
  const std::vector<const Difference*> order = write_order(steps);
  waiting_.assign(order.begin(), order.end());
}

void Writer::run() {
  cluster_.doubt_endpoint();
  while (!waiting_.empty()) {
    cluster_.observer().on_count("writing", total_ - waiting_.size(), total_);
    const etcdserverpb::TxnRequest batch = next_batch();
    check_room(batch.ByteSizeLong());
    write(batch);
  }
}

void Writer::check_room(std::uint64_t batch_bytes) {
  if (batch_bytes >= unchecked_bytes_left_ && cluster_.is_etcd()) {
    std::uint64_t added = 0;
    for (const Difference* step : waiting_) added += step->to.exists() ? added_bytes(*step) : 0;
    const StoreRoom room = added == 0 ? StoreRoom() : check_store(cluster_, added);
    if (!room.obstacle.empty()) throw Refusal(room.obstacle);
    unchecked_bytes_left_ = room.quota_bytes == 0 ? UINT64_MAX : room.quota_bytes / 100;
  }
  unchecked_bytes_left_ -= std::min(batch_bytes, unchecked_bytes_left_);
}

etcdserverpb::TxnRequest Writer::next_batch() const {
  etcdserverpb::TxnRequest batch;
  std::size_t bytes = 0;
  if (anchor_) *batch.add_compare() = *anchor_;
  const std::size_t keys = anchor_ && batch_keys_ == txn_ops_default ? batch_keys_ - 1 : batch_keys_;
  for (std::size_t i = 0; i < std::min(keys, waiting_.size()); ++i) {
    const Difference& step = *waiting_[i];
    bytes += 2 * step.key.size() + step.to.value_bytes;
    if (i > 0 && bytes > batch_bytes_max) break;
    *batch.add_compare() = guard_of(step.key, step.from.id.main);
    if (step.to.exists()) {
      etcdserverpb::PutRequest& put = *batch.add_success()->mutable_request_put();
      put.set_key(step.key);
      // If the key has a lease, keep it attached. This happens only for `whitewater edit`, because `whitewater undo`
      // skips keys with leases.
      put.set_ignore_lease(step.to.lease != 0);
      read_saved_value(values_, step.to, *put.mutable_value());
    } else {
      batch.add_success()->mutable_request_delete_range()->set_key(step.key);
    }
  }
  return batch;
}

void Writer::write(const etcdserverpb::TxnRequest& batch) {
  const auto count = static_cast<std::size_t>(batch.success_size());
  const boost::scope::scope_exit note_unanswered([&, before = cluster_.unanswered_writes()] {
    const auto needs_no_key = [](const etcdserverpb::Compare& guard) { return guard.mod_revision() == 0; };
    if (cluster_.unanswered_writes() > before && std::ranges::all_of(batch.compare(), needs_no_key))
      written_.may_write_again = true;
  });
  try {
    const auto answer = cluster_.ask<etcdserverpb::TxnResponse>(client::writing("/etcdserverpb.KV/Txn"), batch);
    if (answer.succeeded()) {
      written_.revision = answer.header().revision();
      anchor_.reset();
      if (waiting_.front()->to.exists()) anchor_ = guard_of(waiting_.front()->key, written_.revision);
      waiting_.erase(waiting_.begin(), waiting_.begin() + batch.success_size());
      written_.keys += count;
      batch_keys_ = std::min(batch_keys_ + 1, batch_keys_max_);
    } else if (!drop_overtaken(count) && !std::exchange(anchor_, std::nullopt)) {
      // The transaction's conditions failed, yet every key now has its expected mod revision again. Mod revisions only
      // grow, except that a deleted key returns to 0. So another client must have created one of the keys and then
      // deleted it. Halve the batch to isolate that key.
      halve_or_leave(count, written_.overtaken);
    }
  } catch (const Refusal& refusal) {
    if (!refusal.is_too_large()) throw;
    if (count > 1 || !std::exchange(anchor_, std::nullopt)) halve_or_leave(count, written_.too_large);
  }
}

// A changed key may already hold the value that was to be restored. It then counts as written, not as a conflict. This
// happens if the response to an earlier attempt was lost, or if another run of `whitewater undo` wrote the key.
bool Writer::drop_overtaken(std::size_t count) {
  const std::vector<const Difference*> steps(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
  std::vector<Difference> now(count);
  std::ranges::transform(steps, now.begin(), [](const Difference* step) { return *step; });
  read_sides(*cluster_.state_at(0), now, &Difference::from);
  std::vector<const Difference*> rest;
  for (std::size_t i = 0; i < count; ++i) {
    if (now[i].from.id.main == steps[i]->from.id.main) {
      rest.push_back(steps[i]);
    } else if (now[i].from.holds(steps[i]->to)) {
      ++written_.keys;
    } else {
      written_.overtaken.push_back(steps[i]->key);
    }
  }
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
  waiting_.insert(waiting_.begin(), rest.begin(), rest.end());
  return rest.size() < count;
}

void Writer::halve_or_leave(std::size_t count, std::vector<std::string>& left) {
  if (count > 1) {
    batch_keys_ = count / 2;
    return;
  }
  left.push_back(waiting_.front()->key);
  waiting_.pop_front();
}

}  // namespace whitewater::undo
