#include "log/segment_files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <map>
#include <optional>
#include <thread>

#include "base/assert.hpp"
#include "base/error.hpp"
#include "base/number.hpp"
#include "base/small_file.hpp"
#include "log/format.hpp"
#include "log/volume.hpp"

namespace whitewater::log {
namespace {

constexpr std::uint32_t fill_write_bytes = 1U << 20;
constexpr std::string_view name_prefix = "segment-";
constexpr std::string_view name_suffix = ".wwlog";
constexpr std::string_view unfinished_suffix = ".new";

using base::ExitCode;
using base::FatalError;

boost::system::error_code os_error(int error) { return {error, boost::system::system_category()}; }

std::optional<Slot> slot_of(std::string_view name) {
  return base::number_between<Slot>(name_prefix, name, name_suffix);
}

int open_flags(bool direct_io) { return O_RDWR | O_CLOEXEC | (direct_io ? O_DIRECT : 0); }

// Fills the file with zeros and syncs it. Returns 0 or an errno. The zeros are really written, because the first write
// into an extent that is only allocated costs a commit of the file system's journal.
int fill(int fd, const ZeroFill& what) {
  const AlignedBytes zeros = allocate_aligned(fill_write_bytes);
  std::memset(zeros.get(), 0, fill_write_bytes);
  const auto started = std::chrono::steady_clock::now();
  for (std::uint32_t at = 0; at < what.segment_bytes; at += fill_write_bytes) {
    if (what.should_stop != nullptr && (*what.should_stop)()) return ECANCELED;
    const std::uint32_t size = std::min(fill_write_bytes, what.segment_bytes - at);
    const auto written = ::pwrite(fd, zeros.get(), size, static_cast<off_t>(at));
    if (written < 0) return errno;
    if (static_cast<std::uint32_t>(written) != size) return ENOSPC;
    if (what.bytes_per_second == 0) continue;
    const auto due = std::chrono::microseconds(1'000'000ULL * (at + size) / what.bytes_per_second);
    std::this_thread::sleep_until(started + due);
  }
  return ::fsync(fd) != 0 ? errno : 0;
}

std::string in_dir(const std::string& dir, std::string_view name) { return dir + "/" + std::string(name); }

[[noreturn]] void refuse_dir(const std::string& what, const std::string& path, int error) {
  throw FatalError(ExitCode::data_directory, what + " " + path + ": " + std::strerror(error) +
                                                 ". Check that the volume is mounted writable and has free space");
}

bool is_segment_size(std::uint64_t bytes) {
  return bytes >= segment_bytes_min && bytes <= segment_bytes_max && bytes % block_bytes == 0;
}

}  // namespace

std::string segment_name(Slot slot) {
  char text[16];
  std::snprintf(text, sizeof text, "%06u", slot);
  return std::string(name_prefix) + text + std::string(name_suffix);
}

base::Result<UniqueFd> make_segment(const ZeroFill& what) {
  const std::string path = in_dir(what.dir, segment_name(what.slot));
  const std::string unfinished = path + std::string(unfinished_suffix);
  UniqueFd file(::open(unfinished.c_str(), open_flags(what.direct_io) | O_CREAT | O_TRUNC, 0600));
  if (!file.is_open()) return os_error(errno);
  int error = fill(file.get(), what);
  if (error == 0 && ::rename(unfinished.c_str(), path.c_str()) != 0) error = errno;
  if (error == 0) return file;
  ::unlink(unfinished.c_str());
  return os_error(error);
}

void remove_segments(const std::string& dir, Slot first, Slot end, const std::function<bool()>& should_stop) {
  const auto open_segment = [&](Slot slot) {
    return UniqueFd(::open(in_dir(dir, segment_name(slot)).c_str(), open_flags(false)));
  };
  // Erase the headers of all these files before deleting any file. Each header records how many segment files exist.
  // After a crash, a leftover header would make recovery report the deleted files as lost.
  const std::string zeros(block_bytes, '\0');
  for (Slot slot = first; slot < end; ++slot) {
    const UniqueFd file = open_segment(slot);
    if (should_stop() || ::pwrite(file.get(), zeros.data(), zeros.size(), 0) != block_bytes) return;
    if (::fdatasync(file.get()) != 0) return;
  }
  // Delete from the last file down, so that the file numbers never have a gap.
  for (Slot slot = end; slot-- > first && !should_stop();) {
    const UniqueFd file = open_segment(slot);
    if (::unlink(in_dir(dir, segment_name(slot)).c_str()) != 0 || base::sync_directory(dir) != 0) return;
    // Truncate the deleted file to free its space, because an idle writer thread may still have it open.
    [[maybe_unused]] const int ignored = ::ftruncate(file.get(), 0);
  }
}

bool holds_segments(const std::string& dir) {
  DIR* handle = ::opendir(dir.c_str());
  if (handle == nullptr) return false;
  bool found = false;
  while (const dirent* item = ::readdir(handle)) found = found || slot_of(item->d_name).has_value();
  ::closedir(handle);
  return found;
}

std::map<Slot, std::string> list_segments(const std::string& dir) {
  DIR* handle = ::opendir(dir.c_str());
  if (handle == nullptr && errno == ENOENT) return {};
  if (handle == nullptr) refuse_dir("cannot list the log directory", dir, errno);
  std::map<Slot, std::string> found;
  while (const dirent* item = ::readdir(handle)) {
    if (const auto slot = slot_of(item->d_name)) found.emplace(*slot, in_dir(dir, item->d_name));
  }
  ::closedir(handle);
  return found;
}

int make_log_directory(const std::string& dir) {
  if (::mkdir(dir.c_str(), 0700) == 0) return base::sync_directory(dir + "/..");
  return errno == EEXIST ? 0 : errno;
}

// Besides EIO, these are the block layer's errors for a bad medium (ENODATA) and a failed integrity check (EILSEQ), and
// the errors of ext4 and XFS for damaged metadata (EBADMSG, EUCLEAN).
bool is_damage_error(int error) {
  return error == EIO || error == ENODATA || error == EILSEQ || error == EBADMSG || error == EUCLEAN;
}

base::Result<std::string_view> read_blocks(int fd, char* to, std::uint32_t offset_bytes, std::uint32_t size_bytes) {
  WW_ASSERT(offset_bytes % block_bytes == 0 && size_bytes % block_bytes == 0);
  std::uint32_t done = 0;
  while (done < size_bytes) {
    const auto got = ::pread(fd, to + done, size_bytes - done, static_cast<off_t>(offset_bytes + done));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return os_error(errno);
    if (got == 0 || got % block_bytes != 0) return os_error(EIO);
    done += static_cast<std::uint32_t>(got);
  }
  return std::string_view(to, size_bytes);
}

SegmentFiles SegmentFiles::open(const std::string& dir, std::uint32_t segment_bytes, bool direct_io) {
  return {dir, segment_bytes, direct_io, true};
}

SegmentFiles SegmentFiles::open_damaged(const std::string& dir, bool direct_io) {
  return {dir, segment_bytes_min, direct_io, false};
}

SegmentFiles::SegmentFiles(std::string dir, std::uint32_t segment_bytes, bool direct_io, bool is_writable)
    : dir_(std::move(dir)), segment_bytes_(segment_bytes), direct_io_(direct_io) {
  for (const auto& [slot, name] : list_segments(dir_)) {
    if (slot >= segment_files_max) {
      throw FatalError(
          ExitCode::data_directory,
          name + " is no segment: an exchange of the log has not ended, or the file does not belong there");
    }
    files_.resize(slot + 1);
    open_file(slot, is_writable);
  }
  learn_shape();
  find_flaws();
}

void SegmentFiles::open_file(Slot slot, bool is_writable) {
  const std::string name = path(slot);
  const int flags = is_writable ? open_flags(direct_io_) : (open_flags(direct_io_) & ~O_ACCMODE) | O_RDONLY;
  UniqueFd file(::open(name.c_str(), flags));
  struct stat status{};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) {
    const int error = errno;
    if (error != ENOENT && !is_damage_error(error)) refuse_dir("cannot open the log's", name, error);
    files_[slot].error = error;
    return;
  }
  // Sync what an earlier run wrote, because recovery must not rely on data that a power failure could still undo.
  if (::fsync(file.get()) != 0 && is_writable) {
    const int error = errno;
    throw FatalError(ExitCode::disk,
                     "cannot sync " + name + ": " + std::strerror(error) + ". " + next_step(error, dir_));
  }
  // Drops the cached pages, so that recovery reads the disk. They may hold data that an earlier run failed to write:
  // the kernel marks such pages as clean, and no later sync reports them.
  (void)::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
  files_[slot] = {std::move(file), id_of(status), static_cast<std::uint64_t>(status.st_size), 0};
}

