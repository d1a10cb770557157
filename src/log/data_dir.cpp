#include "log/data_dir.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

#include "base/advice.hpp"
#include "base/assert.hpp"
#include "base/error.hpp"
#include "base/small_file.hpp"
#include "log/etcd_data.hpp"
#include "log/format.hpp"
#include "log/segment_files.hpp"
#include "log/volume.hpp"

namespace whitewater::log {
namespace {

using base::ExitCode;
using base::FatalError;

constexpr const char* meta_name = "/identity";
constexpr const char* lock_name = "/lock";

std::string who_and_mode(const std::string& path) {
  struct stat status{};
  std::string text = "this process is uid " + std::to_string(::geteuid()) + " gid " + std::to_string(::getegid());
  if (::stat(path.c_str(), &status) != 0) return text;
  char mode[8];
  std::snprintf(mode, sizeof mode, "%04o", status.st_mode & 07777U);
  return text + ", " + path + " belongs to uid " + std::to_string(status.st_uid) + " gid " +
         std::to_string(status.st_gid) + " with mode " + mode;
}

[[noreturn]] void refuse(const std::string& what, const std::string& path, int error) {
  std::string next;
  if (error == EACCES || error == EPERM) {
    next = who_and_mode(path) + ". Give the data directory to this user with `chown -R`; in a pod, set fsGroup";
  } else if (error == EROFS) {
    next = "The volume is mounted read-only: mount it writable";
  } else if (error == ENOSPC || error == EDQUOT) {
    next = "The volume is full: enlarge it or free space";
  } else if (error == ENOTDIR || error == EEXIST) {
    next = "Something that is not a directory is in its place: choose another --data-dir";
  } else {
    next = "Check the volume";
  }
  throw FatalError(ExitCode::data_directory, what + " " + path + ": " + std::strerror(error) + ". " + next);
}

int make_directories(const std::string& path) {
  for (std::size_t at = 1; at != std::string::npos;) {
    at = path.find('/', at);
    const std::string part = path.substr(0, at);
    if (::mkdir(part.c_str(), 0700) != 0 && errno != EEXIST) return errno;
    if (at != std::string::npos) ++at;
  }
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return errno;
  return S_ISDIR(status.st_mode) ? 0 : ENOTDIR;
}

}  // namespace

// On a copy-on-write file system, an overwrite needs new space unless the file has the flag FS_NOCOW_FL. A file keeps
// the flag that it was created with, and new files inherit the flag from their directory. So check both the directory
// and the first segment file, if it exists.
bool needs_space_to_overwrite(const std::string& log_dir) {
  if (!filesystem_of(log_dir).is_copy_on_write) return false;
  const auto is_exempt = [](const std::string& path) {
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    int flags = 0;
    return file.is_open() && ::ioctl(file.get(), FS_IOC_GETFLAGS, &flags) == 0 && (flags & FS_NOCOW_FL) != 0;
  };
  const std::string segment = log_dir + "/" + segment_name(0);
  return !is_exempt(log_dir) || (::access(segment.c_str(), F_OK) == 0 && !is_exempt(segment));
}

DataDir DataDir::open(const DataDirOptions& options) {
  DataDir dir;
  dir.path_ = options.path;
  while (dir.path_.size() > 1 && dir.path_.back() == '/') dir.path_.pop_back();
  if (dir.path_.empty()) throw FatalError(ExitCode::usage, "the data directory is empty: set --data-dir");
  if (options.pod_name.size() > core::member_name_bytes_max) {
    throw FatalError(ExitCode::usage,
                     "the member's name is over " + std::to_string(core::member_name_bytes_max) + " bytes");
  }
  if (const std::string refusal = refusal_of_etcd_data(dir.path_); !refusal.empty()) {
    throw FatalError(ExitCode::data_directory, refusal);
  }
  if (holds_etcd_data(dir.path_) && !was_imported(dir.path_)) {
    dir.warnings_.push_back(dir.path_ +
                            "/member holds older data of an etcd, which this member does not serve. "
                            "Move that folder away once its keys are not needed any more");
  }
  dir.make_directory();
  dir.check_filesystems(options);
  dir.take_lock();
  dir.release_space();
  dir.probe_direct_io();
  dir.examine_overwriting();
  dir.load_or_create(options);
  if (!dir.filesystem_.is_volatile && dir.filesystem_.keeper == Keeper::kernel) fill_reserve(dir.path_);
  return dir;
}

void DataDir::make_directory() {
  if (const int error = make_directories(path_); error != 0) refuse("cannot make the data directory", path_, error);
  directory_ = UniqueFd(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory_.is_open()) refuse("cannot open the data directory", path_, errno);
}

void DataDir::check_filesystems(const DataDirOptions& options) {
  const Mount data = mount_of(path_);
  filesystem_ = data.filesystem;
  filesystem_path_ = path_;
  judge_filesystem(path_, data.filesystem, options.allow_unsafe_filesystem);
  struct stat status{};
  if (::stat(log_dir().c_str(), &status) != 0) return;
  const Mount log = mount_of(log_dir());
  if (log.id == data.id) return;
  judge_filesystem(log_dir(), log.filesystem, options.allow_unsafe_filesystem);
  if (!log.filesystem.is_volatile || data.filesystem.is_volatile) return;
  filesystem_ = log.filesystem;
  filesystem_path_ = log_dir();
}

void DataDir::judge_filesystem(const std::string& path, const FilesystemKind& kind, bool allow_unsafe) {
  const std::string place = path + " is on " + kind.name;
  const bool is_unsafe = kind.keeper == Keeper::network || kind.keeper == Keeper::unknown;
  if (is_unsafe) {
    sync_risk_ = place + (kind.keeper == Keeper::network
                              ? ", a network file system, which may lose what it said was written"
                              : ", which another program serves, and nothing here tells whether that one keeps what it "
                                "said was written");
  } else if (kind.keeper == Keeper::host) {
    sync_risk_ = place +
                 ", a folder that another program or the host of this machine hands in: what was acknowledged "
                 "is as safe as that one makes it";
  }
  if (is_unsafe && !allow_unsafe) {
    throw FatalError(ExitCode::data_directory,
                     sync_risk_ + ". Use a block volume, or accept the risk with --allow-unsafe-fs");
  }
  if (kind.keeper != Keeper::kernel) warnings_.push_back(sync_risk_ + ". Use a block volume");
  if (kind.is_volatile) {
    warnings_.push_back(
        place + ": the data is gone with the container, the pod or the machine. Mount a persistent volume there");
  }
}

void DataDir::take_lock() {
  const std::string path = path_ + lock_name;
  lock_ = UniqueFd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock_.is_open()) {
    const int error = errno;
    // If the lock file exists, blame that file rather than the directory: an earlier run as root may have left
    // root-owned files in a directory that this user can write to.
    if (::access(path.c_str(), F_OK) == 0) refuse("cannot open", path, error);
    refuse("cannot write to the data directory", path_, error);
  }
  if (::flock(lock_.get(), LOCK_EX | LOCK_NB) == 0) return;
  if (errno != EWOULDBLOCK) refuse("cannot lock", path, errno);
  throw FatalError(ExitCode::data_directory,
                   path_ + " is in use by another process. Stop it first, or give this member its own --data-dir");
}

