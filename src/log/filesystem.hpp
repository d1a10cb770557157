// These functions classify the file system of a directory by how durable it is. They use the kernel's magic number, and
// the type in /proc/self/mountinfo for file systems that share a magic number (all FUSE file systems, including
// virtiofs). DataDir calls them at startup, and data_dir.cpp decides whether the result is acceptable. They may be
// called from any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::log {

// Classifies a file system by who actually writes its files to a disk, which determines how far fsync can be trusted.
enum class Keeper : std::uint8_t {
  kernel,  // A local file system such as ext4. No FUSE program or remote server is involved, so fsync can be trusted.
  // A local FUSE file system such as bindfs, or a directory that a virtual machine's host shares with it. Durability
  // depends on the FUSE program or on the host.
  host,
  network,  // A network file system such as NFS. A sync may not have reached a disk, and file locks are unreliable.
  // A file system whose server cannot be identified, such as 9p or an unrecognized FUSE type. It may lose synced
  // writes.
  unknown,
};

struct FilesystemKind {
  // The file system's name, such as "ext4", "nfs" or "fuse.sshfs", or its magic number in hexadecimal.
  std::string name;
  Keeper keeper = Keeper::kernel;
  // Whether the data disappears with the container, the pod or the machine, as on overlayfs, emptyDir and tmpfs.
  bool is_volatile = false;
  // Whether an overwritten block is written to a new location. If so, a full volume makes even log writes fail,
  // although they only overwrite existing blocks.
  bool is_copy_on_write = false;
};

// One line of /proc/self/mountinfo (see proc_pid_mountinfo(5)), with the octal escapes in its strings decoded.
struct MountEntry {
  std::uint64_t id = 0;
  std::string root;    // The directory within the file system that is the root of this mount.
  std::string type;    // The file system type, such as "ext4" or "fuse.sshfs". It is empty if the mount was not found.
  std::string source;  // The mount source, such as "/dev/sda1" or "user@host:/folder".
};
// Returns the mountinfo entry with this mount id. The id identifies the right entry even if several mounts are stacked
// on the same path.
[[nodiscard]] MountEntry find_mount(std::string_view mountinfo, std::uint64_t mount_id);

[[nodiscard]] FilesystemKind filesystem_kind(std::uint64_t magic, const MountEntry& mount = {});
// Returns whether the mount is a Kubernetes emptyDir. An emptyDir is a directory on the node's own disk, and only its
// path there distinguishes it from a persistent volume.
[[nodiscard]] bool is_empty_dir(const MountEntry& mount);

// Classifies the file system of `path` by its magic number alone. Like mount_of(), throws FatalError(data_directory) if
// the path does not exist.
[[nodiscard]] FilesystemKind filesystem_of(const std::string& path);

struct Mount {
  FilesystemKind filesystem;
  std::uint64_t id = 0;  // The mount id, or the device id if the kernel does not report a mount id.
};
[[nodiscard]] Mount mount_of(const std::string& path);

}  // namespace whitewater::log
