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

BackupFolder::BackupFolder(std::string path) : directory_(std::move(path)), lock_(lock_folder(directory_.name())) {
  if (!lock_.is_open()) {
    throw base::FatalError(base::ExitCode::data_directory,
                           directory_.name() + " is in use by another backup, or by a member");
  }
  ::unlink(part_path().c_str());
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
      continue;
    }
    truncate_durably(path_of(file), whole_bytes);
    rename_durably(path_of(file), path_of(closed(file)));
  }
  const Catalog recovered = catalog();
  if (recovered.files().empty()) return {};
  const base::ClusterId cluster = std::ranges::max(recovered.files(), {}, &BackupFile::time).at.cluster;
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

void BackupFolder::append(Time now, const Increment& increment, std::string_view encoded) {
  if (!open_) {
    const Cursor& from = increment.from;
    open_name_ = {BackupFile::Kind::open, now, Cursor::after(from.cluster, from.revision(), from.index)};
    open_.emplace(path_of(open_name_));
    open_->keep();
  }
  open_->append(frame_increment(now, encoded));
  if (!increment.has_more) open_->sync();
}

void BackupFolder::maybe_close(Time now) {
  if (open_ && (std::chrono::abs(now - open_name_.time) >= open_time_max || open_->size_bytes() >= open_bytes_max))
    close();
}

void BackupFolder::close() {
  if (open_) open_->rename(path_of(closed(open_name_)));
  open_.reset();
}

// The oldest go first, so that a stop in between leaves no snapshot without the increments that follow it.
std::size_t BackupFolder::delete_expired(base::ClusterId current, Time keep_since) {
  std::size_t deleted = 0;
  for (const BackupFile& file : catalog().expired(current, keep_since)) {
    if (file.kind != BackupFile::Kind::open && ::unlink(path_of(file).c_str()) == 0) ++deleted;
  }
  return deleted;
}

}  // namespace whitewater::backup
