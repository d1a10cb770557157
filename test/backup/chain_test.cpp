#include "backup/recorder.hpp"
#include "catch.hpp"

namespace whitewater::backup::test {
namespace {

std::vector<std::string> names_of(const std::vector<BackupFile>& files) {
  std::vector<std::string> names;
  names.reserve(files.size());
  for (const BackupFile& file : files) names.push_back(file.name());
  return names;
}

BackupFile file_at(FileKind kind, int hour, kv::Revision revision, base::ClusterId cluster = own_cluster) {
  return {kind, Time(std::chrono::hours(hour)),
          Cursor::after(cluster, revision, base::Index(static_cast<std::uint64_t>(revision)))};
}

std::vector<std::string> expired_of(const std::vector<BackupFile>& files, const BackupFile& verified, int since_hour,
                                    std::size_t fulls_min = 1) {
  return names_of(
      Catalog(names_of(files)).expired({verified, own_cluster, Time(100h), 100h - since_hour * 1h, fulls_min}));
}

}  // namespace

TEST_CASE("S85: every revision and every moment of a seeded history is restored, with its leases and users") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 26));
  CAPTURE(seed);
  Recorder backup(seed);
  RandomStore& source = backup.source;
  backup.save();
  std::map<kv::Revision, std::string> at_revision{{1, present_of(source.store)}};
  std::map<Time, std::string> at_time;
  for (int left = 200; left > 0; --left) {
    source.change(0);
    at_revision[source.store.current_revision()] = present_of(source.store);
    if (source.rng.chance(1, 70)) backup.save();
    if (source.rng.chance(1, 10)) backup.file.clear();
    if (!source.rng.chance(1, 4)) continue;
    backup.poll(source.rng.chance(1, 2) ? 1 : 1UL << 20);
    if (!backup.has_more) at_time[backup.now] = present_of(source.store);
  }
  do backup.poll(1);
  while (backup.has_more);
  for (const auto& [revision, wanted] : at_revision) {
    CAPTURE(revision);
    const auto store = backup.restore({revision});
    REQUIRE(store->current_revision() == revision);
    REQUIRE(present_of(*store) == wanted);
  }
  for (const auto& [time, wanted] : at_time) REQUIRE(present_of(*backup.restore({.time = time + 500ms})) == wanted);
  CHECK(present_of(*backup.restore({})) == present_of(source.store));
  for (const auto& [name, bytes] : backup.folder.files) CHECK(bytes.find("the secret of tokens") == std::string::npos);
}

TEST_CASE("S85: a revision that has arrived in part is not restored") {
  Recorder backup(1);
  backup.save();
  for (const char* key : {"a", "b", "c"}) backup.source.apply(kv::PutRequest{key, "v"});
  backup.source.apply(kv::DeleteRangeRequest{"a", "z"});
  for (int records = 0; records < 5; ++records) backup.poll(1);
  CHECK(backup.restore({})->size().keys == 3);
  backup.poll(1);
  CHECK(backup.restore({})->size().keys == 0);
}

TEST_CASE("S86: a missing or damaged increment refuses what lies behind it, and names what can be restored") {
  Recorder backup(1);
  backup.save();
  backup.put();
  const std::string middle = backup.put();
  const std::string last = backup.put();
  std::string why = middle + " is cut short or damaged at byte 0";
  kv::Revision reached = 2;
  SECTION("changed") { backup.folder.files[middle].back() ^= 1; }
  SECTION("emptied") { backup.folder.files[middle].clear(); }
  SECTION("deleted") {
    backup.folder.files.erase(middle);
    why = "changes are missing before " + last;
  }
  SECTION("the last one, cut") {
    backup.folder.files[last].pop_back();
    why = last + " is cut short or damaged at byte 0";
    reached = 3;
  }
  for (const Target& target : {Target{}, Target{4}, Target{.time = backup.now}}) {
    CHECK_THAT(refusal_of([&] { (void)backup.restore(target); }),
               Catch::Matchers::EndsWith(fmt::format("{}. --revision {} restores that", why, reached)));
  }
  CHECK(backup.restore({reached})->current_revision() == reached);
}

TEST_CASE("the torn end of an open file, a copy of a file and foreign files do no harm") {
  Recorder backup(1);
  backup.save();
  BackupFile open = *BackupFile::of_name(backup.put());
  const std::string bytes = backup.folder.files.at(open.name());
  open.kind = FileKind::open;
  backup.folder.files[open.name()] = bytes + bytes.substr(0, 20);
  for (const char* name : {"lock", "snapshot.part", "old.db", ".DS_Store"}) backup.folder.files[name] = "x";
  CHECK(backup.restore({})->current_revision() == 2);
}

