// StoreFolder describes the files in the directory of a RocksDB store, by name and size. This file also decides which
// repairs to try when those files are inconsistent, for example after a power failure on a disk that loses synced
// writes. It does no I/O: rocksdb/folder.cpp reads the directory, and rocksdb/repair.cpp tries the repairs.
//
// RocksDB lists its live SST files only in the manifest. A directory listing cannot replace a lost manifest. It may
// include leftovers of compactions, which would bring deleted keys back. So the store keeps a second list of its SST
// files in the file INVENTORY, which RocksDB and older versions ignore.
//
// A slightly outdated list is still usable. It yields an earlier state of the store, and the Raft log supplies the
// later entries. The server refuses to start if the log lacks any of them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/number.hpp"

namespace whitewater::kv {

// The contents of the file INVENTORY. Its little-endian layout is: u32 magic, u16 version, u64 manifest number, u64
// manifest size, u32 CRC-32C of the manifest, u32 table count, the tables, and u32 CRC-32C of all preceding bytes. Each
// table (SST file) is its u64 number and, from version 2 on, its id as a blob.
struct StoreInventory {
  std::uint64_t manifest = 0;  // The manifest's file number.
  // The size of RocksDB's manifest when this list of files was recorded. A manifest only grows.
  std::uint64_t manifest_bytes = 0;
  // The CRC-32C of the manifest's first `manifest_bytes`. It is needed because RocksDB treats zeroes in the manifest as
  // its end, and would then use an outdated list of files.
  std::uint32_t manifest_checksum = 0;
  std::set<std::uint64_t> tables;  // The file numbers of the SST files.
  // The unique ids of the SST files, keyed by file number (rocksdb/table_origin.hpp). A version 1 inventory has no ids,
  // and a file that could not be read has no id.
  std::map<std::uint64_t, std::string> ids{};
  bool operator==(const StoreInventory&) const = default;
};
inline constexpr std::uint32_t inventory_magic = 0x49535757;
inline constexpr std::uint16_t inventory_version = 2;
inline constexpr std::size_t table_id_bytes_max = 64;

[[nodiscard]] inline std::string encode_inventory(const StoreInventory& inventory) {
  std::string out;
  base::ByteWriter writer(out);
  writer.u32(inventory_magic);
  writer.u16(inventory_version);
  writer.u64(inventory.manifest);
  writer.u64(inventory.manifest_bytes);
  writer.u32(inventory.manifest_checksum);
  writer.u32(static_cast<std::uint32_t>(inventory.tables.size()));
  for (const std::uint64_t table : inventory.tables) {
    writer.u64(table);
    writer.blob(inventory.ids.contains(table) ? std::string_view(inventory.ids.at(table)) : std::string_view());
  }
  writer.u32(base::crc32c(out));
  return out;
}

// Decodes the file INVENTORY, which is a second copy of the store's list of SST files. Returns nullopt if the file is
// damaged or has a newer format. That is not an error, because the store can open without it.
[[nodiscard]] inline std::optional<StoreInventory> decode_inventory(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const std::uint32_t magic = reader.u32();
  const std::uint16_t version = reader.u16();
  if (!reader.ok() || magic != inventory_magic || version == 0 || version > inventory_version) return std::nullopt;
  StoreInventory inventory;
  inventory.manifest = reader.u64();
  inventory.manifest_bytes = reader.u64();
  inventory.manifest_checksum = reader.u32();
  const std::uint32_t count = reader.u32();
  for (std::uint32_t i = 0; i < count && reader.ok(); ++i) {
    const std::uint64_t table = reader.u64();
    inventory.tables.insert(table);
    const std::string_view id = version > 1 ? reader.blob(table_id_bytes_max) : std::string_view();
    if (!id.empty()) inventory.ids.emplace(table, id);
  }
  const std::size_t covered_bytes = bytes.size() - reader.remaining_bytes();
  const std::uint32_t checksum = reader.u32();
  if (!reader.at_end() || checksum != base::crc32c(bytes.substr(0, covered_bytes))) return std::nullopt;
  return inventory;
}

inline constexpr std::string_view manifest_prefix = "MANIFEST-";
inline constexpr std::string_view table_suffix = ".sst";

[[nodiscard]] inline std::string padded(std::uint64_t number) {
  std::string digits = std::to_string(number);
  return std::string(digits.size() < 6 ? 6 - digits.size() : 0, '0') + digits;
}
[[nodiscard]] inline std::string manifest_name(std::uint64_t number) {
  return std::string(manifest_prefix) + padded(number);
}
[[nodiscard]] inline std::string table_name(std::uint64_t number) { return padded(number) + std::string(table_suffix); }

struct StoreFolder {
  std::optional<std::string> current;                // The contents of the file CURRENT, if it exists.
  std::string identity;                              // The contents of the file IDENTITY.
  std::map<std::uint64_t, std::uint64_t> manifests;  // The size of each manifest, keyed by its number.
  std::set<std::uint64_t> tables;
  std::optional<StoreInventory> inventory;
  // The file INVENTORY records the number, size and checksum of RocksDB's manifest. This is true if that manifest
  // exists and matches the checksum, ignoring any bytes appended since.
  bool has_manifest_of_inventory = false;

