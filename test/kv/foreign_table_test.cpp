// Tables that are whole but in the wrong place: a peer's, an older one of the same store, or one too many. The store
// opens exactly as it was, or is refused and left as it is.
#include <fstream>
#include <map>

#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/folder.hpp"
#include "store_harness.hpp"
#include "temporary_folder.hpp"

namespace whitewater::kv::test {
namespace {

namespace fs = std::filesystem;

std::unique_ptr<StoreHarness> open_folder(const fs::path& folder) {
  RocksdbOptions options;
  options.directory = folder.string();
  options.separate_table_bytes_min = 1;  // RocksDB then keeps each table as it was flushed
  return std::make_unique<StoreHarness>(std::make_unique<RocksdbBackend>(options));
}

// The history is compacted, so that no gap between revisions tells of a wrong table. Returns the store's hash.
std::uint64_t add_tables(const fs::path& folder, int tables, int keys_each, char letter = 'v') {
  const auto h = open_folder(folder);
  for (int table = 0; table < tables; ++table) {
    for (int i = 0; i < keys_each; ++i) {
      h->put("key" + std::to_string(h->store().current_revision()), std::string(100, letter));
    }
    h->compact(h->store().current_revision());
    h->store().persist_upto(h->store().applied_index());
    const Index applied = h->store().applied_index();
    h->store().flush_async();  // ends the table with its meta record
    h->store().flush();
    REQUIRE(h->store().durable_applied_index() == applied);
  }
  return h->store().hash();
}

std::vector<fs::path> tables_in(const fs::path& folder) {
  std::vector<fs::path> tables;
  for (const std::uint64_t table : look_at(folder.string()).tables) tables.push_back(folder / table_name(table));
  return tables;
}

// Checksums by name, but for the file in which RocksDB notes its warnings.
std::map<std::string, std::uint32_t> files_in(const fs::path& folder) {
  std::map<std::string, std::uint32_t> files;
  for (const auto& file : fs::recursive_directory_iterator(folder)) {
    if (file.path().filename() == "LOG") continue;
    files[file.path().string()] = file.is_directory() ? 0 : base::crc32c(read_file(file.path().string()));
  }
  return files;
}

void write_inventory_of_format_1(const fs::path& folder) {
  const StoreInventory inventory = look_at(folder.string()).inventory.value_or(StoreInventory());
  std::string bytes;
  base::ByteWriter writer(bytes);
  writer.u32(inventory_magic);
  writer.u16(1);
  writer.u64(inventory.manifest);
  writer.u64(inventory.manifest_bytes);
  writer.u32(inventory.manifest_checksum);
  writer.u32(static_cast<std::uint32_t>(inventory.tables.size()));
  for (const std::uint64_t table : inventory.tables) writer.u64(table);
  writer.u32(base::crc32c(bytes));
  std::ofstream(folder / inventory_name, std::ios::binary) << bytes;
}

void lose_manifest(const fs::path& folder) {
  for (const auto& [number, bytes] : look_at(folder.string()).manifests) fs::remove(folder / manifest_name(number));
}

enum class Lost : std::uint8_t { nothing, current, manifest };

// A store, and a copy of it that is damaged anew for each trial.
class Trials {
 public:
  explicit Trials(int tables = 3) : hash_(add_tables(own(), tables, 20)) {}

  [[nodiscard]] fs::path own() const { return folder_ / "own"; }
  [[nodiscard]] fs::path beside(const std::string& name) const { return folder_ / name; }
  void go_on(int tables) { hash_ = add_tables(own(), tables, 20); }

  fs::path begin(int format, Lost lost) {
    fs::remove_all(trial());
    fs::create_directory(trial());
    fs::copy(own(), store());
    if (format == 1) write_inventory_of_format_1(store());
    if (lost == Lost::current) fs::remove(store() / "CURRENT");
    if (lost == Lost::manifest) lose_manifest(store());
    return store();
  }
  void replace(const fs::path& table, const fs::path& by) const {
    fs::copy_file(by, store() / table.filename(), fs::copy_options::overwrite_existing);
  }
  void check_whole() const { CHECK(open_folder(store())->store().hash() == hash_); }
  void check_refused(const fs::path& table) const {
    const auto before = files_in(trial());
    const std::string as_rocksdb_says = "table file " + std::to_string(std::stoi(table.stem().string())) + ".";
    CHECK_THROWS_WITH(open_folder(store()),
                      (contains_text(table.filename().string()) || contains_text(as_rocksdb_says)) &&
                          contains_text("was left as it is"));
    CHECK(files_in(trial()) == before);
  }

