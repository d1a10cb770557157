#include "log/volume.hpp"

#include <fcntl.h>
#include <linux/btrfs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "log/executor.hpp"

namespace whitewater::log {
namespace {

std::string folder_in(const std::string& data_dir) { return data_dir + "/reserve"; }
std::string file_in(const std::string& data_dir, std::uint32_t number) {
  return folder_in(data_dir) + "/" + std::to_string(number);
}

// Returns the size of each preallocated file: 8 MiB, or less on a small volume. On a full volume, deleting one such
// file frees enough space for the member to start.
std::uint64_t bytes_of_a_start(const VolumeSpace& volume) { return volume.reserve_bytes / 8; }

// Creates the `reserve` directory, whose files are deleted to free space on a full volume. On btrfs the directory is
// created as a subvolume. That keeps the files out of snapshots, which would hold on to their space.
//
// An existing empty directory is removed first. Restoring a btrfs snapshot leaves such a directory in place of the
// subvolume, and no file can be created in it.
void make_folder(const std::string& data_dir) {
  const std::string folder = folder_in(data_dir);
  (void)::rmdir(folder.c_str());
  const UniqueFd parent(::open(data_dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  btrfs_ioctl_vol_args subvolume{};
  std::strcpy(subvolume.name, "reserve");
  if (::ioctl(parent.get(), BTRFS_IOC_SUBVOL_CREATE, &subvolume) != 0) (void)::mkdir(folder.c_str(), 0700);
}

}  // namespace

VolumeSpace volume_space(const std::string& path) {
  constexpr std::uint64_t reserve_bytes_max = 64ULL << 20;
  struct statvfs volume{};
  if (::statvfs(path.c_str(), &volume) != 0) return {};
  const std::uint64_t block_bytes = volume.f_frsize;
  return {volume.f_bavail * block_bytes, std::min(reserve_bytes_max, volume.f_blocks * block_bytes / 8),
          volume.f_blocks * block_bytes};
}

std::string next_step(int error, const std::string& path) {
  if (error == ENOSPC || error == EDQUOT) return "Free space on the volume of " + path;
  if (error == EAGAIN || error == ENOMEM) return "Give the machine more memory";
  return "Check the disk";
}

ReleasedSpace release_reserve(const std::string& data_dir) {
  const VolumeSpace volume = volume_space(data_dir);
  if (!volume.is_known() || volume.free_bytes >= bytes_of_a_start(volume)) return {};
  for (std::uint32_t number = reserved_starts; number-- > 0;) {
    struct stat status{};
    const std::string path = file_in(data_dir, number);
    if (::stat(path.c_str(), &status) != 0 || ::unlink(path.c_str()) != 0) continue;
    return {static_cast<std::uint64_t>(status.st_size), number};
  }
  return {};
}

void fill_reserve(const std::string& data_dir) {
  const VolumeSpace volume = volume_space(data_dir);
  const std::uint64_t file_bytes = bytes_of_a_start(volume);
  if (!volume.is_known() || volume.free_bytes < 2 * volume.reserve_bytes + reserved_starts * file_bytes) return;
  make_folder(data_dir);
  for (std::uint32_t number = 0; number < reserved_starts; ++number) {
    const std::string path = file_in(data_dir, number);
    const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!file.is_open()) continue;
    if (::fallocate(file.get(), 0, 0, static_cast<off_t>(file_bytes)) != 0) (void)::unlink(path.c_str());
  }
}

}  // namespace whitewater::log
