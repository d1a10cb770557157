// QuotaCheck checks whether the writes of one log entry stay within the quotas, before any of them is applied. Only
// their net effect counts, so a transaction that deletes as much as it adds passes. A quota whose limit on keys or
// bytes is already exceeded refuses only writes that increase that measure further.
//
// The class does no I/O, and its result does not depend on how the work is split into calls. It lives while one Txn is
// applied.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/auth_table.hpp"
#include "kv/quota_table.hpp"

namespace whitewater::kv {

class QuotaCheck {
 public:
  // `quotas` and `index` must not change until the check has finished.
  QuotaCheck(QuotaTable& quotas, const KeyIndex& index) : quotas_(quotas), index_(index) {}

  // Adds a write to those that are checked against the quotas. Add all writes of the log entry, in order, before
  // calling check_some(). The requests must outlive this object.
  void add(const PutRequest& put);
  void add(const DeleteRangeRequest& erase);
  // Continues the check, and returns false if the budget ran out before it finished. After the check has finished,
  // further calls read neither the quotas nor the index.
  [[nodiscard]] bool check_some(WorkBudget& budget);
  // Returns the quota that the writes would exceed, if any. It is valid once check_some() has returned true. Quotas are
  // checked in the order of the puts, and for each put from the longest prefix to the shortest. The first exceeded one
  // is returned.
  [[nodiscard]] const std::optional<OverQuota>& refusal() const { return refusal_; }

 private:
  struct Growth {
    QuotaTable::Entry* entry = nullptr;
    KeyUsage by;

    [[nodiscard]] std::optional<OverQuota::Measure> excess() const;
  };

  [[nodiscard]] bool subtract_deletes(Growth& growth, WorkBudget& budget);

  QuotaTable& quotas_;
  const KeyIndex& index_;
  // The keys that are put, each with the amount that it will count against a quota after its last put.
  std::map<std::string_view, KeyUsage> put_keys_;
  std::vector<KeySpan> deletes_;  // The deleted key ranges, sorted by their first key.
  std::vector<Growth> growths_;
  std::size_t next_ = 0;  // The index in `growths_` of the next quota to check.
  // The key at which subtract_deletes() resumes after its work budget has run out.
  std::string cursor_;
  std::optional<OverQuota> refusal_;
};

}  // namespace whitewater::kv
