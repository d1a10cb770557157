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
  std::uint64_t keys = 0;              // The number of keys that now have their planned content.
  std::vector<std::string> overtaken;  // The keys that someone else wrote after the plan was made.
  std::vector<std::string> too_large;  // The keys whose write exceeds the cluster's request size limit.
  kv::Revision revision = 0;           // The revision of the last transaction that is known to have succeeded.
  // True if a request that got no response could still take effect after the user reverts this undo.
  bool may_write_again = false;
};

class Writer {
 public:
  // `values` is the plan's file. `cluster`, `steps` and `values` must outlive this object.
  Writer(Cluster& cluster, const std::vector<Difference>& steps, const backup::Input& values, std::size_t batch_keys);

  // Writes all steps. If it throws, written() reports what was done up to then.
  void run();
  [[nodiscard]] const Written& written() const { return written_; }

 private:
  // Builds a transaction from the steps at the front of the queue.
  [[nodiscard]] etcdserverpb::TxnRequest next_batch() const;
  void write(const etcdserverpb::TxnRequest& batch);
  // Throws if the remaining steps no longer fit into etcd's quota. This stops the undo before a write raises etcd's
  // NOSPACE alarm.
  void check_room(std::uint64_t batch_bytes);
  // After a transaction's conditions have failed, rereads the keys of the first `count` steps and drops the steps whose
  // keys have changed. Returns false if none has changed.
  bool drop_overtaken(std::size_t count);
  void halve_or_leave(std::size_t count, std::vector<std::string>& left);

  Cluster& cluster_;
  const backup::Input& values_;
  std::deque<const Difference*> waiting_;
  std::size_t total_;
  std::size_t batch_keys_max_;
  std::size_t batch_keys_;
  // An extra condition for each batch, which requires that a key written by the previous batch is unchanged. A stalled
  // member may deliver an abandoned attempt after the user has reverted this undo. By then the condition "this key does
  // not exist" is true again, and alone would not stop that attempt.
  std::optional<etcdserverpb::Compare> anchor_;
  std::uint64_t unchecked_bytes_left_ = 0;  // The bytes that may still be written before etcd's quota is checked again.
  Written written_;
};

}  // namespace whitewater::undo