void DataDir::release_space() {
  const ReleasedSpace released = release_reserve(path_);
  if (released.bytes == 0) return;
  warnings_.push_back("the volume of " + path_ + " is full: this start uses " + std::to_string(released.bytes >> 20) +
                      " MiB that were set aside for it, and " + std::to_string(released.starts_left) +
                      " more starts can. Free space on the volume");
}

// Detects O_DIRECT support with a test write, because some file systems accept the flag and then reject the write.
void DataDir::probe_direct_io() {
  struct stat status{};
  const std::string place = ::stat(log_dir().c_str(), &status) == 0 ? log_dir() : path_;
  const std::string path = place + "/probe.new";
  const UniqueFd file(::open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC | O_DIRECT, 0600));
  if (file.is_open()) {
    const AlignedBytes block = allocate_aligned(block_bytes);
    std::memset(block.get(), 0, block_bytes);
    has_direct_io_ = ::pwrite(file.get(), block.get(), block_bytes, 0) == static_cast<ssize_t>(block_bytes);
  }
  const int error = errno;
  ::unlink(path.c_str());
  const bool is_for_lack_of_it = file.is_open() ? error != ENOSPC && error != EDQUOT : error == EINVAL;
  if (!has_direct_io_ && !is_for_lack_of_it) refuse("cannot write to", place, error);
  // Do not rely on O_DIRECT on btrfs with data checksums. It accepts the flag but writes through the page cache, and if
  // the write-back fails, some of the writes in flight do not get the error.
  const bool has_checksums = filesystem_of(place).name == "btrfs" && needs_space_to_overwrite(place);
  has_direct_io_ = has_direct_io_ && !has_checksums;
  if (has_direct_io_) return;
  warnings_.push_back("the file system of " + place +
                      " has no O_DIRECT: the log is written through the page cache and is slower");
}

