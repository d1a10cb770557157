#include "backup/etcd_wal.hpp"

#include "backup/random_store.hpp"
#include "base/codec.hpp"
#include "base/protobuf.hpp"
#include "catch.hpp"

namespace whitewater::backup::test {
namespace {

struct Wal {
  void add_entry(std::int64_t index, const std::string& request) {
    std::string entry;
    base::append_field(entry, 2, 2);
    base::append_field(entry, 3, index);
    base::append_field(entry, 4, request);
    std::string record;
    base::append_field(record, 1, 2);
    base::append_field(record, 2, checksum = base::crc32c(entry, checksum));
    base::append_field(record, 3, entry);
    const std::uint64_t padding = (8 - record.size() % 8) % 8;
    base::ByteWriter(bytes).u64(record.size() | (padding == 0 ? 0 : (0x80 | padding) << 56U));
    bytes += record + std::string(padding, '\0');
  }
  [[nodiscard]] WalSummary read() const {
    MemoryFolder folder;
    folder.files = {{"0-0.wal", bytes + std::string(64, '\0')}, {"0.tmp", "x"}};
    return read_wal(folder);
  }

  std::string bytes;
  std::uint32_t checksum = 0;
};

std::string request_with(int field) {
  std::string request;
  base::append_field(request, field, "x");
  return request;
}

}  // namespace

TEST_CASE("S88: the last entry of etcd's WAL that may write is found, and a request that is not known counts as one") {
  const auto [field, writes] =
      GENERATE(table<int, bool>({{4, true}, {8, true}, {1100, true}, {7777, true}, {1012, false}, {1301, false}}));
  Wal wal;
  wal.add_entry(5, request_with(4));
  wal.add_entry(6, request_with(field));
  wal.add_entry(7, "");
  CHECK(wal.read().last_index == 7);
  CHECK(wal.read().last_write_index == (writes ? 6 : 5));
}

TEST_CASE("S88: a WAL of etcd that is torn or damaged is refused") {
  Wal wal;
  wal.add_entry(5, request_with(4));
  const std::size_t first_bytes = wal.bytes.size();
  wal.add_entry(6, request_with(4));
  wal.bytes[wal.bytes.rfind('x')] = 'y';
  CHECK(refusal_of([&] { (void)wal.read(); }) == "0-0.wal is torn or damaged at byte " + std::to_string(first_bytes));
}

TEST_CASE("a client's write to the v2 store is noticed in the WAL, and etcd's own is not") {
  const auto [method, path, is_key] = GENERATE(table<std::string, std::string, bool>(
      {{"PUT", "/1/a", true}, {"POST", "/1/a", true}, {"DELETE", "/1/a", false}, {"PUT", "/0/version", false}}));
  std::string request;
  base::append_field(request, 2, method);
  base::append_field(request, 3, path);
  base::append_field(request, 4, "value");
  Wal wal;
  wal.add_entry(5, request);
  CHECK(wal.read().writes_v2_keys == is_key);
  CHECK(wal.read().last_write_index == 0);
}

TEST_CASE("a client's key is found in the newest snapshot of the v2 store, also across two reads") {
  const std::string empty = R"({"Path":"/0/members"},{"Path":"/1","Children":{}})";
  const std::string key = std::string((1UL << 20) - 4, ' ') + R"({"Path":"/1/a"})";
  MemoryFolder folder;
  folder.files = {{"db", key}};
  CHECK_FALSE(holds_v2_keys(folder));
  folder.files = {{"02-05.snap", key}, {"02-09.snap", empty}};
  CHECK_FALSE(holds_v2_keys(folder));
  folder.files = {{"02-05.snap", empty}, {"02-09.snap", key}};
  CHECK(holds_v2_keys(folder));
}

}  // namespace whitewater::backup::test
