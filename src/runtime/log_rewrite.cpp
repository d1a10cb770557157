// A log rewrite has these steps:
// 1. The new log is written and synced in `log/rewritten`. A restart before step 2 deletes it.
// 2. An empty marker file, named like a segment with an impossibly high number, commits the rewrite. Earlier versions
//    see a gap in the segment numbers and refuse to start, so they cannot use part of either log or append to the old
//    one.
// 3. The old segments are deleted, and the marker file is renamed to record that.
// 4. The new segments are moved into place, and the marker file is deleted.
#include "runtime/log_rewrite.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "log/new_log.hpp"
#include "log/salvage.hpp"
#include "log/volume.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {
namespace {

constexpr log::Slot removing_mark = 999'998;
constexpr log::Slot moving_mark = 999'999;
static_assert(removing_mark > log::segment_files_max);

std::string rewritten_dir(const log::DataDir& directory) { return directory.log_dir() + "/rewritten"; }
std::string segment_in(const std::string& folder, log::Slot slot) { return folder + "/" + log::segment_name(slot); }

[[noreturn]] void fail_rewrite(const std::string& what, const std::string& path, int error) {
  throw base::FatalError(base::ExitCode::disk,
                         what + " " + path + ": " + std::strerror(error) + ". " + log::next_step(error, path));
}

void rename_file(const std::string& from, const std::string& to) {
  if (std::rename(from.c_str(), to.c_str()) != 0) fail_rewrite("cannot rename", from, errno);
}

void remove_folder(const std::string& folder) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (error) fail_rewrite("cannot remove", folder, error.value());
}

// Returns whether the volume may lack the space for a new log with `entries`. Their size counts twice, because large
// entries may leave half of each segment unused. One segment and the store's reserve must also stay free.
bool is_short_of_space(const std::string& dir, std::uint32_t segment_bytes, const std::deque<core::Entry>& entries) {
  std::uint64_t bytes = 0;
  for (const core::Entry& entry : entries) bytes += log::record_bytes(entry);
  const log::VolumeSpace volume = log::volume_space(dir);
  return volume.free_bytes < 2 * bytes + 2ULL * segment_bytes + volume.reserve_bytes;
}

// Frees space by truncating the given segment files to their headers. The files are not deleted, because the next start
// would have to assume that a missing file held the end of the log.
void cut_spare_files(const std::string& dir, const std::vector<log::Slot>& slots) {
  for (const log::Slot slot : slots) {
    const std::string path = segment_in(dir, slot);
    const base::UniqueFd file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
    if (!file.is_open() && errno == ENOENT) continue;
    struct stat status{};
    if (!file.is_open() || ::fstat(file.get(), &status) != 0) fail_rewrite("cannot open", path, errno);
    if (status.st_size <= log::spare_slot_kept_bytes) continue;
    if (::ftruncate(file.get(), log::spare_slot_kept_bytes) != 0 || ::fsync(file.get()) != 0)
      fail_rewrite("cannot cut", path, errno);
  }
}

}  // namespace

void write_log_beside(const log::DataDir& directory, const std::string& folder, log::LogOptions options,
                      core::HardState hard_state, core::TermRun base, const std::deque<core::Entry>& entries,
                      base::LogSink& sink, const std::vector<log::Slot>& spare_slots) {
  const std::string dir = directory.log_dir();
  if (const int error = log::make_log_directory(dir)) fail_rewrite("cannot make", dir, error);
  remove_folder(folder);
  const std::uint32_t old_bytes = log::SegmentFiles::open_damaged(dir, options.direct_io).segment_bytes();
  if (old_bytes >= log::log_segment_bytes_min) options.segment_bytes = old_bytes;
  options.dir = folder;
  const bool is_short = is_short_of_space(dir, options.segment_bytes, entries);
  if (is_short && !spare_slots.empty()) {
    sink.warn("log", "the volume is too full for a second log: old segment files that are not needed go first",
              {{"files", spare_slots.size()}});
    cut_spare_files(dir, spare_slots);
  }
  try {
    log::write_new_log(options, hard_state, base, entries);
  } catch (const base::FatalError& error) {
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);  // The partial log may have filled the volume.
    if (is_short && error.code() != base::ExitCode::usage) throw NoRoomForLog(error);
    throw;
  }
  sink.info("log", "a new log was written beside the old one",
            {{"first_index", base.first.next().value}, {"entries", entries.size()}, {"term", hard_state.term.value}});
}

void remove_old_log(const log::DataDir& directory) {
  for (const auto& [slot, path] : log::list_segments(directory.log_dir())) {
    if (slot < log::segment_files_max && ::unlink(path.c_str()) != 0) fail_rewrite("cannot remove", path, errno);
  }
  sync_directory(directory.log_dir());
}

void move_log_in(const log::DataDir& directory, const std::string& folder) {
  const auto segments = log::list_segments(folder);
  for (const auto& [slot, path] : segments) rename_file(path, segment_in(directory.log_dir(), slot));
  sync_directory(directory.log_dir());
  if (!segments.empty()) sync_directory(folder);
}

void rewrite_log(const log::DataDir& directory, log::LogOptions options, core::HardState hard_state, core::TermRun base,
                 const std::deque<core::Entry>& entries, base::LogSink& sink,
                 const std::vector<log::Slot>& spare_slots) {
  finish_log_rewrite(directory);
  write_log_beside(directory, rewritten_dir(directory), std::move(options), hard_state, base, entries, sink,
                   spare_slots);
  const std::string mark = segment_in(directory.log_dir(), removing_mark);
  const base::UniqueFd file(::open(mark.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!file.is_open() || ::fsync(file.get()) != 0) fail_rewrite("cannot make", mark, errno);
  finish_log_rewrite(directory);
}

bool finish_log_rewrite(const log::DataDir& directory) {
  const std::string dir = directory.log_dir();
  const auto found = log::list_segments(dir);
  const bool is_committed = found.contains(removing_mark) || found.contains(moving_mark);
  // A marker file shows that the new log is complete and must replace the old one. The marker may not be durable yet,
  // so sync the directory before deleting any of the old log.
  if (is_committed) sync_directory(dir);
  if (found.contains(removing_mark)) {
    remove_old_log(directory);
    rename_file(segment_in(dir, removing_mark), segment_in(dir, moving_mark));
    sync_directory(dir);
  }
  if (is_committed) {
    move_log_in(directory, rewritten_dir(directory));
    remove_whole(dir, log::segment_name(moving_mark));
  }
  remove_folder(rewritten_dir(directory));
  return is_committed;
}

}  // namespace whitewater::runtime
