#include "backup/backup_folder.hpp"

#include <unistd.h>

#include <algorithm>

namespace whitewater::backup {
namespace {

constexpr auto open_time_max = std::chrono::minutes(1);
constexpr std::uint64_t open_bytes_max = 64UL << 20;

BackupFile closed(BackupFile file) {
  file.kind = BackupFile::Kind::changes;
  return file;
}

}  // namespace

BackupFolder::BackupFolder(std::string path) : directory_(std::move(path)), device_(device_of(directory_.name())) {
  reopen();
  ::unlink(part_path().c_str());
}

void BackupFolder::check_lock() const {
  if (!is_at(lock_, directory_.name() + "/lock"))
    throw Interference(directory_.name() + " was removed, emptied or replaced");
}

void BackupFolder::check_untouched() const {
  check_lock();
  for (const auto& [name, stamp] : stamps_) {
    const auto found = stamp_of(directory_.name() + "/" + name);
    if (found != stamp) throw Interference(name + (found ? " was changed" : " is gone"));
  }
  for (const std::string& name : directory_.list()) {
    if (!stamps_.contains(name) && BackupFile::of_name(name)) throw Interference(name + " was added");
  }
}

void BackupFolder::reopen() {
  const std::string& path = directory_.name();
  open_.reset();
  if (!is_at(lock_, path + "/lock")) {
    // Refuse to continue if the volume was unmounted. That leaves an empty folder on another disk, where nobody would
    // look for the backup.
    if (device_of(path) != device_ && (!stamp_of(path) || catalog().files().empty())) {
      throw base::FatalError(base::ExitCode::disk,
                             "the volume of " + path + " is gone. Mount it again, or restart the backup to begin anew");
    }
    lock_ = lock_folder(path);
    if (!lock_.is_open())
      throw base::FatalError(base::ExitCode::data_directory, path + " is in use by another backup, or by a member");
    device_ = device_of(path);
  }
  stamps_.clear();
  const Catalog found = catalog();
  for (const BackupFile& file : found.files()) note(file);
}

void BackupFolder::note(const BackupFile& file) {
  stamps_.erase(file.name());
  if (const auto stamp = stamp_of(path_of(file))) stamps_[file.name()] = *stamp;
}

Cursor BackupFolder::recover() {
  open_.reset();
  const Catalog found = catalog();
  for (const BackupFile& file : found.files()) {
    if (file.kind != BackupFile::Kind::open) continue;
    const std::uint64_t whole_bytes =
        for_each_increment(*InputFile::open(path_of(file)), [](Time, const Increment&) { return true; });
    if (whole_bytes == 0) {
      ::unlink(path_of(file).c_str());
    } else {
      truncate_durably(path_of(file), whole_bytes);
      rename_durably(path_of(file), path_of(closed(file)));
    }
    note(file);
    note(closed(file));
  }
  const Catalog recovered = catalog();
  if (recovered.files().empty()) return {};
  const base::ClusterId cluster = recovered.all_clusters().back();
  const auto last = std::ranges::find_if(
      recovered.files().rbegin(), recovered.files().rend(),
      [&](const BackupFile& file) { return file.at.cluster == cluster && file.kind != BackupFile::Kind::full; });
  if (last == recovered.files().rend()) return recovered.last(cluster).at;
  Cursor end = last->at;
  for_each_increment(*InputFile::open(path_of(*last)), [&](Time, const Increment& increment) {
    end = increment.to;
    return true;
  });
  return end;
}

// Checks that no other process has changed the file that this backup is appending to. Call it before each write,
// because the write would hide such a change.
void BackupFolder::check_open_file() const {
  const auto known = stamps_.find(open_name_.name());
  const auto found = stamp_of(path_of(open_name_));
  if (known == stamps_.end() || found != known->second || found->size_bytes != open_->size_bytes())
    throw Interference(open_name_.name() + (found ? " was changed" : " is gone"));
}

void BackupFolder::append(Time now, const Increment& increment, std::string_view encoded) {
  check_lock();
  if (open_) check_open_file();
  try {
    if (!open_) {
      const Cursor& from = increment.from;
      open_name_ = {BackupFile::Kind::open, now, Cursor::after(from.cluster, from.revision(), from.index)};
      open_.emplace(path_of(open_name_));
      open_->keep();
    }
    open_->append(frame_increment(now, encoded));
    if (!increment.has_more) open_->sync();
  } catch (const base::FatalError&) {
    // The failed write may have appended some bytes, so record the file's new size and modification time. Otherwise
    // check_untouched() would report those bytes as a change by another process.
    note(open_name_);
    throw;
  }
  note(open_name_);
}

void BackupFolder::maybe_close(Time now) {
  if (open_ && (std::chrono::abs(now - open_name_.time) >= open_time_max || open_->size_bytes() >= open_bytes_max))
    close();
}

void BackupFolder::close() {
  if (!open_) return;
  check_open_file();
  open_->rename(path_of(closed(open_name_)));
  open_.reset();
  note(open_name_);
  note(closed(open_name_));
}

void BackupFolder::add_full(OutputFile& part, const BackupFile& full) {
  part.rename(path_of(full));
  note(full);
}

// Moves the backup files of the cluster `end.cluster` into a subfolder. The newest file moves last, because the
// subfolder is named after the position at which that file ends. A restart halfway thus moves the remaining files into
// the same subfolder.
std::string BackupFolder::set_aside(const Cursor& end) {
  std::string aside = directory_.name() + "/" + aside_name(end);
  (void)lock_folder(aside);
  const Catalog found = catalog();
  for (const BackupFile& file : found.files()) {
    if (file.at.cluster != end.cluster) continue;
    rename_durably(path_of(file), aside + "/" + file.name());
    note(file);
  }
  return aside;
}

// Deletes the oldest files first, so that a stop halfway never leaves a snapshot without the increments that follow it.
std::size_t BackupFolder::delete_expired(const Retention& retention) {
  const std::vector<BackupFile> expired = catalog().expired(retention);
  if (expired.empty()) return 0;
  // Expired files may be deleted only while a newer snapshot is known to be intact. Check that no other process has
  // changed the backup files since that snapshot was verified.
  check_untouched();
  std::size_t deleted = 0;
  for (const BackupFile& file : expired) {
    if (file.kind != BackupFile::Kind::open && ::unlink(path_of(file).c_str()) == 0) ++deleted;
    note(file);
  }
  return deleted;
}

}  // namespace whitewater::backup
