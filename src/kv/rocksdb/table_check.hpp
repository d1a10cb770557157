// The scrub's check of one table. For any thread but the store's: it waits for the disk. It needs no open store, changes
// nothing and tells the store nothing. Which tables there are, Store::tables() says.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "kv/backend.hpp"

namespace whitewater::kv {

// Reads the whole file from the disk, past the page cache, with less than a MiB of memory beside its index. Returns a
// sentence if a checksum, the size or the id is wrong, or if the file is missing or cannot be read. That is damage only if
// the store still has_table() afterwards. An error that says nothing about the file, such as a lack of descriptors, is no
// finding. `may_read` is asked before each read, with its size; false ends the check without a finding.
[[nodiscard]] std::optional<std::string> check_table(const TableFile& table,
                                                     const std::function<bool(std::size_t)>& may_read = {});

// The same in steps. RocksDB reads a table in one call, so that call waits on a thread of its own between them.
class TableCheck {
 public:
  struct Step {
    std::uint64_t read_bytes = 0;
    bool is_done = false;
    std::optional<std::string> finding{};
  };

  explicit TableCheck(TableFile table) : table_(std::move(table)) {}
  // Waits for one read at most.
  ~TableCheck();
  TableCheck(const TableCheck&) = delete;
  TableCheck& operator=(const TableCheck&) = delete;

  [[nodiscard]] const TableFile& table() const { return table_; }
  // Reads on until it has used up `budget_bytes`.
  [[nodiscard]] Step step(std::uint64_t budget_bytes);

 private:
  void run();
  [[nodiscard]] bool await_budget(std::size_t bytes);

  TableFile table_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::uint64_t budget_bytes_ = 0;  // zero between the steps
  Step step_;
  bool is_given_up_ = false;
  std::thread thread_;  // has the name and the priority of the one that takes the first step
};

}  // namespace whitewater::kv