// Determines the size and the number of the segment files from their headers, because any file may be truncated and the
// last files may be missing. If no header is readable, the largest file determines the size.
void SegmentFiles::learn_shape() {
  const AlignedBytes block = allocate_aligned(block_bytes);
  std::map<std::uint32_t, std::uint32_t> headers_by_size;
  std::uint64_t largest = 0;
  Slot count = slot_count();
  for (const File& file : files_) {
    if (!file.fd.is_open()) continue;
    if (is_segment_size(file.size_bytes)) largest = std::max(largest, file.size_bytes);
    const auto bytes = read_blocks(file.fd.get(), block.get(), 0, block_bytes);
    SegmentHeader header;
    if (!bytes || check_segment_header(*bytes, header) != HeaderCheck::valid) continue;
    if (is_segment_size(header.segment_bytes)) ++headers_by_size[header.segment_bytes];
    count = std::max(count, std::min(header.slot_count, segment_files_max));
  }
  files_.resize(count);
  if (!headers_by_size.empty()) {
    segment_bytes_ = std::max_element(headers_by_size.begin(), headers_by_size.end(), [](const auto& a, const auto& b) {
                       return a.second < b.second;
                     })->first;
  } else if (largest != 0) {
    segment_bytes_ = static_cast<std::uint32_t>(largest);
  }
}

