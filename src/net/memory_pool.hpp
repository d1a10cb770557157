// MemoryPool is spare memory that several memory budgets for clients have in common. Each budget has a guaranteed size,
// and can borrow more from the pool. A budget may borrow only a fraction of the memory that the other budgets have not
// borrowed. So an overloaded budget never takes everything.
//
// The pool only keeps count and allocates nothing. Each budget registers with it by creating an Account. All Accounts
// must be created before a second thread starts; after that, any thread may use the pool.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>
#include <vector>

#include "base/shared_count.hpp"

namespace whitewater::net {

struct ShareTerms {
  std::size_t guaranteed_bytes = 0;
  // How much this memory budget may borrow beyond its guaranteed size. The unit is an eighth of the spare memory
  // (MemoryPool) that no other budget has borrowed.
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
    // Returns how many bytes this budget must give back to the shared memory pool. The result is zero unless the pool
    // has shrunk below what this budget has already borrowed.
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

  // Sets the total amount of spare memory that the clients' memory budgets can borrow. It includes the memory that the
  // store's key index does not use yet, so it shrinks as the index grows.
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
