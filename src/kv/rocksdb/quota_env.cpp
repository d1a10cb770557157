#include "kv/rocksdb/quota_env.hpp"

#include <rocksdb/file_system.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace whitewater::kv {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

// Converts an EDQUOT error into NoSpace. It has to match on the message, because a RocksDB status keeps the text of an
// errno but not its number.
IOStatus quota_as_room(IOStatus status) {
  if (!status.IsIOError() || status.getState() == nullptr) return status;
  if (!std::string_view(status.getState()).ends_with(std::generic_category().message(EDQUOT))) return status;
  IOStatus no_room = IOStatus::NoSpace(status.getState());
  no_room.SetRetryable(true);  // RocksDB also marks ENOSPC as retryable.
  return no_room;
}

class QuotaFile final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, IODebugContext* debug) override {
    return quota_as_room(target()->Append(data, options, debug));
  }
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, const rocksdb::DataVerificationInfo& checksum,
                  IODebugContext* debug) override {
    return quota_as_room(target()->Append(data, options, checksum, debug));
  }
  // A file system with delayed allocation reports EDQUOT only when the file is synced or closed.
  IOStatus RangeSync(std::uint64_t offset, std::uint64_t bytes, const IOOptions& options,
                     IODebugContext* debug) override {
    return quota_as_room(target()->RangeSync(offset, bytes, options, debug));
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    return quota_as_room(target()->Sync(options, debug));
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    return quota_as_room(target()->Fsync(options, debug));
  }
  IOStatus Close(const IOOptions& options, IODebugContext* debug) override {
    return quota_as_room(target()->Close(options, debug));
  }
};

class QuotaFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  QuotaFileSystem() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}
  [[nodiscard]] const char* Name() const override { return "WhitewaterQuota"; }

  IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* debug) override {
    IOStatus status = target()->NewWritableFile(path, options, file, debug);
    if (status.ok()) *file = std::make_unique<QuotaFile>(std::move(*file));
    return quota_as_room(std::move(status));
  }
  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                      IODebugContext* debug) override {
    return quota_as_room(target()->RenameFile(from, to, options, debug));
  }
  IOStatus LinkFile(const std::string& from, const std::string& to, const IOOptions& options,
                    IODebugContext* debug) override {
    return quota_as_room(target()->LinkFile(from, to, options, debug));
  }
};

}  // namespace

rocksdb::Env* quota_env() {
  // Like RocksDB's default Env, this one is never destroyed, because RocksDB's threads may outlive main().
  static rocksdb::Env* const env = rocksdb::NewCompositeEnv(std::make_shared<QuotaFileSystem>()).release();
  return env;
}

}  // namespace whitewater::kv