 private:
  [[nodiscard]] fs::path trial() const { return folder_ / "trial"; }
  [[nodiscard]] fs::path store() const { return trial() / "store"; }

  TemporaryFolder folder_;
  std::uint64_t hash_;
};

template <class Trial>
void for_each_kind(Trial trial) {
  for (const int format : {1, 2}) {
    for (const Lost lost : {Lost::nothing, Lost::current, Lost::manifest}) {
      CAPTURE(format, lost);
      trial(format, lost);
    }
  }
}

TEST_CASE("S55: a store with a peer's table in the place of its own is refused, and left as it is") {
  Trials trials;
  // With 20 keys the peer's tables have the numbers and the sizes of the own ones.
  const int keys_each = GENERATE(20, 13);
  (void)add_tables(trials.beside("peer"), 3, keys_each, 'w');
  for_each_kind([&](int format, Lost lost) {
    for (const fs::path& table : tables_in(trials.own())) {
      for (const fs::path& foreign : tables_in(trials.beside("peer"))) {
        CAPTURE(table, foreign);
        trials.begin(format, lost);
        trials.replace(table, foreign);
        trials.check_refused(table);
      }
    }
  });
}

TEST_CASE("S55: a store with an older table of its own in the place of another is refused, and left as it is") {
  Trials trials;
  const auto tables = tables_in(trials.own());
  for_each_kind([&](int format, Lost lost) {
    for (const fs::path& table : {tables.at(1), tables.at(2)}) {
      trials.begin(format, lost);
      trials.replace(table, tables.at(0));
      trials.check_refused(table);
    }
  });
}

TEST_CASE("S55: a table of a copy of the store that has gone another way is refused") {
  Trials trials(1);
  fs::copy(trials.own(), trials.beside("copy"));
  trials.go_on(1);
  (void)add_tables(trials.beside("copy"), 1, 20, 'w');
  const fs::path table = tables_in(trials.own()).back();
  for_each_kind([&](int format, Lost lost) {
    if (format == 1 && lost == Lost::manifest) return;  // no file is left that tells the two apart
    trials.begin(format, lost);
    trials.replace(table, trials.beside("copy") / table.filename());
    trials.check_refused(table);
  });
}

TEST_CASE("S55: a foreign table is refused also where RocksDB opens only some tables at its start") {
  Trials trials(24);
  (void)add_tables(trials.beside("peer"), 24, 20, 'w');
  const auto tables = tables_in(trials.own());
  const auto foreign = tables_in(trials.beside("peer"));
  REQUIRE(tables.size() > 16);
  REQUIRE(foreign.size() == tables.size());
  for (std::size_t i = 0; i < tables.size(); ++i) {
    trials.begin(1, Lost::nothing);
    trials.replace(tables[i], foreign[i]);
    trials.check_refused(tables[i]);
  }
}

TEST_CASE("S55: a table too many does not become a part of the store") {
  Trials trials;
  (void)add_tables(trials.beside("peer"), 4, 20, 'w');
  for_each_kind([&](int format, Lost lost) {
    for (const std::uint64_t number : {2U, 900U}) {
      trials.begin(format, lost);
      trials.replace(table_name(number), tables_in(trials.beside("peer")).back());
      trials.check_whole();
    }
  });
}

TEST_CASE("S55: two tables that have each other's names get their own back") {
  Trials trials;
  const auto tables = tables_in(trials.own());
  trials.begin(2, GENERATE(Lost::nothing, Lost::manifest));
  trials.replace(tables.at(0), tables.at(1));
  trials.replace(tables.at(1), tables.at(0));
  trials.check_whole();
}

TEST_CASE("S55: with an inventory of format 1, a lost list of tables is made anew only from tables of this store") {
  Trials trials;
  const fs::path store = trials.begin(1, Lost::manifest);
  SECTION("IDENTITY says which store it is") { trials.check_whole(); }
  SECTION("without IDENTITY nothing does") {
    fs::remove(store / "IDENTITY");
    trials.check_refused(tables_in(store).front());
  }
}

TEST_CASE("S55: a repaired store can be repaired again") {
  Trials trials;
  const fs::path store = trials.begin(1, Lost::manifest);
  trials.check_whole();
  fs::remove_all(store.string() + ".damaged");
  lose_manifest(store);
  trials.check_whole();
}

}  // namespace
}  // namespace whitewater::kv::test
