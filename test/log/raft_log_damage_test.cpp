// RaftLog with damaged files: at its start, while it runs, and under the scrub.
#include <sys/eventfd.h>

#include <future>

#include "catch.hpp"
#include "log/log_files.hpp"
#include "log/salvage.hpp"
#include "log/temp_dir.hpp"
#include "log/with_mounts.hpp"

using namespace whitewater;
using namespace whitewater::log;
namespace fs = std::filesystem;

namespace {

using Finding = std::pair<SegmentFileUse, SegmentDamage>;

std::vector<Finding> scrub_files(const std::vector<SegmentFileUse>& uses) {
  std::vector<Finding> findings;
  for (const SegmentFileUse& use : uses) {
    for (SegmentFileCheck check; !check.is_done;) {
      check = check_segment_file(use, check.next_offset_bytes, 1U << 20);
      WW_ASSERT(check.obstacle.empty());
      if (check.damage) findings.emplace_back(use, *check.damage);
    }
  }
  return findings;
}

bool mend(RaftLog& log) {
  return run_until(log, [&] {
    log.release(log.stats().damaged_upto);
    return log.stats().damaged_segments == 0;
  });
}

std::vector<Strategy> strategies_here() {
  const UniqueFd fd(::eventfd(0, EFD_NONBLOCK));
  if (!make_uring_executor({{}, 4, fd.get(), 4})) return {Strategy::thread, Strategy::buffered};
  return {Strategy::thread, Strategy::buffered, Strategy::uring};
}

// Slot 0 is released, 1 and 2 are live, 3 is free.
struct StoppedLog {
  StoppedLog() {
    const auto log = RaftLog::open(options, no_sink).log;
    REQUIRE(append_large(*log, 1, 45));
    log->release(Index(20));
    REQUIRE(append_large(*log, 46, 46));
    options.must_exist = true;
  }
  [[nodiscard]] std::string file(Slot slot) const { return options.dir + "/" + segment_name(slot); }
  TempDir dir;
  LogOptions options = small_log_in(dir.path());
};

}  // namespace

