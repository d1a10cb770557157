// RocksdbLog: the file LOG of a store, where RocksDB writes its warnings. RocksDB's own logger fails an assertion, and
// so ends the process, when it writes again after the disk was full. This one loses the line. Owned by the open
// database and called from RocksDB's threads. Does not keep old lines: past 1 MiB the file begins anew.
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
  // Makes the directory where it is missing, and begins the file anew.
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
