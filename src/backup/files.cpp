#include "backup/files.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "base/small_file.hpp"

namespace whitewater::backup {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t pipe_read_bytes = 1UL << 20;
// Writeback of a file is started each time this many bytes have been appended. Syncing a large file all at once would
// stall the Raft log of a member on the same disk.
constexpr std::uint64_t write_back_bytes = 1UL << 20;

[[noreturn]] void fail_on(const std::string& what, const std::string& path, int error = errno) {
  throw base::FatalError(error == ENOENT ? base::ExitCode::usage : base::ExitCode::disk,
                         "cannot " + what + " " + path + ": " + std::strerror(error));
}

struct stat status_of(int fd, const std::string& path) {
  struct stat status{};
  if (::fstat(fd, &status) != 0) fail_on("examine", path);
  return status;
}

void sync_parent(const std::string& path) {
  const std::string parent = fs::absolute(path).parent_path();
  const int error = base::sync_directory(parent);
  // Ignore EINVAL, because some network file systems cannot sync a directory.
  if (error != 0 && error != EINVAL) fail_on("sync", parent, error);
}

// Tries to lock the file, and returns false if another process holds the lock. On a file system without locks it
// returns true.
bool try_flock(int fd, int kind) { return ::flock(fd, kind | LOCK_NB) == 0 || errno != EWOULDBLOCK; }

}  // namespace

base::UniqueFd make_spool(const std::string& folder, const std::string& content) {
  std::string path = folder + "/.whitewater-XXXXXX";
  base::UniqueFd spool(::mkostemp(path.data(), O_CLOEXEC));
  if (!spool.is_open() || ::unlink(path.c_str()) != 0) fail_on(("keep " + content + " in").c_str(), folder);
  return spool;
}

InputFile::InputFile(std::string name, base::UniqueFd fd) : name_(std::move(name)), fd_(std::move(fd)) {
  const struct stat status = status_of(fd_.get(), name_);
  if (!S_ISREG(status.st_mode)) refuse("is no regular file; a pipe is given as -");
  size_bytes_ = static_cast<std::uint64_t>(status.st_size);
}

std::unique_ptr<InputFile> InputFile::open(const std::string& path) {
  base::UniqueFd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!fd.is_open()) fail_on("open", path);
  return std::make_unique<InputFile>(path, std::move(fd));
}

std::unique_ptr<InputFile> InputFile::of_standard_input(const std::string& spool_folder, const Progress& progress) {
  const std::string name = "standard input";
  if (S_ISREG(status_of(STDIN_FILENO, name).st_mode))
    return std::make_unique<InputFile>(name, base::UniqueFd(::dup(STDIN_FILENO)));
  base::UniqueFd spool = make_spool(spool_folder, name);
  std::string bytes(pipe_read_bytes, '\0');
  for (std::uint64_t done_bytes = 0;;) {
    const ssize_t got = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    if (got == 0) return std::make_unique<InputFile>(name, std::move(spool));
    if (got < 0 && errno != EINTR) fail_on("read", name);
    const auto count = static_cast<std::size_t>(std::max<ssize_t>(got, 0));
    write_all(spool.get(), {bytes.data(), count}, "a copy of standard input in " + spool_folder);
    progress("reading standard input", done_bytes += count, 0);
  }
}

bool InputFile::try_lock() const { return try_flock(fd_.get(), LOCK_SH); }

void InputFile::read(std::uint64_t offset, std::size_t count, std::string& out) const {
  out.resize(count);
  for (std::size_t done = 0; done < count;) {
    const ssize_t got = ::pread(fd_.get(), out.data() + done, count - done, static_cast<off_t>(offset + done));
    if (got == 0) refuse("became shorter while it was read");
    if (got < 0 && errno != EINTR) fail_on("read", name_);
    done += static_cast<std::size_t>(std::max<ssize_t>(got, 0));
  }
}

std::vector<std::string> Directory::list() const {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator item(path_, error), end; !error && item != end; item.increment(error)) {
    names.push_back(item->path().filename());
  }
  if (error) fail_on("list", path_, error.value());
  return names;
}

