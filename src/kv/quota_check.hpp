// QuotaCheck: whether the writes of one entry stay within the quotas, before any of them is made. Only their sum counts, so a
// transaction that deletes as much as it adds passes. A quota that is exceeded refuses only what adds to the measure that
// is exceeded. Pure and deterministic, however it is sliced. Lives while one Txn is applied.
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
  // Neither changes until the check has ended.
  QuotaCheck(QuotaTable& quotas, const KeyIndex& index) : quotas_(quotas), index_(index) {}

  // The writes in their order, before check_some(). The requests outlive it.
  void add(const PutRequest& put);
  void add(const DeleteRangeRequest& erase);
  // False when the budget was not enough. Once it has ended, it looks at nothing any more.
  [[nodiscard]] bool check_some(WorkBudget& budget);
  // Afterwards. Of several quotas it names the one with the longest prefix, for the first key that is put.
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
  std::map<std::string_view, KeyUsage> put_keys_;  // with what each takes after its last put
  std::vector<KeySpan> deletes_;                   // by their first keys
  std::vector<Growth> growths_;
  std::size_t next_ = 0;  // of them
  std::string cursor_;    // the deleted keys before it are subtracted from that one
  std::optional<OverQuota> refusal_;
};

}  // namespace whitewater::kv
