// IndexEntry: one key of the index with its history since the last compaction, in one allocation with the key's bytes
// behind it. Owned by the CountedTree that holds it. An entry is alive (newest record is a put) or dead (newest is a
// tombstone that a historic read or a watcher may still need). Not a container: KeyIndex keeps its rules.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

// The size of a value in eleven bits, for the marks of older records and for the quota: the seven leading binary digits,
// and how many follow them. The others are cut off, at most a sixty-fourth of the size.
class ValueSize {
 public:
  static constexpr std::uint32_t bits = 11;

  static constexpr std::uint32_t encode(std::size_t bytes) {
    const auto digits = static_cast<std::uint32_t>(std::bit_width(bytes));
    const std::uint32_t cut = digits > leading ? digits - leading : 0;
    return cut * half + static_cast<std::uint32_t>(bytes >> cut);
  }
  static constexpr std::size_t decode(std::uint32_t code) {
    const std::uint32_t cut = code < 2 * half ? 0 : code / half - 1;
    return static_cast<std::size_t>(code - cut * half) << cut;
  }

 private:
  static constexpr std::uint32_t leading = 7;
  static constexpr std::uint32_t half = 1U << (leading - 1);
};

struct RecordMark {
  Revision main = 0;
  std::uint32_t sub = 0;
  bool tombstone = false;
  std::uint16_t value_size = 0;  // a ValueSize

  [[nodiscard]] RecordId id() const { return {main, sub}; }
};

// A moment in the history of the store: the end of a revision, or between two changes of one transaction.
struct ReadPoint {
  ReadPoint(Revision revision) : next{revision + 1, 0} {}
  explicit ReadPoint(RecordId first_unseen) : next(first_unseen) {}

  [[nodiscard]] bool ends_revision() const { return next.sub == 0; }
  // The newest revision of which it sees a change.
  [[nodiscard]] Revision revision() const { return ends_revision() ? next.main - 1 : next.main; }

  RecordId next;  // the first record that it does not see
};

// What a put makes of its key. A tombstone has zeroes.
struct PutOutcome {
  Revision create_revision = 0;
  std::int64_t version = 0;
};

class IndexEntry {
 public:
  // Without a record until the first push().
  [[nodiscard]] static IndexEntry* make(std::string_view key);
  static void destroy(IndexEntry* entry);
  IndexEntry(const IndexEntry&) = delete;
  IndexEntry& operator=(const IndexEntry&) = delete;

  [[nodiscard]] std::string_view key() const { return {reinterpret_cast<const char*>(this + 1), key_bytes_}; }
  [[nodiscard]] bool is_alive() const { return is_alive_ != 0; }
  [[nodiscard]] RecordId newest() const { return {main_, sub_}; }
  [[nodiscard]] RecordMark newest_mark() const {
    return {main_, sub_, !is_alive(), static_cast<std::uint16_t>(ValueSize::encode(value_bytes()))};
  }
  // Of the newest record.
  [[nodiscard]] PutOutcome outcome() const {
    return is_alive() ? PutOutcome{state_.put.create_revision, static_cast<std::int64_t>(state_.put.version)}
                      : PutOutcome{};
  }
  [[nodiscard]] std::size_t value_bytes() const {
    return is_alive() ? static_cast<std::size_t>(state_.put.value_bytes_high) << low_bits | value_bytes_low_ : 0;
  }
  // Kept by the LeaseTable, which then need not search for the many keys without a lease.
  [[nodiscard]] bool has_lease() const { return has_lease_ != 0; }
  void set_has_lease(bool has_lease) const { has_lease_ = has_lease ? 1 : 0; }

  // One mark for each record, oldest first.
  [[nodiscard]] std::size_t mark_count() const;
  [[nodiscard]] RecordMark mark(std::size_t position) const;
  [[nodiscard]] std::size_t marks_upto(ReadPoint at) const;
  // What one of its records takes in the store, with its name; see ValueSize for how exact that is.
  [[nodiscard]] std::size_t stored_bytes(const RecordMark& mark) const {
    return record_size_bytes(mark.tombstone, key_bytes_, ValueSize::decode(mark.value_size));
  }
  // The record that is the key's state at `at`, if the key is alive there.
  [[nodiscard]] std::optional<RecordMark> alive_at(ReadPoint at) const {
    if (newest() >= at.next) return alive_earlier(at);
    return is_alive() ? std::optional(newest_mark()) : std::nullopt;
  }

  // With the beginning of the key.
  void prefetch() const {
    __builtin_prefetch(this);
    __builtin_prefetch(reinterpret_cast<const char*>(this) + 64);
  }
  void prefetch_history() const { __builtin_prefetch(older_.get()); }
  // Where the next mark goes. Reads what prefetch_history() has asked for.
  void prefetch_history_end() const;

  // Adds the newest record. Deleting a key allocates nothing, so deletes go on when the index has used up its memory.
  void push(RecordId id, PutOutcome outcome, std::size_t value_bytes);
  // `count` is less than mark_count().
  void drop_oldest(std::size_t count);
  // With the key and the marks. Follows from their number alone, so it is the same on every member.
  [[nodiscard]] std::size_t memory_bytes() const;

 private:
  class OlderMarks;
  // The exact size of the newest value has 24 bits. They lie where there is room, so that an entry stays at 40 bytes.
  static constexpr unsigned low_bits = 10;
  static constexpr unsigned high_bits = 14;
  struct Put {
    Revision create_revision;
    std::uint64_t version : 64 - high_bits;  // holds version_max
    std::uint64_t value_bytes_high : high_bits;
  };
  union State {
    Put put;             // while alive
    RecordMark deleted;  // while dead: the record before the tombstone; main 0: none
  };

  explicit IndexEntry(std::size_t key_bytes);
  ~IndexEntry();
  [[nodiscard]] std::optional<RecordMark> alive_earlier(ReadPoint at) const;
  [[nodiscard]] bool has_deleted() const { return !is_alive() && state_.deleted.main != 0; }
  [[nodiscard]] std::size_t older_count() const;
  void push_older(const RecordMark& mark);

  Revision main_ = 0;  // of the newest record, like sub_ and the size of the value
  State state_{.deleted = {}};
  std::uint32_t sub_ : 31 = 0;  // the records of keys are below record_sub_lease
  std::uint32_t is_alive_ : 1 = 0;
  std::uint32_t key_bytes_ : 21;  // holds key_bytes_max
  mutable std::uint32_t has_lease_ : 1 = 0;
  std::uint32_t value_bytes_low_ : low_bits = 0;
  std::unique_ptr<OlderMarks> older_;  // none for the many keys that are written once
};

}  // namespace whitewater::kv
