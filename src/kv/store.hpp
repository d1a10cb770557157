// Store is the replicated state machine. It applies the commands of the Raft log in order, and serves reads at any
// revision since the last compaction, with etcd's semantics. The replica owns it and uses it on one thread. It is
// deterministic: the same log gives the same responses, revisions and hash() on every member.
//
// The store does not talk to clients, does not wait, and has no clock. The lessor decides when a lease expires
// (replica/lessor.hpp), and watches are implemented elsewhere. The store applies the commands for keys itself, and
// passes the others to TableCommands and StandbyCommands.
//
// The store tracks three log indexes, and each is at most the previous one:
// - Entries up to applied_index() are visible to reads. This index may be ahead of this member's own log, because a
//   leader applies what its followers hold durably before its own write has finished.
// - Entries up to persisted_index() are in the backend. This index never exceeds the `durable` argument of
//   persist_some(), which is the end of what is durable in this member's log.
// - Entries up to durable_applied_index() have been flushed by the backend and survive a power failure. The log may be
//   truncated up to this index.
// Records that are applied but not yet persisted are kept in an in-memory overlay, which reads also see.
//
// Any method that reads or writes records may throw StoreDamage (kv/damage.hpp), and failure() reports the damage from
// then on. If a read throws, the store remains usable. If apply_some(), persist_some() or compact_step() throws, an
// entry may be half applied. The caller may then only query sizes, indexes and revisions, call digests(),
// open_remains(), is_obsolete_put() or give_up_images(), or destroy the store.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "kv/backend.hpp"
#include "kv/held_revisions.hpp"
#include "kv/image_status.hpp"
#include "kv/index_loader.hpp"
#include "kv/prefix_use.hpp"
#include "kv/standby_commands.hpp"
#include "kv/types.hpp"
#include "kv/work_budget.hpp"

namespace whitewater::kv {

class AppliedDigests;
class CompactionWalk;
class HistoryRead;
class ImageKeeper;
class PrefixSurvey;
class RangeRead;
class ReadView;
class SnapshotReader;
class Txn;

// The result of applying a log entry, for the client that sent the request.
struct Applied {
  CommandResponse response;
  // Set if the client's response needs key-value pairs that have not been read yet. `response` is then only a
  // placeholder. The caller gets the actual response from `unread`, with Txn::read_some() and Txn::take_response().
  std::shared_ptr<Txn> unread{};
};

// The limit on the size of records that are applied but still only in memory. If it is exceeded, the store blocks until
// the backend accepts more writes.
inline constexpr std::size_t overlay_bytes_max = 64UL << 20;

// Operation counts since this process started, including the operations inside transactions. They are counted in the
// same way as etcd's metrics.
struct StoreCounters {
  std::uint64_t puts = 0;
  std::uint64_t deletes = 0;  // The number of keys deleted.
  std::uint64_t ranges = 0;
  std::uint64_t txns = 0;
  std::uint64_t put_bytes = 0;  // The total size of the keys and values that were put.
  std::uint64_t quota_refusals = 0;
};

struct StoreSize {
  std::uint64_t keys = 0;           // The number of keys that exist now.
  std::uint64_t overlay_bytes = 0;  // The size of the records that are applied but not yet persisted.
  std::uint64_t in_use_bytes = 0;   // The size of the keys and their history (Store::record_bytes()).
  // The space that the backend uses, including garbage. It is never less than `in_use_bytes`.
  std::uint64_t total_bytes = 0;
};

class Store final : private KeySpace {
 public:
  // Opens the store and builds its in-memory index (index_loader.hpp). Throws StoreDamage if records are unreadable or
  // inconsistent.
  explicit Store(std::unique_ptr<Backend> backend);
  ~Store() override;
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  [[nodiscard]] Index applied_index() const;
  [[nodiscard]] Index persisted_index() const;
  [[nodiscard]] Index durable_applied_index() const;  // Any thread may call this.
  [[nodiscard]] Revision current_revision() const;
  [[nodiscard]] Revision compact_revision() const;  // Returns -1 if the store was never compacted.

