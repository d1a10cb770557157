#include <fmt/format.h>
#include <fmt/ranges.h>

#include "undo/backup_source.hpp"

#include "backup/recorder.hpp"
#include "catch.hpp"

namespace whitewater::undo {
namespace {

using namespace std::chrono_literals;
using backup::test::MemoryFile;
using backup::test::MemoryFolder;
using backup::test::no_progress;
using backup::test::Recorder;
using backup::test::refusal_of;

const Observer& unobserved() {
  static const Observer observer{no_progress, no_progress, [](const std::string&) {}};
  return observer;
}

Selection all_keys() { return {{Pattern({""}, true)}}; }

std::unique_ptr<BackupSource> source_of(const Recorder& backup) {
  return BackupSource::of_folder(std::make_unique<MemoryFolder>(backup.folder), backup::test::own_cluster,
                                 unobserved());
}

// As backup::test::keys_at() writes them.
std::string keys_of(const State& state) {
  std::map<std::string, kv::RecordId> listed;
  state.list(all_keys(), [&](std::string_view key, kv::RecordId id) { listed[std::string(key)] = id; });
  std::vector<State::Wanted> wanted;
  for (const auto& [key, id] : listed) {
    if (id.main != 0) wanted.push_back({key, id, wanted.size()});
  }
  std::vector<std::string> lines(wanted.size());
  state.read(wanted, [&](std::size_t i, kv::RecordId id, const kv::RecordView& record) {
    lines[i] = fmt::format("{} {} {} {} {} {:x}\n", record.key, record.create_revision, id.main, record.version,
                           record.lease, base::crc32c(record.value));
  });
  return fmt::format("{}", fmt::join(lines, ""));
}

// The revisions; a star marks one with a time, and brackets what is missing.
std::string changes_of(const BackupSource& source, Span span) {
  std::string text;
  const VisitChange visit = [&](const Change& one) { text += fmt::format("{}{} ", one.revision, one.time ? "*" : ""); };
  source.read_increments(span, visit, [&](Span lacking) {
    source.read_snapshots(lacking, visit, [&](Span gap) { text += fmt::format("[{}-{}] ", gap.after + 1, gap.until); });
  });
  return text;
}

// A snapshot at revision 1, and a file for each of the revisions 2 to 7 at the seconds 3 to 8. That of revision 4 is lost.
void record_with_gap(Recorder& backup) {
  backup.save();
  for (int revision = 2; revision <= 7; ++revision) {
    const std::string name = backup.put();
    if (revision == 4) backup.folder.files.erase(name);
  }
}

}  // namespace

TEST_CASE("S154: a folder gives the keys of every revision of a seeded history, and each change once") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 9));
  CAPTURE(seed);
  Recorder backup(seed);
  backup.save();
  std::map<kv::Revision, std::string> states;
  for (int step = 0; step < 80; ++step) {
    backup.source.change();
    states[backup.source.store.current_revision()] = backup::test::keys_at(backup.source.store, 0);
    if (backup.source.rng.chance(1, 30)) backup.save();
    if (backup.source.rng.chance(1, 5)) backup.file.clear();
    if (backup.source.rng.chance(1, 2)) backup.poll(600);
  }
  backup.poll();
  const auto source = source_of(backup);
  REQUIRE(source->end() == states.rbegin()->first);
  std::string pieces;
  for (const auto& [revision, keys] : states) {
    if (keys_of(*source->state_at(revision)) != keys) FAIL("revision " << revision);
    if (revision == 1) continue;
    const std::string piece = changes_of(*source, {revision - 1, revision});
    if (!piece.starts_with(std::to_string(revision) + "* ")) FAIL("revision " << revision << ": " << piece);
    pieces += piece;
  }
  CHECK(changes_of(*source, {1, source->end()}) == pieces);
}

TEST_CASE("S154: a point in a gap is refused, unless the next snapshot has it in its history") {
  Recorder backup(1);
  record_with_gap(backup);
  const auto refusal_at = [&](kv::Revision revision) {
    return refusal_of([&] { (void)source_of(backup)->state_at(revision); });
  };
  CHECK(refusal_at(3).empty());
  CHECK_THAT(refusal_at(5), Catch::Matchers::StartsWith("folder has a gap at revision 5. It leads only to revision 3"));
  CHECK(changes_of(*source_of(backup), {1, 9}) == "2* 3* [4-4] 5* 6* 7* [8-9] ");

  const std::string with_history = backup.save();
  CHECK(keys_of(*source_of(backup)->state_at(4)) == backup::test::keys_at(backup.source.store, 4));
  CHECK(changes_of(*source_of(backup), {2, 6}) == "3* 4 5* 6* ");

  backup.folder.files.erase(with_history);
  backup.held.reset();
  backup.source.apply(kv::CompactionRequest{6});
  backup.save();
  CHECK_THAT(refusal_at(5), Catch::Matchers::EndsWith("The next revision that it holds is 6"));
  CHECK(refusal_at(6).empty());
}

