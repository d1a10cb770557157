// Increments: what a store has done since a cursor. A member makes one for each question of `whitewater backup`, which
// appends it to a file with the time of its arrival. Pure; little-endian.
//
// Cursor: u64 cluster id, u64 main and u32 sub of the last record taken, u64 index of the log.
// Question: u8 format (1), cursor (all zero: begin now), u64 milliseconds since the backup was verified (all ones: never).
// Increment: u8 format (1), cursor from, cursor to, u64 compacted revision, u8 whether more follows, u32 number of
//   records; each record as u64 main, u32 sub, blob (kv/record.hpp); then to the end each change of a lease, user, role or quota
//   as u64 index, u64 revision, u8 removal, blob.
// In a file: u32 CRC-32C of the rest, u64 milliseconds since 1970, blob increment. An increment that ends where it
//   begins notes that nothing had changed by that time.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "backup/input.hpp"
#include "kv/backend.hpp"
#include "kv/table_journal.hpp"

namespace whitewater::kv {
class Store;
}

namespace whitewater::backup {

inline constexpr std::uint8_t increment_format = 1;

using Time = std::chrono::sys_time<std::chrono::milliseconds>;

// How far a backup has got. Keys are counted by their records. Leases, users and roles change without a revision, so
// they are counted by the log.
struct Cursor {
  base::ClusterId cluster;
  kv::RecordId position;  // with kv::record_sub_meta: at the end of that revision
  base::Index index;
  bool operator==(const Cursor&) const = default;

  [[nodiscard]] static Cursor after(base::ClusterId cluster, kv::Revision revision, base::Index index) {
    return {cluster, {revision, kv::record_sub_meta}, index};
  }
  // The newest one with all its records.
  [[nodiscard]] kv::Revision revision() const { return position.main - (position.sub == kv::record_sub_meta ? 0 : 1); }
  // Whoever has got this far has everything that `other` has.
  [[nodiscard]] bool covers(const Cursor& other) const {
    return cluster == other.cluster && position >= other.position && index >= other.index;
  }
};

struct Question {
  Cursor cursor;
  std::optional<std::chrono::milliseconds> verified_age;
};
[[nodiscard]] std::string encode(const Question& question);
// Errors: malformed, unsupported_version.
[[nodiscard]] base::Result<Question> decode_question(std::string_view bytes);

// Points into the bytes that it was decoded from.
struct Increment {
  Cursor from;
  Cursor to;
  kv::Revision compacted = -1;
  bool has_more = false;
  std::vector<kv::RecordWrite> records;
  std::vector<kv::TableChange> table_changes;
};
// Errors: malformed, unsupported_version.
[[nodiscard]] base::Result<Increment> decode_increment(std::string_view bytes);

// Why a store cannot tell what happened after a cursor.
struct Gap {
  std::string reason;
};
// The encoded increment after `cursor`, with about `bytes_max` of records. Bounded work on the store's thread.
[[nodiscard]] std::variant<std::string, Gap> make_increment(const kv::Store& store, base::ClusterId cluster,
                                                            Cursor cursor, std::size_t bytes_max);

// The encoded increment from `at` to `at`.
[[nodiscard]] std::string empty_increment(const Cursor& at);

[[nodiscard]] std::string frame_increment(Time time, std::string_view encoded);
// Visits the increments of a file until `visit` returns false or one is damaged. Returns the bytes before that one.
std::uint64_t for_each_increment(const Input& file, const std::function<bool(Time, const Increment&)>& visit);

}  // namespace whitewater::backup
