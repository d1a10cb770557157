// Snapshots as an earlier version has sent them, in testdata/snapshot-N.bin: blob header, blob chunk, u64 number of records,
// u32 checksum. The hidden case "[write-snapshots]" writes the files that are missing.
#include <filesystem>
#include <fstream>
#include <iterator>

#include "base/codec.hpp"
#include "kv/leases.hpp"
#include "kv/snapshot.hpp"
#include "store_harness.hpp"

namespace whitewater::kv::test {
namespace {

std::filesystem::path snapshot_file(int format) {
  return std::filesystem::path(__FILE__).parent_path() / "testdata" / ("snapshot-" + std::to_string(format) + ".bin");
}

void fill_for_format(StoreHarness& h, int format) {
  h.store().set_configuration(h.store().applied_index().next(), "members");
  h.put("a", "compacted");
  h.put("a", "history");
  h.put("b", "deleted");
  h.compact(3);
  h.put("a", "newest");
  h.erase("b");
  if (format >= 2) {
    h.ok<LeaseResponse>(RaiseLevel{level_leases});
    h.ok<LeaseResponse>(GrantLease{7, 60});
    PutRequest leased = put_of("c", "leased");
    leased.lease = 7;
    h.ok<PutResponse>(leased);
  }
  h.compact_physically();
}

TEST_CASE("a snapshot of each earlier format becomes the store that it was made of") {
  const int format = GENERATE(1, 2);
  std::ifstream file(snapshot_file(format), std::ios::binary);
  REQUIRE(file.is_open());
  const std::string bytes(std::istreambuf_iterator<char>(file), {});
  base::ByteReader reader(bytes);
  const std::string_view encoded_header = reader.blob(snapshot_header_bytes_max);
  const auto header = decode_snapshot_header(encoded_header);
  REQUIRE(header.has_value());
  CHECK(encoded_header[0] == format);
  SnapshotWriter writer(std::make_unique<MemoryBackend>(), *header);
  REQUIRE(writer.add_chunk(reader.blob(snapshot_chunk_bytes_max)).has_value());
  REQUIRE(writer.begin_finish({reader.u64(), reader.u32()}).has_value());
  REQUIRE(writer.is_durable());
  const auto copy = writer.take_store();

  StoreHarness source;
  fill_for_format(source, format);
  copy->check_invariants();
  CHECK(copy->hash() == source.store().hash());
  CHECK(copy->configuration() == "members");
  CHECK(copy->compact_revision() == 3);
  CHECK(std::get<RangeResponse>(copy->range(range_of("a"))).kvs.at(0).value == "newest");
  CHECK((copy->leases().find(7) != nullptr) == (format >= 2));
}

TEST_CASE("write the snapshots of this version", "[.][write-snapshots]") {
  const int format = GENERATE(1, 2);
  if (std::filesystem::exists(snapshot_file(format))) return;
  StoreHarness source;
  fill_for_format(source, format);
  const auto snapshot = source.store().open_snapshot();
  std::string bytes;
  base::ByteWriter writer(bytes);
  writer.blob(encode_snapshot_header(snapshot->header()));
  writer.blob(snapshot->next_chunk(snapshot_chunk_bytes_max).value().bytes);
  writer.u64(snapshot->total().value().record_count);
  writer.u32(snapshot->total().value().checksum);
  std::ofstream(snapshot_file(format), std::ios::binary) << bytes;
}

}  // namespace
}  // namespace whitewater::kv::test
