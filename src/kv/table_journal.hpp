// TableJournal keeps the most recent changes of leases, users, roles and quotas for a continuous backup. It is needed
// because the store keeps only their current state, and a history only for keys. Lease renewals and the key that signs
// tokens are left out. The journal is in memory, has a bounded size, and does no I/O. The Store owns it and uses it on
// its own thread.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

inline constexpr std::size_t journal_bytes_max = 4UL << 20;

struct TableChange {
  Index index;            // The index of the log entry that made the change.
  Revision revision = 0;  // The store's revision after the log entry at `index` was applied.
  bool is_removal = false;
  // The encoded lease, user, role, auth settings or quota. For a removal, only the lease id, the user or role name, or
  // the quota's prefix is meaningful.
  std::string_view record;
};

class TableJournal {
 public:
  explicit TableJournal(Index applied) : start_(applied) {}

  // Returns the log index after which every change of a lease, user, role or quota is still available from
  // for_each_after().
  [[nodiscard]] Index start() const { return start_; }
  void add(const TableChange& change);
  // Visits the changes made by the log entries after `index`, in order, until `visit` returns false.
  void for_each_after(Index index, const std::function<bool(const TableChange&)>& visit) const;

 private:
  struct Kept {
    Index index;
    Revision revision = 0;
    bool is_removal = false;
    std::string record;

    [[nodiscard]] std::size_t memory_bytes() const { return sizeof(Kept) + record.size(); }
  };

  Index start_;
  std::deque<Kept> changes_;
  std::size_t bytes_ = 0;
};

}  // namespace whitewater::kv
