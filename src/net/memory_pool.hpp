// MemoryPool is the spare memory that the memory budgets for clients ("shares") can borrow beyond their guaranteed
// sizes. A share may borrow only a fraction of what the other shares leave. An overloaded share therefore never takes
// everything, and free memory is still usable. The pool only keeps count and allocates nothing. All accounts must be
// created before a second thread starts; after that, any thread may use the pool.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>
#include <vector>

#include "base/shared_count.hpp"

namespace whitewater::net {

struct ShareTerms {
  std::size_t guaranteed_bytes = 0;
  // The fraction, in eighths, that this memory budget may borrow from the shared MemoryPool. It applies to what the
  // other budgets have left there.
  std::size_t pool_eighths = 0;
  std::size_t bytes_max = std::numeric_limits<std::size_t>::max();

  // Returns this memory budget's limit: its guaranteed size plus what it may borrow of `left_bytes`, which is the spare
  // memory that other budgets have not borrowed.
  [[nodiscard]] constexpr std::size_t limit(std::size_t left_bytes) const {
    return std::min(guaranteed_bytes + left_bytes / 8 * pool_eighths, bytes_max);
  }
};

class MemoryPool {
 public:
  // An Account tracks how much memory one budget ("share") holds and how much it may hold.
  class Account {
   public:
    // `pool` must outlive the account. If `pool` is null, the account is limited to its guaranteed size.
    Account(ShareTerms terms, MemoryPool* pool) : terms_(terms), pool_(pool) {
      if (pool_ != nullptr) pool_->accounts_.push_back(this);
    }
    ~Account() {
      if (pool_ != nullptr) std::erase(pool_->accounts_, this);
    }
    Account(const Account&) = delete;
    Account& operator=(const Account&) = delete;

    [[nodiscard]] std::size_t guaranteed_bytes() const { return terms_.guaranteed_bytes; }
    // Returns how much memory this budget may hold now. The limit falls when other budgets borrow from the shared pool,
    // so it can be lower than `held_bytes`.
    [[nodiscard]] std::size_t bytes_max() const { return terms_.limit(pool_ != nullptr ? pool_->left_for(this) : 0); }
    // Returns by how much the account's borrowed memory exceeds the size of the entire pool. This happens when the pool
    // shrinks after the memory was borrowed.
    [[nodiscard]] std::size_t overdraft_bytes() const {
      return pool_ != nullptr ? beyond(borrowed_bytes(), pool_->bytes_) : 0;
    }

    base::SharedCount held_bytes;

   private:
    friend class MemoryPool;
    [[nodiscard]] std::size_t borrowed_bytes() const { return beyond(held_bytes, terms_.guaranteed_bytes); }

    ShareTerms terms_;
    MemoryPool* pool_;
  };

  explicit MemoryPool(std::size_t bytes) : bytes_(bytes) {}

  // Sets the size of the pool. The pool includes the memory that the key index does not use yet, so it shrinks as the
  // index grows.
  void set_bytes(std::size_t bytes) { bytes_ = bytes; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] std::size_t lent_bytes() const { return lent_to_others_than(nullptr); }

 private:
  [[nodiscard]] static std::size_t beyond(std::size_t bytes, std::size_t bound) {
    return bytes - std::min(bytes, bound);
  }
  [[nodiscard]] std::size_t left_for(const Account* own) const { return beyond(bytes_, lent_to_others_than(own)); }
  [[nodiscard]] std::size_t lent_to_others_than(const Account* own) const {
    std::size_t bytes = 0;
    for (const Account* account : accounts_) bytes += account != own ? account->borrowed_bytes() : 0;
    return bytes;
  }

  base::SharedCount bytes_;
  std::vector<const Account*> accounts_;
};

}  // namespace whitewater::net