TEST_CASE("S86: a store that cannot tell all that happened after a cursor answers with a gap") {
  Recorder backup(1);
  backup.put();
  RandomStore& source = backup.source;
  const auto gap = [&](base::ClusterId cluster = own_cluster) {
    const auto made = make_increment(source.store, cluster, backup.cursor, 1);
    return std::holds_alternative<Gap>(made) ? std::get<Gap>(made).reason : "none";
  };
  CHECK_THAT(gap(base::ClusterId(6)), Catch::Matchers::StartsWith("this is cluster 0000000000000006"));
  SECTION("a compaction, once nothing holds it up") {
    for (int left = 2; left > 0; --left) source.apply(kv::PutRequest{"k", "v"});
    source.apply(kv::CompactionRequest{4});
    source.persist();
    source.store.compact_step(100);
    CHECK(gap() == "none");
    backup.held.reset();
    source.store.compact_step(100);
    CHECK(gap() == "a compaction has removed the changes after revision 2");
  }
  SECTION("more leases than the journal holds") {
    for (kv::LeaseId id = 1; id < 60'000; ++id) source.apply(kv::GrantLease{id, 10});
    CHECK_THAT(gap(), Catch::Matchers::StartsWith("this member does not know any more"));
  }
  SECTION("a backup that is ahead") {
    ++backup.cursor.position.main;
    CHECK(gap() == "the backup holds changes that the cluster does not have");
  }
}

TEST_CASE("increments of format 1 open") {
  using namespace std::string_literals;
  const auto cursor = [](char number) {
    return "\x05\0\0\0\0\0\0\0"s + number + "\0\0\0\0\0\0\0\xff\xff\xff\xff"s + number + "\0\0\0\0\0\0\0"s;
  };
  const std::string bytes = "\x01"s + cursor(2) + cursor(3) + std::string(8, '\xff') + "\0\x01\0\0\0"s +
                            "\x03\0\0\0\0\0\0\0\0\0\0\0\x06\0\0\0\x02\x01\0\0\0k"s;
  const auto increment = decode_increment(bytes);
  REQUIRE(increment.has_value());
  CHECK(increment->to == Cursor::after(own_cluster, 3, base::Index(3)));
  CHECK(kv::decode_record(increment->records.at(0).bytes)->key == "k");
  CHECK(decode_increment("\x02"s + bytes.substr(1)).error() == base::Errc::unsupported_version);
}

TEST_CASE("S87: retention keeps what a restore to any moment of its window needs") {
  const std::vector<BackupFile> files{file_at(FileKind::changes, 0, 10), file_at(FileKind::full, 1, 15),
                                      file_at(FileKind::changes, 2, 20), file_at(FileKind::full, 3, 25),
                                      file_at(FileKind::changes, 4, 30), file_at(FileKind::full, 6, 35)};
  CHECK(expired_of(files, files[5], 2).empty());
  CHECK(expired_of(files, files[5], 5) == names_of({files[0], files[1]}));
  CHECK(expired_of(files, files[5], 99) == names_of({files[0], files[1], files[2], files[3]}));
  CHECK(expired_of(files, file_at(FileKind::full, 7, 35), 99).empty());
}

TEST_CASE("S87: retention trusts neither a snapshot that is not verified nor the clock") {
  std::vector<BackupFile> files{file_at(FileKind::full, 1, 10), file_at(FileKind::full, 2, 20),
                                file_at(FileKind::full, 3, 30), file_at(FileKind::full, 4, 40)};
  CHECK(expired_of(files, files[1], 99) == names_of({files[0]}));
  CHECK(expired_of(files, files[3], 99, 3) == names_of({files[0]}));
  files[1].time += 9000h;
  CHECK(expired_of(files, files[3], 3) == names_of({files[0], files[1]}));
}

TEST_CASE("S87: the last state of an earlier cluster stays until the present one has passed its revision") {
  const BackupFile earlier = file_at(FileKind::full, 1, 500, base::ClusterId(9));
  const BackupFile by_mistake = file_at(FileKind::full, 2, 3);
  const BackupFile restored = file_at(FileKind::full, 2, 1500);
  CHECK(expired_of({earlier, by_mistake}, by_mistake, 99).empty());
  CHECK(expired_of({earlier, restored}, restored, 99) == names_of({earlier}));
  CHECK(expired_of({earlier, restored}, restored, 99, 2).empty());
  // The first snapshot of the present cluster will need these changes.
  CHECK(expired_of({earlier, file_at(FileKind::changes, 2, 1500)}, earlier, 99).empty());
}

TEST_CASE("S86: a restore stops where several clusters could be meant") {
  Recorder backup(1);
  backup.save();
  backup.put();
  const auto other = [&](FileKind kind, std::chrono::seconds later, kv::Revision revision) {
    return BackupFile{kind, backup.now + later, Cursor::after(base::ClusterId(9), revision, base::Index(1))};
  };
  std::string why;
  SECTION("an empty one has followed") {
    backup.add({other(FileKind::full, -1h, 500)});
    why = "the newest has a lower revision";
  }
  SECTION("the newest has no snapshot yet") {
    backup.add({other(FileKind::changes, 1h, 500)});
    why = "the newest has no full snapshot";
  }
  SECTION("both were backed up at once") {
    backup.add({other(FileKind::full, -1h, 1), other(FileKind::full, 1h, 500)});
    why = "they ran at the same time";
    CHECK_THAT(backup.outcome({.time = backup.now}), contains_text("more than one of them ran at that time"));
    CHECK_THAT(backup.outcome({2}), contains_text("more than one of them had that revision"));
  }
  CHECK_THAT(backup.outcome({}), contains_text(why) && contains_text("Choose with --cluster"));
  CHECK(backup.outcome({.cluster = own_cluster}) == "revision 2.");
  CHECK_THAT(backup.outcome({.cluster = base::ClusterId(7)}), contains_text("holds no backup of cluster"));
}

TEST_CASE("a damaged snapshot gives way to the one before it, if the changes lead as far") {
  Recorder backup(1);
  const std::string first = backup.save();
  const std::string between = backup.put();
  const std::string newest = backup.save();
  backup.folder.files[newest][9000] ^= 1;
  for (const Target& target : {Target{}, Target{2}, Target{.time = backup.now}}) {
    CHECK_THAT(backup.outcome(target),
               contains_text("revision 2." + newest + " is damaged") && contains_text("begins with " + first));
  }
  backup.folder.files.erase(between);
  CHECK_THAT(backup.outcome({}), contains_text("is damaged") && contains_text("--revision 1 restores that"));
  CHECK(backup.outcome({1}) == "revision 1.");
  backup.folder.files[first] = backup.folder.files[newest];
  CHECK_THAT(backup.outcome({}), contains_text("No other snapshot can stand in"));
}

TEST_CASE("S86: a restore to a time of which the backup knows nothing says so") {
  Recorder backup(1);
  backup.save();
  backup.put();
  const Target wanted{.time = backup.now + 30s};
  backup.now += 60s;
  SECTION("after its end") {
    CHECK_THAT(backup.outcome(wanted), contains_text("revision 2.the backup of this cluster ends"));
  }
  SECTION("it was away, and has caught up") {
    backup.put();
    CHECK_THAT(backup.outcome(wanted), contains_text("revision 2.the backup received nothing between"));
  }
  SECTION("the cluster was quiet") {
    backup.folder.files[backup.file] += frame_increment(backup.now, empty_increment(backup.cursor));
    backup.put();
    CHECK(backup.outcome(wanted) == "revision 2.");
  }
  SECTION("a gap") {
    backup.source.apply(kv::PutRequest{"k", "lost"});
    backup.cursor = {};
    if (GENERATE(false, true)) backup.put();
    backup.save();
    CHECK_THAT(backup.outcome(wanted), contains_text("has a gap") && contains_text("--revision 2 restores"));
  }
}

TEST_CASE("S86: a time that the backup's clock has gone back across is refused, and all others are restored") {
  Recorder backup(1);
  backup.save();
  backup.put();
  const Time before = backup.now;
  const auto jump = GENERATE(2h, -2h);
  backup.now += jump;
  backup.put();
  backup.save();
  backup.now -= jump;
  backup.put();
  const Time after = backup.now;
  backup.put();
  const bool was_ahead = jump > 0h;
  CHECK_THAT(backup.outcome({.time = was_ahead ? after : before - 1s}),
             contains_text("clock has gone back") && contains_text(was_ahead ? "revision 4 came" : "revision 1 came"));
  CHECK(backup.outcome({.time = was_ahead ? before : after}) == (was_ahead ? "revision 2." : "revision 4."));
  CHECK(backup.outcome({}) == "revision 5.");
}

TEST_CASE("a time is read in the forms that logs and people write, and only with its zone") {
  for (const char* text : {"2026-03-01T12:00:00Z", "2026-03-01 12:00 UTC", "2026-03-01t13:00:00.000400+01:00",
                           "2026-03-01 06:30:00 -0530", "20260301T120000.000Z"}) {
    CHECK(format_time(parse_time(text).value_or(Time())) == "2026-03-01T12:00:00.000Z");
  }
  for (const char* text : {"", "2026-03-01", "2026-03-01T12:00:00", "2026-02-30T12:00Z", "2026-03-01T24:00Z",
                           "2026-03-01T12:00Zx", "1772366400"}) {
    CHECK_FALSE(parse_time(text));
  }
}

}  // namespace whitewater::backup::test