  // Applies the next log entry, whose `index` must be applied_index() + 1. Returns nullopt if the budget ran out. The
  // caller must then call it again with the same entry, and reads see the previous revision until it has finished.
  //
  // A command that does not decode gets the response `malformed_command` on every member. A command that fails has no
  // effect except to advance the applied index.
  [[nodiscard]] std::optional<Applied> apply_some(Index index, std::string_view encoded_command, WorkBudget& budget);
  // These three prefetch data into the CPU cache before a batch of commands is applied or a batch of keys is read, so
  // that the batch's cache misses overlap.
  void prefetch_commands(std::span<const std::string_view> encoded_commands) const;
  void prefetch_keys(std::span<const std::string_view> keys) const;
  void prefetch_pairs(std::span<const std::string_view> keys) const;
  // Returns whether an entry is only partly applied. The key lists in leases() already reflect the applied part.
  [[nodiscard]] bool is_applying() const { return applying_ != nullptr; }
  // Applies a whole entry and builds its response without yielding. It is for callers that have no event loop.
  [[nodiscard]] CommandResponse apply(Index index, std::string_view encoded_command);
  // Applies an entry that is not a command, such as a no-op or a configuration entry.
  void advance(Index index);
  // Applies a configuration entry. The store keeps its payload, because the entry will eventually be truncated from the
  // log.
  void set_configuration(Index index, std::string_view encoded);
  // Durably replaces the stored cluster configuration, so that the store can be used in a different cluster. Call it
  // before any entry is applied.
  //
  // If `revision` is given, it becomes the store's current revision, and all earlier history counts as compacted. The
  // store must then hold no record that is newer than `revision`, and no obsolete record.
  void rename_configuration(std::string_view encoded, std::optional<Revision> revision = std::nullopt);
  // Returns the feature level that this cluster uses (see kv::Level).
  [[nodiscard]] Level level() const { return state_.level; }
  [[nodiscard]] const LeaseTable& leases() const { return *indexes_.leases; }
  [[nodiscard]] const AuthTable& auth() const { return *indexes_.auth; }
  [[nodiscard]] const QuotaTable& quotas() const { return *indexes_.quotas; }
  [[nodiscard]] const StandbyState& standby() const { return indexes_.standby->state; }
  // Returns a value that changes with every change of standby(). It is zero before the first change.
  [[nodiscard]] RecordId standby_version() const { return indexes_.standby->record; }
  // Returns whether the store may become a standby. That requires that it has never had a key, and has no lease, user,
  // role or standby state.
  [[nodiscard]] bool is_blank() const { return standby_.is_blank(); }
  // Returns the record id at which the key history ends. Every new put or deletion gets a higher id. Normally the id
  // marks the end of the current revision. While a standby copies a snapshot, it can be the id of the last copied
  // record.
  [[nodiscard]] RecordId position() const { return standby_.position(); }
  [[nodiscard]] bool are_peers_closed() const { return state_.are_peers_closed; }
  // Returns the log index of the last ClosePeers command applied since the store was opened, or zero if there was none.
  [[nodiscard]] Index closure_index() const { return closure_index_; }
  // Returns the lease changes since the previous call, in order. Leases that are loaded while the store opens are not
  // reported.
  [[nodiscard]] std::vector<LeaseChange> take_lease_changes() { return tables_.take_lease_changes(); }
  // Returns the last applied cluster configuration in encoded form, or an empty string if none was applied yet.
  [[nodiscard]] std::string_view configuration() const { return state_.configuration.view(); }

