// Store: the replicated state machine. Applies commands of the Raft log in order and answers reads at any revision
// since the last compaction, with etcd's semantics. Owned by the replica, single-threaded, deterministic: the same log
// gives the same responses, revisions and hash() on every member. Does not talk to clients, does not wait, and has no
// clock; when a lease expires is the lessor's concern (replica/lessor.hpp). Watches are not in it. It applies the commands
// for keys itself, and hands the others to TableCommands and StandbyCommands.
//
// Three indexes, each at most the one before:
//   applied_index()          visible to reads; may run ahead of this member's own log (a leader applies what its
//                            followers hold durably before its own write has ended)
//   persisted_index()        in the backend; never past what persist_some() was told is durable in this member's log
//   durable_applied_index()  flushed by the backend: survives a power cut, the log may be released up to here
// Between the first two a record lives in an overlay in memory that reads see.
//
// Whatever reads or writes records may throw StoreDamage (kv/damage.hpp), and failure() says so from then on. After a read
// the store goes on as before. After apply_some(), persist_some() or compact_step() an entry may be half applied: the store
// may then be asked for its sizes, indexes, revisions, digests(), open_remains() and is_obsolete_put(), be told to
// give_up_images(), and be destroyed.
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

// What an entry's client is told.
struct Applied {
  CommandResponse response;
  // If the answer has pairs, they are still to be read. Then this gives the response, and `response` is a Done.
  std::shared_ptr<Txn> unread{};
};

// While the overlay is larger, persist_some() waits for a busy backend instead of leaving records in memory.
inline constexpr std::size_t overlay_bytes_max = 64UL << 20;

// Since this process began; what a transaction does is counted too. As etcd's metrics count.
struct StoreCounters {
  std::uint64_t puts = 0;
  std::uint64_t deletes = 0;  // keys deleted
  std::uint64_t ranges = 0;
  std::uint64_t txns = 0;
  std::uint64_t put_bytes = 0;  // keys and values
  std::uint64_t quota_refusals = 0;
};

struct StoreSize {
  std::uint64_t keys = 0;           // alive now
  std::uint64_t overlay_bytes = 0;  // applied and not yet persisted
  std::uint64_t in_use_bytes = 0;   // Store::record_bytes
  std::uint64_t total_bytes = 0;    // what the backend takes, garbage included; never less than in_use_bytes
};

class Store final : private KeySpace {
 public:
  // Builds the index (index_loader.hpp). Throws StoreDamage when records cannot be read or make no sense.
  explicit Store(std::unique_ptr<Backend> backend);
  ~Store() override;
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  [[nodiscard]] Index applied_index() const;
  [[nodiscard]] Index persisted_index() const;
  [[nodiscard]] Index durable_applied_index() const;  // any thread
  [[nodiscard]] Revision current_revision() const;
  [[nodiscard]] Revision compact_revision() const;  // -1: never compacted

