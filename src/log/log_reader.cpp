#include "log/log_reader.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "base/error.hpp"
#include "log/format.hpp"
#include "log/meta.hpp"
#include "log/recovery.hpp"
#include "log/segment_files.hpp"

namespace whitewater::log {
namespace {

constexpr const char* try_another_log = ". Read the log of another member";

[[noreturn]] void refuse_to_read(const std::string& path, const std::error_code& error) {
  throw base::FatalError(base::ExitCode::data_directory,
                         "cannot read " + path + ": " + error.message() +
                             ". Name a member's data directory with --data-dir, and run as a user who may read it");
}

// Opens with O_NONBLOCK, so that the command does not hang if the path is a named pipe.
UniqueFd open_to_read(const std::string& path) {
  return UniqueFd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
}

// Throws if a running member holds the directory's lock. The lock is released again immediately, so that a log dump
// that waits in a pager does not prevent the member from starting. If the member then overwrites a batch, the reader
// detects that by the batch's checksum and sequence number.
void refuse_running_member(const std::string& data_dir) {
  const UniqueFd lock = open_to_read(data_dir + "/lock");
  if (!lock.is_open() || ::flock(lock.get(), LOCK_SH | LOCK_NB) == 0 || errno != EWOULDBLOCK) return;
  throw base::FatalError(base::ExitCode::data_directory,
                         data_dir + " is in use by a running member. Stop it first, or read a snapshot of its volume");
}

MetaRecord read_identity(const std::string& data_dir) {
  const std::string path = data_dir + "/identity";
  std::string bytes(meta_file_bytes, '\0');
  const UniqueFd file = open_to_read(path);
  const auto got = file.is_open() ? ::pread(file.get(), bytes.data(), bytes.size(), 0) : -1;
  if (got < 0) refuse_to_read(path, {errno, std::generic_category()});
  bytes.resize(static_cast<std::size_t>(got));
  const auto choice = choose_meta(bytes);
  if (choice.has_error() && choice.error() == base::Errc::unsupported_version) {
    throw base::FatalError(base::ExitCode::newer_format, path + " was written by a newer version. Use that version");
  }
  const auto record = choice ? choice->record : std::nullopt;
  if (!record) throw base::FatalError(base::ExitCode::corrupt, path + " is damaged in both copies" + try_another_log);
  return *record;
}

// A read-only view of the segment files that keeps only one file open, however long the log is. SegmentFiles is not
// used because it would sync every file and keep them all open.
class ReadOnlySegments final : public LogImage {
 public:
  explicit ReadOnlySegments(std::string dir) : dir_(std::move(dir)) {
    std::error_code error;
    const auto extension = std::filesystem::path(segment_name(0)).extension();
    for (std::filesystem::directory_iterator item(dir_, error), end; !error && item != end; item.increment(error)) {
      if (item->path().extension() == extension) ++slot_count_;
    }
    if (error) refuse_to_read(dir_, error);
    // All segment files must have the same size. The first pass finds the largest size, and the second pass reports any
    // smaller file as truncated.
    for (int round = 0; round < 2; ++round) {
      for (Slot slot = 0; slot < std::max<Slot>(slot_count_, 1); ++slot) check_file(slot);
    }
  }

  [[nodiscard]] Slot slot_count() const override { return slot_count_; }
  [[nodiscard]] std::uint32_t segment_bytes() const override { return segment_bytes_; }
  [[nodiscard]] std::string path_of(Slot slot) const { return dir_ + "/" + segment_name(slot); }

  [[nodiscard]] base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                    std::uint32_t size_bytes) override {
    if (!file_.is_open() || slot != open_slot_) {
      file_ = open_to_read(path_of(slot));
      if (!file_.is_open()) refuse_to_read(path_of(slot), {errno, std::generic_category()});
      open_slot_ = slot;
    }
    buffer_.resize(size_bytes);
    const auto got = ::pread(file_.get(), buffer_.data(), size_bytes, static_cast<off_t>(offset_bytes));
    if (got == static_cast<ssize_t>(size_bytes)) return std::string_view(buffer_);
    return boost::system::error_code(got < 0 ? errno : EIO, boost::system::system_category());
  }

 private:
  void check_file(Slot slot) {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path_of(slot), error);
    if (error == std::errc::no_such_file_or_directory) {
      throw base::FatalError(base::ExitCode::corrupt,
                             "the log lacks " + path_of(slot) + ". Mount the log's volume, if it has its own");
    }
    if (error) refuse_to_read(path_of(slot), error);
    const bool is_possible = size >= segment_bytes_min && size <= segment_bytes_max && size % block_bytes == 0;
    if (!is_possible || size < segment_bytes_) {
      throw base::FatalError(base::ExitCode::corrupt, path_of(slot) + " has " + std::to_string(size) +
                                                          " bytes, which is not the size of a segment" +
                                                          try_another_log);
    }
    segment_bytes_ = static_cast<std::uint32_t>(size);
  }

  std::string dir_;
  Slot slot_count_ = 0;
  std::uint32_t segment_bytes_ = 0;
  UniqueFd file_;
  Slot open_slot_ = 0;
  std::string buffer_;
};

[[noreturn]] void refuse_log(const std::string& data_dir, const RecoveryRefusal& refusal) {
  const std::string text = data_dir + ": " + describe(refusal);
  switch (refusal.kind) {
    case RefusalKind::newer_format:
      throw base::FatalError(base::ExitCode::newer_format, text + ". Use the version that wrote it");
    case RefusalKind::other_member:
    case RefusalKind::other_cluster:
      throw base::FatalError(base::ExitCode::data_directory, text + ". Mount the log that belongs to this directory");
    case RefusalKind::unreadable:
      throw base::FatalError(base::ExitCode::disk, text + try_another_log);
    case RefusalKind::corrupt:
      break;
  }
  throw base::FatalError(base::ExitCode::corrupt, text + try_another_log);
}

}  // namespace

LogExtent read_log(const std::string& data_dir, Index from, const std::function<bool(const core::Entry&)>& take) {
  refuse_running_member(data_dir);
  const MetaRecord identity = read_identity(data_dir);
  ReadOnlySegments files(data_dir + "/log");
  const RecoveryResult result =
      recover(files, {.node = identity.node, .cluster = identity.cluster, .keep_from = {}, .keep_bytes_max = 0});
  if (const auto* refusal = std::get_if<RecoveryRefusal>(&result)) refuse_log(data_dir, *refusal);
  const auto& found = std::get<RecoveredLog>(result);
  const LogExtent extent{found.first_index, found.last_index};
  for (const BatchRef& ref : found.index.refs()) {
    if (ref.last < from) continue;
    const auto batch = files.read(ref.slot, ref.offset_bytes, ref.length_bytes);
    if (!batch) refuse_log(data_dir, {RefusalKind::unreadable, ref.slot, ref.offset_bytes, batch.error().message()});
    const auto entries = read_entries(ref, found.log_id, std::max(from, ref.first), nullptr, *batch);
    if (!entries) {
      throw base::FatalError(base::ExitCode::data_directory,
                             files.path_of(ref.slot) + " has changed while it was read. Stop its member first");
    }
    for (const core::Entry& entry : *entries) {
      if (!take(entry)) return extent;
    }
  }
  return extent;
}

}  // namespace whitewater::log
