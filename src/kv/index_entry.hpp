// IndexEntry holds one key of the index with its history since the last compaction. The key's bytes follow the object
// in the same allocation. An entry is "alive" if its newest record is a put. It is "dead" if its newest record is a
// tombstone, which a historic read or a watcher may still need. The CountedTree that holds the entry owns it, and
// KeyIndex maintains its invariants.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

// Encodes the approximate size of a value in eleven bits. The key index stores this code for a key's older revisions to
// save memory, and the storage quota is computed from the same rounded sizes. The code holds the seven leading binary
// digits of the size, and the number of digits that follow them. Dropping those digits rounds the size down by at most
// 1/64.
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
  std::uint16_t value_size = 0;  // The approximate size of the value, encoded by ValueSize.

  [[nodiscard]] RecordId id() const { return {main, sub}; }
};

// A point in the store's history at which a read takes place. It is either the end of a revision, or lies between two
// changes of one transaction.
struct ReadPoint {
  ReadPoint(Revision revision) : next{revision + 1, 0} {}
  explicit ReadPoint(RecordId first_unseen) : next(first_unseen) {}

  [[nodiscard]] bool ends_revision() const { return next.sub == 0; }
  // Returns the newest revision that a read at this point can see. For a read in the middle of a transaction, that is
  // the transaction's own revision, although only its earlier changes are visible.
  [[nodiscard]] Revision revision() const { return ends_revision() ? next.main - 1 : next.main; }

  RecordId next;  // The id of the first change that the read must not see. The read sees all changes with lower ids.
};

// The creation revision and version that a key has after a put. Both are zero for a tombstone.
struct PutOutcome {
  Revision create_revision = 0;
  std::int64_t version = 0;
};

class IndexEntry {
 public:
  // Allocates an entry for `key`. The entry has no record until the first push().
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
  // Returns the creation revision and version of the newest record, or zeroes if the key is deleted.
  [[nodiscard]] PutOutcome outcome() const {
    return is_alive() ? PutOutcome{state_.put.create_revision, static_cast<std::int64_t>(state_.put.version)}
                      : PutOutcome{};
  }
  [[nodiscard]] std::size_t value_bytes() const {
    return is_alive() ? static_cast<std::size_t>(state_.put.value_bytes_high) << low_bits | value_bytes_low_ : 0;
  }
  // Returns whether the key is attached to a lease. LeaseTable maintains this flag, so that it can skip its lookup for
  // the many keys that have no lease.
  [[nodiscard]] bool has_lease() const { return has_lease_ != 0; }
  void set_has_lease(bool has_lease) const { has_lease_ = has_lease ? 1 : 0; }

  // Returns the number of records in the key's history. Each record has one RecordMark, and mark(0) is the oldest.
  [[nodiscard]] std::size_t mark_count() const;
  [[nodiscard]] RecordMark mark(std::size_t position) const;
  [[nodiscard]] std::size_t marks_upto(ReadPoint at) const;
  // Returns the stored size of the record that `mark` describes, including its id. The value's size is rounded as
  // ValueSize describes.
  [[nodiscard]] std::size_t stored_bytes(const RecordMark& mark) const {
    return record_size_bytes(mark.tombstone, key_bytes_, ValueSize::decode(mark.value_size));
  }
  // Returns the record that holds the key's value at `at`, or nullopt if the key does not exist at that point.
  [[nodiscard]] std::optional<RecordMark> alive_at(ReadPoint at) const {
    if (newest() >= at.next) return alive_earlier(at);
    return is_alive() ? std::optional(newest_mark()) : std::nullopt;
  }

  // Prefetches the entry and the first bytes of its key into the CPU cache.
  void prefetch() const {
    __builtin_prefetch(this);
    __builtin_prefetch(reinterpret_cast<const char*>(this) + 64);
  }
  void prefetch_history() const { __builtin_prefetch(older_.get()); }
  // Prefetches the end of the key's list of older revisions, to which the next push() appends. Call prefetch_history()
  // first, because finding the end requires reading the start of the list.
  void prefetch_history_end() const;

  // Appends the newest record to the key's history. Deleting a key allocates nothing, so deletes still work when the
  // index has reached its memory limit.
  void push(RecordId id, PutOutcome outcome, std::size_t value_bytes);
  // Removes the `count` oldest records from the history. `count` must be less than mark_count().
  void drop_oldest(std::size_t count);
  // Returns the memory that the entry uses, including its key and history. It is computed from the key's length and the
  // number of records, not from actual capacities, so it is the same on every member.
  [[nodiscard]] std::size_t memory_bytes() const;

 private:
  class OlderMarks;
  // The exact size of the newest value takes 24 bits. They are split over two bit-fields that had room to spare, so
  // that an entry stays at 40 bytes.
  static constexpr unsigned low_bits = 10;
  static constexpr unsigned high_bits = 14;
  struct Put {
    Revision create_revision;
    std::uint64_t version : 64 - high_bits;  // This width is enough for version_max.
    std::uint64_t value_bytes_high : high_bits;
  };
  union State {
    // The key's creation revision, its version, and the upper 14 bits of its value's size. Valid only while the key
    // exists.
    Put put;
    // The key's last record before its deletion. This field is valid only while the key is deleted. Its revision
    // (`deleted.main`) is 0 if the index holds no such record.
    RecordMark deleted;
  };

  explicit IndexEntry(std::size_t key_bytes);
  ~IndexEntry();
  [[nodiscard]] std::optional<RecordMark> alive_earlier(ReadPoint at) const;
  [[nodiscard]] bool has_deleted() const { return !is_alive() && state_.deleted.main != 0; }
  [[nodiscard]] std::size_t older_count() const;
  void push_older(const RecordMark& mark);

  Revision main_ = 0;  // The revision of the newest record. sub_ and the value size also describe that record.
  State state_{.deleted = {}};
  // The sub revision of the key's newest record. 31 bits are enough, because sub revisions from 2^31 (record_sub_lease)
  // on are reserved for records that are not keys.
  std::uint32_t sub_ : 31 = 0;
  std::uint32_t is_alive_ : 1 = 0;
  std::uint32_t key_bytes_ : 21;  // 21 bits are enough for key_bytes_max.
  mutable std::uint32_t has_lease_ : 1 = 0;
  std::uint32_t value_bytes_low_ : low_bits = 0;
  // The key's older records. The pointer is null for the many keys that are written only once.
  std::unique_ptr<OlderMarks> older_;
};

}  // namespace whitewater::kv