  // The next entry of the log, `index` == applied_index() + 1. A command that does not decode is answered with
  // malformed_command on every member alike. A command that fails has no effect but the applied index.
  // Nothing when the budget was not enough: call it again with the same entry. Reads see the earlier revision meanwhile.
  [[nodiscard]] std::optional<Applied> apply_some(Index index, std::string_view encoded_command, WorkBudget& budget);
  // Prefetching overlaps the cache misses of a batch, before the commands are applied or the keys are read.
  void prefetch_commands(std::span<const std::string_view> encoded_commands) const;
  void prefetch_keys(std::span<const std::string_view> keys) const;
  void prefetch_pairs(std::span<const std::string_view> keys) const;
  // An entry is applied in part. The keys of leases() show that part.
  [[nodiscard]] bool is_applying() const { return applying_ != nullptr; }
  // A whole entry and its answer without a break, for callers that have no reactor.
  [[nodiscard]] CommandResponse apply(Index index, std::string_view encoded_command);
  // Applies an entry that is not a command (no-op, configuration).
  void advance(Index index);
  // Applies a configuration entry. Its payload is kept with the records, because the log entry will be released.
  void set_configuration(Index index, std::string_view encoded);
  // Replaces the names and ids in the configuration, durably on return. For a store that becomes that of another
  // cluster, before anything is applied. With a `revision` the store goes on there, and all before it counts as
  // compacted. No record is newer than that revision, and none is obsolete.
  void rename_configuration(std::string_view encoded, std::optional<Revision> revision = std::nullopt);
  // What this cluster uses: see kv::Level.
  [[nodiscard]] Level level() const { return state_.level; }
  [[nodiscard]] const LeaseTable& leases() const { return *indexes_.leases; }
  [[nodiscard]] const AuthTable& auth() const { return *indexes_.auth; }
  [[nodiscard]] const QuotaTable& quotas() const { return *indexes_.quotas; }
  [[nodiscard]] const StandbyState& standby() const { return indexes_.standby->state; }
  // Another one after each change of standby(); zero before the first.
  [[nodiscard]] RecordId standby_version() const { return indexes_.standby->record; }
  // It has never had a key, and has no lease, user or role: it may become a standby.
  [[nodiscard]] bool is_blank() const { return standby_.is_blank(); }
  // The next record of a key comes after this. Only a load stops within a revision.
  [[nodiscard]] RecordId position() const { return standby_.position(); }
  [[nodiscard]] bool are_peers_closed() const { return state_.are_peers_closed; }
  // The entry of the last ClosePeers since this store was opened; zero: none.
  [[nodiscard]] Index closure_index() const { return closure_index_; }
  // The changes since the last call, in order. None are noted while a store opens.
  [[nodiscard]] std::vector<LeaseChange> take_lease_changes() { return tables_.take_lease_changes(); }
  // The configuration as last applied; empty before the first one.
  [[nodiscard]] std::string_view configuration() const { return state_.configuration.view(); }

  // Reads at applied_index(), without a break. The request has passed check_request; errors: compacted, future_revision.
  [[nodiscard]] RangeResult range(const RangeRequest& request) const;
  // The pair that the key had before this revision, which is not compacted; nothing: it had none. A watcher that asks will
  // ask again at the key's next change, so the cache takes the new records instead of this one.
  [[nodiscard]] std::optional<KeyValue> pair_before(std::string_view key, Revision revision) const;
  // The record for which that would have to ask the backend; nothing if it is in memory, or if there is none.
  [[nodiscard]] std::optional<RecordId> uncached_record_before(std::string_view key, Revision revision) const;
  // range() in pieces: the next one of `read`, which stays with this store.
  [[nodiscard]] std::optional<ErrorCode> read_on(RangeRead& read) const;
  // All of a read of one key, whose pair is used before the store changes. False: it would be refused.
  [[nodiscard]] bool locate_key(RangeRead& read) const;
  // See RangeRead::read_located.
  void read_located(RangeRead& read) const;
  // Visits a record that persisted_records() does not have yet. False: they have it.
  [[nodiscard]] bool read_unpersisted(RecordId id, const RecordSource::Visit& visit) const;
  [[nodiscard]] const std::shared_ptr<const RecordSource>& persisted_records() const;
  // persisted_records() for a read that goes on in another thread, which may also destroy the pin. While it lives, compactions leave
  // what this revision needs.
  [[nodiscard]] std::shared_ptr<const RecordSource> pin(Revision revision) const;
  // A pin for every revision that is not compacted now. All callers share one, so it allocates nothing.
  [[nodiscard]] const std::shared_ptr<const RecordSource>& pin_uncompacted() const;
  // A read in pieces is under way, or a pin lives.
  [[nodiscard]] bool is_held() const;
  // The next piece of what changed. Errors: compacted.
  [[nodiscard]] std::optional<ErrorCode> read_on(HistoryRead& read) const;
  // Every change from this revision on can be read. At or below compact_revision(), because a compaction removes
  // records only a while after it was applied.
  [[nodiscard]] Revision history_start() const { return history_start_; }
  // Where a reader of the history that wants this range alone may begin; see KeyIndex::first_change.
  [[nodiscard]] std::optional<Revision> first_change(std::string_view key, std::string_view range_end,
                                                     Revision from) const;
  // The next part of its walk; true when that has ended.
  [[nodiscard]] bool survey_some(PrefixSurvey& survey, WorkBudget& budget) const;
  // A transaction that is_read_only(), at applied_index(). Call Txn::read_some before anything else happens to the store.
  [[nodiscard]] std::shared_ptr<Txn> begin_read(TxnRequest request) const;