TEST_CASE("S154: a time is in doubt where the backup was not up to date") {
  Recorder backup(1);
  const backup::Time begin = backup.now - 1s;
  record_with_gap(backup);
  backup.now += 1h;
  backup.put();
  const auto dated = [&](std::chrono::milliseconds after, std::optional<kv::Revision> present = 9) {
    const Dated found = source_of(backup)->revision_at(begin + after, present);
    return fmt::format("{}{}", found.revision, found.doubt.empty() ? "" : "?");
  };
  CHECK(dated(-1s) == "1?");
  CHECK(dated(3500ms) == "2");
  CHECK(dated(5500ms) == "3?");
  CHECK(dated(30min) == "7?");
  CHECK(dated(2h) == "8?");
  CHECK(dated(2h, 8) == "8");
  // The next change came an hour later, but it may have been made at once.
  CHECK(dated(8500ms) == "7?");
}

TEST_CASE("S154: a time is in doubt while the backup catches up, and what it fetches then is marked as late") {
  Recorder backup(1);
  backup.save();
  backup.put();
  for (int left = 3; left > 0; --left) backup.source.apply(kv::PutRequest{"k", "while it was away"});
  backup.now += 1h;
  backup.poll(1);
  const backup::Time behind = backup.now;
  for (int left = 3; left > 0 && backup.has_more; --left) backup.poll(1);
  const backup::Time caught_up = backup.now;
  backup.put();
  const auto source = source_of(backup);
  for (const backup::Time time : {behind, behind + 500ms, behind + 1500ms})
    CHECK_THAT(source->revision_at(time, 6).doubt, Catch::Matchers::StartsWith("folder was still catching up"));
  CHECK(source->revision_at(caught_up + 500ms, 6).doubt.empty());
  CHECK(backup.outcome({.time = behind + 500ms}).find("still catching up") != std::string::npos);

  std::vector<kv::Revision> late;
  source->read_increments(
      {1, 6},
      [&](const Change& one) {
        if (one.is_late) late.push_back(one.revision);
      },
      [](Span) {});
  CHECK(late == std::vector<kv::Revision>{3, 4, 5});
}

TEST_CASE("S154: a revision of which an increment is lost is missing as a whole") {
  const std::size_t lost = GENERATE(0, 1, 2, 3);
  Recorder backup(1);
  backup.save();
  for (const char* key : {"a", "b", "c"}) backup.source.apply(kv::PutRequest{key, "v"});
  backup.poll();
  backup.source.apply(kv::DeleteRangeRequest{"a", "d"});
  std::vector<std::string> files;
  for (int left = 3; left > 0; --left) {
    backup.file.clear();
    backup.poll(1);
    files.push_back(backup.file);
  }
  backup.put();
  if (lost < files.size()) backup.folder.files.erase(files[lost]);
  CHECK(changes_of(*source_of(backup), {3, 6}) == (lost < files.size() ? "4* [5-5] 6* " : "4* 5* 5* 5* 6* "));
}

TEST_CASE("a damaged snapshot gives way to the one before it") {
  Recorder backup(1);
  backup.save();
  backup.put();
  backup.folder.files[backup.save()].back() ^= 1;
  backup.put();
  CHECK(keys_of(*source_of(backup)->state_at(3)) == backup::test::keys_at(backup.source.store, 3));
}

TEST_CASE("S154: a snapshot file gives the revisions since its compaction, and no others") {
  Recorder backup(1);
  for (int left = 5; left > 0; --left) backup.put();
  backup.source.apply(kv::CompactionRequest{4});
  auto file = std::make_unique<MemoryFile>(backup.folder.files[backup.save()]);
  const auto source = BackupSource::of_file(
      std::make_shared<backup::SnapshotFile>(std::move(file), backup::Digest::required, no_progress), unobserved());
  CHECK(keys_of(*source->state_at(4)) == backup::test::keys_at(backup.source.store, 4));
  for (const kv::Revision revision : {3, 7})
    CHECK_THAT(refusal_of([&] { (void)source->state_at(revision); }),
               Catch::Matchers::EndsWith("4 to 6; the point `end` is the last one"));
  CHECK(changes_of(*source, {1, 8}) == "[2-4] 5 6 [7-8] ");
}

}  // namespace whitewater::undo
