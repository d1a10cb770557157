#include "kv/rocksdb/table_check.hpp"

#include <fcntl.h>

#include "base/unique_fd.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/table_reader.hpp"

namespace whitewater::kv {
namespace {

rocksdb::Status verify_table(const TableFile& table, TableReader::Access access) {
  TableReader reader(table, access);
  return reader.status().ok() ? reader.verify() : reader.status();
}

bool says_nothing(const rocksdb::Status& status) { return status.IsIOError() && !is_damage(status); }

}  // namespace

std::optional<std::string> check_table(const TableFile& table) {
  rocksdb::Status status = verify_table(table, TableReader::Access::direct);
  // Some file systems have no direct reads. A table is synced, so the page cache lets go of all of it.
  if (says_nothing(status)) {
    const base::UniqueFd file(::open(table.path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.is_open()) (void)::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
    status = verify_table(table, TableReader::Access::cached);
  }
  if (status.ok() || says_nothing(status)) return std::nullopt;
  if (status.IsPathNotFound()) return "the table " + table.path + " is missing";
  return "the table " + table.path + " is damaged: " + status.ToString();
}

}  // namespace whitewater::kv
