// Real tables with real damage: who notices it, what can still be read, and what the scrub says.
#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>

#include <atomic>
#include <fstream>
#include <thread>

#include "base/rng.hpp"
#include "kv/damage.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/name_list.hpp"
#include "kv/rocksdb/open.hpp"
#include "kv/rocksdb/remains.hpp"
#include "kv/rocksdb/table_check.hpp"
#include "read_remains.hpp"
#include "store_harness.hpp"
#include "temporary_folder.hpp"

namespace whitewater::kv::test {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t value_bytes = 400;
// A block of 8 KiB holds 19 of these records.
constexpr std::size_t block_records_max = 21;

void overwrite(const std::string& path, std::size_t offset, std::string_view bytes) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekp(static_cast<std::streamoff>(offset));
  file << bytes;
}

void flip(const std::string& path, std::size_t offset) {
  overwrite(path, offset, std::string(1, static_cast<char>(read_file(path).at(offset) ^ 4)));
}

std::map<std::string, std::string> files_of(const std::string& directory) {
  std::map<std::string, std::string> files;
  for (const auto& file : fs::directory_iterator(directory)) files[file.path().string()] = read_file(file.path());
  return files;
}

struct Table {
  std::string path;
  int level = 0;
  RecordId first;
  RecordId last;
  std::size_t data_bytes = 0;
  std::size_t filter_bytes = 0;
  std::size_t size_bytes = 0;
};

RocksdbOptions uncached_in(std::string directory) {
  RocksdbOptions options;
  options.directory = std::move(directory);
  options.separate_table_bytes_min = 64UL << 10;
  options.block_cache_bytes = options.record_cache_bytes = 0;
  return options;
}

// Tables in level 1 with the oldest records. Then three in level 0: of overwrites, of erases alone, and of new records.
struct TablesOnDisk {
  // A copy of the same store for each test.
  TablesOnDisk() : rng(3) {
    static const TablesOnDisk first(1);
    fs::copy(first.options.directory, options.directory);
    whole = first.whole;
    tables = look_at_tables();
  }
  explicit TablesOnDisk(std::uint64_t seed) : rng(seed) {
    open();
    for (int table = 0; table < 4; ++table) write_table(table * 1000, 1000);
    h.reset();
    move_to_level_1();
    open();
    for (int key = 0; key < 4000; key += 2) h->put("key" + std::to_string(key), "new");
    h->compact(h->store().current_revision());
    flush();
    h->compact_physically();
    flush();
    write_table(4000, 1000);
    whole = read_all(*remains_of(h->store().open_view()), 1UL << 20).records;
    REQUIRE(whole.size() == 5000);
    h.reset();
    tables = look_at_tables();
  }

  void open() { h = std::make_unique<StoreHarness>(std::make_unique<RocksdbBackend>(options)); }
  void put(int key) {
    std::string value(value_bytes, '\0');
    for (char& byte : value) byte = static_cast<char>(rng.next());
    h->put("key" + std::to_string(key), value);
  }
  void flush() const {
    h->store().persist_upto(h->store().applied_index());
    const Index applied = h->store().applied_index();
    h->store().flush_async();
    h->store().flush();
    REQUIRE(h->store().durable_applied_index() == applied);
  }
  void write_table(int first_key, int count) {
    for (int key = first_key; key < first_key + count; ++key) put(key);
    flush();
  }
  void move_to_level_1() const {
    rocksdb::Options plain;
    plain.compression = rocksdb::kNoCompression;
    plain.target_file_size_base = 450'000;
    plain.level_compaction_dynamic_level_bytes = false;
    const auto db = open_db(plain, options.directory, OpenMode::read_write).db;
    REQUIRE(db);
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
    REQUIRE(db->CompactRange(all, nullptr, nullptr).ok());
  }
  [[nodiscard]] std::vector<Table> look_at_tables() const {
    const auto db = open_db(rocksdb::Options(), options.directory, OpenMode::read_only).db;
    REQUIRE(db);
    std::vector<rocksdb::LiveFileMetaData> files;
    db->GetLiveFilesMetaData(&files);
    std::ranges::sort(files, {}, &rocksdb::LiveFileMetaData::file_number);
    rocksdb::TablePropertiesCollection properties;
    REQUIRE(db->GetPropertiesOfAllTables(&properties).ok());
    std::vector<Table> found;
    for (const auto& file : files) {
      const std::string path = options.directory + file.name;
      found.push_back({path, file.level, decode_name(file.smallestkey), decode_name(file.largestkey),
                       properties.at(path)->data_size, properties.at(path)->filter_size, file.size});
    }
    return found;
  }