void DataDir::examine_overwriting() {
  struct stat status{};
  const std::string place = ::stat(log_dir().c_str(), &status) == 0 ? log_dir() : path_;
  if (!needs_space_to_overwrite(place)) return;
  const std::string name = filesystem_of(place).name;
  space_risk_ = place + " is on " + name +
                ", where overwriting a block takes new space, and with snapshots more and more: on a full volume the "
                "log cannot be written and the member ends";
  if (name == "btrfs") {
    space_advice_ =
        "keep the data in a subvolume that no snapshot includes, and run `chattr +C` on its folder while it is empty";
  } else if (name == "zfs") {
    space_advice_ = "give the data a dataset of its own with a `refreservation`";
  } else {
    space_advice_ = "keep space free, and take no snapshots of the data";
  }
  warnings_.push_back(space_risk_ + ". To prevent it, " + space_advice_);
}

void DataDir::load_or_create(const DataDirOptions& options) {
  const std::string path = path_ + meta_name;
  meta_file_ = UniqueFd(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (!meta_file_.is_open() && errno == ENOENT) return create_record(options);
  if (!meta_file_.is_open()) refuse("cannot open the identity record", path, errno);
  // Sync the identity file before reading it. An earlier process may have crashed between a write and its sync, and no
  // decision may be based on data that is not durable.
  if (::fsync(meta_file_.get()) != 0)
    throw FatalError(ExitCode::disk, "cannot sync " + path + ": " + std::strerror(errno));
  std::string file(meta_file_bytes, '\0');
  const auto got = ::pread(meta_file_.get(), file.data(), file.size(), 0);
  if (got < 0 && errno == EIO) return lose_identity(options, "the device cannot read " + path, "");
  if (got < 0) throw FatalError(ExitCode::disk, "cannot read " + path + ": " + std::strerror(errno));
  file.resize(static_cast<std::size_t>(got));
  const auto choice = choose_meta(file);
  if (choice.has_error() && choice.error() == base::Errc::unsupported_version) {
    throw FatalError(ExitCode::newer_format, path + " was written by a newer version. Start that version again");
  }
  if (choice.has_error() || !choice->record) return lose_identity(options, path + " is damaged in both copies", "");
  meta_ = *choice->record;
  if (choice->needs_rewrite) warnings_.push_back("one copy of " + path + " was damaged or behind and is written again");
  if (!options.pod_name.empty() && !meta_.pod_name.empty() && meta_.pod_name != options.pod_name) {
    if (!options.allow_other_name) {
      throw FatalError(
          ExitCode::data_directory,
          path_ + " belongs to member '" + meta_.pod_name + "', this is '" + options.pod_name +
              "'. Mount this member's own volume. If only the host was renamed, set the option `name` (--name) to '" +
              meta_.pod_name + "'");
    }
    warnings_.push_back(path_ + " belonged to member '" + meta_.pod_name + "' and is taken over by '" +
                        options.pod_name + "'");
  }
  MetaRecord record = meta_;
  if (!options.pod_name.empty()) record.pod_name = options.pod_name;
  meta_.incarnation = record.incarnation = meta_.incarnation.next();
  store(record);
}

void DataDir::lose_identity(const DataDirOptions& options, std::string damage, const std::string& advice) {
  if (!options.may_lack_identity)
    throw FatalError(ExitCode::corrupt, damage + ". " + advice + base::replace_disk_advice);
  identity_damage_ = std::move(damage);
  meta_.pod_name = options.pod_name;
}

void DataDir::assume_identity(base::NodeId node, base::ClusterId cluster, base::Incarnation incarnation) {
  WW_ASSERT(!identity_damage_.empty());
  meta_ = {.generation = 1,
           .cluster = cluster,
           .node = node,
           .incarnation = incarnation,
           .state = MetaState::member,
           .pod_name = meta_.pod_name};
}

std::string DataDir::record_file() const { return encode(meta_) + encode(meta_); }

void DataDir::recreate() {
  make_directory();
  if (::access((path_ + lock_name).c_str(), F_OK) != 0) take_lock();
  write_new_record();
  identity_damage_.clear();
}

// Creates the identity file of a new member, with a random node id. A crash before the file is written is harmless: no
// other member has seen the id yet, and the next start picks another one.
void DataDir::create_record(const DataDirOptions& options) {
  if (holds_segments(log_dir()) || options.holds_store) {
    const std::string held =
        holds_segments(log_dir()) ? log_dir() + " holds a log, and " + path_ : path_ + " holds a store, and";
    return lose_identity(options, held + " no identity record", "Mount the right volume, if there is one. ");
  }
  is_new_ = true;
  std::uint64_t id = 0;
  while (id == 0) {
    if (::getrandom(&id, sizeof id, 0) != sizeof id) throw FatalError(ExitCode::failure, "getrandom gives no bytes");
  }
  meta_.generation = 1;
  meta_.node = base::NodeId(id);
  meta_.incarnation = base::Incarnation(1);
  meta_.pod_name = options.pod_name;
  write_new_record();
}

// Creates the identity file atomically:
// 1. Write the complete file under a temporary name, and sync it.
// 2. Rename it.
// 3. Sync the directory.
void DataDir::write_new_record() {
  const std::string path = path_ + meta_name;
  const std::string unfinished = path + ".new";
  meta_file_ = UniqueFd(::open(unfinished.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!meta_file_.is_open()) refuse("cannot write to the data directory", path_, errno);
  const std::string copies = record_file();
  if (::pwrite(meta_file_.get(), copies.data(), copies.size(), 0) != static_cast<ssize_t>(copies.size())) {
    refuse("cannot write to the data directory", path_, errno);
  }
  if (::fsync(meta_file_.get()) != 0) refuse("cannot sync", unfinished, errno);
  if (::rename(unfinished.c_str(), path.c_str()) != 0) refuse("cannot rename", unfinished, errno);
  if (::fsync(directory_.get()) != 0) refuse("cannot sync", path_, errno);
  // Ignore errors, because the parent of a mount point may not be accessible to this process.
  (void)base::sync_directory(path_ + "/..");
}

void DataDir::store(MetaRecord record) {
  WW_ASSERT(record.node == meta_.node);
  WW_ASSERT(record.incarnation == meta_.incarnation);
  write_record(std::move(record));
}

void DataDir::raise_incarnation(base::Incarnation incarnation) {
  WW_ASSERT(incarnation >= meta_.incarnation);
  MetaRecord record = meta_;
  record.incarnation = incarnation;
  write_record(std::move(record));
}

void DataDir::become(base::NodeId node, base::ClusterId cluster) {
  WW_ASSERT(!node.is_zero() && !cluster.is_zero());
  MetaRecord record = meta_;
  record.node = node;
  record.cluster = cluster;
  record.prepared_set_hash = 0;
  write_record(std::move(record));
}

// The directory can be opened after a crash at any of these steps:
// 1. Record in the identity file that the member belongs to no cluster, so that a missing log is not an error.
// 2. Delete the log's segment files, which carry the old node id, from the last to the first.
// 3. Write the new node id to the identity file.
void DataDir::begin_anew_as(base::NodeId node) {
  WW_ASSERT(!node.is_zero());
  MetaRecord record = meta_;
  record.state = MetaState::fresh;
  record.cluster = {};
  write_record(record);
  const auto path_of = [&](Slot slot) { return log_dir() + "/" + segment_name(slot); };
  Slot count = 0;
  while (::access(path_of(count).c_str(), F_OK) == 0) ++count;
  while (count-- > 0) {
    if (::unlink(path_of(count).c_str()) != 0) refuse("cannot remove", path_of(count), errno);
    if (const int error = base::sync_directory(log_dir()); error != 0) refuse("cannot sync", log_dir(), error);
  }
  record.node = node;
  write_record(std::move(record));
}

void DataDir::write_record(MetaRecord record) {
  WW_ASSERT_MSG(identity_damage_.empty(), "an identity that is only assumed stays off the disk");
  record.generation = meta_.generation + 1;
  const std::string copy = encode(record);
  // The identity file holds the record twice. Sync the first copy before writing the second, so that a crash cannot
  // damage both.
  for (const std::size_t at : {std::size_t{0}, meta_copy_bytes}) {
    const auto written = ::pwrite(meta_file_.get(), copy.data(), copy.size(), static_cast<off_t>(at));
    const bool is_whole = written == static_cast<ssize_t>(copy.size());
    if (is_whole && ::fdatasync(meta_file_.get()) == 0) continue;
    const int error = written >= 0 && !is_whole ? 0 : errno;
    throw FatalError(ExitCode::disk, "cannot write " + path_ + meta_name + ": " +
                                         (error == 0 ? "a short write" : std::strerror(error)) + ". " +
                                         next_step(error, path_));
  }
  meta_ = std::move(record);
}

}  // namespace whitewater::log
