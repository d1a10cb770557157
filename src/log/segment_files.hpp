// SegmentFiles: the files of the log's directory, `segment-NNNNNN.wwlog` by slot number, all of one size and filled
// with zeros before they get their name. Opened at start by RaftLog, which owns them; also the image that recovery
// reads. Reads block. Files are made under another name and renamed when whole, so that one found under its own name is
// complete.
#pragma once

#include <sys/stat.h>

#include <cerrno>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "log/executor.hpp"
#include "log/recovery.hpp"

namespace whitewater::log {

struct ZeroFill {
  std::string dir;
  Slot slot = 0;
  std::uint32_t segment_bytes = 0;
  bool direct_io = true;
  std::uint64_t bytes_per_second = 0;                  // zero: as fast as the device takes it
  const std::function<bool()>* should_stop = nullptr;  // asked between writes
};
// Makes one segment file and returns it open: an errno in the error code when the disk refuses, and the half-made file
// is gone again. Does not sync the directory.
[[nodiscard]] base::Result<UniqueFd> make_segment(const ZeroFill& fill);
// Removes the last files of a log, from `first` to before `end`. No other header may count them. After a crash or an error
// some of them remain, as free segments.
void remove_segments(const std::string& dir, Slot first, Slot end, const std::function<bool()>& should_stop);
// The file's name, without its folder.
[[nodiscard]] std::string segment_name(Slot slot);
// Whether some segment is in this directory; false where there is no such directory.
[[nodiscard]] bool holds_segments(const std::string& dir);

// The files that have a segment's name, by their numbers. Throws FatalError(data_directory), except for a missing folder.
[[nodiscard]] std::map<Slot, std::string> list_segments(const std::string& dir);
// Makes the folder durably, unless it exists. 0 or an errno.
[[nodiscard]] int make_log_directory(const std::string& dir);
// Whether this errno of a read speaks of the data, and not of the process or its rights.
[[nodiscard]] bool is_damage_error(int error);
// Reads all of it. A file that ends earlier gives EIO.
[[nodiscard]] base::Result<std::string_view> read_blocks(int fd, char* to, std::uint32_t offset_bytes,
                                                         std::uint32_t size_bytes);

struct FileId {
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  bool operator==(const FileId&) const = default;
};
[[nodiscard]] inline FileId id_of(const struct stat& status) { return {status.st_dev, status.st_ino}; }

// A file that is missing, cannot be opened or has the wrong size.
struct FileFlaw {
  Slot slot = 0;
  std::string sentence;  // without a full stop
  bool is_unreadable = false;
};

class SegmentFiles final : public LogImage {
 public:
  // Opens what is there and changes nothing; `segment_bytes` counts where no file tells the size. Syncs every file, so
  // that nothing is decided on bytes that a power cut could still take. What is missing or cut off reads as an error,
  // and a missing folder has no slots. Throws FatalError: data_directory, disk.
  [[nodiscard]] static SegmentFiles open(const std::string& dir, std::uint32_t segment_bytes, bool direct_io);
  // The same for reading only, as salvage needs it. A failed sync is no obstacle.
  [[nodiscard]] static SegmentFiles open_damaged(const std::string& dir, bool direct_io);

  [[nodiscard]] Slot slot_count() const override { return static_cast<Slot>(files_.size()); }
  [[nodiscard]] std::uint32_t segment_bytes() const override { return segment_bytes_; }
  [[nodiscard]] base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                    std::uint32_t size_bytes) override;
  [[nodiscard]] const std::vector<FileFlaw>& flaws() const { return flaws_; }  // as they were at the opening

  // Makes the folder, removes half-made files, and adds files up to this number. Throws FatalError(data_directory).
  void complete(std::uint32_t segments);
  // Makes this slot's file anew, and blocks until it is durable. False if the disk refuses.
  [[nodiscard]] bool remake(Slot slot);
  // For the next slot, or in the place of a file, which is returned.
  UniqueFd set(Slot slot, UniqueFd file);
  void close_from(Slot first) { files_.resize(first); }

  [[nodiscard]] int fd(Slot slot) const { return files_.at(slot).fd.get(); }
  [[nodiscard]] FileId id(Slot slot) const { return files_.at(slot).id; }
  [[nodiscard]] std::string path(Slot slot) const { return dir_ + "/" + segment_name(slot); }
  [[nodiscard]] std::vector<int> fds() const;
  [[nodiscard]] const std::string& dir() const { return dir_; }
  [[nodiscard]] bool direct_io() const { return direct_io_; }
  // Frees the memory that recovery's reads used.
  void drop_read_buffer() { buffer_ = {}, buffer_bytes_ = 0; }

 private:
  struct File {
    UniqueFd fd;
    FileId id;
    std::uint64_t size_bytes = 0;  // at the opening
    int error = ENOENT;            // why it is not open
  };
  SegmentFiles(std::string dir, std::uint32_t segment_bytes, bool direct_io, bool is_writable);
  void open_file(Slot slot, bool is_writable);
  void learn_shape();
  void find_flaws();

  std::string dir_;
  std::uint32_t segment_bytes_ = 0;
  bool direct_io_ = true;
  std::vector<File> files_;
  std::vector<FileFlaw> flaws_;
  AlignedBytes buffer_;
  std::size_t buffer_bytes_ = 0;
};

}  // namespace whitewater::log
