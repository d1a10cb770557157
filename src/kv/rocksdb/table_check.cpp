#include "kv/rocksdb/table_check.hpp"

#include <fcntl.h>
#include <rocksdb/file_system.h>

#include <utility>

#include "base/assert.hpp"
#include "base/unique_fd.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/table_reader.hpp"

namespace whitewater::kv {
namespace {

using MayRead = std::function<bool(std::size_t)>;

class PacedFile final : public rocksdb::FSRandomAccessFileOwnerWrapper {
 public:
  PacedFile(std::unique_ptr<rocksdb::FSRandomAccessFile> file, const MayRead& may_read)
      : FSRandomAccessFileOwnerWrapper(std::move(file)), may_read_(may_read) {}

  rocksdb::IOStatus Read(std::uint64_t offset, std::size_t size, const rocksdb::IOOptions& options,
                         rocksdb::Slice* result, char* scratch, rocksdb::IODebugContext* debug) const override {
    if (!may_read_(size)) return rocksdb::IOStatus::IOError("the check was given up");
    return target()->Read(offset, size, options, result, scratch, debug);
  }

 private:
  const MayRead& may_read_;
};

class PacedFiles final : public rocksdb::FileSystemWrapper {
 public:
  explicit PacedFiles(const MayRead& may_read)
      : FileSystemWrapper(rocksdb::FileSystem::Default()), may_read_(may_read) {}

  [[nodiscard]] const char* Name() const override { return "PacedFiles"; }
  rocksdb::IOStatus NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = target()->NewRandomAccessFile(path, options, file, debug);
    if (status.ok() && may_read_) *file = std::make_unique<PacedFile>(std::move(*file), may_read_);
    return status;
  }

 private:
  const MayRead& may_read_;
};

rocksdb::Status verify_table(const TableFile& table, TableReader::Access access, const MayRead& may_read) {
  const std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(std::make_shared<PacedFiles>(may_read));
  TableReader reader(table, access, env.get());
  return reader.status().ok() ? reader.verify() : reader.status();
}

bool says_nothing(const rocksdb::Status& status) { return status.IsIOError() && !is_damage(status); }

}  // namespace

std::optional<std::string> check_table(const TableFile& table, const MayRead& may_read) {
  rocksdb::Status status = verify_table(table, TableReader::Access::direct, may_read);
  // Some file systems do not support direct I/O, so retry with buffered reads after dropping the file from the page
  // cache. An SST file is synced, so all of its pages can be dropped.
  if (says_nothing(status)) {
    const base::UniqueFd file(::open(table.path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.is_open()) (void)::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
    status = verify_table(table, TableReader::Access::cached, may_read);
  }
  if (status.ok() || says_nothing(status)) return std::nullopt;
  if (status.IsPathNotFound()) return "the table " + table.path + " is missing";
  return "the table " + table.path + " is damaged: " + status.ToString();
}

TableCheck::~TableCheck() {
  {
    const std::scoped_lock lock(mutex_);
    is_given_up_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

TableCheck::Step TableCheck::step(std::uint64_t budget_bytes) {
  WW_ASSERT(budget_bytes > 0);
  std::unique_lock lock(mutex_);
  step_.read_bytes = 0;
  budget_bytes_ = budget_bytes;
  if (!thread_.joinable()) thread_ = std::thread(&TableCheck::run, this);
  changed_.notify_all();
  changed_.wait(lock, [this] { return budget_bytes_ == 0 || step_.is_done; });
  return step_;
}

void TableCheck::run() {
  std::optional<std::string> finding = check_table(table_, std::bind_front(&TableCheck::await_budget, this));
  const std::scoped_lock lock(mutex_);
  step_.finding = std::move(finding);
  step_.is_done = true;
  changed_.notify_all();
}

bool TableCheck::await_budget(std::size_t bytes) {
  std::unique_lock lock(mutex_);
  if (step_.read_bytes >= budget_bytes_) {
    budget_bytes_ = 0;
    changed_.notify_all();
  }
  changed_.wait(lock, [this] { return budget_bytes_ != 0 || is_given_up_; });
  step_.read_bytes += bytes;
  return !is_given_up_;
}

}  // namespace whitewater::kv
