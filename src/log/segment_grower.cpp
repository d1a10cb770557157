#include "log/segment_grower.hpp"

#include <pthread.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <cerrno>
#include <functional>

#include "base/assert.hpp"
#include "base/small_file.hpp"
#include "log/format.hpp"
#include "log/segment_files.hpp"
#include "log/volume.hpp"

namespace whitewater::log {

std::uint32_t room_to_grow(const std::string& dir, std::uint32_t segment_bytes) {
  const std::uint64_t segments = volume_space(dir).spare_bytes() / segment_bytes;
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(segments / 2, segment_files_max));
}

SegmentGrower::SegmentGrower(std::string dir, std::uint32_t segment_bytes, bool direct_io, int completion_fd)
    : dir_(std::move(dir)), segment_bytes_(segment_bytes), direct_io_(direct_io), completion_fd_(completion_fd) {}

SegmentGrower::~SegmentGrower() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void SegmentGrower::request(Slot slot, bool replaces) { push({slot, replaces}); }

void SegmentGrower::request_removal(Slot first, Slot end) { push({first, false, end}); }

bool SegmentGrower::is_stopping() {
  const std::lock_guard lock(mutex_);
  return stopping_;
}

void SegmentGrower::push(Request request) {
  {
    const std::lock_guard lock(mutex_);
    requests_.push_back(request);
  }
  wake_.notify_one();
  if (thread_.joinable()) return;
  thread_ = std::thread([this] { run(); });
  pthread_setname_np(thread_.native_handle(), "log-grow");
}

void SegmentGrower::take_results(std::vector<GrownSegment>& out) {
  const std::lock_guard lock(mutex_);
  for (auto& result : results_) out.push_back(std::move(result));
  results_.clear();
}

void SegmentGrower::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return stopping_ || !requests_.empty(); });
    if (stopping_) return;
    const Request request = requests_.front();
    requests_.pop_front();
    lock.unlock();
    if (request.removal_end != 0) {
      remove_segments(dir_, request.slot, request.removal_end, [this] { return is_stopping(); });
      lock.lock();
      continue;
    }
    GrownSegment grown = make(request);
    lock.lock();
    results_.push_back(std::move(grown));
    (void)::eventfd_write(completion_fd_, 1);
  }
}

// Creates one segment file. The directory is synced before the log may write to the file, so that a crash cannot lose
// the file's directory entry afterwards.
GrownSegment SegmentGrower::make(Request request) {
  const std::function<bool()> should_stop = [this] { return is_stopping(); };
  GrownSegment grown;
  grown.slot = request.slot;
  grown.error = make_log_directory(dir_);
  if (grown.error != 0) return grown;
  // Part of the volume is kept free so that the key-value store can flush and compact. An additional segment file must
  // not use that reserve. A replacement for an existing file may use half of it, because the old file's space is freed
  // right afterwards.
  const VolumeSpace volume = volume_space(dir_);
  const bool has_room = request.replaces ? volume.free_bytes >= segment_bytes_ + volume.reserve_bytes / 2
                                         : volume.spare_bytes() >= segment_bytes_;
  if (!has_room) {
    grown.error = ENOSPC;
    return grown;
  }
  auto made =
      make_segment({dir_, request.slot, segment_bytes_, direct_io_, background_fill_bytes_per_second, &should_stop});
  if (made.has_error()) {
    grown.error = made.error().value();
    return grown;
  }
  grown.error = base::sync_directory(dir_);
  if (grown.error == 0) grown.file = std::move(*made);
  grown.room_to_grow = room_to_grow(dir_, segment_bytes_);
  return grown;
}

}  // namespace whitewater::log
