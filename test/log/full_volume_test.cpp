// The log and the data directory on volumes without space, above all those of copy-on-write file systems.
#include <filesystem>

#include "base/error.hpp"
#include "catch.hpp"
#include "log/data_dir.hpp"
#include "log/io_helpers.hpp"
#include "log/raft_log.hpp"
#include "log/temp_dir.hpp"
#include "log/volume.hpp"
#include "log/with_mounts.hpp"

using namespace whitewater;
using namespace whitewater::log;

namespace {

constexpr const char* make_ext4 = "mkfs.ext4 -q -F -m 0";
constexpr const char* make_btrfs = "mkfs.btrfs -q -f --mixed";  // with room for data and metadata in one

DataDir open_dir(const std::string& path) {
  DataDirOptions options;
  options.path = path;
  return DataDir::open(options);
}
// The exit code of a start, and what it says.
std::pair<base::ExitCode, std::string> start(const std::string& path) {
  try {
    std::string text;
    const DataDir dir = open_dir(path);
    for (const std::string& warning : dir.warnings()) text += warning + "\n";
    return {base::ExitCode::ok, text};
  } catch (const base::FatalError& error) {
    return {error.code(), error.what()};
  }
}
bool says(const std::string& text, const std::string& part) {
  return expect(text.find(part) != std::string::npos, "'" + part + "' is said in: " + text);
}

LogOptions options_on(const std::string& dir) {
  LogOptions options;
  options.dir = dir + "/log";
  options.segment_bytes = log_segment_bytes_min;
  options.budget_bytes = 2ULL * log_segment_bytes_min;
  options.direct_io = false;
  options.node = NodeId(42);
  options.incarnation = Incarnation(1);
  return options;
}
LogAppend vote(std::uint64_t token) { return {token, core::HardState{Term(token), NodeId(7)}, {}, {}}; }

bool starts_on_full_volume(const std::string& data) {
  if (!expect(start(data).first == base::ExitCode::ok, "a first start")) return false;
  // What snapshots hold is not free when the data directory deletes it.
  (void)run_command("btrfs -q subvolume snapshot -r " + data + " " + data + "/../snapshot 2>/dev/null");
  if (!expect(fill_volume(data + "/../other"), "the volume is full")) return false;
  for (std::uint32_t i = 1; i <= reserved_starts; ++i) {
    const auto [code, text] = start(data);
    if (!expect(code == base::ExitCode::ok, "start " + std::to_string(i) + " on a full volume: " + text)) return false;
    if (!says(text, std::to_string(reserved_starts - i) + " more starts can")) return false;
    if (!expect(fill_volume(data + "/../other" + std::to_string(i)), "the volume is full again")) return false;
  }
  if (!run_command("rm " + data + "/../other*") || !run_command("sync -f " + data)) return false;
  if (!expect(start(data).first == base::ExitCode::ok, "a start with space")) return false;
  return expect(std::filesystem::exists(data + "/reserve/" + std::to_string(reserved_starts - 1)),
                "space is set aside again");
}

}  // namespace

TEST_CASE("S11 a member can start on a full volume, by space that it has set aside", "[system]") {
  // Intent: each start writes, and a member that cannot start serves no reads.
  const TempDir dir;
  const std::string volume = dir.path() + "/volume";
  const std::string data = volume + "/data";
  check_with_mounts([&] { return mount_image(dir.path() + "/image", 200, make_ext4, volume); },
                    [&] { return starts_on_full_volume(data); });
  check_with_mounts(
      [&] {
        return mount_image(dir.path() + "/image", 300, make_btrfs, volume) &&
               run_command("btrfs -q subvolume create " + data);
      },
      [&] { return starts_on_full_volume(data); });
}

TEST_CASE(
    "S11 the warning about a copy-on-write file system says how to prevent a full log, and ends once that is done",
    "[system]") {
  // Intent: on btrfs an overwritten block takes new space.
  const TempDir dir;
  check_with_mounts([&] { return mount_image(dir.path() + "/image", 300, make_btrfs, dir.path() + "/volume"); },
                    [&] {
                      const std::string data = dir.path() + "/volume/data";
                      const auto copying = open_dir(data + "1");
                      if (!says(copying.space_risk(), "btrfs") || !says(copying.space_advice(), "chattr +C"))
                        return false;
                      if (!expect(!copying.has_direct_io(), "O_DIRECT is not used")) return false;
                      if (!run_command("mkdir " + data + "2 && chattr +C " + data + "2")) return false;
                      const auto in_place = open_dir(data + "2");
                      return expect(in_place.space_risk().empty(), "what was done is not advised") &&
                             expect(in_place.has_direct_io(), "O_DIRECT is used");
                    });
}

TEST_CASE("S11 on a copy-on-write file system the log refuses commands before the volume is full", "[system]") {
  // Intent: a failed write ends the process, so that the last space is for terms, votes and no-ops.
  const TempDir dir;
  check_with_mounts([&] { return mount_image(dir.path() + "/image", 300, make_btrfs, dir.path() + "/volume"); },
                    [&] {
                      const std::string volume = dir.path() + "/volume";
                      const auto log = RaftLog::open(options_on(volume), no_sink).log;
                      if (!expect(!log->is_full(), "the log has room at first")) return false;
                      if (!run_command("fallocate -l 20M " + volume + "/rest") || !fill_volume(volume + "/other"))
                        return false;
                      log->look_for_space();
                      if (!expect(log->is_full(), "the log refuses commands")) return false;
                      if (!run_command("rm " + volume + "/other && sync -f " + volume)) return false;
                      log->look_for_space();
                      return expect(!log->is_full(), "the log takes commands again");
                    });
}

TEST_CASE("S11 a log write that finds no space ends the process with a next step", "[system]") {
  // Intent: exit code 6 and a sentence, and the next start finds the log as it was.
  const TempDir dir;
  check_with_mounts([&] { return mount_image(dir.path() + "/image", 300, make_btrfs, dir.path() + "/volume"); },
                    [&] {
                      const std::string volume = dir.path() + "/volume";
                      const auto log = RaftLog::open(options_on(volume), no_sink).log;
                      LogEvents events;
                      if (!fill_volume(volume + "/other")) return false;
                      try {
                        for (std::uint64_t token = 1; token < 10'000; ++token) {
                          log->append(vote(token));
                          while (log->planner().durable_token() < token && wait_readable(log->completion_fd()))
                            log->poll(events);
                        }
                      } catch (const base::FatalError& error) {
                        return expect(error.code() == base::ExitCode::disk, "the exit code") &&
                               says(error.what(), "No space left") && says(error.what(), "Free space on the volume of");
                      }
                      return expect(false, "a write fails");
                    });
}