TEST_CASE_METHOD(StoppedLog, "S6 a start makes damaged released and free files anew, and says so") {
  Slot slot = 0;
  SECTION("a missing released file") { fs::remove(file(0)); }
  SECTION("a missing last file") { fs::remove(file(slot = 3)); }
  SECTION("a cut first file") { fs::resize_file(file(0), 1U << 20); }
  SECTION("an empty file") { fs::resize_file(file(0), 0); }
  SECTION("a file that is too long") { fs::resize_file(file(slot = 3), 8U << 20); }
  SECTION("a changed byte") { overwrite(file(0), 500'000); }
  const OpenedLog opened = RaftLog::open(options, no_sink);
  INFO(opened.mended);
  CHECK((opened.mended.find(file(slot)) != std::string::npos || opened.mended.find("file 0,") != std::string::npos));
  CHECK(opened.recovered.last_index == Index(46));
  CHECK(fs::file_size(file(slot)) == log_segment_bytes_min);
  CHECK(scrub_files(opened.log->uses()).empty());
}

TEST_CASE_METHOD(StoppedLog, "S6 a start that finds other damage changes nothing, and salvage reads what is left") {
  std::string words;
  bool is_vote_proven = true;
  SECTION("a changed byte in the last write") {
    overwrite(file(2), 1'100'000);
    words = "acknowledged";
  }
  SECTION("a missing live file") {
    fs::remove(file(1));
    words = "lacks segment file " + file(1);
  }
  SECTION("the newest file, cut behind the end") {
    fs::resize_file(file(2), 3'000'000);
    words = file(2) + " has 3000000 bytes";
  }
  SECTION("the newest file, cut before the end") {
    fs::resize_file(file(2), 500'000);
    is_vote_proven = false;
  }
  SECTION("the two last files are missing") {
    for (const Slot slot : {2U, 3U}) fs::remove(file(slot));
    words = file(2);
    is_vote_proven = false;
  }
  SECTION("a missing folder") {
    fs::remove_all(options.dir);
    words = "is empty";
    is_vote_proven = false;
  }
  std::ofstream(file(7) + ".new") << "half";
  const auto before = hashes_of_files(dir.path());
  try {
    (void)RaftLog::open(options, no_sink);
    FAIL("it opens");
  } catch (const LogDamage& damage) {
    INFO(damage.what());
    CHECK(damage.code() == base::ExitCode::corrupt);
    CHECK(damage.sentence().find(words) != std::string::npos);
    CHECK(damage.sentence().find("Keep this disk") == std::string::npos);
    CHECK(std::string(damage.what()).find("Keep this disk") != std::string::npos);
  }
  auto files = SegmentFiles::open_damaged(options.dir, true);
  const SalvagedLog found = salvage(files);
  CHECK(found.hard_state == (is_vote_proven ? std::optional(filed_vote) : std::nullopt));
  if (is_vote_proven) CHECK(found.last_index == Index(46));
  CHECK(read_salvaged(files, found, Index(1), Index(9), Term(3), 1U << 30).size() == (files.slot_count() > 0 ? 9 : 0));
  CHECK(hashes_of_files(dir.path()) == before);
}

TEST_CASE("an idle log is sealed after its time, and only once") {
  const TempDir dir;
  for (const bool is_due : {false, true}) {
    LogOptions options = small_log_in(dir.path());
    options.dir += is_due ? "1" : "0";
    options.seal_after = base::seconds(is_due ? 0 : 1000);
    const auto log = RaftLog::open(options, no_sink).log;
    REQUIRE(append_large(*log, 1, 1));
    for (int i = 0; i < 3; ++i) {
      log->look_for_space();
      REQUIRE(run_until(*log, [&] { return log->planner().in_flight() == 0; }));
    }
    CHECK(log->stats().batches == (is_due ? 2 : 1));
  }
}

TEST_CASE("S6 a read that meets damage is missing, and the file is made anew after a release") {
  const TempDir dir;
  const LogOptions options = small_log_in(dir.path());
  auto log = RaftLog::open(options, no_sink).log;
  REQUIRE(append_large(*log, 1, 25));
  const BatchRef ref = log->planner().locate(Index(19)).value();
  const std::string path = options.dir + "/" + segment_name(ref.slot);
  SECTION("a changed byte") { overwrite(path, ref.offset_bytes + 500); }
  SECTION("a cut file") { fs::resize_file(path, ref.offset_bytes + 500); }
  std::vector<FinishedRead> reads;
  for (const std::uint64_t first : {19U, 17U, 21U}) log->read(Index(first), 1U << 30, first);
  REQUIRE(run_until(*log, [&] { return reads.size() == 3; }, &reads));
  CHECK(reads[0].is_missing);
  CHECK(reads[1].entries.size() == 2);
  CHECK(reads[2].entries.size() == 5);
  CHECK(log->stats().damage_found == 1);
  CHECK(log->stats().damage.find(path) != std::string::npos);
  CHECK(log->stats().damaged_upto == Index(20));
  REQUIRE(mend(*log));
  log.reset();
  CHECK(RaftLog::open(options, no_sink).mended.empty());
}

TEST_CASE("S6 a log whose folder is deleted under it makes every file anew, and writes into the new ones") {
  for (const Strategy strategy : strategies_here()) {
    INFO(describe(strategy));
    const TempDir dir;
    const LogOptions options = small_log_in(dir.path(), strategy);
    auto log = RaftLog::open(options, no_sink).log;
    REQUIRE(append_large(*log, 1, 25));
    fs::remove_all(options.dir);
    const auto findings = scrub_files(log->uses());
    REQUIRE(findings.size() == 4);
    log->on_damage(findings.back().first, findings.back().second);
    CHECK(log->stats().damaged_segments == 4);
    CHECK(log->planner().spans().back().last == Index(25));
    REQUIRE(mend(*log));
    for (const auto& [use, damage] : findings) log->on_damage(use, damage);
    CHECK(log->stats().damage_found == 4);
    REQUIRE(append_large(*log, 26, 95));
    log.reset();
    const OpenedLog opened = RaftLog::open(options, no_sink);
    CHECK(opened.mended.empty());
    CHECK(opened.recovered.hard_state == filed_vote);
    CHECK(opened.recovered.entries.size() == 70);
  }
}

TEST_CASE("the scrub notices a file that was exchanged, cut or changed") {
  const TempDir dir;
  const LogOptions options = small_log_in(dir.path());
  const auto log = RaftLog::open(options, no_sink).log;
  REQUIRE(append_large(*log, 1, 45));
  const auto file = [&](Slot slot) { return options.dir + "/" + segment_name(slot); };
  fs::copy_file(file(0), dir.path() + "/copy");
  fs::rename(dir.path() + "/copy", file(0));
  fs::resize_file(file(1), 1'000'000);
  overwrite(file(2), 300'000);
  const auto findings = scrub_files(log->uses());
  REQUIRE(findings.size() == 3);
  CHECK(findings[0].second.sentence.find("not the file that the log has open") != std::string::npos);
  for (const auto& [use, damage] : findings) log->on_damage(use, damage);
  CHECK(log->planner().spans() == std::vector<EntrySpan>{{Index(1), Index(24), Term(3), Term(0)},
                                                         {Index(41), Index(41), Term(3), Term(3)},
                                                         {Index(43), Index(45), Term(3), Term(3)}});
  CHECK(mend(*log));
}

TEST_CASE("the scrub raises no alarm while segments are written, released and used again") {
  for (const Strategy strategy : strategies_here()) {
    const TempDir dir;
    const auto log = RaftLog::open(small_log_in(dir.path(), strategy), no_sink).log;
    std::size_t stale = 0;
    for (std::uint64_t last = 0; last < 160;) {
      const auto uses = log->uses();
      auto beside = std::async(std::launch::async, scrub_files, uses);
      for (const std::uint64_t end = last + 80; last < end; last += 10) {
        REQUIRE(append_large(*log, last + 1, last + 10));
        log->release(Index(last));
      }
      for (const auto& findings : {beside.get(), scrub_files(uses)}) {
        for (const auto& [use, damage] : findings) log->on_damage(use, damage);
        stale += findings.size();
      }
      CHECK(scrub_files(log->uses()).empty());
    }
    CHECK(stale > 0);
    CHECK(log->stats().damage_found == 0);
  }
}

TEST_CASE("S11 a full volume delays a new file at the start and while the log runs", "[system]") {
  const TempDir dir;
  const auto mount = [&] { return ::mount("none", dir.path().c_str(), "tmpfs", 0, "size=64m") == 0; };
  check_with_mounts(mount, [&] {
    const LogOptions options = small_log_in(dir.path(), Strategy::buffered);
    if (!append_large(*RaftLog::open(options, no_sink).log, 1, 3)) return false;
    fs::remove(options.dir + "/" + segment_name(1));
    if (!fill_volume(dir.path() + "/other")) return false;
    const OpenedLog opened = RaftLog::open(options, no_sink);
    RaftLog& log = *opened.log;
    log.on_damage(0, "a test says so");
    if (!expect(append_large(log, 4, 6), "appends go on")) return false;
    log.release(Index(6));
    int turns = 0;
    (void)run_until(log, [&] { return ++turns > 20; });
    if (!expect(log.stats().damaged_segments == 2 && !opened.mended.empty(), "both files wait")) return false;
    fs::remove(dir.path() + "/other");
    return expect(mend(log), "both are made") && scrub_files(log.uses()).empty();
  });
}
