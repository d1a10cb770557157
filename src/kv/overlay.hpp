// RecordOverlay: records that are applied and not yet in the backend, and reads that see both. Owned by the Store. A
// record enters when its transaction executes, and moves to the backend when the log entry that made it is durable in
// this member's own log: otherwise a crash could leave a state machine that is ahead of its log.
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

  // `id` is newer than every record so far.
  void add(RecordId id, std::string bytes);
  // The same for a deletion, which takes a pointer here. The index keeps the key until a compaction of this revision is
  // in the backend.
  void add_tombstone(RecordId id, const IndexEntry& key);
  // A lease's record, here or in the backend, is not needed any more once the present entry is in the backend.
  void erase(RecordId id);
  // After the last record of an entry that is not one whole revision, which a bulk write needs. Its size is bounded.
  void forbid_bulk_write() { applying_.changes_keys = false; }
  // The sum of the digests of what was added and erased since the last end_entry().
  [[nodiscard]] std::uint64_t entry_digest() const { return applying_.digest; }
  // The entry `meta.applied` is applied; everything added and erased since the last call is its work.
  void end_entry(StoreMeta meta);

  // The bytes of every id, each of which exists here or in the backend; in any order, with its position in `ids`.
  // A StoreDamage that `visit` throws for a record of the backend is noted there, also in for_each_after().
  void read(std::span<const RecordId> ids, Caching caching,
            const std::function<void(std::size_t, std::string_view)>& visit) const;
  [[nodiscard]] const std::shared_ptr<const RecordSource>& persisted() const { return persisted_; }
  // The record is not in the backend yet.
  [[nodiscard]] bool holds(RecordId id) const { return !runs_.empty() && runs_.front().id <= id; }
  [[nodiscard]] KeyValue read_key_value(RecordId id, Caching caching = Caching::fill) const;
  // The next records that move to the backend go into its cache too.
  void cache_next_records() const { records_to_cache_ = records_cached_ahead; }
  // The records after `after`, here and in the backend, in ascending order, until `visit` returns false.
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const;

  // Moves one group of whole entries up to `durable` into the backend, or a part of an entry that is larger than a
  // group. True when it could go on at once; false when nothing is left, or the backend is not ready.
  // A group that may be refused goes to the backend's own thread, if there is one, and stays here until the next call.
  bool persist_some(Index durable, WriteMode mode, GroupLimits limits);
  // Waits for such a group, so that the backend may be used otherwise. True when there was one, and it is written.
  bool finish_write();
  // A large entry is on its way. The backend takes no other write meanwhile.
  [[nodiscard]] bool is_in_bulk_write() const { return bulk_ != nullptr; }
  // So many entries or bytes wait that are not on their way yet.
  [[nodiscard]] bool has_waiting(std::size_t entries, std::size_t bytes) const {
    return entries_.size() - group_.entry_count >= entries || bytes_ - group_.memory_bytes >= bytes;
  }
  // In memory, without such an entry.
  [[nodiscard]] std::size_t bytes() const { return bytes_ - (bulk_ ? entries_.front().memory_bytes : 0); }

 private:
  static constexpr std::size_t records_cached_ahead = 4096;

  // One record, or tombstones with consecutive ids.
  struct Run {
    RecordId id;  // of the first
    std::string bytes;
    std::vector<const IndexEntry*> deleted;

    [[nodiscard]] std::uint32_t count() const {
      return deleted.empty() ? 1 : static_cast<std::uint32_t>(deleted.size());
    }
    // A tombstone is encoded into `buffer`.
    [[nodiscard]] RecordWrite record(std::uint32_t position, std::string& buffer) const;
  };
  struct PendingEntry {
    StoreMeta meta;
    std::size_t run_count = 0;
    std::size_t record_count = 0;
    std::size_t record_bytes = 0;  // as the backend gets them
    std::size_t memory_bytes = 0;
    std::uint64_t digest = 0;
    bool changes_keys = false;
    std::vector<RecordId> erased;

    [[nodiscard]] bool needs_bulk_write(GroupLimits limits) const {
      return changes_keys && (record_count > limits.records || record_bytes > limits.bytes);
    }
  };
  // The first entries, as the backend gets them. It points into their runs.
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
  // The last run that begins at or before `id`, else the first.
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
  std::deque<Run> runs_;              // ascending
  std::deque<PendingEntry> entries_;  // their runs are a prefix of runs_
  PendingEntry applying_;             // has the other runs
  std::size_t bytes_ = 0;
  mutable std::size_t records_to_cache_ = 0;
  Group group_;                             // while it is written
  std::unique_ptr<BackgroundWrite> write_;  // of group_; it ends before what it reads
  std::unique_ptr<BulkWrite> bulk_;         // of the first entry
  RecordId bulk_upto_;                      // the last record that it has
};

}  // namespace whitewater::kv
