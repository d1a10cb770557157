// A new log in the place of a damaged one, also with kills and on a full volume.
#include "runtime/log_rewrite.hpp"

#include <sys/ptrace.h>

#include <csignal>

#include "catch.hpp"
#include "log/log_files.hpp"
#include "log/salvage.hpp"
#include "log/temp_dir.hpp"
#include "log/with_mounts.hpp"

using namespace whitewater;
using namespace whitewater::log;
using runtime::finish_log_rewrite;
using runtime::rewrite_log;
namespace fs = std::filesystem;

namespace {

constexpr core::HardState new_vote{Term(4), NodeId(9)};

DataDir open_directory(const std::string& path) {
  return DataDir::open({.path = path, .pod_name = "one", .allow_unsafe_filesystem = true});
}

std::deque<core::Entry> large_entries(std::uint64_t first, std::uint64_t last) {
  std::deque<core::Entry> entries;
  for (std::uint64_t i = first; i <= last; ++i) entries.push_back(large_entry(i));
  return entries;
}

// Kills a child that runs `work` when it has stopped at so many system calls. False if it ends before.
template <class Work>
bool kill_after(int stops, Work work) {
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) std::raise(SIGSTOP);
    try {
      work();
    } catch (const std::exception&) {
      ::_exit(1);
    }
    ::_exit(0);
  }
  int status = 0;
  for (int i = 0; ::waitpid(child, &status, 0) == child && WIFSTOPPED(status); ++i) {
    i < stops ? ::ptrace(PTRACE_SYSCALL, child, nullptr, nullptr) : ::kill(child, SIGKILL);
  }
  REQUIRE((WIFSIGNALED(status) || WEXITSTATUS(status) == 0));
  return WIFSIGNALED(status);
}

// Earlier versions open any folder whose files are numbered without a gap.
bool has_gap(const std::string& dir) {
  const auto files = list_segments(dir);
  return !files.empty() && files.rbegin()->first >= files.size();
}

}  // namespace

TEST_CASE("a rewritten log holds what it was given, in segments of the old size") {
  const TempDir dir;
  const DataDir directory = open_directory(dir.path());
  LogOptions options = small_log_in(dir.path());
  std::uint32_t wanted_bytes = options.segment_bytes;
  REQUIRE(append_large(*RaftLog::open(options, no_sink).log, 1, 3));
  options.segment_bytes *= 2;
  options.must_exist = true;
  auto entries = large_entries(11, 110);  // more than the budget
  SECTION("over a cut file") { fs::resize_file(options.dir + "/" + segment_name(0), 20480); }
  SECTION("without entries") { entries.clear(); }
  SECTION("without an old log") {
    fs::remove_all(options.dir);
    wanted_bytes = options.segment_bytes;
  }
  rewrite_log(directory, options, new_vote, {Index(10), Term(2)}, entries, no_sink);
  CHECK_FALSE(finish_log_rewrite(directory));
  for (const auto& item : fs::directory_iterator(options.dir)) CHECK(item.file_size() == wanted_bytes);
  const OpenedLog opened = RaftLog::open(options, no_sink);
  CHECK(opened.mended.empty());
  CHECK(opened.recovered.hard_state == new_vote);
  CHECK(opened.recovered.terms.term_at(Index(10)) == Term(2));
  CHECK(opened.recovered.last_index == Index(10 + entries.size()));
  CHECK((opened.recovered.entries == entries));
}

TEST_CASE("a kill at any system call of a rewrite leaves the old log or the new one, and no part of either") {
  const TempDir dir("/dev/shm");
  const DataDir directory = open_directory(dir.path());
  const LogOptions options = small_log_in(dir.path(), Strategy::buffered);
  const std::deque<core::Entry> entries{make_entry(3, 4)};
  const auto vote_in_log = [&] {
    auto files = SegmentFiles::open(options.dir, options.segment_bytes, false);
    REQUIRE(files.flaws().empty());
    return std::get<RecoveredLog>(recover(files, {options.node, {}, {}, 0})).hard_state;
  };
  int exchanges = 0;
  bool is_new = true;
  for (int stops = 0; stops < 5000; stops += 2) {
    INFO(stops << " stops");
    if (is_new) {
      fs::remove_all(options.dir);
      REQUIRE(append_large(*RaftLog::open(options, no_sink).log, 1, 1));
    }
    const bool was_killed =
        kill_after(stops, [&] { rewrite_log(directory, options, new_vote, {Index(2), Term(3)}, entries, no_sink); });
    const auto seen_by_earlier = has_gap(options.dir) ? std::nullopt : std::optional(vote_in_log());
    const bool has_exchanged = finish_log_rewrite(directory);
    exchanges += has_exchanged ? 1 : 0;
    const core::HardState vote = vote_in_log();
    is_new = vote == new_vote;
    REQUIRE((is_new || (was_killed && vote == filed_vote)));
    REQUIRE(seen_by_earlier == (has_exchanged ? std::nullopt : std::optional(vote)));
    REQUIRE(std::distance(fs::directory_iterator(options.dir), {}) == (is_new ? 2 : 4));
    if (!was_killed && stops == 0) {
      WARN("skipped: this process may not trace its child");
      return;
    }
    if (!was_killed) break;
  }
  CHECK(is_new);
  CHECK(exchanges > 10);
}

TEST_CASE("S11 a rewrite on a full volume takes the space of spare files, and without them destroys nothing",
          "[system]") {
  const TempDir dir;
  const auto mount = [&] { return ::mount("none", dir.path().c_str(), "tmpfs", 0, "size=64m") == 0; };
  check_with_mounts(mount, [&] {
    const DataDir directory = open_directory(dir.path());
    LogOptions options = small_log_in(dir.path(), Strategy::buffered);
    if (!append_large(*RaftLog::open(options, no_sink).log, 1, 45) || !fill_volume(dir.path() + "/other")) return false;
    auto files = SegmentFiles::open_damaged(options.dir, false);
    const auto spare = spare_slots(salvage(files), Index(42));
    const auto rewrite = [&](const std::vector<Slot>& slots) {
      rewrite_log(directory, options, filed_vote, {Index(42), Term(3)}, large_entries(43, 45), no_sink, slots);
    };
    const auto before = hashes_of_files(options.dir);
    try {
      rewrite({});
      return expect(false, "there is no space");
    } catch (const base::FatalError&) {
      if (!expect(hashes_of_files(options.dir) == before, "nothing is changed")) return false;
    }
    rewrite(spare);
    options.initial_segments = 2;
    return expect(RaftLog::open(options, no_sink).recovered.entries == large_entries(43, 45), "the new log is there");
  });
}
