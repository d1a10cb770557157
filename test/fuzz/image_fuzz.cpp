// What a start makes of an image of the index. The input is the payload of the image's blocks, and gets right checksums,
// since no fuzzer guesses one. The store always opens, and after a doubt it is what a scan gives.
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "fuzz/fuzz.hpp"
#include "kv/command_codec.hpp"
#include "kv/image_format.hpp"
#include "kv/memory_backend.hpp"
#include "kv/store.hpp"
#include "kv/txn.hpp"

namespace whitewater::fuzz {
namespace {

void run(kv::Store& store, const kv::Command& command) {
  (void)store.apply(store.applied_index().next(), kv::encode_command(command));
}

void put_key(kv::Store& store, std::string key, kv::LeaseId lease = 0) {
  kv::PutRequest request;
  request.key = std::move(key);
  request.value = "v";
  request.lease = lease;
  run(store, request);
}

void erase_key(kv::Store& store, std::string key) {
  kv::DeleteRangeRequest request;
  request.key = std::move(key);
  run(store, request);
}

void save(kv::Store& store) {
  store.persist_upto(store.applied_index());
  store.flush();
}

// A store with history, a lease and an image. Behind the image it has newer records and a finished compaction.
kv::MemoryDisk make_disk() {
  const auto disk = std::make_shared<kv::MemoryDisk>();
  kv::Store store(std::make_unique<kv::MemoryBackend>(disk));
  run(store, kv::RaiseLevel{kv::level_leases});
  run(store, kv::GrantLease{5, 10});
  for (const char* key : {"a", "ab", "a", "b"}) put_key(store, key);
  put_key(store, "leased", 5);
  erase_key(store, "b");
  save(store);
  const kv::Revision point = store.current_revision();
  WW_ASSERT(store.begin_image());
  for (int step = 0; step < 100; ++step) store.image_step(100);
  put_key(store, "a", 5);
  erase_key(store, "ab");
  run(store, kv::CompactionRequest{point, false});
  for (int step = 0; step < 100; ++step) {
    save(store);
    store.compact_step(100);
  }
  WW_ASSERT(!disk->image.empty());
  return *disk;
}

const kv::MemoryDisk& sound_disk() {
  static const kv::MemoryDisk disk = make_disk();
  return disk;
}

std::string as_blocks(std::string_view first, std::string_view second) {
  std::string image;
  base::ByteWriter writer(image);
  std::uint32_t checksum = 0;
  for (const std::string_view payload : {first, second}) {
    checksum = base::crc32c(payload, checksum);
    writer.u32(static_cast<std::uint32_t>(payload.size()));
    writer.u32(checksum);
    writer.bytes(payload);
  }
  return image;
}

kv::Store open_with(std::string image) {
  const auto disk = std::make_shared<kv::MemoryDisk>(sound_disk());
  disk->image = std::move(image);
  return kv::Store(std::make_unique<kv::MemoryBackend>(disk));
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const std::string_view first = choices.short_bytes();
  const kv::Store store = open_with(as_blocks(first, choices.rest()));
  if (!store.opening().image) WW_ASSERT(store.hash() == open_with({}).hash());
}

std::vector<std::string> fuzz_seeds() {
  const std::string payload = sound_disk().image.substr(kv::image_block_head_bytes);
  WW_ASSERT_MSG(payload.size() < 256 && open_with(as_blocks(payload, {})).opening().image, "the seed is accepted");
  return {static_cast<char>(payload.size()) + payload};
}

}  // namespace whitewater::fuzz
