// Which directories may be used, and what is said about those that may not.
#include "log/data_dir.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <fstream>

#include "base/crc32c.hpp"
#include "base/error.hpp"
#include "catch.hpp"
#include "log/temp_dir.hpp"
#include "log/with_mounts.hpp"

using namespace whitewater;
using namespace whitewater::log;
using base::ExitCode;
using base::FatalError;

namespace {

struct Outcome {
  ExitCode code = ExitCode::ok;
  std::string message;
};
Outcome try_open(const DataDirOptions& options) {
  try {
    (void)DataDir::open(options);
  } catch (const FatalError& error) {
    return {error.code(), error.what()};
  }
  return {};
}
DataDirOptions options_for(const std::string& path, const std::string& name = "whitewater-0") {
  DataDirOptions options;
  options.path = path;
  options.pod_name = name;
  return options;
}
bool contains(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("a new directory gets an identity, and keeps it over restarts while the incarnation grows") {
  // Intent: the identity record's life.
  const TempDir temp;
  const std::string path = temp.path() + "/a/b/";
  base::NodeId node;
  {
    auto dir = DataDir::open(options_for(path));
    CHECK(dir.is_new());
    CHECK(dir.meta().state == MetaState::fresh);
    CHECK(dir.meta().incarnation == base::Incarnation(1));
    node = dir.meta().node;
    CHECK_FALSE(node.is_zero());
    MetaRecord record = dir.meta();
    record.state = MetaState::member;
    record.cluster = base::ClusterId(77);
    dir.store(record);
  }
  for (std::uint64_t start = 2; start <= 4; ++start) {
    auto dir = DataDir::open(options_for(path));
    CHECK_FALSE(dir.is_new());
    CHECK(dir.meta().node == node);
    CHECK(dir.meta().cluster == base::ClusterId(77));
    CHECK(dir.meta().state == MetaState::member);
    CHECK(dir.meta().incarnation == base::Incarnation(start));
  }
}

TEST_CASE("a directory in use is refused") {
  // Intent: two processes on one disk.
  const TempDir temp;
  auto dir = DataDir::open(options_for(temp.path()));
  const auto outcome = try_open(options_for(temp.path()));
  CHECK(outcome.code == ExitCode::data_directory);
  CHECK(contains(outcome.message, "in use by another process"));
}

TEST_CASE("a directory of another member's name is refused unless it is to be taken over") {
  // Intent: a volume mounted into the wrong pod.
  const TempDir temp;
  {
    auto dir = DataDir::open(options_for(temp.path(), "whitewater-1"));
  }
  auto options = options_for(temp.path(), "whitewater-2");
  const auto outcome = try_open(options);
  CHECK(outcome.code == ExitCode::data_directory);
  CHECK(contains(outcome.message, "whitewater-1"));
  options.allow_other_name = true;
  auto dir = DataDir::open(options);
  CHECK(dir.meta().pod_name == "whitewater-2");
  CHECK(dir.warnings().size() >= 1);
}

TEST_CASE("a file in place of the directory and an empty path are refused") {
  // Intent: the plain mistakes.
  const TempDir temp;
  std::ofstream(temp.path() + "/file") << "x";
  auto outcome = try_open(options_for(temp.path() + "/file"));
  CHECK(outcome.code == ExitCode::data_directory);
  CHECK(contains(outcome.message, "not a directory"));
  outcome = try_open(options_for(temp.path() + "/file/below"));
  CHECK(outcome.code == ExitCode::data_directory);
  CHECK(try_open(options_for("")).code == ExitCode::usage);
  CHECK(try_open(options_for(temp.path(), std::string(300, 'n'))).code == ExitCode::usage);
}

TEST_CASE("a record damaged in one copy is mended, in both it is refused, a newer one is refused") {
  // Intent: what the two copies are for.
  const TempDir temp;
  {
    auto dir = DataDir::open(options_for(temp.path()));
  }
  const std::string path = temp.path() + "/identity";
  const auto damage = [&](off_t at) {
    const UniqueFd file(::open(path.c_str(), O_RDWR));
    REQUIRE(::pwrite(file.get(), "\xff\xff", 2, at) == 2);
  };
  damage(20);
  {
    auto dir = DataDir::open(options_for(temp.path()));
    CHECK(contains(dir.warnings().front(), "one copy"));
  }
  damage(20);
  damage(static_cast<off_t>(meta_copy_bytes) + 20);
  CHECK(try_open(options_for(temp.path())).code == ExitCode::corrupt);

  std::string copy(
      encode(MetaRecord{1, base::ClusterId(0), base::NodeId(1), base::Incarnation(1), MetaState::fresh, 0, ""}));
  const auto checked = static_cast<std::size_t>(16 + static_cast<std::uint8_t>(copy[12]));
  copy[8] = 9;
  const std::uint32_t crc = base::crc32c(std::string_view(copy).substr(0, checked));
  std::memcpy(copy.data() + checked, &crc, sizeof crc);
  std::ofstream(path, std::ios::binary) << copy << copy;
  const auto outcome = try_open(options_for(temp.path()));
  CHECK(outcome.code == ExitCode::newer_format);
  CHECK(contains(outcome.message, "newer version"));
}

TEST_CASE("a log without an identity record is refused") {
  // Intent: never a second identity over an old log.
  const TempDir temp;
  REQUIRE(::mkdir((temp.path() + "/log").c_str(), 0700) == 0);
  std::ofstream(temp.path() + "/log/segment-000000.wwlog") << "entries";
  CHECK(try_open(options_for(temp.path())).code == ExitCode::corrupt);
}

TEST_CASE("a freshly formatted volume for the log is accepted") {
  // Intent: what mkfs leaves there is no log.
  const TempDir temp;
  REQUIRE(::mkdir((temp.path() + "/log").c_str(), 0700) == 0);
  REQUIRE(::mkdir((temp.path() + "/log/lost+found").c_str(), 0700) == 0);
  CHECK(try_open(options_for(temp.path())).code == ExitCode::ok);
}

TEST_CASE("a volume for the log that loses its data brings a warning with its path", "[system]") {
  // Intent: the second mount is examined like the first.
  const TempDir temp;
  const std::string log = temp.path() + "/log";
  REQUIRE(::mkdir(log.c_str(), 0700) == 0);
  check_with_mounts([&] { return ::mount("none", log.c_str(), "tmpfs", 0, nullptr) == 0; },
                    [&] {
                      const auto dir = DataDir::open(options_for(temp.path()));
                      const auto& warnings = dir.warnings();
                      const bool is_named = std::any_of(warnings.begin(), warnings.end(), [&](const std::string& one) {
                        return contains(one, log + " is on tmpfs");
                      });
                      return is_named && dir.filesystem().is_volatile && dir.filesystem_path() == log;
                    });
}

TEST_CASE("a directory without write permission says whose it is") {
  // Intent: the message for a volume whose owner is not this user. In a child, which gives up root.
  const TempDir temp;
  REQUIRE(::chmod(temp.path().c_str(), 0755) == 0);
  if (::geteuid() != 0) REQUIRE(::chmod(temp.path().c_str(), 0555) == 0);
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    if (::geteuid() == 0 && ::seteuid(65534) != 0) ::_exit(9);
    const auto outcome = try_open(options_for(temp.path()));
    const bool is_right = outcome.code == ExitCode::data_directory && contains(outcome.message, "uid") &&
                          contains(outcome.message, "with mode");
    ::_exit(is_right ? 0 : 1);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(WEXITSTATUS(status) == 0);
  ::chmod(temp.path().c_str(), 0755);
}

TEST_CASE("a lock file that another user has left is named, not the directory that may be written") {
  const TempDir temp;
  const std::string lock = temp.path() + "/lock";
  REQUIRE(try_open(options_for(temp.path())).code == ExitCode::ok);
  REQUIRE(::chmod(temp.path().c_str(), 0777) == 0);
  REQUIRE(::chmod(lock.c_str(), 0400) == 0);
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    if (::geteuid() == 0 && ::seteuid(65534) != 0) ::_exit(9);
    const auto outcome = try_open(options_for(temp.path()));
    ::_exit(contains(outcome.message, lock + " belongs to uid") && contains(outcome.message, "chown -R") ? 0 : 1);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(status == 0);
}

TEST_CASE("a read-only file system is refused with a next step", "[system]") {
  // Intent: EROFS, by a read-only bind mount.
  const TempDir temp;
  const char* path = temp.path().c_str();
  check_with_mounts(
      [&] {
        return ::mount(path, path, nullptr, MS_BIND, nullptr) == 0 &&
               ::mount(nullptr, path, nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY, nullptr) == 0;
      },
      [&] {
        const auto outcome = try_open(options_for(temp.path()));
        return outcome.code == ExitCode::data_directory && contains(outcome.message, "read-only");
      });
}

TEST_CASE("a folder served by a known program is accepted with a warning, by an unknown one it is refused",
          "[system]") {
  // Intent: FUSE, by the mount's own type and source. Needs bindfs; FUSE's program outlives the child's mounts.
  const TempDir temp;
  const std::string real = temp.path() + "/real";
  const std::string shared = temp.path() + "/a shared folder";
  REQUIRE(::mkdir(real.c_str(), 0700) == 0);
  REQUIRE(::mkdir(shared.c_str(), 0700) == 0);
  for (const std::string type : {"", "somewhere"}) {
    check_with_mounts(
        [&] {
          const std::string name = type.empty() ? "" : " -o subtype=" + type;
          return run_command("bindfs" + name + " '" + real + "' '" + shared + "' 2>/dev/null");
        },
        [&] {
          const auto outcome = try_open(options_for(shared));
          auto options = options_for(shared);
          options.allow_unsafe_filesystem = true;
          std::string risk;
          {
            const auto dir = DataDir::open(options);
            risk = dir.sync_risk();
          }
          const bool is_unmounted = run_command("umount '" + shared + "'");
          const bool is_judged = type.empty() ? outcome.code == ExitCode::ok && contains(risk, "hands in")
                                              : contains(outcome.message, "another program serves") &&
                                                    contains(outcome.message, "--allow-unsafe-fs");
          return expect(is_judged, outcome.message + risk) && expect(is_unmounted, "unmounted");
        });
  }
}

TEST_CASE("a directory in memory works with a loud warning") {
  // Intent: tmpfs runs, and says that the data does not last.
  const TempDir temp("/dev/shm");
  auto dir = DataDir::open(options_for(temp.path()));
  REQUIRE_FALSE(dir.warnings().empty());
  CHECK(contains(dir.warnings().front(), "tmpfs"));
}
