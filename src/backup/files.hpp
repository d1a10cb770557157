// Reads and writes backup files on disk. All functions block the calling thread. A failure throws base::FatalError with
// the file's name, and with the exit code `usage` if the file does not exist, or `disk` otherwise. New files and
// folders are accessible only to their owner, because they contain secrets.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "backup/input.hpp"
#include "base/unique_fd.hpp"

namespace whitewater::backup {

class InputFile final : public Input {
 public:
  // Opens a file for reading. size_bytes() keeps the size at the time of opening, even if the file grows.
  [[nodiscard]] static std::unique_ptr<InputFile> open(const std::string& path);
  // Opens standard input. If that is a pipe, its content is first copied to an unlinked temporary file in
  // `spool_folder`.
  [[nodiscard]] static std::unique_ptr<InputFile> of_standard_input(const std::string& spool_folder,
                                                                    const Progress& progress);
  InputFile(std::string name, base::UniqueFd fd);

  // Takes a shared lock on the file, which prevents programs such as etcd from opening it for writing. Returns false if
  // such a program has the file open already.
  [[nodiscard]] bool try_lock() const;

  [[nodiscard]] const std::string& name() const override { return name_; }
  [[nodiscard]] std::uint64_t size_bytes() const override { return size_bytes_; }
  void read(std::uint64_t offset, std::size_t count, std::string& out) const override;

 private:
  std::string name_;
  base::UniqueFd fd_;
  std::uint64_t size_bytes_ = 0;
};

class Directory final : public InputFolder {
 public:
  explicit Directory(std::string path) : path_(std::move(path)) {}

  [[nodiscard]] const std::string& name() const override { return path_; }
  [[nodiscard]] std::vector<std::string> list() const override;
  [[nodiscard]] std::unique_ptr<Input> open(const std::string& file) const override;

 private:
  std::string path_;
};

// An output file that is renamed to its final name only when it is complete and durable.
class OutputFile {
 public:
  // Creates the file, or truncates it if it exists. Throws if another process is writing to it.
  explicit OutputFile(std::string path);
  // Deletes the file, unless rename() or keep() has been called.
  ~OutputFile();
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::uint64_t size_bytes() const { return size_bytes_; }
  void append(std::string_view bytes);
  void sync();
  // Keeps the file under its current name when this object is destroyed. Use it for a file that is useful even when it
  // is incomplete.
  void keep();
  void rename(const std::string& final_path);

 private:
  std::string path_;
  base::UniqueFd fd_;
  std::uint64_t size_bytes_ = 0;
  std::uint64_t unflushed_bytes_ = 0;
  bool is_kept_ = false;
};

// The size and modification time of a file. The value changes with every write to the file.
struct FileStamp {
  std::uint64_t size_bytes = 0;
  std::int64_t changed_unix_ns = 0;
  bool operator==(const FileStamp&) const = default;
};
// Returns the file's size and modification time, or nullopt if the file does not exist.
[[nodiscard]] std::optional<FileStamp> stamp_of(const std::string& path);
// Returns whether `path` still refers to the open `file`. It does not if the file was deleted, moved or replaced.
[[nodiscard]] bool is_at(const base::UniqueFd& file, const std::string& path);
// Returns the device id of the file system that holds `path`. If the path does not exist, its nearest existing ancestor
// is used.
[[nodiscard]] std::uint64_t device_of(const std::string& path);
// Evicts the file from the page cache, so that the next read returns what is on the disk.
void drop_from_cache(const std::string& path);

// Creates an unlinked temporary file in `folder`, which disappears when it is closed. `content` describes the file's
// purpose in error messages.
[[nodiscard]] base::UniqueFd make_spool(const std::string& folder, const std::string& content);
void write_all(int fd, std::string_view bytes, const std::string& name);
// Renames a file and syncs the target's directory, so that the rename is durable on return.
void rename_durably(const std::string& from, const std::string& to);
// Truncates a file to `size_bytes` and syncs it.
void truncate_durably(const std::string& path, std::uint64_t size_bytes);
// Creates the folder if it is missing, and locks the file `lock` in it. If another process holds that lock, the
// returned descriptor is not open.
[[nodiscard]] base::UniqueFd lock_folder(const std::string& path);

}  // namespace whitewater::backup
