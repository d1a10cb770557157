// MemoryPool: the memory that the clients' shares borrow beyond their guarantees. A share may borrow only a part of what
// the others leave, so one that is flooded never takes all, and what is free is usable. It counts, and allocates nothing.
// Accounts are opened before a second thread runs; then any thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>
#include <vector>

#include "base/shared_count.hpp"

namespace whitewater::net {

struct ShareTerms {
  std::size_t guaranteed_bytes = 0;
  std::size_t pool_eighths = 0;  // of what the other shares leave of the pool
  std::size_t bytes_max = std::numeric_limits<std::size_t>::max();

  // With so many bytes left in the pool.
  [[nodiscard]] constexpr std::size_t limit(std::size_t left_bytes) const {
    return std::min(guaranteed_bytes + left_bytes / 8 * pool_eighths, bytes_max);
  }
};

class MemoryPool {
 public:
  // What one share holds.
  class Account {
   public:
    // `pool` outlives it; null: the share has its guarantee alone.
    Account(ShareTerms terms, MemoryPool* pool) : terms_(terms), pool_(pool) {
      if (pool_ != nullptr) pool_->accounts_.push_back(this);
    }
    ~Account() {
      if (pool_ != nullptr) std::erase(pool_->accounts_, this);
    }
    Account(const Account&) = delete;
    Account& operator=(const Account&) = delete;

    [[nodiscard]] std::size_t guaranteed_bytes() const { return terms_.guaranteed_bytes; }
    // What it may hold now. That can be less than it holds.
    [[nodiscard]] std::size_t bytes_max() const { return terms_.limit(pool_ != nullptr ? pool_->left_for(this) : 0); }
    // What it has borrowed beyond the whole pool, which has shrunk since.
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

  // The index of the keys lends what it does not use, so the pool shrinks as the index grows.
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
