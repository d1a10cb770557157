// RecordOverlay holds the records that have been applied but are not yet in the backend. Its reads combine these
// records with the backend's. A record is added when its transaction executes, and moves to the backend once its log
// entry is durable on this member. Otherwise a crash could leave the store ahead of the Raft log. The Store owns the
// overlay.
#pragma once

#include <cstdint>
#include <deque>
#include <forward_list>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/backend.hpp"
#include "kv/index_entry.hpp"

namespace whitewater::kv {

class RecordOverlay {
 public:
  explicit RecordOverlay(Backend& backend) : backend_(backend), persisted_(backend.records()) {}

  // Adds a record. `id` must be newer than every record so far.
  void add(RecordId id, std::string bytes);
  // Adds a tombstone for `key`. `id` must be newer than every record so far. Only a pointer to `key` is stored until
  // the tombstone is written to the backend. The pointer stays valid, because only a compaction frees an index entry,
  // and it waits for that write.
  void add_tombstone(RecordId id, const IndexEntry& key);
  // Schedules the record `id` to be erased when the current log entry is written to the backend. `id` must not be a
  // key's record, but for example a lease's or a user's. The record may be in the backend or still in memory.
  void erase(RecordId id);
  // Makes the current log entry go to the backend in a single write, even if it is large. Writing an entry in parts
  // works only if it creates exactly one complete revision. For any other entry, call this function after adding the
  // last record. The entry must be small enough for one write.
  void forbid_bulk_write() { applying_.changes_keys = false; }
  // Returns the sum of the digests of the records that were added and erased since the last end_entry().
  [[nodiscard]] std::uint64_t entry_digest() const { return applying_.digest; }
  // Marks the log entry `meta.applied` as fully applied. Everything that was added or erased since the previous call
  // belongs to that entry.
  void end_entry(StoreMeta meta);

  // Calls `visit` for each id, in any order, with its position in `ids` and the record's bytes. Each record must exist
  // in the overlay or in the backend. If `visit` throws StoreDamage for a record from the backend, the damage is also
  // reported to the backend. for_each_after() does the same.
  void read(std::span<const RecordId> ids, Caching caching,
            const std::function<void(std::size_t, std::string_view)>& visit) const;
  [[nodiscard]] const std::shared_ptr<const RecordSource>& persisted() const { return persisted_; }
  // Returns true if the record is still only in memory, so that it cannot be read from the backend yet.
  [[nodiscard]] bool holds(RecordId id) const { return !runs_.empty() && runs_.front().id <= id; }
  [[nodiscard]] KeyValue read_key_value(RecordId id, Caching caching = Caching::fill) const;
  // Turns on write-through caching for the next `records_cached_ahead` records that are written to the backend.
  void cache_next_records() const { records_to_cache_ = records_cached_ahead; }
  // Visits the records after `after` from both the backend and the overlay in ascending order, until `visit` returns
  // false.
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const;

  // Writes the oldest log entries that are still only in memory to the backend, up to the index `durable`. One call
  // writes as many complete entries as `limits` allows, or one part of a larger entry. Returns true if more can be
  // written immediately, and false if nothing is left or the backend is not ready.
  //
  // In `may_refuse` mode, the write runs on the backend's write thread if there is one. The entries then stay in memory
  // until the next call.
  bool persist_some(Index durable, WriteMode mode, GroupLimits limits);
  // Waits for the background write that persist_some() may have started, so that the backend is free for other uses.
  // Returns true if there was such a write and it succeeded.
  bool finish_write();
  // Returns true while a large entry is being written in parts. The backend accepts no other write during that time.
  [[nodiscard]] bool is_in_bulk_write() const { return bulk_ != nullptr; }
  // Returns true if at least `entries` applied log entries, or at least `bytes` bytes of them, still have to be written
  // to the backend. Entries that a background write is already writing are not counted.
  [[nodiscard]] bool has_waiting(std::size_t entries, std::size_t bytes) const {
    return entries_.size() - group_.entry_count >= entries || bytes_ - group_.memory_bytes >= bytes;
  }
  // Returns the memory used by the applied log entries that are not in the backend yet. A large entry that is currently
  // being written in parts is not counted.
  [[nodiscard]] std::size_t bytes() const { return bytes_ - (bulk_ ? entries_.front().memory_bytes : 0); }