  // Executes a range request at applied_index() without yielding. The request must have passed check_request. Fails
  // with `compacted` or `future_revision`.
  [[nodiscard]] RangeResult range(const RangeRequest& request) const;
  // Returns the key-value pair that `key` had just before `revision`, or nullopt if it did not exist. `revision` must
  // not be compacted.
  //
  // A call also tells the store to cache the values that are written next. A watcher will ask for those as previous
  // values later. The result itself is not cached, because it is needed only once.
  [[nodiscard]] std::optional<KeyValue> pair_before(std::string_view key, Revision revision) const;
  // Returns the id of the record that pair_before() would have to read from the backend. Returns nullopt if that record
  // is in memory, or if the key did not exist.
  [[nodiscard]] std::optional<RecordId> uncached_record_before(std::string_view key, Revision revision) const;
  // Performs the next step of a range read. All steps of one `read` must use the same store.
  [[nodiscard]] std::optional<ErrorCode> read_on(RangeRead& read) const;
  // Performs a complete read of a single key, and returns false if the read fails. It does not protect the revision
  // from compaction, so the caller must use the result before the store changes.
  [[nodiscard]] bool locate_key(RangeRead& read) const;
  // Reads the key-value pairs for which the last step of `read` has collected only the record ids (see
  // RangeRead::read_located).
  void read_located(RangeRead& read) const;
  // Visits the record `id` if it is applied but not yet persisted. Otherwise it returns false, and the record must be
  // read from persisted_records().
  [[nodiscard]] bool read_unpersisted(RecordId id, const RecordSource::Visit& visit) const;
  [[nodiscard]] const std::shared_ptr<const RecordSource>& persisted_records() const;
  // Returns a handle (a pin) to persisted_records() for a read that continues on another thread. While the pin exists,
  // compactions keep the records that `revision` needs. The other thread may destroy the pin.
  [[nodiscard]] std::shared_ptr<const RecordSource> pin(Revision revision) const;
  // Returns a handle to persisted_records() for a read on another thread. While the handle exists, later compactions do
  // not remove any record that is readable now. All callers share one handle, so a call normally does not allocate.
  [[nodiscard]] const std::shared_ptr<const RecordSource>& pin_uncompacted() const;
  // Returns whether the store must stay open for a reader: an unfinished range read or transaction, a BackendView, or a
  // handle from pin() or pin_uncompacted().
  [[nodiscard]] bool is_held() const;
  // Reads the next batch of changes from the history into `read`. Fails with `compacted` if those changes are no longer
  // available.
  [[nodiscard]] std::optional<ErrorCode> read_on(HistoryRead& read) const;
  // Returns the revision from which every change can still be read. It can be lower than compact_revision(), because a
  // compaction removes its records only some time after it was applied.
  [[nodiscard]] Revision history_start() const { return history_start_; }
  // Returns the revision of the first change in this key range since `from` (inclusive), or nullopt if there is none.
  // The result may be lower than the true revision, but never lower than `from`. So a watch that starts there misses no
  // change. See KeyIndex::first_change.
  [[nodiscard]] std::optional<Revision> first_change(std::string_view key, std::string_view range_end,
                                                     Revision from) const;
  // Continues the scan of the key index with which `survey` collects statistics by prefix. Returns true when the scan
  // has finished.
  [[nodiscard]] bool survey_some(PrefixSurvey& survey, WorkBudget& budget) const;
  // Starts a transaction at applied_index(). The request must satisfy is_read_only(). Call Txn::read_some() before any
  // other operation on the store.
  [[nodiscard]] std::shared_ptr<Txn> begin_read(TxnRequest request) const;

  // Writes one batch of applied entries to the backend, or passes the batch to the backend's thread. Entries after
  // `durable`, the last durable index of this member's Raft log, are held back. Returns true if another batch can
  // follow immediately.
  //
  // If the backend is busy, nothing is written unless more than `overlay_max` bytes are waiting.
  bool persist_some(Index durable, std::size_t overlay_max, GroupLimits limits);
  // Calls persist_some() repeatedly and waits for each write. If the backend is busy, up to `overlay_bytes_max` bytes
  // may still be left for a later call.
  void persist_upto(Index durable);
  // Returns whether the applied data that is not yet persisted has reached `entries` entries or `bytes` bytes, or
  // whether a large entry is being written to the backend.
  [[nodiscard]] bool has_unpersisted(std::size_t entries, std::size_t bytes) const;
  // Returns whether a large entry is being written to the backend while more than `overlay_max` bytes wait to be
  // persisted. The caller must then stop applying entries.
  [[nodiscard]] bool is_backlogged(std::size_t overlay_max) const;
  // Starts a flush. When it finishes, durable_applied_index() reaches the value that persisted_index() has now.
  void flush_async();
  // Flushes the backend and waits for the flush to finish. It is meant for shutdown.
  void flush();