std::unique_ptr<Input> Directory::open(const std::string& file) const {
  const std::string path = path_ + "/" + file;
  base::UniqueFd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!fd.is_open() && errno != ENOENT) fail_on("open", path);
  return fd.is_open() ? std::make_unique<InputFile>(path, std::move(fd)) : nullptr;
}

OutputFile::OutputFile(std::string path)
    : path_(std::move(path)), fd_(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600)) {
  if (!fd_.is_open()) fail_on("create", path_);
  if (!try_flock(fd_.get(), LOCK_EX)) {
    throw base::FatalError(base::ExitCode::data_directory, "another process is writing " + path_);
  }
  if (::ftruncate(fd_.get(), 0) != 0) fail_on("empty", path_);
  // A leftover file may have a wider mode. Some file systems have no modes, so a failure is ignored.
  (void)::fchmod(fd_.get(), 0600);
}

OutputFile::~OutputFile() {
  if (!is_kept_) ::unlink(path_.c_str());
}

void OutputFile::append(std::string_view bytes) {
  write_all(fd_.get(), bytes, path_);
  size_bytes_ += bytes.size();
  unflushed_bytes_ += bytes.size();
  if (unflushed_bytes_ < write_back_bytes) return;
  // Start the writeback without waiting for it. Waiting could consume a write error that the next sync() has to report.
  ::sync_file_range(fd_.get(), static_cast<off_t>(size_bytes_ - unflushed_bytes_), 0, SYNC_FILE_RANGE_WRITE);
  unflushed_bytes_ = 0;
}

void OutputFile::sync() {
  if (::fdatasync(fd_.get()) != 0) fail_on("sync", path_);
}

void OutputFile::keep() {
  sync_parent(path_);
  is_kept_ = true;
}

void OutputFile::rename(const std::string& final_path) {
  sync();
  rename_durably(path_, final_path);
  is_kept_ = true;
}

std::optional<FileStamp> stamp_of(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) {
    if (errno == ENOENT) return std::nullopt;
    fail_on("examine", path);
  }
  const auto changed = std::chrono::seconds(status.st_mtim.tv_sec) + std::chrono::nanoseconds(status.st_mtim.tv_nsec);
  return FileStamp{static_cast<std::uint64_t>(status.st_size), changed.count()};
}

bool is_at(const base::UniqueFd& file, const std::string& path) {
  struct stat opened{};
  struct stat named{};
  return ::fstat(file.get(), &opened) == 0 && ::stat(path.c_str(), &named) == 0 && opened.st_dev == named.st_dev &&
         opened.st_ino == named.st_ino;
}

std::uint64_t device_of(const std::string& path) {
  struct stat status{};
  for (fs::path at = fs::absolute(path); ::stat(at.c_str(), &status) != 0; at = at.parent_path()) {
    if (errno != ENOENT || !at.has_relative_path()) fail_on("examine", at);
  }
  return status.st_dev;
}

void drop_from_cache(const std::string& path) {
  const base::UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.is_open()) ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
}

void write_all(int fd, std::string_view bytes, const std::string& name) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) fail_on("write", name);
    bytes.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
  }
}

void rename_durably(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) fail_on("rename " + from + " to", to);
  sync_parent(to);
}

void truncate_durably(const std::string& path, std::uint64_t size_bytes) {
  const base::UniqueFd file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (!file.is_open() || ::ftruncate(file.get(), static_cast<off_t>(size_bytes)) != 0 || ::fsync(file.get()) != 0) {
    fail_on("shorten", path);
  }
}

base::UniqueFd lock_folder(const std::string& path) {
  std::error_code error;
  if (fs::create_directories(path, error)) {
    fs::permissions(path, fs::perms::owner_all, error);
    sync_parent(fs::canonical(path));
  }
  if (!fs::is_directory(path)) fail_on("make the folder", path, error ? error.value() : ENOTDIR);
  base::UniqueFd lock(::open((path + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.is_open()) fail_on("write to", path);
  return try_flock(lock.get(), LOCK_EX) ? std::move(lock) : base::UniqueFd();
}

}  // namespace whitewater::backup