  [[nodiscard]] const Table& deep() const { return tables.at(1); }
  [[nodiscard]] const Table& of_overwrites() const { return tables.at(tables.size() - 3); }
  [[nodiscard]] const Table& of_erases() const { return tables.at(tables.size() - 2); }
  [[nodiscard]] const Table& newest() const { return tables.back(); }

  // Every record is read as it was, or lies in a hole, and nothing else is read.
  [[nodiscard]] ReadRemains check_read(const Remains& remains, std::size_t piece_bytes = 100'000) const {
    const ReadRemains read = read_all(remains, piece_bytes);
    Records expected = whole;
    std::erase_if(expected, [&](const auto& record) { return read.hides(record.first); });
    CHECK(read.records.size() == expected.size());
    CHECK((read.records == expected));
    return read;
  }

  TemporaryFolder folder;
  RocksdbOptions options = uncached_in(folder / "store");
  base::Rng rng;
  std::unique_ptr<StoreHarness> h;
  Records whole;
  std::vector<Table> tables;
};

// Another store with the same history, and so with tables of the same sizes. Its values differ. The numbers of its files may
// differ too, because RocksDB's background threads draw them.
void put_foreign_table(const Table& table) {
  static const TablesOnDisk other(2);
  const auto distance = [&](const Table& one) {
    return std::max(one.size_bytes, table.size_bytes) - std::min(one.size_bytes, table.size_bytes);
  };
  const std::string foreign = read_file(std::ranges::min_element(other.tables, {}, distance)->path);
  REQUIRE_FALSE(read_file(table.path).starts_with(foreign));
  overwrite(table.path, 0, foreign);
}

enum class Harm : std::uint8_t { first_block, middle_block, last_block, zeroes, index, cut, deleted, foreign };

void harm(const Table& table, Harm how) {
  if (how == Harm::first_block) flip(table.path, 20);
  if (how == Harm::middle_block) flip(table.path, table.data_bytes / 2);
  if (how == Harm::last_block) flip(table.path, table.data_bytes - 10);
  if (how == Harm::zeroes) overwrite(table.path, table.data_bytes / 3, std::string(100, '\0'));
  if (how == Harm::index) flip(table.path, table.data_bytes + table.filter_bytes + 12);
  if (how == Harm::cut) fs::resize_file(table.path, table.size_bytes / 2);
  if (how == Harm::deleted) fs::remove(table.path);
  if (how == Harm::foreign) put_foreign_table(table);
}

bool hits_one_block(Harm how) { return how <= Harm::zeroes; }

// What a table's damage may hide.
void check_narrow(const TablesOnDisk& store, const ReadRemains& read, const Table& table, Harm how) {
  for (const auto& [after, upto] : read.holes) {
    CHECK(after >= name_before(table.first));
    CHECK(upto <= table.last);
  }
  if (!hits_one_block(how)) return;
  CHECK_FALSE(read.holes.empty());
  const std::size_t hidden = store.whole.size() - read.records.size();
  // Small records are more to a block. The table of erases spans 4,000 records with a few blocks.
  CHECK(hidden <= (&table == &store.of_erases() ? 2100 : &table == &store.of_overwrites() ? 200 : block_records_max));
}

