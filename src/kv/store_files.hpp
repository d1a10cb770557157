// StoreFolder: what the folder of a store in RocksDB holds, by names and sizes, and what may be tried when that does
// not fit together, as after a power failure on a disk that loses what it has promised to keep. Pure:
// rocksdb/folder.cpp reads the folder and rocksdb/repair.cpp tries the remedies.
//
// RocksDB keeps the list of its tables in one place, the manifest, and the manifest's name in one place, CURRENT. A
// folder without that list still holds tables of compactions that were cut off or not yet cleaned up after, and with
// them deleted keys would come back. So the store notes the list a second time, in the file INVENTORY, which RocksDB
// and older versions ignore. Every state that RocksDB has had is a whole prefix of history, also one that is a little
// old: the Raft log holds what follows, and the server refuses a log that does not.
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

// u32 magic, u16 version, u64 manifest, u64 its bytes, u32 their CRC-32C, u32 count, that many tables, u32 CRC-32C of all
// before it; little-endian. A table is its u64 number and, from version 2 on, its id as a blob.
struct StoreInventory {
  std::uint64_t manifest = 0;        // its number
  std::uint64_t manifest_bytes = 0;  // it only grows
  // Needed because RocksDB takes zeroes in the manifest for its end, and would then use an older list as the newest.
  std::uint32_t manifest_checksum = 0;
  std::set<std::uint64_t> tables;  // their numbers
  // By number (rocksdb/table_origin.hpp). Version 1 has none, and a table that could not be read has none.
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

// Empty when it is damaged or newer: the store does not depend on it.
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
  std::optional<std::string> current;                // what CURRENT holds
  std::string identity;                              // what IDENTITY holds
  std::map<std::uint64_t, std::uint64_t> manifests;  // bytes by number
  std::set<std::uint64_t> tables;
  std::optional<StoreInventory> inventory;
  bool has_manifest_of_inventory = false;  // and it still starts with all that it held then

  // No table was ever finished, so that the log has every entry from the first on.
  [[nodiscard]] bool never_held_data() const { return inventory ? inventory->tables.empty() : tables.empty(); }
  // Whether the manifest is there with everything that it is known to have held.
  [[nodiscard]] bool has_whole(std::uint64_t manifest) const {
    const auto found = manifests.find(manifest);
    if (found == manifests.end() || found->second == 0) return false;
    if (!inventory || manifest > inventory->manifest) return true;
    return manifest == inventory->manifest && has_manifest_of_inventory;
  }
};

// What is wrong as far as names and sizes tell, with the name of the file; empty: nothing, or the folder is new.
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
    name_manifest,     // write CURRENT anew
    rebuild_manifest,  // make a list of tables from the inventory and the tables themselves
    begin_anew,        // there was nothing to lose
  };
  Kind kind;
  std::uint64_t manifest = 0;  // the one to name
  bool operator==(const StoreRemedy&) const = default;
};

// What may be tried, the latest state first. Whether one leads to a whole store, only the tables can tell.
[[nodiscard]] inline std::vector<StoreRemedy> remedies_for(const StoreFolder& folder) {
  std::vector<StoreRemedy> remedies;
  for (auto manifest = folder.manifests.rbegin(); manifest != folder.manifests.rend(); ++manifest) {
    const bool is_of_use = !folder.tables.empty() && folder.has_whole(manifest->first);
    if (is_of_use) remedies.push_back({StoreRemedy::Kind::name_manifest, manifest->first});
  }
  if (folder.inventory && !folder.inventory->tables.empty() &&
      std::ranges::includes(folder.tables, folder.inventory->tables)) {
    // A whole manifest knows the ids of its tables. An inventory that does not know them cannot overrule it.
    const bool knows_ids = folder.inventory->ids.size() == folder.inventory->tables.size();
    if (knows_ids || !folder.has_manifest_of_inventory) remedies.push_back({StoreRemedy::Kind::rebuild_manifest});
  }
  // If the manifest is whole and the store still does not open, there were tables: it is not begun anew.
  if (folder.never_held_data() && !problem_of(folder).empty()) remedies.push_back({StoreRemedy::Kind::begin_anew});
  return remedies;
}

}  // namespace whitewater::kv