  // Everything up to `durable` is durable in this member's own log: moves what is applied up to there into the backend.
  // Leaves it for the next call while the backend is busy, as long as no more than `overlay_max` bytes wait.
  // Does the work of one group, or hands it to the backend's thread; true when it could go on at once.
  bool persist_some(Index durable, std::size_t overlay_max, GroupLimits limits);
  // Calls persist_some and waits for each write. A busy backend still leaves up to `overlay_bytes_max` bytes for a later call.
  void persist_upto(Index durable);
  // So many applied entries wait for the backend, or so many bytes, or a large entry is on its way there.
  [[nodiscard]] bool has_unpersisted(std::size_t entries, std::size_t bytes) const;
  // More than `overlay_max` bytes wait behind a large entry that is on its way to the backend: apply nothing more.
  [[nodiscard]] bool is_backlogged(std::size_t overlay_max) const;
  // Starts a flush; durable_applied_index() reaches the present persisted_index() when it is done.
  void flush_async();
  // Flushes and waits: for shutdown.
  void flush();

  // The store as it is at persisted_index(), to be sent to another member (kv/snapshot.hpp). The store goes on
  // meanwhile; it outlives the reader.
  [[nodiscard]] std::unique_ptr<SnapshotReader> open_snapshot() const;
  // The state at persisted_index(), for a backup. The store is_held() while the view lives.
  [[nodiscard]] std::unique_ptr<BackendView> open_view() const;
  [[nodiscard]] std::unique_ptr<BackendView> open_brief_view() const;  // see Backend
  // What can still be read of that state, in a store that is damaged. The store is_held() while they live. From now on its
  // files stand still: a write throws StoreDamage, and a flush does nothing. Null: its meta record is not known.
  [[nodiscard]] std::unique_ptr<Remains> open_remains() const;
  // Whether a record at or below `compacted` supersedes this put, or a compaction has removed it. Reads no record. False
  // for a put that this store has not reached. history_start() <= `compacted`.
  [[nodiscard]] bool is_obsolete_put(RecordId id, std::string_view key, Revision compacted) const;
  // The records of the keys after `after`, up to current_revision(), until `visit` returns false.
  void for_each_change_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const;
  [[nodiscard]] const TableJournal& journal() const { return tables_.journal(); }
  // Until it is destroyed, compactions leave the records from this revision on where they are.
  [[nodiscard]] std::unique_ptr<HeldRevisions::Hold> hold(Revision revision) const;

  // Removes up to about `max_records` obsolete records of a persisted compaction; true while more are left. Bounded
  // work, to be called between other things.
  bool compact_step(std::size_t max_records);
  // The next step erases records in the backend, which the index has forgotten before.
  [[nodiscard]] bool is_compaction_erasing() const;
  // Compactions up to this revision have removed their records (what `physical` waits for); -1: none.
  [[nodiscard]] Revision physically_compacted_revision() const;
  // See Backend.
  void start_defragmentation() { backend_->start_defragmentation(); }
  [[nodiscard]] BackgroundWork defragmentation() { return backend_->defragmentation(); }

  [[nodiscard]] const StoreOpening& opening() const { return opening_; }
  [[nodiscard]] ImageStatus image_status() const;
  // Begins a new image of the index. False: not now, as during a compaction, which also ends a draft.
  [[nodiscard]] bool begin_image();
  // Bounded work on the draft, to be called between other things.
  void image_step(std::size_t units);
  // For a store that may be damaged: its next start reads every record. Waits for the disk.
  void give_up_images() const;
  // Whether the index agrees with these records (remains.hpp) of a view whose meta record is `meta`. Returns a sentence if not.
  [[nodiscard]] std::optional<std::string> check_index(const StoreMeta& meta, std::string_view records) const;