constexpr std::array every_harm = {Harm::first_block, Harm::middle_block, Harm::last_block, Harm::zeroes,
                                   Harm::index,       Harm::cut,          Harm::deleted,    Harm::foreign};

TEST_CASE("the tables of these tests lie in two levels, and one erases records of others") {
  const TablesOnDisk store;
  REQUIRE(store.tables.size() >= 6);
  CHECK(store.deep().level == 1);
  CHECK(store.of_overwrites().level == 0);
  CHECK(store.of_erases().level == 0);
  CHECK(store.of_erases().first < store.deep().first);
  CHECK(store.of_erases().data_bytes > 8192);
  CHECK(store.newest().level == 0);
}

TEST_CASE("the remains of a running store lack only what the damage hides, and no erased record is back") {
  for (const Harm how : every_harm) {
    for (int which = 0; which < 4; ++which) {
      CAPTURE(static_cast<int>(how), which);
      TablesOnDisk store;
      const Table& table =
          *std::array{&store.deep(), &store.of_overwrites(), &store.of_erases(), &store.newest()}[which];
      store.open();
      // These stay in the write buffer: new records, and erases of some in every table.
      for (int key = 1; key < 5000; key += 100) store.put(key);
      store.h->compact(store.h->store().current_revision());
      store.h->compact_physically();
      store.whole = read_all(*remains_of(store.h->store().open_view()), 1UL << 20).records;
      REQUIRE(store.h->store().durable_applied_index() < store.h->store().persisted_index());
      harm(table, how);
      const auto before = files_of(store.options.directory);
      auto remains = store.h->store().open_remains();
      CHECK(store.h->store().is_held());
      CHECK(remains->meta().applied == store.h->store().applied_index());
      check_narrow(store, store.check_read(*remains), table, how);
      remains.reset();
      store.h->store().flush();
      CHECK((files_of(store.options.directory) == before));
    }
  }
}

// As in a store with more tables than RocksDB keeps open.
TEST_CASE("remains have the write buffer also where a missing table fails every scan") {
  TablesOnDisk store;
  StoreMeta meta = open_damaged(store.options)->meta();
  harm(store.of_overwrites(), Harm::deleted);
  rocksdb::Options lenient;
  lenient.paranoid_checks = false;
  lenient.disable_auto_compactions = lenient.avoid_flush_during_shutdown = true;
  const std::shared_ptr<rocksdb::DB> db = open_db(lenient, store.options.directory, OpenMode::read_write).db;
  REQUIRE(db);
  const RecordId id{++meta.current, 0};
  store.whole[id] = store.whole.begin()->second;
  REQUIRE(db->Put({}, seek_name(id), store.whole[id]).ok());
  const auto remains = remains_of_running(db, std::make_shared<rocksdb::ManagedSnapshot>(db.get()), meta,
                                          [] { return std::map<std::uint64_t, std::string>(); });
  check_narrow(store, store.check_read(*remains), store.of_overwrites(), Harm::deleted);
}

TEST_CASE("a folder that does not open gives the same, and stays as it is") {
  for (const Harm how : every_harm) {
    for (int which = 0; which < 4; ++which) {
      CAPTURE(static_cast<int>(how), which);
      TablesOnDisk store;
      const Table& table =
          *std::array{&store.deep(), &store.of_overwrites(), &store.of_erases(), &store.newest()}[which];
      harm(table, how);
      CHECK_THROWS_AS(store.open(), StoreDamage);
      const auto before = files_of(store.options.directory);
      auto remains = open_damaged(store.options);
      const bool is_meta_lost = &table == &store.newest() && (how == Harm::last_block || !hits_one_block(how));
      REQUIRE((remains == nullptr) == is_meta_lost);
      if (remains) {
        CHECK(remains->meta().current == store.newest().last.main);
        const ReadRemains read = store.check_read(*remains);
        CHECK_FALSE(read.holes.empty());
        check_narrow(store, read, table, how);
      }
      remains.reset();
      CHECK((files_of(store.options.directory) == before));
    }
  }
}

