// The identity record of a data directory stores which member the disk belongs to. The file holds two copies, each in
// its own block and with a generation number. One copy is written and synced before the other, so a crash leaves at
// least one intact.
//
// The functions here only encode, decode and choose between the copies; data_dir.hpp does the file I/O. The Raft
// configuration, term and vote are stored in the log, not in this record.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/types.hpp"

namespace whitewater::log {

inline constexpr std::uint16_t meta_version = 1;
inline constexpr std::size_t meta_copy_bytes = 4096;
inline constexpr std::size_t meta_file_bytes = 2 * meta_copy_bytes;

enum class MetaState : std::uint8_t {
  fresh = 1,  // The member does not belong to a cluster yet.
  // The member has agreed to bootstrap a cluster with the initial members that `prepared_set_hash` identifies.
  prepared,
  member,   // The member belongs to the cluster in MetaRecord::cluster.
  removed,  // The member was removed from its cluster and never starts again.
};

struct MetaRecord {
  // A counter that increases with every update of the identity file. It shows which of the file's two copies is newer.
  std::uint64_t generation = 0;
  base::ClusterId cluster;  // The cluster's id, or zero if the member has no cluster yet.
  base::NodeId node;
  base::Incarnation incarnation;  // The start counter of the running process, or of the last one that ran.
  MetaState state = MetaState::fresh;
  std::uint64_t prepared_set_hash = 0;
  std::string pod_name;  // The member's name, at most core::member_name_bytes_max bytes long.
  bool operator==(const MetaRecord&) const = default;
};

// Encodes one copy of the identity record, padded with zeros to meta_copy_bytes.
[[nodiscard]] std::string encode(const MetaRecord& record);
// Decodes one copy of the identity record. Fails with not_found if the copy is all zeros, and otherwise with malformed,
// checksum_mismatch, limit_exceeded or unsupported_version.
[[nodiscard]] base::Result<MetaRecord> decode_meta(std::string_view copy);

struct MetaChoice {
  // The newest intact copy in the identity file, or nullopt if the file has never been written.
  std::optional<MetaRecord> record;
  bool needs_rewrite = false;  // Whether one of the identity file's two redundant copies is damaged or out of date.
};
// Returns the newer of the intact copies in the identity file. Fails with unsupported_version if either copy has a
// newer format than this binary supports, with checksum_mismatch if both are damaged, and with malformed if two intact
// copies of the same generation differ.
[[nodiscard]] base::Result<MetaChoice> choose_meta(std::string_view file);

}  // namespace whitewater::log
