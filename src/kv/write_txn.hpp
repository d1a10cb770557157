// WriteTxn makes the changes of one log entry while that entry is applied. It gives each change the next revision and a
// sequence number within that revision. Reads do not see the changes until the Store advances to revision(). There is
// no rollback, so the caller must make every check before the first change. Evaluating compares and ordering operations
// is done in txn.hpp.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "kv/leases.hpp"
#include "kv/quota_check.hpp"
#include "kv/read_view.hpp"

namespace whitewater::kv {

struct StoreCounters;

class WriteTxn {
 public:
  WriteTxn(KeyIndex& index, LeaseTable& leases, QuotaTable& quotas, RecordOverlay& records, StoreCounters& counters,
           Revision current);

  [[nodiscard]] bool is_lease_known(LeaseId lease) const { return lease == 0 || leases_.find(lease) != nullptr; }
  // Returns whether the request sets ignore_value or ignore_lease for a key that does not exist.
  [[nodiscard]] bool lacks_key_for(const PutRequest& request) const;
  [[nodiscard]] bool has_quotas() const { return !quotas_.empty(); }
  [[nodiscard]] bool is_under_quota(std::string_view key) const {
    return has_quotas() && quotas_.innermost(key) != nullptr;
  }
  // Creates the quota check for this entry's writes. Call it before the first change.
  [[nodiscard]] std::unique_ptr<QuotaCheck> begin_quota_check() const {
    return std::make_unique<QuotaCheck>(quotas_, index_);
  }
  // Applies a put. The caller must have checked is_lease_known(), lacks_key_for() and the quotas. `given_value` is used
  // instead of `request.value`.
  void put(const PutRequest& request, std::string_view given_value, WorkBudget& budget);
  // Deletes the keys of the range from `cursor` on, and advances `cursor`. Returns false if the budget ran out first.
  [[nodiscard]] bool delete_some(std::string& cursor, const KeyRange& range, WorkBudget& budget);
  // Deletes the keys that are attached to the lease. Returns false if the budget ran out first.
  [[nodiscard]] bool delete_some(const LeaseTable::Entry& lease, WorkBudget& budget);

  // Returns whether a standby can apply `change`, which comes from its source cluster. For a deletion, the key must
  // exist locally. For a put, the create revision and version must follow from the local state of the key.
  [[nodiscard]] bool follows_from_keys(const Change& change) const;
  // Applies a change that this standby has received from its source cluster. The change must have passed
  // follows_from_keys(). If it attaches the key to a lease, that lease must exist.
  void mirror(const Change& change, WorkBudget& budget);
  // Adds a put or tombstone that was copied from another cluster, and keeps its original `id`, which must be newer than
  // every existing record. Unlike put(), it does not change revision(), so the caller must advance the store's
  // revision.
  void restore(RecordId id, const RecordView& record);

  // Returns the point in the history just after the changes made so far.
  [[nodiscard]] ReadPoint point() const { return ReadPoint(next_); }
  // Returns the revision that the store would have if the transaction ended now.
  [[nodiscard]] Revision revision() const { return point().revision(); }

 private:
  [[nodiscard]] RecordId next_id();
  void remove(const IndexEntry& entry, WorkBudget& budget);
  // Updates the usage of the quotas that cover `key`. Call it before the key changes, with the key's new usage in
  // `after`.
  void count_for_quotas(std::string_view key, KeyUsage after);

  KeyIndex& index_;
  LeaseTable& leases_;
  QuotaTable& quotas_;
  RecordOverlay& records_;
  StoreCounters& counters_;
  RecordId next_;
};

}  // namespace whitewater::kv
