// RocksdbLog writes RocksDB's warnings to the file LOG in the store's directory. It replaces RocksDB's own logger,
// which fails an assertion and aborts the process when it writes again after the disk was full. This logger drops the
// line instead. The open database owns it, and RocksDB's threads call it. The file is truncated when it exceeds 1 MiB,
// so old lines are not kept.
#pragma once

#include <rocksdb/env.h>
#include <unistd.h>

#include <cstdarg>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <mutex>
#include <string>

namespace whitewater::kv {

class RocksdbLog final : public rocksdb::Logger {
 public:
  // Creates the directory if it is missing, and truncates the file LOG.
  explicit RocksdbLog(const std::string& directory) : Logger(rocksdb::WARN_LEVEL) {
    std::error_code ignored;
    std::filesystem::create_directories(directory, ignored);
    file_ = std::fopen((directory + "/LOG").c_str(), "we");
  }
  RocksdbLog(const RocksdbLog&) = delete;
  RocksdbLog& operator=(const RocksdbLog&) = delete;
  ~RocksdbLog() override {
    if (file_ != nullptr) (void)std::fclose(file_);
  }

  using Logger::Logv;
  [[gnu::format(printf, 2, 0)]] void Logv(const char* format, std::va_list arguments) override {
    if (file_ == nullptr) return;
    const std::lock_guard lock(mutex_);
    if (std::ftell(file_) > bytes_max && ::ftruncate(::fileno(file_), 0) == 0) std::rewind(file_);
    (void)std::fprintf(file_, "%lld ", static_cast<long long>(std::time(nullptr)));
    (void)std::vfprintf(file_, format, arguments);
    (void)std::fputc('\n', file_);
    (void)std::fflush(file_);
  }

 private:
  static constexpr long bytes_max = 1L << 20;
  std::FILE* file_ = nullptr;
  std::mutex mutex_;
};

}  // namespace whitewater::kv