  // Returns whether no SST file was ever completed. The Raft log then still has every entry from the first one on.
  [[nodiscard]] bool never_held_data() const { return inventory ? inventory->tables.empty() : tables.empty(); }
  // Returns whether the RocksDB manifest with this number exists, is not empty, and agrees with the INVENTORY file.
  // INVENTORY records the number and checksum of one manifest. An older manifest is outdated, and a newer one is
  // assumed to be intact.
  [[nodiscard]] bool has_whole(std::uint64_t manifest) const {
    const auto found = manifests.find(manifest);
    if (found == manifests.end() || found->second == 0) return false;
    if (!inventory || manifest > inventory->manifest) return true;
    return manifest == inventory->manifest && has_manifest_of_inventory;
  }
};

// Describes what is wrong with the store's files, judging by their names and sizes, and names the file at fault.
// Returns an empty string if nothing is wrong or the directory is new.
[[nodiscard]] inline std::string problem_of(const StoreFolder& folder) {
  if (!folder.current) {
    const bool is_new = folder.tables.empty() && folder.never_held_data();
    return is_new ? "" : "the file CURRENT, which names the store's list of tables, is missing";
  }
  if (folder.current->empty()) return "the file CURRENT, which names the store's list of tables, is empty";
  const std::string_view line = *folder.current;
  const auto manifest = base::number_between(manifest_prefix, line, "\n");
  if (!manifest) return "the file CURRENT, which names the store's list of tables, is damaged";
  const std::string name = manifest_name(*manifest);
  if (!folder.manifests.contains(*manifest)) return "the file " + name + ", the store's list of tables, is missing";
  if (folder.manifests.at(*manifest) == 0) return "the file " + name + ", the store's list of tables, is empty";
  if (folder.has_whole(*manifest)) return "";
  if (*manifest < folder.inventory->manifest) return "the file CURRENT names " + name + ", an old list of its tables";
  return "the file " + name + ", the store's list of tables, is damaged";
}

struct StoreRemedy {
  enum class Kind : std::uint8_t {
    name_manifest,     // Rewrite CURRENT so that it names an intact manifest.
    rebuild_manifest,  // Build a new manifest from INVENTORY and the SST files.
    begin_anew,        // Start with an empty store, because the old one never held data.
  };
  Kind kind;
  std::uint64_t manifest = 0;  // For `name_manifest`, the number of the manifest that CURRENT should name.
  bool operator==(const StoreRemedy&) const = default;
};

// Returns the repairs to try, starting with the one that restores the most recent state. Whether a repair yields an
// intact store is known only after reading the SST files.
[[nodiscard]] inline std::vector<StoreRemedy> remedies_for(const StoreFolder& folder) {
  std::vector<StoreRemedy> remedies;
  for (auto manifest = folder.manifests.rbegin(); manifest != folder.manifests.rend(); ++manifest) {
    const bool is_of_use = !folder.tables.empty() && folder.has_whole(manifest->first);
    if (is_of_use) remedies.push_back({StoreRemedy::Kind::name_manifest, manifest->first});
  }
  if (folder.inventory && !folder.inventory->tables.empty() &&
      std::ranges::includes(folder.tables, folder.inventory->tables)) {
    // If the INVENTORY file lacks the unique ids of some SST files, rebuild the manifest from it only if the manifest
    // is damaged. An intact manifest has all ids, and so detects a wrong file more reliably.
    const bool knows_ids = folder.inventory->ids.size() == folder.inventory->tables.size();
    if (knows_ids || !folder.has_manifest_of_inventory) remedies.push_back({StoreRemedy::Kind::rebuild_manifest});
  }
  // Offer to start empty only if the store appears to have no data and its CURRENT file or manifest is damaged. If both
  // files are intact, RocksDB must have failed because SST files are missing. Starting empty would hide that data loss.
  if (folder.never_held_data() && !problem_of(folder).empty()) remedies.push_back({StoreRemedy::Kind::begin_anew});
  return remedies;
}

}  // namespace whitewater::kv
