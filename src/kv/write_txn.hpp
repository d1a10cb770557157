// WriteTxn: the changes of one log entry while it is applied. It gives every change the next revision and its running
// number. Reads do not see them until the Store moves on to revision(). Nothing is ever taken back: the caller makes
// every check before the first change. Does not evaluate compares or order operations; txn.hpp does.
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
  // The request ignores the value or the lease of a key that does not exist.
  [[nodiscard]] bool lacks_key_for(const PutRequest& request) const;
  [[nodiscard]] bool has_quotas() const { return !quotas_.empty(); }
  [[nodiscard]] bool is_under_quota(std::string_view key) const {
    return has_quotas() && quotas_.innermost(key) != nullptr;
  }
  // Before the first change.
  [[nodiscard]] std::unique_ptr<QuotaCheck> begin_quota_check() const {
    return std::make_unique<QuotaCheck>(quotas_, index_);
  }
  // The request has passed the checks above. `given_value` stands for its value.
  void put(const PutRequest& request, std::string_view given_value, WorkBudget& budget);
  // Deletes the keys of the range from `cursor` on. False when the budget was not enough.
  [[nodiscard]] bool delete_some(std::string& cursor, const KeyRange& range, WorkBudget& budget);
  // The same for the keys of a lease.
  [[nodiscard]] bool delete_some(const LeaseTable::Entry& lease, WorkBudget& budget);

  // For a standby. Whether this is what the same write would make of the key here.
  [[nodiscard]] bool follows_from_keys(const Change& change) const;
  // A change that has passed that check, and whose lease is known.
  void mirror(const Change& change, WorkBudget& budget);
  // A record as it is, which is newer than every other. It does not count for point().
  void restore(RecordId id, const RecordView& record);

  // Behind the changes so far.
  [[nodiscard]] ReadPoint point() const { return ReadPoint(next_); }
  // The store's revision if it ended now.
  [[nodiscard]] Revision revision() const { return point().revision(); }

 private:
  [[nodiscard]] RecordId next_id();
  void remove(const IndexEntry& entry, WorkBudget& budget);
  // Before the key changes to take `after`.
  void count_for_quotas(std::string_view key, KeyUsage after);

  KeyIndex& index_;
  LeaseTable& leases_;
  QuotaTable& quotas_;
  RecordOverlay& records_;
  StoreCounters& counters_;
  RecordId next_;
};

}  // namespace whitewater::kv
