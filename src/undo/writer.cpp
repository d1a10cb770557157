#include "undo/writer.hpp"

#include "undo/plan.hpp"
#include "undo/plan_file.hpp"

namespace whitewater::undo {
namespace {

// Well within the usual limit of a request, and no long wait for other clients.
constexpr std::size_t batch_bytes_max = 512UL << 10;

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
    write(next_batch());
  }
}

etcdserverpb::TxnRequest Writer::next_batch() const {
  etcdserverpb::TxnRequest batch;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < std::min(batch_keys_, waiting_.size()); ++i) {
    const Difference& step = *waiting_[i];
    bytes += 2 * step.key.size() + step.to.value_bytes;
    if (i > 0 && bytes > batch_bytes_max) break;
    etcdserverpb::Compare& guard = *batch.add_compare();
    guard.set_key(step.key);
    guard.set_target(etcdserverpb::Compare::MOD);
    guard.set_mod_revision(step.from.id.main);
    if (step.to.exists()) {
      etcdserverpb::PutRequest& put = *batch.add_success()->mutable_request_put();
      put.set_key(step.key);
      read_saved_value(values_, step.to, *put.mutable_value());
    } else {
      batch.add_success()->mutable_request_delete_range()->set_key(step.key);
    }
  }
  return batch;
}

void Writer::write(const etcdserverpb::TxnRequest& batch) {
  const auto count = static_cast<std::size_t>(batch.compare_size());
  try {
    if (cluster_.ask<etcdserverpb::TxnResponse>(client::writing("/etcdserverpb.KV/Txn"), batch).succeeded()) {
      waiting_.erase(waiting_.begin(), waiting_.begin() + batch.compare_size());
      written_.keys += count;
      batch_keys_ = std::min(batch_keys_ + 1, batch_keys_max_);
    } else if (!drop_overtaken(count)) {
      halve_or_leave(count, written_.overtaken);  // a key comes and goes
    }
  } catch (const Refusal& refusal) {
    if (!refusal.is_too_large()) throw;
    halve_or_leave(count, written_.too_large);
  }
}

// A key that holds what the plan wants was written by an attempt whose answer was lost, or by a second undo.
bool Writer::drop_overtaken(std::size_t count) {
  const std::vector<const Difference*> steps(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
  const std::vector<Side> sides = read_sides(*cluster_.state_at(0), steps);
  std::vector<const Difference*> rest;
  for (std::size_t i = 0; i < count; ++i) {
    if (sides[i].id.main == steps[i]->from.id.main) {
      rest.push_back(steps[i]);
    } else if (holds(sides[i], steps[i]->to)) {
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
