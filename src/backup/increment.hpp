// An increment holds the changes that a store has made since a cursor. A member produces one for each request
// (Question) from `whitewater backup`, which appends it to a file together with its arrival time. This code does no
// I/O. All numbers are little-endian.
//
// A cursor is: u64 cluster id, u64 main and u32 sub revision of the last record received, u64 Raft log index.
//
// A Question is: u8 format (1), cursor, u64 milliseconds since the backup was last verified. An all-zero cursor means
// "start now", and an age of all ones means "never verified".
//
// An increment is: u8 format (1), cursor from, cursor to, u64 compacted revision, u8 whether more follows, u32 number
// of records. Each record follows as u64 main, u32 sub, blob (kv/record.hpp). The rest holds the changes of leases,
// users, roles and quotas, each as u64 index, u64 revision, u8 removal, blob.
//
// A frame in a file is: u32 CRC-32C of the rest, u64 milliseconds since 1970, blob increment. An increment whose two
// cursors are equal records that nothing had changed by that time.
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

// The position that a backup has reached in a cluster's history. Key changes are tracked by their record ids. Leases,
// users and roles change without a new revision, so their changes are tracked by the Raft log index.
struct Cursor {
  base::ClusterId cluster;
  // The id (main and sub revision) of the last key record that the backup has received. The sub revision
  // kv::record_sub_meta means that it has received all records of that main revision.
  kv::RecordId position;
  base::Index index;
  bool operator==(const Cursor&) const = default;

  [[nodiscard]] static Cursor after(base::ClusterId cluster, kv::Revision revision, base::Index index) {
    return {cluster, {revision, kv::record_sub_meta}, index};
  }
  // Returns the newest revision whose records have all been received.
  [[nodiscard]] kv::Revision revision() const { return position.main - (position.sub == kv::record_sub_meta ? 0 : 1); }
  // Returns whether a backup at this cursor contains everything that a backup at `other` contains.
  [[nodiscard]] bool covers(const Cursor& other) const {
    return cluster == other.cluster && position >= other.position && index >= other.index;
  }
};

struct Question {
  Cursor cursor;
  std::optional<std::chrono::milliseconds> verified_age;
};
[[nodiscard]] std::string encode(const Question& question);
// Decodes the request in which `whitewater backup` asks a member for the next batch of changes. Fails with `malformed`
// or `unsupported_version`.
[[nodiscard]] base::Result<Question> decode_question(std::string_view bytes);

// A decoded batch of changes that a member has sent to a continuous backup. Its records point into the bytes that it
// was decoded from.
struct Increment {
  Cursor from;
  Cursor to;
  kv::Revision compacted = -1;
  bool has_more = false;
  std::vector<kv::RecordWrite> records;
  std::vector<kv::TableChange> table_changes;
};
// Decodes one batch of changes of a continuous backup. Fails with `malformed` or `unsupported_version`.
[[nodiscard]] base::Result<Increment> decode_increment(std::string_view bytes);

// The reason why a store cannot provide the changes after a cursor.
struct Gap {
  std::string reason;
};
// Returns the store's changes after `cursor` as one encoded batch, with up to about `bytes_max` of records, or a Gap if
// the store cannot provide them. It runs on the store's thread and does a bounded amount of work.
[[nodiscard]] std::variant<std::string, Gap> make_increment(const kv::Store& store, base::ClusterId cluster,
                                                            Cursor cursor, std::size_t bytes_max);

// Returns an encoded batch that contains no changes, and begins and ends at the position `at`. A backup stores it to
// record that the cluster was idle.
[[nodiscard]] std::string empty_increment(const Cursor& at);

[[nodiscard]] std::string frame_increment(Time time, std::string_view encoded);
// Calls `visit` for each batch of changes in a backup file, until `visit` returns false or a batch is damaged. Returns
// the offset of the batch at which it stopped, or the file's size if it visited them all.
std::uint64_t for_each_increment(const Input& file, const std::function<bool(Time, const Increment&)>& visit);

}  // namespace whitewater::backup
