// Txn: a transaction with etcd's order of evaluation, in three phases that each proceed in slices.
//   1. Decide: every compare on the chosen path, and every check that can refuse it, against the state before.
//      The quotas come last.
//   2. Write: the puts and deletes in order. Nothing can fail any more.
//   3. Read: the ranges and previous pairs of the answer, each from the history as it was when its operation ran.
// Applying an entry is phases 1 and 2. Only the member that answers the client reads, while later entries are applied.
// So the size of an answer never changes what apply decides, and costs other members and a replay nothing.
// Made by the Store and used on its thread. The Store is_held() while something is left to read.
#pragma once

#include <boost/container/small_vector.hpp>
#include <memory>
#include <optional>

#include "kv/range_read.hpp"
#include "kv/write_txn.hpp"

namespace whitewater::kv {

class Txn {
 public:
  // `command` is a transaction, a put or a deletion. `before` is the store as it is now.
  Txn(Command command, const ReadView& before, std::shared_ptr<HeldRevisions> held, StoreCounters& counters);
  Txn(const Txn&) = delete;
  Txn& operator=(const Txn&) = delete;
  ~Txn() = default;

  // Phases 1 and 2. True when they are over; after a refusal nothing was written.
  [[nodiscard]] bool apply_some(WriteTxn& writer, WorkBudget& budget);
  // Phase 3, and before it phase 1 of a transaction that only reads. `limits.total_bytes` bounds all pairs together.
  void read_some(PieceLimits limits);
  // Frees the pairs that were read, to read them again later. In the same turn as the last read_some().
  void rewind();

  [[nodiscard]] bool is_refused() const { return refusal_.has_value(); }
  [[nodiscard]] bool is_done() const { return refusal_ || (branches_.empty() && next_read_ == steps_.size()); }
  [[nodiscard]] std::size_t held_bytes() const { return read_bytes_ + (read_ ? read_->held_bytes() : 0); }
  // Once done: the response of the command's kind. Nested responses carry a revision of their own, nested transactions
  // none, as in etcd. Errors: key_not_found, lease_not_found, compacted, future_revision, response_too_large. Or OverQuota.
  [[nodiscard]] CommandResponse take_response();
  // Reads without a break, for callers that have no reactor.
  [[nodiscard]] CommandResponse read_all(PieceLimits limits);

 private:
  // A transaction on the chosen path that is being decided.
  struct Branch {
    const TxnRequest* request = nullptr;
    TxnResponse* response = nullptr;
    std::size_t compares_held = 0;
    const std::vector<RequestOp>* operations = nullptr;  // once the compares have chosen
  };
  // A range, put or deletion on the chosen path.
  struct Step {
    const RequestOp* request = nullptr;
    ResponseOp* response = nullptr;
    ReadPoint point = 0;  // right before it
  };

  [[nodiscard]] bool decide_some(const WriteTxn* writer, WorkBudget& budget);
  void compare_some(Branch& branch, WorkBudget& budget);
  void add_operation(Branch& branch, const WriteTxn* writer, WorkBudget& budget);
  [[nodiscard]] bool has_deleted(std::string_view key, WorkBudget& budget) const;
  [[nodiscard]] bool check_quotas_some(const WriteTxn& writer, WorkBudget& budget);
  [[nodiscard]] bool write_some(Step& step, WriteTxn& writer, WorkBudget& budget);
  void begin_read(const Step& step, PieceLimits limits);
  void finish_read(const Step& step);
  void skip_to_read();
  void hold_revisions();

  TxnRequest request_;
  bool is_single_operation_;  // a put or a deletion, which is answered as one
  ReadView before_;
  std::shared_ptr<HeldRevisions> held_;
  std::optional<HeldRevisions::Hold> hold_;
  StoreCounters& counters_;
  TxnResponse response_;
  std::optional<ErrorCode> refusal_;

  boost::container::small_vector<Branch, 1> branches_;  // outermost first
  std::optional<ReadView::CompareProgress> comparing_;
  boost::container::small_vector<Step, 2> steps_;
  bool keeps_deleted_key_ = false;  // a put ignores the value or lease of a key that an earlier step deletes

  std::unique_ptr<QuotaCheck> quota_check_;  // stays when it has ended

  std::size_t next_write_ = 0;
  std::optional<std::string> delete_cursor_;

  std::size_t next_read_ = 0;
  RangeRequest previous_;  // reads the previous pairs of a put or a deletion
  std::optional<RangeRead> read_;
  std::size_t read_bytes_ = 0;  // of the steps before
};

}  // namespace whitewater::kv
