// File systems told apart by magic number and mount.
#include "log/filesystem.hpp"

#include <linux/magic.h>

#include "catch.hpp"

using namespace whitewater::log;

namespace {

constexpr std::uint64_t ext4 = EXT4_SUPER_MAGIC;
constexpr std::uint64_t fuse = 0x65735546;
constexpr std::uint64_t fakeowner = 0x1234;  // no number that is known here

Keeper keeper_of(std::uint64_t magic, const std::string& type, const std::string& source = "x") {
  return filesystem_kind(magic, {1, "/", type, source}).keeper;
}

}  // namespace

TEST_CASE("the magic number tells who keeps the data, and whether it lasts") {
  CHECK(filesystem_kind(ext4).name == "ext4");
  CHECK(filesystem_kind(ext4).keeper == Keeper::kernel);
  CHECK(filesystem_kind(0x6969).keeper == Keeper::network);
  CHECK(filesystem_kind(0xff534d42).keeper == Keeper::network);
  CHECK(filesystem_kind(0x794c7630).is_volatile);
  CHECK(filesystem_kind(0x01021994).is_volatile);
  CHECK(filesystem_kind(0x12345).name == "0x12345");
  CHECK(filesystem_kind(fuse).keeper == Keeper::unknown);
}

TEST_CASE("folders of this machine's host are told from network file systems though both are FUSE") {
  for (const char* type : {"virtiofs", "fuse.grpcfuse", "fuse.osxfs", "fuse.bindfs", "fuseblk", "fuse.vmhgfs-fuse"}) {
    INFO(type);
    CHECK(keeper_of(fuse, type) == Keeper::host);
    CHECK(filesystem_kind(fuse, {1, "/", type, ""}).name == type);
  }
  for (const char* type : {"fuse.sshfs", "fuse.glusterfs", "fuse.s3fs", "fuse.ceph-fuse", "fuse.juicefs"}) {
    INFO(type);
    CHECK(keeper_of(fuse, type) == Keeper::network);
  }
  CHECK(keeper_of(fakeowner, "fakeowner") == Keeper::host);  // Docker Desktop, over virtiofs
  CHECK(filesystem_kind(fuse, {1, "/", "fuse.fuse-overlayfs", ""}).is_volatile);
  CHECK(keeper_of(fuse, "fuse.something") == Keeper::unknown);
  // Without a name of its own the source says whether it passes on a folder.
  CHECK(keeper_of(fuse, "fuse", "/srv/data") == Keeper::host);
  for (const char* source : {"user@host:/srv", "https://files.example", "bucket", "/dev/fuse", ""}) {
    INFO(source);
    CHECK(keeper_of(fuse, "fuse", source) == Keeper::unknown);
  }
  // A name alone never makes a disk of this machine suspect.
  CHECK(keeper_of(ext4, "fuse.sshfs") == Keeper::kernel);
}

TEST_CASE("a mount is found by its id among others on the same place, and read without escapes") {
  // Recorded in a pod; the last three stand one over the other.
  const std::string mounts =
      "2101 2089 0:471 / / rw,relatime master:601 - overlay overlay rw,lowerdir=/x\n"
      "2117 2101 8:1 /var/lib/kubelet/pods/4c0f0dbc-8b50-4d4e-9b3d-6f6d2e5f3f0e/volumes/kubernetes.io~empty-dir/data "
      "/var/lib/whitewater rw,relatime - ext4 /dev/sda1 rw,discard\n"
      "2118 2117 259:3 /with\\040blank\\134 /var/lib/whitewater rw shared:7 master:2 - ext4 /dev/nvme2n1 rw\n"
      "2119 2118 0:52 / /var/lib/whitewater rw,relatime - fuse.sshfs a@b:/my\\040files\\011 rw,user_id=0\n";
  CHECK(is_empty_dir(find_mount(mounts, 2117)));
  for (const std::uint64_t other : {2118, 2101, 211, 0}) CHECK_FALSE(is_empty_dir(find_mount(mounts, other)));
  CHECK(find_mount(mounts, 2118).root == "/with blank\\");
  CHECK(find_mount(mounts, 2119).type == "fuse.sshfs");
  CHECK(find_mount(mounts, 2119).source == "a@b:/my files\t");
  CHECK(find_mount(mounts, 7).type.empty());
  for (const char* cut : {"", "7", "7 1 0:1 /", "7 1 0:1 / / rw -", "7 1 0:1 / / rw - ext4", "\n\n"}) {
    CHECK(find_mount(cut, 7).source.empty());
  }
}
