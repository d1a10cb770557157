#include "runtime/restored_data.hpp"

#include <algorithm>
#include <filesystem>
#include <thread>

#include "backup/files.hpp"
#include "backup/restore_receiver.hpp"
#include "base/assert.hpp"
#include "kv/store.hpp"
#include "runtime/store_slots.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {
namespace {

constexpr const char* restoring_name = "restoring";
constexpr std::int64_t restore_bytes_per_second = 1L << 30;

bool is_of_store(const std::string& name) {
  return name == "store" || name.starts_with("store-") || name.starts_with("store.");
}

// Returns the name of the first file or subdirectory in `data_dir` that holds a member's data, or an empty string if
// there is none.
std::string first_data_in(const std::string& data_dir) {
  const bool has_leftover = is_half_restored(data_dir);
  for (const std::string& name : backup::Directory(data_dir).list()) {
    if (name == "identity" || (is_of_store(name) && !has_leftover)) return name;
    if (name != "log") continue;
    // The log directory may be a separate volume, which contains lost+found even when it is empty.
    const auto is_data = [](const std::string& file) { return file != "lost+found"; };
    if (std::ranges::any_of(backup::Directory(data_dir + "/log").list(), is_data)) return name;
  }
  return {};
}

}  // namespace

kv::RocksdbOptions options_for_restore(std::string directory) {
  kv::RocksdbOptions options;
  options.directory = std::move(directory);
  options.background_bytes_per_second = restore_bytes_per_second;
  return options;
}

bool is_half_restored(const std::string& data_dir) {
  std::error_code error;
  return std::filesystem::exists(data_dir + "/" + restoring_name, error);
}

RestoreTarget::RestoreTarget(std::string data_dir) : data_dir_(std::move(data_dir)) {
  std::error_code error;
  was_there_ = std::filesystem::exists(data_dir_, error);
  const auto check_empty = [&] {
    const std::string found = first_data_in(data_dir_);
    if (found.empty()) return;
    throw base::FatalError(base::ExitCode::data_directory,
                           data_dir_ + " holds data (" + found +
                               "), which a restore never replaces. Stop its member and move the directory away, or "
                               "choose another --data-dir");
  };
  if (was_there_) check_empty();
  lock_ = backup::lock_folder(data_dir_);
  if (!lock_.is_open())
    throw base::FatalError(base::ExitCode::data_directory, data_dir_ + " is in use by another process");
  check_empty();
  write_whole(data_dir_, restoring_name, {});
  remove_store();
}

RestoreTarget::~RestoreTarget() {
  if (is_finished_) return;
  remove_store();
  std::error_code ignored;
  std::filesystem::remove(data_dir_ + "/" + restoring_name, ignored);
  std::filesystem::remove(data_dir_ + "/lock", ignored);
  if (!was_there_) std::filesystem::remove(data_dir_, ignored);
}

void RestoreTarget::remove_store() const {
  std::error_code error;
  for (std::filesystem::directory_iterator item(data_dir_, error), end; !error && item != end; item.increment(error)) {
    if (is_of_store(item->path().filename())) StoreSlots::remove(item->path());
  }
}

void RestoreTarget::write(const backup::Restore& restore) {
  using State = backup::RestoreReceiver::State;
  StoreSlots slots(data_dir_);
  const std::string folder = slots.fresh();
  {
    backup::RestoreReceiver receiver(std::make_unique<kv::RocksdbBackend>(options_for_restore(folder)));
    State state = State::wants_bytes;
    restore.write([&](std::string_view frame) {
      receiver.add(frame);
      const auto give_up = std::chrono::steady_clock::now() + restore_stall_limit;
      while ((state = receiver.step()) == State::busy && std::chrono::steady_clock::now() < give_up) {
        std::this_thread::sleep_for(restore_pause);
      }
      if (state == State::busy) {
        throw base::FatalError(base::ExitCode::disk, "the volume of " + data_dir_ + " is full, or does not answer");
      }
      if (state == State::refused)
        throw base::FatalError(base::ExitCode::corrupt, "the backup changed while it was read");
    });
    WW_ASSERT(state == State::done);
  }
  slots.activate(folder, restored_end);
}

void RestoreTarget::finish() {
  remove_whole(data_dir_, restoring_name);
  is_finished_ = true;
}

}  // namespace whitewater::runtime
