#include "backup/etcd_records.hpp"
#include "backup/random_store.hpp"
#include "backup/snapshot_file.hpp"
#include "catch.hpp"
#include "kv/history_read.hpp"

namespace whitewater::backup::test {
namespace {

SnapshotFile snapshot_of(std::string bytes, Digest digest = Digest::required) {
  return {std::make_unique<MemoryFile>(std::move(bytes)), digest, no_progress};
}

std::unique_ptr<kv::Store> restored(const std::string& bytes, RestoreOptions options = {}) {
  return store_of(Restore(snapshot_of(bytes, Digest::optional), options, no_progress));
}

std::string changes_from(const kv::Store& store, kv::Revision first) {
  kv::HistoryRead read(first, store.current_revision(), {100'000, 1UL << 30});
  while (!read.is_done()) REQUIRE_FALSE(store.read_on(read));
  std::string text;
  for (const auto& change : read.take_changes())
    text += fmt::format("{} {}\n", change->kv.key, change->kv.mod_revision);
  return text;
}

// etcd's database with these records at revision 2, 3, ...
std::string database_of(
    const std::vector<kv::RecordView>& records, std::string_view storage_version = "3.7.0",
    const std::function<void(BoltWriter&)>& add_buckets = [](BoltWriter&) {}) {
  BoltWriter writer;
  kv::Revision revision = 1;
  std::string value;
  for (const kv::RecordView& record : records) {
    encode_key_value({++revision, 0}, record, value);
    writer.add(encode_revision({revision, 0}, record.tombstone), value);
  }
  writer.end_bucket(bucket::keys);
  writer.add("storageVersion", storage_version);
  writer.add(provenance_key, std::string(8, '\7') + std::string(8, '\0'));
  writer.end_bucket(bucket::meta);
  add_buckets(writer);
  const BoltMeta meta = writer.finish(2);
  return encode_meta_page(0, meta) + encode_meta_page(1, meta) + writer.output();
}

}  // namespace

TEST_CASE("S82: a seeded store comes back from its snapshot at every revision, though it goes on while that is read") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 61));
  CAPTURE(seed);
  RandomStore source(seed);
  for (std::uint64_t left = source.rng.in_range(0, 400); left > 0; --left)
    source.change(source.rng.chance(1, 2) ? 0 : 9);
  source.persist();
  const kv::Revision last = source.store.current_revision();
  const kv::Revision first = std::max<kv::Revision>(source.store.compact_revision(), 1);
  const auto everything = [&](const kv::Store& store) {
    std::string text = present_of(store) + changes_from(store, first);
    for (kv::Revision revision = 1; revision <= last + 1; ++revision) text += keys_at(store, revision);
    return text;
  };
  const std::string present = present_of(source.store);
  const std::string wanted = everything(source.store);
  const std::string bytes = export_of(source.store, [&] { source.change(0); });
  CHECK(bytes.size() % 512 == 32);
  CHECK(bytes.find("the secret of tokens") == std::string::npos);
  const auto kept = restored(bytes);
  kept->check_invariants();
  CHECK(everything(*kept) == wanted);

  const auto bumped = restored(bytes, {1000});
  CHECK(present_of(*bumped) == present);
  CHECK(bumped->current_revision() == last + 1000);
  CHECK(keys_at(*bumped, last + 999) == "refused");
  CHECK(restored(export_of(*bumped))->hash() == bumped->hash());
}

TEST_CASE("S83: the origin of restored data follows from its content and its flags") {
  const auto origin = [](const std::vector<kv::RecordView>& records, RestoreOptions options = {}) {
    return origin_of(restored(database_of(records), options)->configuration());
  };
  const std::string one = origin({{false, "a", 2, 1, 0, "1"}});
  CHECK(one.size() == 24);
  CHECK(one == origin({{false, "a", 2, 1, 0, "1"}}));
  CHECK(one != origin({{false, "a", 2, 1, 0, "2"}}));
  CHECK(one != origin({{false, "b", 2, 1, 0, "1"}}));
  CHECK(one != origin({{false, "a", 2, 1, 0, "1"}}, {1000}));
}

