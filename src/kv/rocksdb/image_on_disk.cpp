#include "kv/rocksdb/image_on_disk.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <utility>

#include "base/assert.hpp"
#include "kv/rocksdb/tuning.hpp"

namespace whitewater::kv {
namespace {

// While the key index is saved to a file, at most this many of its bytes may be waiting to reach the disk. A larger
// backlog would delay syncs of the Raft log, which shares the disk.
constexpr std::uint64_t unwritten_bytes_max = 1UL << 20;

}  // namespace

ImageOnDisk::ImageOnDisk(std::string directory, std::string owner)
    : directory_(std::move(directory)),
      path_(directory_ + "/INDEX"),
      draft_path_(path_ + ".new"),
      owner_(std::move(owner)) {
  remove_draft();
}

ImageOnDisk::~ImageOnDisk() {
  thread_.reset();
  remove_draft();
}

void ImageOnDisk::remove_draft() {
  draft_ = {};
  (void)::unlink(draft_path_.c_str());
}

bool ImageOnDisk::exists() const { return ::access(path_.c_str(), F_OK) == 0; }

bool ImageOnDisk::read(std::uint64_t offset, std::size_t size_bytes, std::string& out) {
  if (offset == 0) {
    image_ = base::UniqueFd(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    (void)::posix_fadvise(image_.get(), 0, 0, POSIX_FADV_SEQUENTIAL);
  }
  out.resize(size_bytes);
  return ::pread(image_.get(), out.data(), size_bytes, static_cast<off_t>(offset)) == static_cast<ssize_t>(size_bytes);
}

void ImageOnDisk::remove() {
  if (work_.valid()) work_.wait();
  image_ = {};
  remove_draft();
  (void)::unlink(path_.c_str());
}

void ImageOnDisk::begin(std::function<bool()> work) {
  WW_ASSERT(state() != BackgroundWork::running);
  if (!thread_) thread_.emplace("index-image");
  work_ = thread_->begin(std::packaged_task<void()>([this, work = std::move(work)] {
    has_failed_ = !work();
    if (has_failed_) remove_draft();
  }));
}

void ImageOnDisk::begin_draft() {
  image_ = {};
  begin([this] {
    draft_ = base::UniqueFd(::open(draft_path_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    draft_bytes_ = 0;
    return draft_.is_open();
  });
}

// Appends `bytes` to the temporary file that will become the on-disk copy of the key index. It fails if disk space is
// low, because the Raft log and RocksDB need the remaining space more.
bool ImageOnDisk::write_draft(std::string_view bytes) {
  if (is_room_short(directory_)) return false;
  if (::write(draft_.get(), bytes.data(), bytes.size()) != static_cast<ssize_t>(bytes.size())) return false;
  const std::uint64_t offset = std::exchange(draft_bytes_, draft_bytes_ + bytes.size());
  // The sync_file_range calls spread out the work of the final sync. A file system may not support them.
  (void)::sync_file_range(draft_.get(), static_cast<off_t>(offset), 0, SYNC_FILE_RANGE_WRITE);
  if (draft_bytes_ > unwritten_bytes_max) {
    const std::uint64_t from = offset - std::min(offset, unwritten_bytes_max);
    const std::uint64_t upto = draft_bytes_ - unwritten_bytes_max;
    if (::sync_file_range(draft_.get(), static_cast<off_t>(from), static_cast<off_t>(upto - from),
                          SYNC_FILE_RANGE_WAIT_BEFORE) != 0) {
      return errno != EIO && errno != ENOSPC;
    }
  }
  return true;
}

void ImageOnDisk::append(std::string bytes) {
  begin([this, bytes = std::move(bytes)] { return write_draft(bytes); });
}

// Replaces the on-disk copy of the key index with the newly written one. The directory is not synced after the rename,
// because either copy is usable after a power failure.
void ImageOnDisk::publish() {
  begin([this] {
    return ::fdatasync(std::exchange(draft_, {}).get()) == 0 && std::rename(draft_path_.c_str(), path_.c_str()) == 0;
  });
}

BackgroundWork ImageOnDisk::state() {
  if (work_.valid() && work_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return BackgroundWork::running;
  return has_failed_ ? BackgroundWork::no_room : BackgroundWork::done;
}

}  // namespace whitewater::kv
