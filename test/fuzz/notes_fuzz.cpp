// The small files of the data directory. The input is the content of each. It gets the right checksum, since no fuzzer
// guesses one.
#include <filesystem>
#include <fstream>

#include "base/codec.hpp"
#include "cluster/member_messages.hpp"
#include "cluster/membership_history.hpp"
#include "fuzz/fuzz.hpp"
#include "kv/store_files.hpp"
#include "log/meta.hpp"
#include "runtime/member_notes.hpp"
#include "runtime/repair_notes.hpp"
#include "runtime/sealed_text.hpp"
#include "runtime/store_slots.hpp"

namespace whitewater::fuzz {
namespace {

using namespace runtime;

constexpr base::ClusterId own_cluster(7);

std::string with_checksum(std::string_view content) {
  std::string bytes(content);
  base::ByteWriter(bytes).u32(base::crc32c(content));
  return bytes;
}

std::string without_checksum(const std::string& bytes) { return bytes.substr(0, bytes.size() - sizeof(std::uint32_t)); }

std::string identity(std::uint64_t generation) {
  return log::encode(
      {generation, own_cluster, base::NodeId(1), base::Incarnation(1), log::MetaState::member, 0, "m-0"});
}

struct Folder {
  Folder() { WW_ASSERT(::mkdtemp(path.data()) != nullptr); }
  ~Folder() { std::filesystem::remove_all(path); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  void write(const std::string& name, std::string_view bytes) const { std::ofstream(path + "/" + name) << bytes; }

  std::string path = "/dev/shm/whitewater-fuzz-XXXXXX";
};

void read_from_files(std::string_view content) {
  const Folder folder;
  for (const char* name : {"repairs", "differs", "scrub"}) folder.write(name, sealed(std::string(content)));
  const RepairNotes notes(folder.path);
  (void)notes.repairs_in_a_day(1'800'000'000);
  (void)notes.difference_of("store");

  folder.write("membership.jsonl", content);
  const cluster::MembershipHistory history(folder.path + "/membership.jsonl");
  WW_ASSERT(history.events().size() <= cluster::history_events_max);
  (void)history.without_vote_since(1);
  (void)history.lowest_ordinal("m");

  folder.write("store.current", with_checksum(content));
  try {
    WW_ASSERT(std::filesystem::path(StoreSlots(folder.path).active()).parent_path() == folder.path);
  } catch (const base::FatalError& error) {
    WW_ASSERT(error.code() == base::ExitCode::newer_format);
  }
}

std::string record_of_store() {
  const Folder folder;
  StoreSlots slots(folder.path);
  const std::string fresh = slots.fresh();
  std::filesystem::create_directory(fresh);
  slots.activate(fresh, {base::Index(2), base::Term(1)});
  return without_checksum(slots.files().at(0).bytes);
}

}  // namespace

void fuzz_one(std::string_view input) {
  const std::string text = sealed(std::string(input));
  const auto encode_note = [](const auto& note) { return runtime::encode(note); };
  check_round_trip(text, decode_missing, encode_note);
  check_round_trip(text, decode_place, encode_note);
  (void)decode_acknowledged(text);
  (void)decode_closure(text);
  check_round_trip(with_checksum(input), kv::decode_inventory, kv::encode_inventory);
  (void)cluster::decode_attributes_file(own_cluster, input);
  std::string copy = with_checksum(input);
  copy.resize(log::meta_copy_bytes);
  (void)log::choose_meta(copy + identity(1));
  read_from_files(input);
}

std::vector<std::string> fuzz_seeds() {
  const auto content_of = [](const auto& note) { return std::string(unsealed(runtime::encode(note)).value()); };
  const std::string meta = identity(2);
  return {content_of(std::vector<core::Acknowledged>(2)),
          content_of(core::MissingEntry{}),
          content_of(Place{"space", "host"}),
          content_of(ClosureNote{own_cluster, true, base::Index(3), 4}),
          without_checksum(kv::encode_inventory({.tables = {4, 5}})),
          cluster::encode_attributes_file(own_cluster, {{.id = base::NodeId(1)}}),
          without_checksum(meta.substr(0, meta.find_last_not_of('\0') + 1)),
          record_of_store(),
          "a table is damaged\n1799999999 1799999998\n",
          "1 1 0 2 3 4\n1 0 1 2 3 4\n",
          R"({"time":1799999999,"index":3,"kind":"added","id":1,"name":"m-1","reason":"r"})"};
}

}  // namespace whitewater::fuzz