  // Returns a reader of the store's state at persisted_index(), to be sent to another member (kv/snapshot.hpp). The
  // store can keep changing meanwhile, and must outlive the reader.
  [[nodiscard]] std::unique_ptr<SnapshotReader> open_snapshot() const;
  // Returns a view of the state at persisted_index(), for a backup. is_held() is true while the view exists.
  [[nodiscard]] std::unique_ptr<BackendView> open_view() const;
  // Like open_view(), but for frequent reads that finish quickly (see Backend::open_brief_view()).
  [[nodiscard]] std::unique_ptr<BackendView> open_brief_view() const;
  // Returns what can still be read of a damaged store at persisted_index(), or null if its meta record is unknown.
  // is_held() is true while the result exists. After this call the store's files no longer change: a write throws
  // StoreDamage, and a flush does nothing.
  [[nodiscard]] std::unique_ptr<Remains> open_remains() const;
  // Returns whether a record at or below the revision `compacted` supersedes the put `id`, or a compaction has already
  // removed the put. Returns false for a put that this store has not applied yet. It reads no record. `compacted` must
  // be at least history_start().
  [[nodiscard]] bool is_obsolete_put(RecordId id, std::string_view key, Revision compacted) const;
  // Visits the key records after `after` in order, up to current_revision(), until `visit` returns false.
  void for_each_change_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const;
  [[nodiscard]] const TableJournal& journal() const { return tables_.journal(); }
  // Keeps compactions from removing the records from `revision` on, until the returned object is destroyed.
  [[nodiscard]] std::unique_ptr<HeldRevisions::Hold> hold(Revision revision) const;

  // Removes up to about `max_records` records that a persisted compaction has made obsolete, and returns true if more
  // are left. Each call does bounded work, so that it can be interleaved with other work.
  bool compact_step(std::size_t max_records);
  // Returns whether the next compact_step() will delete records from the backend. Those records have already been
  // removed from the index.
  [[nodiscard]] bool is_compaction_erasing() const;
  // Returns the revision of the last compaction that has finished deleting obsolete records, or -1 if no compaction has
  // finished. A compaction request with `physical` set waits until this reaches the requested revision.
  [[nodiscard]] Revision physically_compacted_revision() const;
  // Starts to return the space of deleted records to the file system (see Backend).
  void start_defragmentation() { backend_->start_defragmentation(); }
  [[nodiscard]] BackgroundWork defragmentation() { return backend_->defragmentation(); }

  [[nodiscard]] const StoreOpening& opening() const { return opening_; }
  [[nodiscard]] ImageStatus image_status() const;
  // Starts to write a new index image (a copy of the key index on disk). Returns false if that is not possible now, for
  // example during a compaction. A compaction also cancels an unfinished image.
  [[nodiscard]] bool begin_image();
  // Continues writing the on-disk copy of the key index that begin_image() started. `units` limits the work of one
  // call, so that it can be interleaved with other work.
  void image_step(std::size_t units);
  // Deletes the on-disk copy of the key index and stops writing new ones, so that the next start reads and checks every
  // record. Call it if the store may be damaged. It blocks on disk I/O.
  void give_up_images() const;
  // Checks that the key index agrees with `records` (encoded as in remains.hpp), which come from a view whose meta
  // record is `meta`. Returns a description of the first mismatch, or nullopt if there is none.
  [[nodiscard]] std::optional<std::string> check_index(const StoreMeta& meta, std::string_view records) const;