TEST_CASE("flipped bits anywhere in several tables hide records, and never change or drop one") {
  const TablesOnDisk store;
  const auto files = files_of(store.options.directory);
  base::Rng rng(44);
  for (int round = 0; round < 30; ++round) {
    CAPTURE(round);
    for (int i = 0; i < 4; ++i) {
      const Table& table = store.tables.at(rng.in_range(0, store.tables.size() - 1));
      flip(table.path, rng.in_range(rng.chance(1, 4) ? table.data_bytes : 0, table.size_bytes - 1));
    }
    if (const auto remains = open_damaged(store.options)) (void)store.check_read(*remains, 5000 << round % 10);
    for (const Table& table : store.tables) overwrite(table.path, 0, files.at(table.path));
  }
}

TEST_CASE("a folder gives no remains unless its list of tables is known to be the newest") {
  TablesOnDisk store;
  const std::string directory = store.options.directory;
  const std::string manifest = directory + "/" + manifest_name(look_at(directory).inventory->manifest);
  flip(store.deep().path, 20);
  SECTION("without INVENTORY it is") {
    fs::remove(directory + "/" + inventory_name);
    check_narrow(store, store.check_read(*open_damaged(store.options)), store.deep(), Harm::first_block);
    put_foreign_table(store.deep());
    check_narrow(store, store.check_read(*open_damaged(store.options)), store.deep(), Harm::foreign);
  }
  SECTION("a manifest without its end") {
    fs::resize_file(manifest, fs::file_size(manifest) - 30);
    CHECK(open_damaged(store.options) == nullptr);
    fs::remove(directory + "/" + inventory_name);
    CHECK(open_damaged(store.options) == nullptr);
  }
  SECTION("no folder") {
    fs::remove_all(directory);
    CHECK(open_damaged(store.options) == nullptr);
    CHECK_FALSE(fs::exists(directory));
  }
}

