// Writer: carries the steps of a plan out, in transactions that are guarded by the revisions that the plan saw. So each may
// be sent twice, and two writers do no harm to each other. Blocks the calling thread.
#pragma once

#include <deque>

#include "backup/input.hpp"
#include "undo/cluster.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

struct Written {
  std::uint64_t keys = 0;              // that hold what the plan wants
  std::vector<std::string> overtaken;  // somebody else has written them since the plan
  std::vector<std::string> too_large;  // for a request of this cluster
  kv::Revision revision = 0;           // of the last transaction that was answered
  bool may_write_again = false;        // a request without an answer could still write after a take-back
};

class Writer {
 public:
  // `values` is the plan's file. All three outlive it.
  Writer(Cluster& cluster, const std::vector<Difference>& steps, const backup::Input& values, std::size_t batch_keys);

  // When it throws, written() says how far it got.
  void run();
  [[nodiscard]] const Written& written() const { return written_; }

 private:
  // Of the first steps that wait.
  [[nodiscard]] etcdserverpb::TxnRequest next_batch() const;
  void write(const etcdserverpb::TxnRequest& batch);
  // Throws if etcd has filled up meanwhile, before a write raises its alarm NOSPACE.
  void check_room(std::uint64_t batch_bytes);
  // After a guard has failed. False: all of them hold again.
  bool drop_overtaken(std::size_t count);
  void halve_or_leave(std::size_t count, std::vector<std::string>& left);

  Cluster& cluster_;
  const backup::Input& values_;
  std::deque<const Difference*> waiting_;
  std::size_t total_;
  std::size_t batch_keys_max_;
  std::size_t batch_keys_;
  // The guard "this key does not exist" holds again after a take-back, when a frozen member may still deliver an attempt
  // that was given up. So each batch also requires that a key of the batch before it is unchanged.
  std::optional<etcdserverpb::Compare> anchor_;
  std::uint64_t unchecked_bytes_left_ = 0;  // what may be written before etcd's quota is checked again
  Written written_;
};

}  // namespace whitewater::undo
