// SegmentFiles manages the files in the log's directory, which are named `segment-NNNNNN.wwlog` by slot number and all
// have the same size. A new file is filled with zeros under a temporary name and then renamed, so a file with its final
// name is complete. RaftLog opens and owns the files at startup, and recovery reads them through the LogImage
// interface. Reads are blocking.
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
  std::uint64_t bytes_per_second = 0;  // The rate limit for writing the zeros. Zero means unlimited.
  // If set, make_segment() calls this between its writes of zeros, and abandons the new file if it returns true.
  const std::function<bool()>* should_stop = nullptr;
};
// Creates one zero-filled segment file and returns its open descriptor. On failure, it deletes the partial file and
// returns the errno as an error code. It does not sync the directory.
[[nodiscard]] base::Result<UniqueFd> make_segment(const ZeroFill& fill);
// Deletes the log's last segment files, those numbered [first, end). The caller must first ensure that no remaining
// segment header counts these files in its `slot_count`, or recovery would consider them lost. After a crash or an
// error, some of the files remain as free segments.
void remove_segments(const std::string& dir, Slot first, Slot end, const std::function<bool()>& should_stop);
// Returns the name of the slot's segment file, without the directory.
[[nodiscard]] std::string segment_name(Slot slot);
// Returns whether `dir` contains a segment file. Returns false if `dir` does not exist.
[[nodiscard]] bool holds_segments(const std::string& dir);

// Returns the paths of the segment files in `dir`, keyed by slot number, or an empty map if `dir` does not exist.
// Throws FatalError(data_directory) on other errors.
[[nodiscard]] std::map<Slot, std::string> list_segments(const std::string& dir);
// Creates the directory durably, unless it already exists. Returns 0 or an errno.
[[nodiscard]] int make_log_directory(const std::string& dir);
// Returns whether this errno from a read indicates damaged data, as opposed to a problem with the process or its
// permissions.
[[nodiscard]] bool is_damage_error(int error);
// Reads exactly `size_bytes` into `to`. Fails with EIO if the file ends earlier.
[[nodiscard]] base::Result<std::string_view> read_blocks(int fd, char* to, std::uint32_t offset_bytes,
                                                         std::uint32_t size_bytes);

struct FileId {
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  bool operator==(const FileId&) const = default;
};
[[nodiscard]] inline FileId id_of(const struct stat& status) { return {status.st_dev, status.st_ino}; }

// Describes a segment file that is missing, cannot be opened or has the wrong size.
struct FileFlaw {
  Slot slot = 0;
  std::string sentence;  // A description of the problem, without a full stop.
  bool is_unreadable = false;
};

class SegmentFiles final : public LogImage {
 public:
  // Opens the existing segment files without changing them, and syncs each one so that recovery sees only durable data.
  // `segment_bytes` is used only if no file determines the size.
  //
  // Missing or short files are tolerated here, and make read() fail later. A missing directory counts as empty. Other
  // failures throw FatalError with the code data_directory or disk.
  [[nodiscard]] static SegmentFiles open(const std::string& dir, std::uint32_t segment_bytes, bool direct_io);
  // Like open(), but opens the files read-only and ignores failed syncs. salvage() needs this for a damaged log.
  [[nodiscard]] static SegmentFiles open_damaged(const std::string& dir, bool direct_io);

  [[nodiscard]] Slot slot_count() const override { return static_cast<Slot>(files_.size()); }
  [[nodiscard]] std::uint32_t segment_bytes() const override { return segment_bytes_; }
  [[nodiscard]] base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                    std::uint32_t size_bytes) override;
  // Returns the files that were missing, could not be opened or had the wrong size when the log was opened.
  [[nodiscard]] const std::vector<FileFlaw>& flaws() const { return flaws_; }

  // Creates the directory, deletes partially created files, and adds segment files until there are `segments` of them.
  // Throws FatalError(data_directory).
  void complete(std::uint32_t segments);
  // Recreates the slot's file, filled with zeros, and blocks until it is durable. Returns false on a disk error.
  [[nodiscard]] bool remake(Slot slot);
  // Installs `file` for `slot`, which is either the next new slot or an existing one. Returns the replaced descriptor,
  // if any.
  UniqueFd set(Slot slot, UniqueFd file);
  void close_from(Slot first) { files_.resize(first); }

  [[nodiscard]] int fd(Slot slot) const { return files_.at(slot).fd.get(); }
  [[nodiscard]] FileId id(Slot slot) const { return files_.at(slot).id; }
  [[nodiscard]] std::string path(Slot slot) const { return dir_ + "/" + segment_name(slot); }
  [[nodiscard]] std::vector<int> fds() const;
  [[nodiscard]] const std::string& dir() const { return dir_; }
  [[nodiscard]] bool direct_io() const { return direct_io_; }
  // Frees the buffer that read() has allocated during recovery.
  void drop_read_buffer() { buffer_ = {}, buffer_bytes_ = 0; }

 private:
  struct File {
    UniqueFd fd;
    FileId id;
    std::uint64_t size_bytes = 0;  // The file's size when it was opened.
    int error = ENOENT;            // The errno that explains why the file is not open, or 0 if it is open.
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
