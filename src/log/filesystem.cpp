#include "log/filesystem.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sstream>

#include "base/error.hpp"
#include "log/executor.hpp"

namespace whitewater::log {
namespace {

// The following file system magic numbers are missing from linux/magic.h.
constexpr std::uint64_t cifs_magic = 0xff534d42;
constexpr std::uint64_t ceph_magic = 0x00c36400;
constexpr std::uint64_t xfs_magic = 0x58465342;
constexpr std::uint64_t zfs_magic = 0x2fc12fc1;
constexpr std::uint64_t bcachefs_magic = 0xca451a4e;
constexpr std::uint64_t fuse_magic = 0x65735546;  // linux/magic.h defines FUSE's magic number only since Linux 5.17.
constexpr std::uint64_t gfs2_magic = 0x01161970;

// Classifies a file system by its type in mountinfo, for cases in which the magic number is not specific enough. FUSE
// types appear there as "fuse.NAME", or as "fuseblk" on a block device.
struct TypeRow {
  std::string_view type;
  Keeper keeper;
  bool is_volatile = false;
};
constexpr TypeRow types[] = {
    // These types are directories that a host shares with a virtual machine or its containers (Kata Containers, Docker
    // Desktop, VirtualBox, VMware, Parallels).
    {"virtiofs", Keeper::host},
    {"fakeowner", Keeper::host},
    {"grpcfuse", Keeper::host},
    {"osxfs", Keeper::host},
    {"vboxsf", Keeper::host},
    {"vmhgfs", Keeper::host},
    {"vmhgfs-fuse", Keeper::host},
    {"prl_fs", Keeper::host},
    // The following FUSE file systems store their data in this machine's own directories or disks.
    {"bindfs", Keeper::host},
    {"mergerfs", Keeper::host},
    {"unionfs", Keeper::host},
    {"gocryptfs", Keeper::host},
    {"encfs", Keeper::host},
    {"cryfs", Keeper::host},
    {"fuseblk", Keeper::host},
    {"fuse-overlayfs", Keeper::kernel, true},  // Rootless Podman uses this type for a container's root file system.
    // The following file systems store their data on remote servers.
    {"sshfs", Keeper::network},
    {"glusterfs", Keeper::network},
    {"ceph", Keeper::network},
    {"ceph-fuse", Keeper::network},
    {"rclone", Keeper::network},
    {"s3fs", Keeper::network},
    {"s3ql", Keeper::network},
    {"goofys", Keeper::network},
    {"geesefs", Keeper::network},
    {"mountpoint-s3", Keeper::network},
    {"gcsfuse", Keeper::network},
    {"blobfuse", Keeper::network},
    {"blobfuse2", Keeper::network},
    {"juicefs", Keeper::network},
    {"seaweedfs", Keeper::network},
    {"mfs", Keeper::network},
    {"moosefs", Keeper::network},
    {"davfs", Keeper::network},
    {"curlftpfs", Keeper::network},
    {"smbnetfs", Keeper::network},
    {"gvfsd-fuse", Keeper::network},
    {"quobyte", Keeper::network},
    {"cubefs", Keeper::network},
};

constexpr std::string_view fuse_prefix = "fuse.";

// Decodes the octal escapes, such as "\040", that the kernel uses in mountinfo for whitespace and backslashes.
std::string without_escapes(std::string_view field) {
  std::string text;
  while (!field.empty()) {
    const auto is_octal = [](char c) { return c >= '0' && c <= '7'; };
    const bool is_escape = field.size() >= 4 && field[0] == '\\' && std::all_of(&field[1], &field[1] + 3, is_octal);
    text += is_escape ? static_cast<char>((field[1] - '0') * 64 + (field[2] - '0') * 8 + (field[3] - '0')) : field[0];
    field.remove_prefix(is_escape ? 4 : 1);
  }
  return text;
}

// Classifies a file system by its type in mountinfo. This is used for FUSE, and for file systems with an unknown magic
// number.
FilesystemKind kind_by_type(const MountEntry& mount, FilesystemKind otherwise) {
  std::string_view type = mount.type;
  if (type.empty()) return otherwise;
  if (type.starts_with(fuse_prefix)) type.remove_prefix(fuse_prefix.size());
  const auto* row =
      std::find_if(std::begin(types), std::end(types), [type](const TypeRow& one) { return one.type == type; });
  otherwise.name = mount.type;
  if (row != std::end(types)) {
    otherwise.keeper = row->keeper;
    otherwise.is_volatile = row->is_volatile;
  } else if (mount.type == "fuse" && mount.source.starts_with('/') && !mount.source.starts_with("/dev/")) {
    // This is a FUSE program that reports no subtype, such as bindfs, and that exposes the local directory
    // `mount.source`.
    otherwise.keeper = Keeper::host;
    otherwise.name += " over " + mount.source;
  }
  return otherwise;
}

std::uint64_t magic_of(const std::string& path) {
  struct statfs status{};
  if (::statfs(path.c_str(), &status) == 0) return static_cast<unsigned long>(status.f_type);
  throw base::FatalError(base::ExitCode::data_directory,
                         "cannot examine " + path + ": " + std::strerror(errno) + ". Check the volume");
}

// Returns the id of the mount that contains `path`, or 0 if the kernel does not report it.
std::uint64_t mount_id_of(const std::string& path) {
  const UniqueFd folder(::open(path.c_str(), O_PATH | O_CLOEXEC));
  std::ifstream info("/proc/self/fdinfo/" + std::to_string(folder.get()));
  std::uint64_t id = 0;
  for (std::string name; info >> name;) {
    if (name == "mnt_id:" && info >> id) return id;
  }
  return 0;
}

}  // namespace

// Each line of mountinfo describes one mount, in this format:
// "ID PARENT MAJOR:MINOR ROOT MOUNT-POINT OPTIONS [TAG]... - TYPE SOURCE SUPER-OPTIONS"
MountEntry find_mount(std::string_view mountinfo, std::uint64_t mount_id) {
  std::istringstream lines{std::string(mountinfo)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    MountEntry mount;
    std::string skipped;
    fields >> mount.id >> skipped >> skipped >> mount.root;
    if (mount.id != mount_id) continue;
    while (fields >> skipped && skipped != "-") continue;
    fields >> mount.type >> mount.source;
    return {mount.id, without_escapes(mount.root), without_escapes(mount.type), without_escapes(mount.source)};
  }
  return {};
}

FilesystemKind filesystem_kind(std::uint64_t magic, const MountEntry& mount) {
  switch (magic) {
    case EXT4_SUPER_MAGIC:
      return {.name = "ext4"};
    case xfs_magic:
      return {.name = "xfs"};
    case F2FS_SUPER_MAGIC:
      return {.name = "f2fs"};
    case BTRFS_SUPER_MAGIC:
      return {.name = "btrfs", .is_copy_on_write = true};
    case zfs_magic:
      return {.name = "zfs", .is_copy_on_write = true};
    case bcachefs_magic:
      return {.name = "bcachefs", .is_copy_on_write = true};
    case NILFS_SUPER_MAGIC:
      return {.name = "nilfs2", .is_copy_on_write = true};
    case OVERLAYFS_SUPER_MAGIC:
      return {.name = "overlayfs", .is_volatile = true};
    case TMPFS_MAGIC:
      return {.name = "tmpfs", .is_volatile = true};
    case RAMFS_MAGIC:
      return {.name = "ramfs", .is_volatile = true};
    case NFS_SUPER_MAGIC:
      return {.name = "nfs", .keeper = Keeper::network};
    case SMB_SUPER_MAGIC:
    case SMB2_SUPER_MAGIC:
    case cifs_magic:
      return {.name = "cifs", .keeper = Keeper::network};
    case AFS_SUPER_MAGIC:
    case AFS_FS_MAGIC:
      return {.name = "afs", .keeper = Keeper::network};
    case CODA_SUPER_MAGIC:
      return {.name = "coda", .keeper = Keeper::network};
    case NCP_SUPER_MAGIC:
      return {.name = "ncp", .keeper = Keeper::network};
    case OCFS2_SUPER_MAGIC:
      return {.name = "ocfs2", .keeper = Keeper::network};
    case gfs2_magic:
      return {.name = "gfs2", .keeper = Keeper::network};
    case ceph_magic:
      return {.name = "ceph", .keeper = Keeper::network};
    case V9FS_MAGIC:
      // 9p may be served over a network or by the host of a virtual machine.
      return {.name = "9p", .keeper = Keeper::unknown};
    case fuse_magic:
      return kind_by_type(mount, {.name = "fuse", .keeper = Keeper::unknown});
    default:
      break;
  }
  char text[24];
  std::snprintf(text, sizeof text, "0x%llx", static_cast<unsigned long long>(magic));
  return kind_by_type(mount, {.name = text});
}

bool is_empty_dir(const MountEntry& mount) { return mount.root.find("/kubernetes.io~empty-dir/") != std::string::npos; }

FilesystemKind filesystem_of(const std::string& path) { return filesystem_kind(magic_of(path)); }

Mount mount_of(const std::string& path) {
  const std::uint64_t magic = magic_of(path);
  Mount mount{filesystem_kind(magic), mount_id_of(path)};
  if (mount.id == 0) {
    struct stat status{};
    if (::stat(path.c_str(), &status) == 0) mount.id = status.st_dev;
    return mount;
  }
  std::ostringstream mountinfo;
  mountinfo << std::ifstream("/proc/self/mountinfo").rdbuf();
  const MountEntry entry = find_mount(mountinfo.view(), mount.id);
  mount.filesystem = filesystem_kind(magic, entry);
  if (is_empty_dir(entry)) {
    mount.filesystem.name = "emptyDir (" + mount.filesystem.name + ")";
    mount.filesystem.is_volatile = true;
  }
  return mount;
}

}  // namespace whitewater::log