void SegmentFiles::find_flaws() {
  for (Slot slot = 0; slot < slot_count(); ++slot) {
    const File& file = files_[slot];
    if (file.error == ENOENT) {
      flaws_.push_back({slot, "the log lacks segment file " + path(slot)});
    } else if (file.error != 0) {
      flaws_.push_back({slot, "cannot open the log's " + path(slot) + ": " + std::strerror(file.error), true});
    } else if (file.size_bytes != segment_bytes_) {
      flaws_.push_back({slot, path(slot) + " has " + std::to_string(file.size_bytes) +
                                  " bytes, and a segment of this log has " + std::to_string(segment_bytes_)});
    }
  }
}

void SegmentFiles::complete(std::uint32_t segments) {
  if (const int error = make_log_directory(dir_)) refuse_dir("cannot make the log directory", dir_, error);
  DIR* handle = ::opendir(dir_.c_str());
  if (handle == nullptr) refuse_dir("cannot list the log directory", dir_, errno);
  while (const dirent* item = ::readdir(handle)) {
    const std::string_view name = item->d_name;
    // Delete a file that an earlier run left partially created.
    if (name.ends_with(unfinished_suffix)) ::unlink(in_dir(dir_, name).c_str());
  }
  ::closedir(handle);
  if (slot_count() >= segments) return;
  while (slot_count() < segments) {
    auto made = make_segment({dir_, slot_count(), segment_bytes_, direct_io_, 0, nullptr});
    if (made.has_error()) refuse_dir("cannot make a segment in", dir_, made.error().value());
    set(slot_count(), std::move(*made));
  }
  if (const int error = base::sync_directory(dir_)) refuse_dir("cannot sync", dir_, error);
}

bool SegmentFiles::remake(Slot slot) {
  WW_ASSERT(slot < slot_count());
  auto made = make_segment({dir_, slot, segment_bytes_, direct_io_, 0, nullptr});
  if (made.has_error() || base::sync_directory(dir_) != 0) return false;
  set(slot, std::move(*made));
  return true;
}

UniqueFd SegmentFiles::set(Slot slot, UniqueFd file) {
  WW_ASSERT(slot <= slot_count());
  WW_ASSERT(file.is_open());
  if (slot == slot_count()) files_.emplace_back();
  struct stat status{};
  // If fstat fails, the id stays zero, and the next check reports the file as replaced.
  (void)::fstat(file.get(), &status);
  return std::exchange(files_[slot], {std::move(file), id_of(status), segment_bytes_, 0}).fd;
}

base::Result<std::string_view> SegmentFiles::read(Slot slot, std::uint32_t offset_bytes, std::uint32_t size_bytes) {
  WW_ASSERT(offset_bytes + size_bytes <= segment_bytes_);
  if (files_.at(slot).error != 0) return os_error(files_[slot].error);
  if (buffer_bytes_ < size_bytes) {
    buffer_ = allocate_aligned(size_bytes);
    buffer_bytes_ = size_bytes;
  }
  return read_blocks(fd(slot), buffer_.get(), offset_bytes, size_bytes);
}

std::vector<int> SegmentFiles::fds() const {
  std::vector<int> fds;
  for (const File& file : files_) fds.push_back(file.fd.get());
  return fds;
}

}  // namespace whitewater::log