  // A hash of the logical content: revisions, and every record that a read can reach. Independent of physical
  // compaction, of the overlay and of the backend. Reads every record: for checks, not for the hot path.
  [[nodiscard]] std::uint64_t hash() const;
  [[nodiscard]] StoreSize size() const;
  // What the keys and their history take. Follows from the log alone, but for how far a compaction has got: so all
  // members agree on it, whatever their backends do. A look at a number, unlike size().
  [[nodiscard]] std::uint64_t record_bytes() const;
  // What the index of the keys, their history and the leases takes in memory. Members agree on it in the same way.
  [[nodiscard]] std::uint64_t index_bytes() const;
  [[nodiscard]] std::optional<BackendFailure> failure() const { return backend_->failure(); }
  // See Backend.
  void note_damage(const std::string& sentence) const { backend_->note_damage(sentence); }
  // See Backend.
  [[nodiscard]] bool forget_damage() const { return backend_->forget_damage(); }
  [[nodiscard]] std::vector<TableFile> tables() const { return backend_->tables(); }
  [[nodiscard]] std::function<FilesCheck()> files_check() const { return backend_->files_check(); }
  // False: a compaction has replaced it, so its file may be gone.
  [[nodiscard]] bool has_table(const TableFile& table) const;
  [[nodiscard]] const AppliedDigests& digests() const { return *digests_; }
  [[nodiscard]] const StoreCounters& counters() const { return counters_; }
  // Test hook: the index's own invariants; aborts when one is broken.
  void check_invariants() const;

 private:
  friend class SnapshotWriter;
  // With the indexes of the backend's records, built already.
  Store(std::unique_ptr<Backend> backend, StoreIndexes indexes);
  Store(std::unique_ptr<Backend>& backend, LoadedIndexes loaded);

  struct Applying;

  [[nodiscard]] ReadView view() const;
  // For writes, flushes and views: no group is being written any more.
  [[nodiscard]] Backend& settled_backend() const;
  [[nodiscard]] WriteTxn begin_write() override;
  CommandResponse compact(Revision revision) override;
  void skip_history_upto(Revision revision) override;
  // These return nothing for a command that may be long. They leave it in applying_, for go_on_applying().
  std::optional<CommandResponse> execute(Command&& command, std::string_view put_value, const Actor& actor,
                                         WorkBudget& budget);
  std::optional<CommandResponse> execute_later_command(const Command& command);
  std::optional<CommandResponse> execute_put(PutRequest&& request, std::string_view value, WorkBudget& budget);
  std::optional<CommandResponse> execute_txn(Command command);
  std::optional<Applied> go_on_applying(WorkBudget& budget);
  [[nodiscard]] std::uint64_t written_units() const;
  // The index may name records that an unfinished compaction of an earlier run has erased.
  [[nodiscard]] bool may_name_erased() const;
  // Of the state beside the keys.
  [[nodiscard]] std::uint64_t state_digest() const;
  void begin_digests();
  [[nodiscard]] Revision removable_upto() const;

  std::unique_ptr<Backend> backend_;
  StoreIndexes indexes_;
  StoreOpening opening_;
  std::unique_ptr<ImageKeeper> images_;
  std::unique_ptr<RecordOverlay> overlay_;
  std::shared_ptr<HeldRevisions> held_;
  // What pin_uncompacted() has given out since the last compaction.
  mutable std::shared_ptr<const RecordSource> pin_;
  StoreMeta state_;  // as applied; only the backend keeps compaction_finished up to date
  TableCommands tables_;
  StandbyCommands standby_;
  Revision history_start_ = -1;
  Revision compacted_at_start_ = -1;
  std::uint64_t configuration_digest_ = 0;
  Index closure_index_;
  mutable StoreCounters counters_;  // reads count, too
  std::unique_ptr<AppliedDigests> digests_;
  std::unique_ptr<Applying> applying_;
  std::unique_ptr<CompactionWalk> walk_;  // while records of a compaction are being removed
};

}  // namespace whitewater::kv
