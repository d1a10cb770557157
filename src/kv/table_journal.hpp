// TableJournal: the newest changes of leases, users, roles and quotas, for a continuous backup. The store keeps the history of
// keys, but of these only the present state. Renewals and the key that signs tokens are left out. In memory and bounded;
// owned by the Store and used on its thread. Pure.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

inline constexpr std::size_t journal_bytes_max = 4UL << 20;

struct TableChange {
  Index index;            // of its entry in the log
  Revision revision = 0;  // of the store after that entry
  bool is_removal = false;
  std::string_view record;  // of a removal only the id, the name or the prefix counts
};

class TableJournal {
 public:
  explicit TableJournal(Index applied) : start_(applied) {}

  // It holds every change of the entries after this one.
  [[nodiscard]] Index start() const { return start_; }
  void add(const TableChange& change);
  // In order, until `visit` returns false.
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