TEST_CASE("whoever meets a bad block tells the store, and the first finding stays") {
  TablesOnDisk store;
  store.open();
  Store& s = store.h->store();
  flip(store.deep().path, store.deep().data_bytes / 2);
  REQUIRE_FALSE(s.failure());
  SECTION("a read") { CHECK_THROWS_AS(s.range(everything()), StoreDamage); }
  SECTION("a view") { CHECK_THROWS_AS(read_all(*remains_of(s.open_view()), 1UL << 20), StoreDamage); }
  SECTION("the history") {
    CHECK_THROWS_AS(s.for_each_change_after({}, [](auto, auto) { return true; }), StoreDamage);
  }
  SECTION("a compaction of RocksDB") {
    s.start_defragmentation();
    for (int i = 0; i < 3000 && !s.failure(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    store.put(1);
    CHECK_THROWS_AS(s.persist_upto(s.applied_index()), StoreDamage);
    check_narrow(store, store.check_read(*s.open_remains()), store.deep(), Harm::middle_block);
  }
  s.note_damage("something else");
  REQUIRE(s.failure());
  CHECK(s.failure()->is_damage);
  CHECK_THAT(s.failure()->text, contains_text(store.deep().path) && !contains_text("Keep this disk"));
}

TEST_CASE("a store whose reads have met damage takes writes until its remains are opened") {
  TablesOnDisk store;
  store.options.has_write_thread = GENERATE(false, true);
  store.open();
  Store& s = store.h->store();
  s.note_damage("a finding");
  store.put(1);
  store.flush();
  store.put(2);
  (void)s.persist_some(s.applied_index(), overlay_bytes_max, {});
  const auto remains = s.open_remains();
  CHECK(remains->meta().applied == s.applied_index());
  CHECK(read_all(*remains, 1UL << 20).records.size() == 5002);
  store.put(3);
  CHECK_THROWS_WITH(s.persist_upto(s.applied_index()), contains_text("a finding"));
  CHECK_THROWS_AS(s.start_defragmentation(), StoreDamage);
}

TEST_CASE("the remains of a store in the middle of a bulk write show the state before it") {
  TablesOnDisk store;
  store.open();
  Store& s = store.h->store();
  const Index before = s.applied_index();
  store.h->erase("key", "kez");
  const int steps = GENERATE(1, 6);
  for (int i = 0; i < steps; ++i) (void)s.persist_some(s.applied_index(), overlay_bytes_max, {.records = 1000});
  flip(store.deep().path, 20);
  const auto remains = s.open_remains();
  CHECK(remains->meta().applied == before);
  check_narrow(store, store.check_read(*remains), store.deep(), Harm::first_block);
}

TEST_CASE("a deleted folder is damage, and the open tables can still be read") {
  TablesOnDisk store;
  store.open();
  Store& s = store.h->store();
  fs::remove_all(store.options.directory);
  CHECK_THAT(s.files_check()().damage.value_or(""), contains_text("MANIFEST") && contains_text("is missing"));
  store.put(1);
  s.persist_upto(s.applied_index());
  CHECK_THROWS_AS(s.flush(), StoreDamage);
  CHECK(s.failure()->is_damage);
  CHECK(read_all(*s.open_remains(), 1UL << 20).records.size() == 5001);
}

TEST_CASE("a bad sector is damage when it is read, and neither a failed write nor a lack of descriptors is") {
  using rocksdb::Status;
  CHECK(is_damage(Status::IOError("While pread offset 0 len 8: 000012.sst", "Input/output error")));
  CHECK(is_damage(Status::IOError("While open a file for random read: 000012.sst", "Structure needs cleaning")));
  CHECK_FALSE(is_damage(Status::IOError("While appending to file: 000012.sst", "Input/output error")));
  CHECK_FALSE(is_damage(Status::IOError("While fdatasync: 000012.sst", "Input/output error")));
  CHECK_FALSE(is_damage(Status::IOError("While open a file for random read: 000012.sst", "Too many open files")));
  CHECK_FALSE(is_damage(Status::IOError("While pread offset 0 len 8: 000012.sst", "Cannot allocate memory")));
}

TEST_CASE("the check of a table finds every kind of damage, in that table alone") {
  for (const Harm how : every_harm) {
    CAPTURE(static_cast<int>(how));
    TablesOnDisk store;
    store.open();
    harm(store.of_overwrites(), how);
    const std::vector<TableFile> tables = store.h->store().tables();
    REQUIRE(tables.size() == store.tables.size());
    for (const TableFile& table : tables) {
      const auto finding = check_table(table);
      CHECK(finding.has_value() == (table.path == store.of_overwrites().path));
      if (finding) CHECK_THAT(*finding, contains_text(table.path));
      CHECK(store.h->store().has_table(table));
    }
  }
}

TEST_CASE("the check of a table covers its filter, index and properties") {
  TablesOnDisk store;
  store.open();
  const Table& table = store.of_erases();
  const TableFile file = store.h->store().tables().at(store.tables.size() - 2);
  constexpr std::size_t footer_bytes = 53;  // it has no checksum, and unused bytes
  for (std::size_t offset = table.data_bytes; offset < table.size_bytes - footer_bytes; offset += 23) {
    CAPTURE(offset);
    flip(table.path, offset);
    CHECK(check_table(file));
    flip(table.path, offset);
  }
  CHECK_FALSE(check_table(file));
}

TEST_CASE("a check in steps reads within its budget, finds the same, and can be given up") {
  TablesOnDisk store;
  store.open();
  const TableFile file = store.h->store().tables().front();
  const auto last_step = [&] {
    TableCheck check(file);
    TableCheck::Step step;
    int steps = 0;
    for (; !step.is_done && steps < 1000; ++steps) step = check.step(1);
    CHECK(steps > 2);
    return step;
  };
  CHECK_FALSE(last_step().finding);
  CHECK_FALSE(TableCheck(file).step(1).is_done);
  CHECK(TableCheck(file).step(UINT64_MAX).read_bytes >= file.size_bytes);
  flip(file.path, file.size_bytes / 2);
  CHECK(last_step().finding);
}

TEST_CASE("CURRENT and INVENTORY are mended under a running store, and a damaged manifest is a finding") {
  TablesOnDisk store;
  store.open();
  const std::string directory = store.options.directory;
  const auto check = store.h->store().files_check();
  CHECK(check().mended.empty());
  CHECK(check().read_bytes > 0);
  const int how = GENERATE(0, 1, 2);
  const auto spoil = [&](const std::string& path) {
    if (how == 0) flip(path, 12);
    if (how == 1) fs::resize_file(path, 10);
    if (how == 2) fs::remove(path);
  };
  for (const std::string name : {"CURRENT", inventory_name}) {
    const std::string bytes = read_file(directory + "/" + name);
    spoil(directory + "/" + name);
    const FilesCheck found = check();
    CHECK_FALSE(found.damage);
    REQUIRE(found.mended.size() == 1);
    CHECK_THAT(found.mended[0], contains_text(name));
    CHECK(read_file(directory + "/" + name) == bytes);
  }
  spoil(directory + "/" + manifest_name(look_at(directory).inventory->manifest));
  store.put(1);
  store.flush();  // its inventory does not take the damage for the truth
  CHECK_THAT(check().damage.value_or(""), contains_text("MANIFEST"));
  store.h.reset();
  CHECK_FALSE(check().damage);
}

TEST_CASE("the scrub finds nothing in a store that flushes, compacts and takes bulk writes meanwhile") {
  TablesOnDisk store;
  store.options.write_buffer_bytes = 64UL << 10;
  store.open();
  Store& s = store.h->store();
  std::atomic<bool> is_over = false;
  std::atomic<std::size_t> findings = 0;
  std::thread files([&, check = s.files_check()] {
    while (!is_over) {
      const FilesCheck found = check();
      findings += found.mended.size() + (found.damage ? 1 : 0);
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  });
  for (int round = 0; round < 20; ++round) {
    for (int key = 0; key < 300; ++key) store.put(key);
    store.h->compact(s.current_revision());
    store.h->compact_physically();
    store.h->erase("key1", "key2");
    for (int i = 0; i < 10'000 && s.persisted_index() < s.applied_index(); ++i) {
      if (!s.persist_some(s.applied_index(), 0, {.records = 50}))
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    for (const TableFile& table : s.tables()) {
      const auto finding = check_table(table);
      if (finding && s.has_table(table)) FAIL_CHECK(*finding);
    }
  }
  is_over = true;
  files.join();
  CHECK(findings == 0);
}

}  // namespace
TEST_CASE("a failed read can be forgotten, but no missing record, and no failure after which RocksDB takes no writes") {
  const rocksdb::Status bad_block = rocksdb::Status::Corruption("block checksum mismatch");
  Failures failures;
  CHECK_THROWS_AS(failures.fail_read("cannot read", bad_block), StoreDamage);
  CHECK(failures.forget_damage());
  CHECK_FALSE(failures.failure());
  SECTION("a missing record") { CHECK_THROWS_AS(failures.fail_damaged("a record is missing"), StoreDamage); }
  SECTION("a compaction") { failures.on_background_error(bad_block); }
  SECTION("a write") { CHECK_THROWS_AS(failures.fail_write("cannot write", bad_block), StoreDamage); }
  CHECK_FALSE(failures.forget_damage());
  CHECK(failures.failure());
}

}  // namespace whitewater::kv::test