TEST_CASE("the revision moves well beyond the newest that the folder knows, in whole bumps") {
  const std::string bytes = database_of({{false, "a", 2, 1, 0, "1"}});
  CHECK(restored(bytes, {1000, 400})->current_revision() == 1002);
  CHECK(restored(bytes, {1000, 1010})->current_revision() == 2002);
  CHECK_THAT(refusal_of([&] { restored(bytes, {revision_max}); }), Catch::Matchers::EndsWith("moved that far"));
}

TEST_CASE("S83: the time of the founding sets the revision, unless the clock is behind the backup") {
  const std::string bytes = database_of({{false, "a", 2, 1, 7, "1"}});
  const RestoreOptions by_time{.bump = 1'000'000, .follows_founding_time = true};
  const std::uint32_t new_year = 1'735'689'600;
  const auto store = restored(bytes, by_time);
  const std::string configuration(store->configuration());
  CHECK(origin_of(configuration).size() == 24);
  CHECK(origin_of(configuration) != origin_of(restored(bytes, {by_time.bump})->configuration()));
  CHECK(revision_at_founding(configuration, new_year + 1) == 100'000);
  CHECK(revision_at_founding(configuration, new_year + 2) == 200'000);
  CHECK_FALSE(revision_at_founding(configuration, new_year));
  CHECK_FALSE(revision_at_founding(configuration, 0));
  CHECK_FALSE(revision_at_founding(restored(bytes, {1000})->configuration(), new_year + 1));
  const auto with_successor = restored(bytes, {by_time.bump, 5'000'000, true});
  CHECK_FALSE(revision_at_founding(with_successor->configuration(), new_year + 50));
  CHECK(with_successor->current_revision() > 5'000'000);
}

TEST_CASE("a snapshot names its cluster and its time, but not once an etcd has gone on with it") {
  const RandomStore source(1);
  const auto provenance = snapshot_of(export_of(source.store)).provenance();
  REQUIRE(provenance);
  CHECK(provenance->cluster == own_cluster);
  CHECK(provenance->time == saved_time);
  const auto add_member = [](BoltWriter& writer) {
    writer.add("1", "{}");
    writer.end_bucket(bucket::members);
  };
  CHECK(snapshot_of(database_of({}), Digest::optional).provenance());
  CHECK_FALSE(snapshot_of(database_of({}, "3.7.0", add_member), Digest::optional).provenance());
}

TEST_CASE("S84: a store that etcd has marked CORRUPT is refused, and one that was only full is not") {
  const auto with_alarm = [](const char* key) {
    return database_of({}, "3.7.0", [&](BoltWriter& writer) {
      writer.add(key, "");
      writer.end_bucket(bucket::alarms);
    });
  };
  CHECK(refusal_of([&] { restored(with_alarm("\x08\x2a\x10\x01")); }).empty());
  CHECK_THAT(refusal_of([&] { restored(with_alarm("\x08\x2a\x10\x02")); }),
             Catch::Matchers::StartsWith("file holds etcd's alarm CORRUPT for member 000000000000002a"));
}

TEST_CASE("etcd is told no remaining time of a lease, and a restore takes none") {
  const kv::Lease whole{.id = 7, .ttl_seconds = 100};
  kv::Lease checkpointed = whole;
  checkpointed.remaining_seconds = 9;
  CHECK(encode_etcd_lease(checkpointed) == "\x08\x07\x10\x64");
  const std::string bytes = database_of({}, "3.7.0", [&](BoltWriter& writer) {
    writer.add("7", encode_etcd_lease(whole) + "\x18\x09");
    writer.end_bucket(bucket::leases);
  });
  CHECK(restored(bytes)->leases().find(7)->lease.remaining_seconds == 0);
}

TEST_CASE("the last record of a snapshot has its revision, because etcdutl looks at nothing else") {
  const MemoryFile file(export_of(*restored(database_of({{false, "a", 2, 1, 0, "1"}}), {1000})));
  std::string last;
  BoltReader(file).for_each(bucket::keys, [&](std::string_view name, std::string_view) { last = name; });
  CHECK(last == encode_revision({1002, 0}));
}

TEST_CASE("what etcd tolerates is restored: a key without its lease, and the deletion of a key that is not there") {
  const SnapshotFile file =
      snapshot_of(database_of({{false, "a", 2, 1, 7, "1"}, {true, "b", 0, 0, 0, ""}}), Digest::optional);
  const Restore restore(file, {}, no_progress);
  CHECK(restore.summary().warnings.size() == 1);
  const auto store = store_of(restore);
  store->check_invariants();
  CHECK(store->current_revision() == 3);
  CHECK(store->leases().find(7)->lease.ttl_seconds == kv::ttl_seconds_max);
}

TEST_CASE("a restored store uses no more levels than its content needs") {
  CHECK(restored(database_of({{false, "a", 2, 1, 0, "1"}}))->level() == 0);
  CHECK(restored(database_of({{false, "a", 2, 1, 0, std::string(3 << 20, 'v')}}))->level() == kv::level_large_entries);
}

TEST_CASE("a value past the limit is refused by its key, unless the restore leaves its revision out") {
  const std::string large(kv::record_bytes_max, 'v');
  const std::string bytes = database_of({{false, "a\n", 2, 1, 0, large}, {false, "a\n", 2, 2, 0, "small"}});
  CHECK_THAT(refusal_of([&] { restored(bytes); }),
             Catch::Matchers::StartsWith("file holds the key \"a\\x0a\" of 2 bytes"));
  CHECK(restored(bytes, {1000})->size().keys == 1);
}

TEST_CASE("the file of a later etcd is refused") {
  CHECK(refusal_of([] { restored(database_of({}, "3.6.0")); }).empty());
  for (const char* version : {"3.8.0", "3.10.0", "4.0.0"}) {
    CHECK_THAT(refusal_of([&] { restored(database_of({}, version)); }),
               Catch::Matchers::StartsWith("file is of an etcd after 3.7"));
  }
}

TEST_CASE("S84: a snapshot that is cut anywhere, or has any page changed, is refused") {
  RandomStore source(1);
  for (int left = 60; left > 0; --left) source.change();
  source.persist();
  const std::string bytes = export_of(source.store);
  for (std::size_t at = 0; at < bytes.size(); at += at % 4096 == 0 ? 32 : 4064) {
    CAPTURE(at);
    CHECK_FALSE(refusal_of([&] { snapshot_of(bytes.substr(0, at)); }).empty());
    std::string changed = bytes;
    changed[at] ^= 1;
    CHECK_FALSE(refusal_of([&] { snapshot_of(changed); }).empty());
  }
}

TEST_CASE("a receiver refuses frames out of order, and bytes behind the end") {
  std::vector<std::string> frames;
  const SnapshotFile file = snapshot_of(database_of({{false, "a", 2, 1, 0, "1"}}), Digest::optional);
  Restore(file, {}, no_progress).write([&](std::string_view frame) { frames.emplace_back(frame); });
  REQUIRE(frames.size() == 3);
  for (const std::string& stream : {frames[1], frames[0] + frames[0], frames[0] + frames[2],
                                    frames[0] + frames[1] + frames[2] + "x", std::string(5, '\xff')}) {
    RestoreReceiver receiver(std::make_unique<kv::MemoryBackend>());
    receiver.add(stream);
    CHECK(receiver.step() == RestoreReceiver::State::refused);
  }
}

}  // namespace whitewater::backup::test
