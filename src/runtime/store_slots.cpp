#include "runtime/store_slots.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>

#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/error.hpp"
#include "base/number.hpp"
#include "kv/backend.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {
namespace {

using base::ExitCode;
using base::FatalError;

constexpr const char* first_name = "store";
constexpr const char* prefix = "store-";
// The suffix that a repair adds to a damaged store's directory (kv/rocksdb/repair.cpp).
constexpr const char* damaged_suffix = ".damaged";
constexpr const char* record_name = "store.current";
// The file `store.current` names the active store's directory. It is little-endian: u32 magic, u16 version, blob name,
// u64 index, u64 term, and a u32 CRC-32C of all preceding bytes. Every later version must begin with the same two
// fields and end with that checksum.
constexpr std::uint32_t record_magic = 0x54535757;
constexpr std::uint16_t record_version = 1;
constexpr std::size_t record_bytes_max = 4096;
constexpr std::size_t checksum_bytes = 4;
constexpr std::size_t name_bytes_max = 64;

// Returns N for a directory named "store-N", or nullopt for any other name. The numbers start at 1.
std::optional<std::uint64_t> number_of(std::string_view name) {
  const auto number = base::number_between(prefix, name, "");
  return number == 0U ? std::nullopt : number;
}

bool is_store(std::string_view name) { return name == first_name || number_of(name); }

// Returns the names of the store directories that contain files. An empty directory never held a store. A directory
// that a repair has renamed with `damaged_suffix` is listed under its original name.
std::set<std::string> folders_with_files(const std::string& data_dir) {
  std::set<std::string> found;
  std::error_code ignored;
  for (const auto& item : std::filesystem::directory_iterator(data_dir, ignored)) {
    std::string name = item.path().filename().string();
    if (name.ends_with(damaged_suffix)) name.resize(name.size() - std::strlen(damaged_suffix));
    if (is_store(name) && !std::filesystem::is_empty(item.path(), ignored)) found.insert(name);
  }
  return found;
}

std::string encode_record(const std::string& name, core::TermRun end) {
  std::string bytes;
  base::ByteWriter writer(bytes);
  writer.u32(record_magic);
  writer.u16(record_version);
  writer.blob(name);
  writer.u64(end.first.value);
  writer.u64(end.term.value);
  writer.u32(base::crc32c(bytes));
  return bytes;
}

}  // namespace

StoreSlots::StoreSlots(std::string data_dir) : data_dir_(std::move(data_dir)), name_(first_name) {
  read_record();
  if (damage_.empty()) remove_unused();
}

bool StoreSlots::holds_store(const std::string& data_dir) { return !folders_with_files(data_dir).empty(); }

std::vector<SmallFile> StoreSlots::files() const {
  if (!installed_) return {};
  return {{record_name, encode_record(name_, *installed_)}};
}

std::string StoreSlots::active() const { return data_dir_ + "/" + name_; }

void StoreSlots::read_record() {
  const std::string path = data_dir_ + "/" + record_name;
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    if (::access(path.c_str(), F_OK) == 0) {
      throw FatalError(ExitCode::disk, "cannot read " + path + ": " + std::strerror(errno));
    }
    // The file `store.current` is first written when the store is replaced. Until then its absence is normal, and the
    // store is in its initial directory.
    const auto folders = folders_with_files(data_dir_);
    if (!folders.empty() && !folders.contains(first_name)) do_without_record(path + " is missing");
    return;
  }
  std::string bytes(record_bytes_max, '\0');
  in.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in.gcount()));
  // Verify the checksum first, so that a flipped bit in the version field counts as damage and not as a newer version.
  const std::string_view covered =
      std::string_view(bytes).substr(0, bytes.size() - std::min(bytes.size(), checksum_bytes));
  base::ByteReader checksum(std::string_view(bytes).substr(covered.size()));
  const bool is_intact = checksum.u32() == base::crc32c(covered) && checksum.ok();
  base::ByteReader reader(covered);
  const std::uint32_t magic = reader.u32();
  const std::uint16_t version = reader.u16();
  if (is_intact && reader.ok() && magic == record_magic && version > record_version) {
    throw FatalError(ExitCode::newer_format, path + " was written by a newer version; start that version again");
  }
  const std::string name(reader.blob(name_bytes_max));
  const core::Index index(reader.u64());
  const core::Term term(reader.u64());
  const bool is_whole = is_intact && reader.ok() && reader.at_end() && magic == record_magic && number_of(name);
  if (!is_whole) {
    do_without_record(path + " is damaged");
    return;
  }
  name_ = name;
  installed_ = core::TermRun{index, term};
  next_ = *number_of(name) + 1;
}

// Finds the store's directory when `store.current`, the file that names it, is lost or damaged.
//
// The position of the last installed snapshot is lost with that file. This matters only after a crash during a
// snapshot's installation, which leaves the store ahead of the Raft log. Without the position, the server concludes
// that the log has lost entries, and may refuse to start.
void StoreSlots::do_without_record(const std::string& problem) {
  const auto folders = folders_with_files(data_dir_);
  if (folders.size() != 1) {
    damage_ = problem + ", so that it is not known which folder of " + data_dir_ + " holds the store";
    for (const std::string& folder : folders) next_ = std::max(next_, number_of(folder).value_or(0) + 1);
    return;
  }
  name_ = *folders.begin();
  next_ = number_of(name_).value_or(0) + 1;
  repaired_ = problem + "; the store is in " + active() + ", the only folder that holds one";
}

void StoreSlots::remove_unused() const {
  // Errors are ignored, because the data directory may not exist yet and leftover files do no harm.
  std::error_code ignored;
  for (const auto& item : std::filesystem::directory_iterator(data_dir_, ignored)) {
    const std::string name = item.path().filename().string();
    // The ".damaged" and ".repair" directories of a repair are next to their store, and are removed together with it.
    const std::string store = name.substr(0, name.find('.'));
    const bool is_of_a_store = store == name || name == store + damaged_suffix || name == store + ".repair";
    if (store != name_ && is_of_a_store && is_store(store)) remove(item.path().string());
  }
}

std::string StoreSlots::fresh() { return data_dir_ + "/" + prefix + std::to_string(next_++); }

void StoreSlots::activate(const std::string& folder, core::TermRun end) {
  const std::string name = std::filesystem::path(folder).filename().string();
  // The new store's directory entry must be durable before the file `store.current` refers to it.
  sync_directory(data_dir_);
  write_whole(data_dir_, record_name, encode_record(name, end));
  name_ = name;
  installed_ = end;
  damage_.clear();
}

void StoreSlots::remove(const std::string& folder) {
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  std::filesystem::remove_all(folder + damaged_suffix, ignored);
}

}  // namespace whitewater::runtime
