// The files of backups on a disk. Blocks the calling thread. A failure leaves as base::FatalError with the file's name:
// usage where it does not exist, else disk. New files and folders are for their owner alone, because they hold secrets.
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
  // Its size is that of this moment.
  [[nodiscard]] static std::unique_ptr<InputFile> open(const std::string& path);
  // A pipe is copied into a file without a name in `spool_folder` first.
  [[nodiscard]] static std::unique_ptr<InputFile> of_standard_input(const std::string& spool_folder,
                                                                    const Progress& progress);
  InputFile(std::string name, base::UniqueFd fd);

  // False while a program such as etcd has the file open for writing. Keeps such programs out from then on.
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

// A file that gets its final name only when it is whole and durable.
class OutputFile {
 public:
  // Begins it anew under this name. Refuses while another process writes it.
  explicit OutputFile(std::string path);
  // Removes it, unless it was renamed or is to be kept.
  ~OutputFile();
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::uint64_t size_bytes() const { return size_bytes_; }
  void append(std::string_view bytes);
  void sync();
  // It is of use as far as it got, also under its present name.
  void keep();
  void rename(const std::string& final_path);

 private:
  std::string path_;
  base::UniqueFd fd_;
  std::uint64_t size_bytes_ = 0;
  std::uint64_t unflushed_bytes_ = 0;
  bool is_kept_ = false;
};

// Changes with every write to a file.
struct FileStamp {
  std::uint64_t size_bytes = 0;
  std::int64_t changed_unix_ns = 0;
  bool operator==(const FileStamp&) const = default;
};
// Nothing when there is no such file.
[[nodiscard]] std::optional<FileStamp> stamp_of(const std::string& path);
// False when the open file was deleted or moved, or another one has its name.
[[nodiscard]] bool is_at(const base::UniqueFd& file, const std::string& path);
// The file system of this path, or of the nearest folder above it that exists.
[[nodiscard]] std::uint64_t device_of(const std::string& path);
// So that the next read shows what the disk holds.
void drop_from_cache(const std::string& path);

// A file without a name, which is gone when it is closed. `content` is for the message.
[[nodiscard]] base::UniqueFd make_spool(const std::string& folder, const std::string& content);
void write_all(int fd, std::string_view bytes, const std::string& name);
// Durable when it returns.
void rename_durably(const std::string& from, const std::string& to);
// Cuts a file off, durably.
void truncate_durably(const std::string& path, std::uint64_t size_bytes);
// Makes the folder if it is missing, and holds its file `lock`. Not open while another process does.
[[nodiscard]] base::UniqueFd lock_folder(const std::string& path);

}  // namespace whitewater::backup