 private:
  static constexpr std::size_t records_cached_ahead = 4096;

  // Holds either a single encoded record, or a series of tombstones with consecutive ids.
  struct Run {
    RecordId id;  // The id of the record in `bytes`, or of the first tombstone in `deleted`.
    std::string bytes;
    std::vector<const IndexEntry*> deleted;

    [[nodiscard]] std::uint32_t count() const {
      return deleted.empty() ? 1 : static_cast<std::uint32_t>(deleted.size());
    }
    // Returns the record with the sub revision `id.sub + position`. If it is a tombstone, it is encoded into `buffer`,
    // and the result points into that buffer.
    [[nodiscard]] RecordWrite record(std::uint32_t position, std::string& buffer) const;
  };
  struct PendingEntry {
    StoreMeta meta;
    std::size_t run_count = 0;
    std::size_t record_count = 0;
    std::size_t record_bytes = 0;  // The size of the entry's records in the form that the backend receives.
    std::size_t memory_bytes = 0;
    std::uint64_t digest = 0;
    bool changes_keys = false;
    std::vector<RecordId> erased;

    [[nodiscard]] bool needs_bulk_write(GroupLimits limits) const {
      return changes_keys && (record_count > limits.records || record_bytes > limits.bytes);
    }
  };
  // The oldest log entries in `entries_`, combined into one write for the backend. `writes` does not own the records'
  // bytes, but points into `runs_` and `tombstones`.
  struct Group {
    std::vector<RecordWrite> writes;
    std::vector<RecordId> erases;
    std::forward_list<std::string> tombstones;
    std::size_t entry_count = 0;
    std::size_t memory_bytes = 0;
  };
  using Visit = std::function<bool(RecordId, std::string_view)>;

  void read_persisted(std::span<const RecordId> ids, Caching caching, const RecordSource::Visit& visit) const;
  void begin_run(RecordId id, std::string bytes);
  void note_record(RecordId id, std::size_t record_bytes, std::size_t memory_bytes);
  // Returns the last element of `runs_` whose first record id is at most `id`, or the first element if there is none.
  [[nodiscard]] std::deque<Run>::const_iterator run_at(RecordId id) const;
  void visit_after(RecordId after, const Visit& visit) const;
  [[nodiscard]] StoreMeta meta_of(const PendingEntry& entry) const;
  void gather_group(Index durable, GroupLimits limits);
  [[nodiscard]] bool write_group(WriteMode mode);
  bool end_group(bool is_written);
  [[nodiscard]] bool write_bulk(GroupLimits limits);
  void cache(std::span<const RecordWrite> writes);
  void drop_first_entry();

  Backend& backend_;
  std::shared_ptr<const RecordSource> persisted_;
  std::deque<Run> runs_;  // The applied records that are not in the backend yet, in ascending order of id.
  // The fully applied log entries that are not in the backend yet, oldest first. Their records are at the front of
  // `runs_`.
  std::deque<PendingEntry> entries_;
  // The log entry that is being applied. Its records are in the last `applying_.run_count` elements of `runs_`.
  PendingEntry applying_;
  std::size_t bytes_ = 0;
  mutable std::size_t records_to_cache_ = 0;
  Group group_;  // The log entries that are currently being written to the backend as one batch, if any.
  // The background write of group_. It is declared after the data that it reads, so that it is destroyed first.
  std::unique_ptr<BackgroundWrite> write_;
  std::unique_ptr<BulkWrite> bulk_;  // The bulk write of entries_.front(), if one is in progress.
  RecordId bulk_upto_;               // The last record that was added to bulk_.
};

}  // namespace whitewater::kv
