// Files and folders in memory, and a store's way through them. For the tests and the fuzz target of src/backup.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "backup/restore_receiver.hpp"
#include "backup/snapshot_export.hpp"
#include "base/assert.hpp"
#include "kv/memory_backend.hpp"
#include "kv/store.hpp"

namespace whitewater::backup::test {

class MemoryFile final : public Input {
 public:
  explicit MemoryFile(std::string bytes, std::string name = "file")
      : name_(std::move(name)), bytes_(std::move(bytes)) {}

  [[nodiscard]] const std::string& name() const override { return name_; }
  [[nodiscard]] std::uint64_t size_bytes() const override { return bytes_.size(); }
  void read(std::uint64_t offset, std::size_t count, std::string& out) const override {
    WW_ASSERT(offset <= bytes_.size() && count <= bytes_.size() - offset);
    out = bytes_.substr(offset, count);
  }

 private:
  std::string name_;
  std::string bytes_;
};

class MemoryFolder final : public InputFolder {
 public:
  [[nodiscard]] const std::string& name() const override { return name_; }
  [[nodiscard]] std::vector<std::string> list() const override {
    std::vector<std::string> names;
    names.reserve(files.size());
    for (const auto& [name, bytes] : files) names.push_back(name);
    return names;
  }
  [[nodiscard]] std::unique_ptr<Input> open(const std::string& file) const override {
    return files.contains(file) ? std::make_unique<MemoryFile>(files.at(file), file) : nullptr;
  }

  std::map<std::string, std::string> files;

 private:
  std::string name_ = "folder";
};

inline constexpr base::ClusterId own_cluster{5};
inline constexpr std::chrono::sys_seconds saved_time{std::chrono::seconds(1'772'366'400)};

inline void no_progress(const char*, std::uint64_t, std::uint64_t) {}

// Calls `between` after each step.
inline std::string export_of(const kv::Store& store, const std::function<void()>& between = [] {}) {
  SnapshotExport file(store.open_view(), {own_cluster, saved_time});
  for (; !file.is_measured(); between()) file.measure_some();
  std::string bytes;
  for (; file.remaining_bytes() != 0; between()) bytes += file.take(32UL << 10);
  return bytes + file.take_digest();
}

// As a member finds it at its start.
inline std::unique_ptr<kv::Store> store_of(const Restore& restore) {
  const auto disk = std::make_shared<kv::MemoryDisk>();
  RestoreReceiver receiver(std::make_unique<kv::MemoryBackend>(disk));
  auto state = RestoreReceiver::State::wants_bytes;
  restore.write([&](std::string_view frame) {
    for (const std::string_view piece : {frame.substr(0, 3), frame.substr(3)}) {
      WW_ASSERT(state == RestoreReceiver::State::wants_bytes);
      receiver.add(piece);
      state = receiver.step();
    }
  });
  WW_ASSERT(state == RestoreReceiver::State::done);
  return std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>(disk));
}

}  // namespace whitewater::backup::test
