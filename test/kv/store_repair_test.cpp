// A store whose files were damaged while no process had it open, as by a power failure on a disk that loses what it has
// promised to keep: repaired where its tables prove the result, else refused and left as it is.
#include <fstream>
#include <map>
#include <set>

#include "kv/rocksdb/backend.hpp"
#include "kv/store_files.hpp"
#include "store_harness.hpp"
#include "temporary_folder.hpp"

using namespace whitewater;
using namespace whitewater::kv;
using namespace whitewater::kv::test;

namespace {

namespace fs = std::filesystem;

void write_file(const fs::path& path, const std::string& bytes) { std::ofstream(path, std::ios::binary) << bytes; }
std::string read_file(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Overwrites, deletions, a compaction, leases that change, and several tables, some of them compacted by RocksDB.
void fill(StoreHarness& h) {
  for (int round = 0; round < 12; ++round) {
    if (round == 3) h.ok<LeaseResponse>(RaiseLevel{level_leases});
    if (round > 3) {
      h.ok<LeaseResponse>(GrantLease{round, 100});
      PutRequest put = put_of("leased " + std::to_string(round), "v");
      put.lease = round;
      h.ok<PutResponse>(put);
      h.ok<LeaseResponse>(MarkLeases{{round - 1, round - 2}});
      h.ok<LeaseResponse>(RenewLeases{{round - 2}});
      if (round % 5 == 0) h.ok<LeaseResponse>(RevokeLease{round, 0});
    }
    for (int i = 0; i < 60; ++i) {
      h.put("k" + std::to_string(i * 7 % 100), std::string(900, static_cast<char>('a' + round)));
      if (i % 9 == 0) h.erase("k" + std::to_string(i));
    }
    if (round % 4 == 3) {
      h.compact(h.store().current_revision() - 20);
      h.compact_physically();
    }
    h.store().persist_upto(h.store().applied_index());
    h.store().flush();
  }
}

class DamagedStore {
 public:
  // At least three tables: RocksDB compacts those that it has when there are four.
  DamagedStore() {
    {
      auto h = open();
      fill(*h);
    }
    for (int i = 0; i < 20 && (i == 0 || tables().size() < 3); ++i) {
      auto h = open();
      h->put("one more", std::to_string(i));
      h->store().persist_upto(h->store().applied_index());
      hash_ = h->store().hash();
      applied_ = h->store().applied_index();
    }
    REQUIRE(tables().size() >= 3);
  }

  [[nodiscard]] fs::path path() const { return folder_ / "store"; }
  [[nodiscard]] fs::path set_aside() const { return folder_ / "store.damaged"; }
  [[nodiscard]] fs::path manifest() const {
    const std::string line = read_file(path() / "CURRENT");
    return path() / line.substr(0, line.size() - 1);
  }
  [[nodiscard]] std::vector<fs::path> tables() const {
    std::vector<fs::path> out;
    for (const auto& file : fs::directory_iterator(path())) {
      if (file.path().extension() == ".sst") out.push_back(file.path());
    }
    std::ranges::sort(out);
    return out;
  }
  // Every file that RocksDB does not write anew at each start.
  [[nodiscard]] std::map<std::string, std::string> contents() const {
    std::map<std::string, std::string> out;
    for (const auto& file : fs::directory_iterator(path())) {
      const std::string name = file.path().filename().string();
      if (!name.starts_with("LOG") && !name.starts_with("OPTIONS")) out[name] = read_file(file.path());
    }
    return out;
  }

  std::unique_ptr<StoreHarness> open() {
    RocksdbOptions options;
    options.directory = path().string();
    options.on_repair = [this](const std::string& what) { told_ = what; };
    return std::make_unique<StoreHarness>(std::make_unique<RocksdbBackend>(options));
  }
  // The sentence that the log gets; the store is what it was.
  std::string repaired() {
    told_.clear();
    auto h = open();
    CHECK(h->store().applied_index() == applied_);
    CHECK(h->store().hash() == hash_);
    h->store().check_invariants();
    CHECK(fs::exists(set_aside()) == !told_.empty());
    // The server writes only when it has found that the log fits.
    h->put("after", "repair");
    h->store().persist_upto(h->store().applied_index());
    CHECK_FALSE(fs::exists(set_aside()));
    CHECK_FALSE(fs::exists(folder_ / "store.repair"));
    return told_;
  }
  // The refusal; nothing has changed on the disk.
  std::string refused() {
    const auto before = contents();
    try {
      auto h = open();
    } catch (const base::FatalError& error) {
      CHECK(error.code() == base::ExitCode::corrupt);
      CHECK(contents() == before);
      CHECK_FALSE(fs::exists(set_aside()));
      CHECK_FALSE(fs::exists(folder_ / "store.repair"));
      return error.what();
    }
    FAIL("the damaged store opened");
    return {};
  }

 private:
  TemporaryFolder folder_;
  std::string told_;
  std::uint64_t hash_ = 0;
  Index applied_;
};

}  // namespace

TEST_CASE("S55: a store whose CURRENT is empty, missing or damaged is repaired exactly") {
  DamagedStore store;
  SECTION("empty") {
    write_file(store.path() / "CURRENT", "");
    CHECK_THAT(store.repaired(), contains_text("CURRENT") && contains_text("is empty"));
  }
  SECTION("missing") {
    fs::remove(store.path() / "CURRENT");
    CHECK_THAT(store.repaired(), contains_text("CURRENT") && contains_text("is missing"));
  }
  SECTION("rubbish") {
    write_file(store.path() / "CURRENT", std::string(16, '\0'));
    CHECK_THAT(store.repaired(), contains_text("CURRENT") && contains_text("is damaged"));
  }
  SECTION("names a file that is not there") {
    write_file(store.path() / "CURRENT", "MANIFEST-999999\n");
    CHECK_THAT(store.repaired(), contains_text("MANIFEST-999999") && contains_text("is missing"));
  }
  SECTION("names an old list") {
    write_file(store.path() / "MANIFEST-000001", read_file(store.manifest()).substr(0, 100));
    write_file(store.path() / "CURRENT", "MANIFEST-000001\n");
    CHECK_THAT(store.repaired(), contains_text("CURRENT names MANIFEST-000001"));
  }
  SECTION("missing, of a version that keeps no inventory") {
    fs::remove(store.path() / "CURRENT");
    fs::remove(store.path() / "INVENTORY");
    CHECK_THAT(store.repaired(), contains_text("CURRENT") && contains_text("is missing"));
  }
}

TEST_CASE("S55: a store whose list of tables is lost or damaged gets it from its inventory") {
  DamagedStore store;
  const fs::path manifest = store.manifest();
  const std::string name = manifest.filename().string();
  SECTION("empty") { write_file(manifest, ""); }
  SECTION("missing") { fs::remove(manifest); }
  SECTION("its end is lost") { fs::resize_file(manifest, fs::file_size(manifest) - 40); }
  SECTION("its end is zeroes") {
    const auto size = fs::file_size(manifest);
    fs::resize_file(manifest, size - 40);
    fs::resize_file(manifest, size);
  }
  SECTION("damaged") {
    std::string bytes = read_file(manifest);
    bytes[bytes.size() / 2] ^= 0x55;
    write_file(manifest, bytes);
  }
  SECTION("missing, and CURRENT too") {
    fs::remove(manifest);
    fs::remove(store.path() / "CURRENT");
    CHECK_THAT(store.repaired(), contains_text("CURRENT") && contains_text("INVENTORY"));
    return;
  }
  CHECK_THAT(store.repaired(), contains_text(name) && contains_text("INVENTORY"));
}

TEST_CASE("S55: tables that a compaction left behind bring no deleted key back when the list of tables is lost") {
  TemporaryFolder aside;
  DamagedStore store;
  // Every table that there ever was is there again, as after a crash before RocksDB has cleaned up.
  fs::create_directory(aside / "tables");
  const auto keep = [&] {
    for (const fs::path& table : store.tables()) {
      const fs::path kept = fs::path(aside / "tables") / table.filename();
      if (!fs::exists(kept)) fs::create_hard_link(table, kept);
    }
  };
  std::uint64_t hash = 0;
  {
    auto h = store.open();
    keep();
    h->erase("k", "p");
    h->compact(h->store().current_revision());
    h->compact_physically();
    h->store().flush();
    keep();
    for (int i = 0; i < 8; ++i) {
      h->put("last" + std::to_string(i), "x");
      h->store().persist_upto(h->store().applied_index());
      h->store().flush();
      keep();
    }
    hash = h->store().hash();
  }
  const auto live = store.tables();
  for (const auto& table : fs::directory_iterator(aside / "tables")) {
    const fs::path target = store.path() / table.path().filename();
    if (!fs::exists(target)) fs::create_hard_link(table.path(), target);
  }
  REQUIRE(store.tables().size() > live.size());
  fs::remove(store.manifest());
  auto h = store.open();
  CHECK(h->store().hash() == hash);
  CHECK(h->range(everything()).count == 8);
}

TEST_CASE("S55: a store that no repair can prove whole is refused with the next step, and left as it is") {
  DamagedStore store;
  const fs::path table = store.tables().front();
  const std::string name = table.filename().string();
  std::string refusal;
  SECTION("a table is cut short") {
    fs::resize_file(table, fs::file_size(table) / 2);
    refusal = store.refused();
    CHECK_THAT(refusal, contains_text(name));
  }
  SECTION("a table is missing") {
    fs::remove(table);
    refusal = store.refused();
    CHECK_THAT(refusal, contains_text(name));
  }
  SECTION("every table is missing") {
    for (const fs::path& one : store.tables()) fs::remove(one);
    refusal = store.refused();
  }
  SECTION("a table is missing, and CURRENT too") {
    fs::remove(table);
    fs::remove(store.path() / "CURRENT");
    refusal = store.refused();
    CHECK_THAT(refusal, contains_text("CURRENT") && contains_text(name));
  }
  SECTION("a table is cut short, and the list of tables is missing") {
    fs::resize_file(table, fs::file_size(table) / 2);
    fs::remove(store.manifest());
    refusal = store.refused();
    CHECK_THAT(refusal, contains_text("MANIFEST") && contains_text("a table cannot be read"));
  }
  SECTION("a block of a table is damaged, and the list of tables is missing") {
    std::string bytes = read_file(table);
    bytes[20] ^= 0x55;
    write_file(table, bytes);
    fs::remove(store.manifest());
    refusal = store.refused();
    CHECK_THAT(refusal, contains_text("MANIFEST") && contains_text("a table cannot be read"));
  }
  SECTION("both lists of tables are lost") {
    fs::remove(store.manifest());
    fs::remove(store.path() / "INVENTORY");
    refusal = store.refused();
    CHECK_THAT(refusal, contains_text("MANIFEST"));
  }
  CHECK_THAT(refusal, contains_text("shows a ready majority without this one"));
}

TEST_CASE("files that a store can do without are written anew when they are missing or damaged") {
  DamagedStore store;
  for (const auto& file : fs::directory_iterator(store.path())) {
    const std::string name = file.path().filename().string();
    const bool is_needed = name.starts_with("MANIFEST") || name == "CURRENT" || name.ends_with(".sst");
    if (!is_needed) fs::remove(file.path());
  }
  CHECK(store.repaired().empty());
  write_file(store.path() / "IDENTITY", "");
  write_file(store.path() / "INVENTORY", "rubbish");
  auto h = store.open();
  CHECK(h->get("after").value == "repair");
}

TEST_CASE("a store that a crash left before its first table begins anew") {
  TemporaryFolder folder;
  RocksdbOptions options;
  options.directory = folder / "store";
  std::string told;
  options.on_repair = [&](const std::string& what) { told = what; };
  {
    const RocksdbBackend backend(options);
  }
  SECTION("CURRENT is not there yet") { fs::remove(fs::path(options.directory) / "CURRENT"); }
  SECTION("CURRENT is empty") {
    write_file(fs::path(options.directory) / "CURRENT", "");
    {
      const RocksdbBackend backend(options);
    }
    CHECK_THAT(told, contains_text("CURRENT") && contains_text("Raft log"));
  }
  const RocksdbBackend backend(options);
  CHECK(backend.is_empty());
}

TEST_CASE("a repair that a crash cut off begins again") {
  DamagedStore store;
  fs::remove(store.path() / "CURRENT");
  SECTION("before the damaged folder has stepped aside") {
    fs::create_directory(store.path().string() + ".repair");
    write_file(store.path().string() + ".repair/CURRENT", "half");
  }
  SECTION("before the repaired folder has taken the name") {
    fs::create_directory(store.path().string() + ".repair");
    fs::rename(store.path(), store.set_aside());
  }
  SECTION("when the store was damaged again before anything was written to it") {
    {
      auto h = store.open();
    }
    REQUIRE(fs::exists(store.set_aside()));
    for (const fs::path& table : store.tables()) fs::remove(table);
  }
  CHECK_THAT(store.repaired(), contains_text("CURRENT"));
}

TEST_CASE("every change of an inventory is noticed") {
  const StoreInventory inventory{.manifest = 12,
                                 .manifest_bytes = 345,
                                 .manifest_checksum = 678,
                                 .tables = {7, 9, 1'234'567},
                                 .ids = {{7, "seven"}, {9, "nine"}}};
  const std::string bytes = encode_inventory(inventory);
  CHECK(decode_inventory(bytes) == inventory);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string changed = bytes;
    changed[at] ^= 0x10;
    REQUIRE_FALSE(decode_inventory(changed));
    REQUIRE_FALSE(decode_inventory(std::string_view(bytes).substr(0, at)));
  }
  CHECK(table_name(7) == "000007.sst");
  CHECK(table_name(1'234'567) == "1234567.sst");
}
