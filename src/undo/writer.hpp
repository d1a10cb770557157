// Writer executes the steps of an undo plan. Each transaction is conditional on the key revisions that the plan saw, so
// it can safely be sent twice, and two concurrent writers do not interfere with each other. The methods block the
// calling thread.
#pragma once

#include <deque>

#include "backup/input.hpp"
#include "undo/cluster.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

struct Written {
  // The number of keys whose planned put or delete has taken effect.
  std::uint64_t keys = 0;
  // The keys that were skipped because another client wrote them after `whitewater undo` had read them.
  std::vector<std::string> overtaken;
  std::vector<std::string> too_large;  // The keys whose write exceeds the cluster's request size limit.
  kv::Revision revision = 0;           // The revision of the last transaction that is known to have succeeded.
  // True if a transaction that recreates deleted keys got no response and may still be in flight. Its only condition is
  // that those keys do not exist. So if the user deletes them later, the delayed transaction could bring them back.
  bool may_write_again = false;
};

class Writer {
 public:
  // `steps` are the writes to perform, and `values` is the file that holds the values to write. `cluster`, `steps` and
  // `values` must outlive this object.
  Writer(Cluster& cluster, const std::vector<Difference>& steps, const backup::Input& values, std::size_t batch_keys);

  // Performs all planned puts and deletes on the cluster. If it throws, written() reports what was done up to then.
  void run();
  [[nodiscard]] const Written& written() const { return written_; }

 private:
  // Builds one transaction from the first pending puts and deletes in `waiting_`.
  [[nodiscard]] etcdserverpb::TxnRequest next_batch() const;
  void write(const etcdserverpb::TxnRequest& batch);
  // Throws if the writes that are still pending no longer fit into etcd's storage quota. This stops `whitewater undo`
  // before a write raises etcd's NOSPACE alarm.
  void check_room(std::uint64_t batch_bytes);
  // Call this when the conditions of a transaction have failed. It rereads the keys of the first `count` writes in
  // `waiting_`, and drops the writes whose keys have changed. Returns false if no key has changed.
  bool drop_overtaken(std::size_t count);
  void halve_or_leave(std::size_t count, std::vector<std::string>& left);

  Cluster& cluster_;
  const backup::Input& values_;
  std::deque<const Difference*> waiting_;
  std::size_t total_;
  std::size_t batch_keys_max_;
  std::size_t batch_keys_;
  // An extra condition for the next transaction: a key that the previous transaction wrote must be unchanged.
  //
  // It stops a delayed duplicate of a transaction that recreates deleted keys. Such a transaction otherwise requires
  // only that its keys do not exist. If the user deleted all restored keys again, the duplicate would bring some back.
  // With this condition it fails, because the key from the previous transaction is gone too.
  std::optional<etcdserverpb::Compare> anchor_;
  std::uint64_t unchecked_bytes_left_ = 0;  // The bytes that may still be written before etcd's quota is checked again.
  Written written_;
};

}  // namespace whitewater::undo