  // Returns a hash of the logical content, which is the revisions and every record that a read can reach. It does not
  // depend on physical compaction, on what has been persisted, or on the backend. It reads every record, so it is meant
  // for checks and not for the hot path.
  [[nodiscard]] std::uint64_t hash() const;
  [[nodiscard]] StoreSize size() const;
  // Returns the size of the keys and their history. It depends only on the log and on the progress of compactions, so
  // members agree on it regardless of their backends. Unlike size(), it only reads a counter.
  [[nodiscard]] std::uint64_t record_bytes() const;
  // Returns the memory used by the index of the keys, their history and the leases. It depends only on the log and on
  // the progress of compactions, so members agree on it.
  [[nodiscard]] std::uint64_t index_bytes() const;
  [[nodiscard]] std::optional<BackendFailure> failure() const { return backend_->failure(); }
  // Records damage that the caller has found, so that failure() reports it from now on (see Backend).
  void note_damage(const std::string& sentence) const { backend_->note_damage(sentence); }
  // Clears a read or checksum error that failure() reports. Call it after all of the store's files have been read back
  // intact. Returns false if the store has a failure that cannot be cleared, for example because it has stopped
  // accepting writes.
  [[nodiscard]] bool forget_damage() const { return backend_->forget_damage(); }
  [[nodiscard]] std::vector<TableFile> tables() const { return backend_->tables(); }
  [[nodiscard]] std::function<FilesCheck()> files_check() const { return backend_->files_check(); }
  // Returns whether this SST file is still part of the store. If not, a RocksDB compaction has replaced it, and the
  // file may have been deleted.
  [[nodiscard]] bool has_table(const TableFile& table) const;
  [[nodiscard]] const AppliedDigests& digests() const { return *digests_; }
  [[nodiscard]] const StoreCounters& counters() const { return counters_; }
  // Checks the invariants of the in-memory indexes, and aborts if one is violated. It is meant for tests.
  void check_invariants() const;

 private:
  friend class SnapshotWriter;
  // Constructs a store from a backend and the indexes that were already built from its records.
  Store(std::unique_ptr<Backend> backend, StoreIndexes indexes);
  Store(std::unique_ptr<Backend>& backend, LoadedIndexes loaded);

  struct Applying;

  [[nodiscard]] ReadView view() const;
  // Waits for any background write to finish, and returns the backend. Use it before a write, a flush or a new view.
  [[nodiscard]] Backend& settled_backend() const;
  [[nodiscard]] WriteTxn begin_write() override;
  CommandResponse compact(Revision revision) override;
  void skip_history_upto(Revision revision) override;
  // The execute functions return nullopt for a command that may take long. They store that command in `applying_`, and
  // go_on_applying() continues it.
  std::optional<CommandResponse> execute(Command&& command, std::string_view put_value, const Actor& actor,
                                         WorkBudget& budget);
  std::optional<CommandResponse> execute_later_command(const Command& command);
  std::optional<CommandResponse> execute_put(PutRequest&& request, std::string_view value, WorkBudget& budget);
  std::optional<CommandResponse> execute_txn(Command command);
  std::optional<Applied> go_on_applying(WorkBudget& budget);
  [[nodiscard]] std::uint64_t written_units() const;
  // Returns whether the key index may refer to records that no longer exist. That is possible if the index was loaded
  // from its on-disk copy, and the last shutdown interrupted a compaction that has not finished since.
  [[nodiscard]] bool may_name_erased() const;
  // Returns a digest of all replicated state other than the keys.
  [[nodiscard]] std::uint64_t state_digest() const;
  void begin_digests();
  [[nodiscard]] Revision removable_upto() const;

  std::unique_ptr<Backend> backend_;
  StoreIndexes indexes_;
  StoreOpening opening_;
  std::unique_ptr<ImageKeeper> images_;
  std::unique_ptr<RecordOverlay> overlay_;
  std::shared_ptr<HeldRevisions> held_;
  // The pointer that pin_uncompacted() gives to readers on other threads. While a reader holds a copy, compactions keep
  // the records that it may read. Each compaction resets this field, so that later readers get a new pointer.
  mutable std::shared_ptr<const RecordSource> pin_;
  // The store's metadata as of the last applied entry. Its `compaction_finished` is stale, because only the backend's
  // copy is kept up to date.
  StoreMeta state_;
  TableCommands tables_;
  StandbyCommands standby_;
  Revision history_start_ = -1;
  Revision compacted_at_start_ = -1;
  std::uint64_t configuration_digest_ = 0;
  Index closure_index_;
  mutable StoreCounters counters_;  // Mutable because const reads are counted too.
  std::unique_ptr<AppliedDigests> digests_;
  std::unique_ptr<Applying> applying_;
  std::unique_ptr<CompactionWalk> walk_;  // Set while the obsolete records of a compaction are being removed.
};

}  // namespace whitewater::kv
