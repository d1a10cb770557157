// The scrub uses this code to verify one SST file. It waits for the disk, so it may run on any thread except the
// store's. It does not need an open store, modifies nothing, and does not report to the store. Store::tables() lists
// the files to check.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "kv/backend.hpp"

namespace whitewater::kv {

// Reads and verifies the whole SST file, bypassing the page cache. It needs less than 1 MiB of memory in addition to
// the file's index. Returns a message if a checksum, the size or the id is wrong, or if the file is missing or
// unreadable. The caller must treat this as damage only if Store::has_table() is still true for the file afterwards. An
// error that is unrelated to the file, such as running out of file descriptors, is not reported.
//
// `may_read` is called with the size of each read before that read. If it returns false, the check stops and reports
// nothing.
[[nodiscard]] std::optional<std::string> check_table(const TableFile& table,
                                                     const std::function<bool(std::size_t)>& may_read = {});

// Runs check_table() in steps. RocksDB verifies an SST file in a single call, so that call runs on a separate thread,
// which blocks between the steps.
class TableCheck {
 public:
  struct Step {
    std::uint64_t read_bytes = 0;
    bool is_done = false;
    std::optional<std::string> finding{};
  };

  explicit TableCheck(TableFile table) : table_(std::move(table)) {}
  // Cancels the check. It waits for at most one disk read.
  ~TableCheck();
  TableCheck(const TableCheck&) = delete;
  TableCheck& operator=(const TableCheck&) = delete;

  [[nodiscard]] const TableFile& table() const { return table_; }
  // Continues the check until it has read `budget_bytes` or has finished.
  [[nodiscard]] Step step(std::uint64_t budget_bytes);

 private:
  void run();
  [[nodiscard]] bool await_budget(std::size_t bytes);

  TableFile table_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::uint64_t budget_bytes_ = 0;  // The number of bytes that the current step may read, or zero between steps.
  Step step_;
  bool is_given_up_ = false;
  std::thread thread_;  // Inherits its name and priority from the thread that first calls step().
};

}  // namespace whitewater::kv
