// Snapshot files, increments, etcd's WAL and the stream of a restore. Each is refused, or gives a store that opens and whose own snapshot gives
// the same store again.
#include "backup/catalog.hpp"
#include "backup/etcd_records.hpp"
#include "backup/etcd_wal.hpp"
#include "backup/increment.hpp"
#include "backup/random_store.hpp"
#include "backup/restore_receiver.hpp"
#include "backup/snapshot_file.hpp"
#include "base/sha256.hpp"
#include "fuzz/fuzz.hpp"

namespace whitewater::fuzz {
namespace {

using namespace backup;
using namespace backup::test;

enum class Reader : std::uint8_t { snapshot, increment, wal, restore, count };

// The file is too long for the fuzzer to get far by itself. So an input is a list of changes to a real one.
const std::string& real_database() {
  static const std::string bytes = [] {
    RandomStore source(3);
    for (int left = 80; left > 0; --left) source.change();
    source.persist();
    const std::string file = export_of(source.store);
    return file.substr(0, file.size() - base::digest_bytes);
  }();
  return bytes;
}

std::unique_ptr<kv::Store> restore_from(std::string bytes, kv::Revision bump) {
  const SnapshotFile file(std::make_unique<MemoryFile>(std::move(bytes)), Digest::optional, no_progress);
  return store_of(Restore(file, {bump}, no_progress));
}

void fuzz_snapshot(Choices choices) {
  std::string bytes = real_database();
  const kv::Revision bump = choices.u8() % 2;
  BoltMeta meta = *decode_meta_page(bytes);
  if (choices.chance(8)) {
    meta = {meta.page_bytes >> choices.u8() % 4, choices.u8(), choices.u8(), meta.transaction + 1};
    bytes.replace(0, meta.page_bytes, encode_meta_page(0, meta));
  }
  while (!choices.empty()) {
    const std::size_t page =
        bytes.size() / BoltWriter::page_bytes - 1 - choices.u8() % (bytes.size() / BoltWriter::page_bytes);
    const std::size_t at = page * BoltWriter::page_bytes + choices.u16() % (BoltWriter::page_bytes - 16);
    const std::string_view changed = choices.take(1 + choices.u8() % 16);
    bytes.replace(at, changed.size(), changed);
  }
  std::unique_ptr<kv::Store> store;
  if (!refusal_of([&] { store = restore_from(std::move(bytes), bump); }).empty()) return;
  store->check_invariants();
  WW_ASSERT(restore_from(export_of(*store), 0)->hash() == store->hash());
}

std::string restore_stream(const kv::Store& store) {
  const SnapshotFile file(std::make_unique<MemoryFile>(export_of(store)), Digest::optional, no_progress);
  std::string stream;
  Restore(file, {}, no_progress).write([&](std::string_view frame) { stream += frame; });
  return stream;
}

void fuzz_restore(std::string_view stream) {
  const auto disk = std::make_shared<kv::MemoryDisk>();
  {
    RestoreReceiver receiver(std::make_unique<kv::MemoryBackend>(disk));
    receiver.add(stream);
    if (receiver.step() != RestoreReceiver::State::done) return;
  }
  kv::Store(std::make_unique<kv::MemoryBackend>(disk)).check_invariants();
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const auto reader = static_cast<Reader>(choices.u8() % static_cast<unsigned>(Reader::count));
  if (reader == Reader::snapshot) return fuzz_snapshot(choices);
  if (reader == Reader::restore) return fuzz_restore(choices.rest());
  const std::string bytes(choices.rest());
  (void)BackupFile::of_name(bytes);
  (void)is_aside_name(bytes);
  MemoryFolder folder;
  folder.files = {{"0.wal", bytes}};
  (void)refusal_of([&] {
    if (reader == Reader::wal) return (void)read_wal(folder);
    (void)decode_question(bytes);
    for_each_increment(MemoryFile(frame_increment({}, bytes) + bytes), [](Time, const Increment& increment) {
      Tables tables;
      for (const kv::TableChange& change : increment.table_changes)
        (void)tables.apply(change.record, change.is_removal);
      return true;
    });
  });
}

std::vector<std::string> fuzz_seeds() {
  using namespace std::string_literals;
  RandomStore source(1);
  source.apply(kv::GrantLease{1, 10});
  source.apply(kv::PutRequest{"k", "v", 1});
  source.persist();
  const Cursor cursor = Cursor::after(base::ClusterId(1), 1, base::Index(1));
  return {"\0\0\x01"s, "\0\x01\x01\x01\x10\0\0x"s,
          "\x01" + std::get<std::string>(make_increment(source.store, cursor.cluster, cursor, 999)),
          "\x02\x04\0\0\0\0\0\0\x84\x08\x04\x10\0\0\0\0\0"s, "\x03" + restore_stream(source.store)};
}

}  // namespace whitewater::fuzz
