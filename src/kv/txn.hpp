// Txn executes a transaction in etcd's order of evaluation. It has three phases, and each can span several calls:
// 1. Decide: Evaluate the compares on the chosen path and every check that can refuse the transaction, against the
//    state before it. Quotas are checked last.
// 2. Write: Apply the puts and deletes in order. Nothing can fail at this point.
// 3. Read: Read the ranges and previous pairs for the response, each as of the point at which its operation ran.
//
// Applying a log entry consists of phases 1 and 2. Only the member that responds to the client runs phase 3, while
// later entries are applied. So the size of a response never affects the outcome of applying, and costs nothing on
// other members or during a replay.
//
// The Store creates a Txn, which is used on the store's thread. Store::is_held() is true while something is left to
// read.
#pragma once

#include <boost/container/small_vector.hpp>
#include <memory>
#include <optional>

#include "kv/range_read.hpp"
#include "kv/write_txn.hpp"

namespace whitewater::kv {

class Txn {
 public:
  // `command` must be a transaction, a put or a deletion. `before` must be a view of the store's current state.
  Txn(Command command, const ReadView& before, std::shared_ptr<HeldRevisions> held, StoreCounters& counters);
  Txn(const Txn&) = delete;
  Txn& operator=(const Txn&) = delete;
  ~Txn() = default;

  // Continues evaluating the compares and checks, and then applying the writes. Returns true when both are finished. If
  // the transaction is refused, nothing is written.
  [[nodiscard]] bool apply_some(WriteTxn& writer, WorkBudget& budget);
  // Reads more of the response's key-value pairs (range results and `prev_kv`) from the store. For a read-only
  // transaction it evaluates the compares first. `limits.total_bytes` limits the combined size of all pairs in the
  // response.
  void read_some(PieceLimits limits);
  // Frees the key-value pairs that have been read for the response, so that read_some() starts over. Do not yield
  // between the last read_some() and this call. A finished read no longer protects its revision, so a compaction could
  // meanwhile delete the records that must be read again.
  void rewind();

  [[nodiscard]] bool is_refused() const { return refusal_.has_value(); }
  [[nodiscard]] bool is_done() const { return refusal_ || (branches_.empty() && next_read_ == steps_.size()); }
  [[nodiscard]] std::size_t held_bytes() const { return read_bytes_ + (read_ ? read_->held_bytes() : 0); }
  // Returns the response that matches the command's type, once is_done() is true. As in etcd, the responses of nested
  // operations have their own revision, and those of nested transactions have none. If the command was refused, the
  // result is an OverQuota or one of `key_not_found`, `lease_not_found`, `compacted`, `future_revision` and
  // `response_too_large`.
  [[nodiscard]] CommandResponse take_response();
  // Reads all remaining pairs without yielding, and returns the response. It is for callers that have no event loop.
  [[nodiscard]] CommandResponse read_all(PieceLimits limits);

 private:
  // A top-level or nested transaction whose compares and operations are still being checked.
  struct Branch {
    const TxnRequest* request = nullptr;
    TxnResponse* response = nullptr;
    std::size_t compares_held = 0;
    const std::vector<RequestOp>* operations = nullptr;  // The chosen branch, or null until the compares are evaluated.
  };
  // One range, put or deletion from the branches that the compares have chosen.
  struct Step {
    const RequestOp* request = nullptr;
    ResponseOp* response = nullptr;
    ReadPoint point = 0;  // The point in the store's history just before this operation.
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
  bool is_single_operation_;  // True if the command is a plain put or deletion, which gets a plain response.
  ReadView before_;
  std::shared_ptr<HeldRevisions> held_;
  std::optional<HeldRevisions::Hold> hold_;
  StoreCounters& counters_;
  TxnResponse response_;
  std::optional<ErrorCode> refusal_;

  boost::container::small_vector<Branch, 1> branches_;  // The transactions being checked, outermost first.
  std::optional<ReadView::CompareProgress> comparing_;
  boost::container::small_vector<Step, 2> steps_;
  // True if a put sets ignore_value or ignore_lease for a key that an earlier operation of the transaction deletes.
  bool keeps_deleted_key_ = false;

  std::unique_ptr<QuotaCheck> quota_check_;  // Kept after the check has finished, because it holds the result.

  std::size_t next_write_ = 0;
  std::optional<std::string> delete_cursor_;

  std::size_t next_read_ = 0;
  RangeRequest previous_;  // The range request that reads the previous pairs (prev_kv) of a put or a deletion.
  std::optional<RangeRead> read_;
  // The memory used by the key-value pairs that the transaction's completed reads have put into the response.
  std::size_t read_bytes_ = 0;
};

}  // namespace whitewater::kv
