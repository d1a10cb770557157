#include "kv/rocksdb/backend.hpp"

#include <pthread.h>
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/options.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <future>
#include <system_error>
#include <utility>

#include "base/assert.hpp"
#include "base/error.hpp"
#include "kv/damage.hpp"
#include "kv/flush_planner.hpp"
#include "kv/rocksdb/background_rate.hpp"
#include "kv/rocksdb/bulk.hpp"
#include "kv/rocksdb/cached_records.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/image_on_disk.hpp"
#include "kv/rocksdb/inventory.hpp"
#include "kv/rocksdb/listener.hpp"
#include "kv/rocksdb/old_meta_filter.hpp"
#include "kv/rocksdb/open.hpp"
#include "kv/rocksdb/records.hpp"
#include "kv/rocksdb/remains.hpp"
#include "kv/rocksdb/repair.hpp"
#include "kv/rocksdb/table_origin.hpp"
#include "kv/rocksdb/tuning.hpp"
#include "kv/rocksdb/write_thread.hpp"
#include "kv/store_files.hpp"

namespace whitewater::kv {

namespace fs = std::filesystem;
using base::ExitCode;
using base::FatalError;

namespace {

// The number of keys in one MultiGet call. It is large enough to share block look-ups, and small enough for the buffers
// to fit on the stack.
constexpr std::size_t multi_get_keys = 64;
constexpr std::size_t records_per_report = 1024;
// The backoff after a bulk write has failed for lack of disk space. The write has to start over, which is too expensive
// to retry in every iteration of the event loop.
constexpr auto bulk_retry_pause = std::chrono::seconds(2);

using Job = std::shared_future<rocksdb::Status>;
using SharedIterator = std::shared_ptr<rocksdb::Iterator>;
using SharedSnapshot = std::shared_ptr<rocksdb::ManagedSnapshot>;

template <class Work>
Job start_job(Work work) {
  return std::async(std::launch::async, [work = std::move(work)] {
    ::pthread_setname_np(::pthread_self(), "store-job");
    return work();
  });
}

BackgroundWork state_of(const Job& job, Failures& failures, const char* doing) {
  if (!job.valid()) return BackgroundWork::done;
  if (job.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return BackgroundWork::running;
  if (is_to_be_tried_again(job.get()) || job.get().IsTryAgain()) return BackgroundWork::no_room;
  if (!job.get().ok()) failures.fail_write(doing, job.get());
  return BackgroundWork::done;
}

RecordId checked_name(const rocksdb::DB& db, Failures& failures, const rocksdb::Slice& name) {
  if (name.size() != record_name_bytes) failures.fail_damaged("a record's name in " + db.GetName() + " is malformed");
  return decode_name(view(name));
}

[[noreturn]] void fail_record(const rocksdb::DB& db, Failures& failures, RecordId id, const rocksdb::Status& status) {
  if (!status.IsNotFound()) failures.fail_read("cannot read a record", status);
  failures.fail_damaged("a record of revision " + std::to_string(id.main) + " is missing in " + db.GetName());
}

void read_records(rocksdb::DB& db, Failures& failures, std::span<const RecordId> ids, const RecordSource::Visit& visit,
                  bool may_be_erased) {
  const rocksdb::ReadOptions options;
  auto* family = db.DefaultColumnFamily();
  if (ids.size() == 1) {
    rocksdb::PinnableSlice value;
    const auto name = encode_name(ids[0]);
    const auto status = db.Get(options, family, slice(name), &value);
    if (may_be_erased && status.IsNotFound()) return;
    if (!status.ok()) fail_record(db, failures, ids[0], status);
    visit(0, view(value));
    return;
  }
  std::array<std::array<char, record_name_bytes>, multi_get_keys> names;
  std::array<rocksdb::Slice, multi_get_keys> keys;
  std::array<rocksdb::PinnableSlice, multi_get_keys> values;
  std::array<rocksdb::Status, multi_get_keys> statuses;
  for (std::size_t begin = 0; begin < ids.size(); begin += multi_get_keys) {
    const std::size_t count = std::min(multi_get_keys, ids.size() - begin);
    for (std::size_t i = 0; i < count; ++i) {
      names[i] = encode_name(ids[begin + i]);
      keys[i] = slice(names[i]);
    }
    db.MultiGet(options, family, count, keys.data(), values.data(), statuses.data());
    for (std::size_t i = 0; i < count; ++i) {
      if (may_be_erased && statuses[i].IsNotFound()) continue;
      if (!statuses[i].ok()) fail_record(db, failures, ids[begin + i], statuses[i]);
      visit(begin + i, view(values[i]));
      values[i].Reset();
    }
  }
}

// Opens an iterator at `snapshot`, or at the current state if `snapshot` is null.
SharedIterator open_iterator(rocksdb::DB& db, const SharedSnapshot& snapshot, rocksdb::ReadOptions options) {
  if (snapshot) options.snapshot = snapshot->snapshot();
  return SharedIterator(db.NewIterator(options));
}

rocksdb::ReadOptions view_options() {
  rocksdb::ReadOptions options = scan_options();
  options.fill_cache = false;
  return options;
}

void visit_after(const rocksdb::DB& db, Failures& failures, const SharedIterator& records, RecordId after,
                 const std::function<bool(RecordId, std::string_view)>& visit) {
  if (after.main <= 0) {
    records->SeekToFirst();
  } else {
    records->Seek(slice(encode_name(after)));
  }
  for (; records->Valid(); records->Next()) {
    const RecordId id = checked_name(db, failures, records->key());
    if (id <= after || id.sub == record_sub_meta) continue;
    if (!visit(id, view(records->value()))) return;
  }
  if (!records->status().ok()) failures.fail_read("cannot read", records->status());
}

class RocksdbView final : public BackendView {
 public:
  // The view increments `open_views`, and decrements it again when it is destroyed.
  RocksdbView(rocksdb::DB& db, Failures& failures, std::function<SharedIterator()> records, StoreMeta meta,
              std::size_t& open_views)
      : db_(db), failures_(failures), records_(std::move(records)), meta_(std::move(meta)), open_views_(open_views) {
    ++open_views_;
  }
  ~RocksdbView() override { --open_views_; }
  RocksdbView(const RocksdbView&) = delete;
  RocksdbView& operator=(const RocksdbView&) = delete;

  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const override {
    visit_after(db_, failures_, records_(), after, visit);
  }
  void note_damage(const std::string& sentence) const override { failures_.note_damage(sentence); }

 private:
  rocksdb::DB& db_;
  Failures& failures_;
  std::function<SharedIterator()> records_;
  StoreMeta meta_;
  std::size_t& open_views_;
};

}  // namespace

struct RocksdbBackend::State {
  explicit State(const RocksdbOptions& options)
      : planner({.write_buffer_bytes = options.write_buffer_bytes,
                 .separate_table_bytes_min = options.separate_table_bytes_min}) {}

  FlushPlanner planner;
  std::shared_ptr<FlushTracker> tracker = std::make_shared<FlushTracker>();
  std::shared_ptr<InventoryKeeper> inventory = std::make_shared<InventoryKeeper>();
  std::shared_ptr<Failures> failures = std::make_shared<Failures>();
  std::shared_ptr<BackgroundListener> listener = std::make_shared<BackgroundListener>(tracker, inventory, failures);
  OldMetaFilter old_metas{*tracker};
  std::shared_ptr<rocksdb::DB> db;  // Shared with the Remains objects that open_remains() returns.
  rocksdb::WriteBatch batch;        // Reused for every write, to avoid allocations.
  std::function<void(base::Duration)> on_write;
  std::function<void(Revision, Revision)> on_reading;
  std::shared_ptr<CachedRecords> records;
  bool has_records_without_meta = false;
  std::size_t open_views = 0;
  // The directory to which a repair has moved the damaged store, or empty if there is none.
  std::string damaged_folder;
  // During a bulk write, a snapshot of the state that meta() describes. It is needed because RocksDB makes the ingested
  // SST file visible before the store's thread learns that the write has finished.
  SharedSnapshot before_bulk;
  std::chrono::steady_clock::time_point next_bulk;
  std::atomic<bool> is_closing = false;
  Job defragmentation;
  Job rewrite;
  std::optional<BackgroundRate> background_rate;
  // The lowest record id in any ingested SST file that a RocksDB compaction has yet to rewrite, or nullopt if there is
  // no such file.
  std::optional<RecordId> rewrite_from;
  // The duration of the last write_group() call.
  base::Duration write_time{};
  std::optional<ImageOnDisk> image;
  std::optional<WriteThread> write_thread;
  // True while `write_thread` writes a group. During that time `batch` and `write_time` belong to that thread, and
  // `planner` must not be updated.
  bool is_writing = false;

  [[nodiscard]] rocksdb::Status open(const RocksdbOptions& options) {
    rocksdb::Options all = make_options(options);
    background_rate.emplace(all.rate_limiter, options);
    listener->on_no_room_call(options.on_no_room);
    all.listeners.push_back(listener);
    all.compaction_filter = &old_metas;
    OpenedDb opened = open_db(all, options.directory, OpenMode::read_write);
    db = std::move(opened.db);
    return opened.status;
  }

  [[nodiscard]] std::uint64_t property(const std::string& name) const {
    std::uint64_t value = 0;
    return db->GetIntProperty(name, &value) ? value : 0;
  }
  [[nodiscard]] std::uint64_t buffered_bytes() const {
    return property(rocksdb::DB::Properties::kCurSizeActiveMemTable);
  }

  // Returns a RocksDB snapshot of the state that meta() describes.
  [[nodiscard]] SharedSnapshot snapshot() const {
    WW_ASSERT(!is_writing);
    SharedSnapshot snapshot = before_bulk;
    if (!snapshot) snapshot = std::make_shared<rocksdb::ManagedSnapshot>(db.get());
    return snapshot;
  }

  [[nodiscard]] std::unique_ptr<BackendView> view_through(std::function<SharedIterator()> iterator) {
    return std::make_unique<RocksdbView>(*db, *failures, std::move(iterator), planner.meta(), open_views);
  }

  void add_puts(std::span<const RecordWrite> puts) {
    for (const auto& put : puts) {
      batch.Put(slice(encode_name(put.id)), rocksdb::Slice(put.bytes.data(), put.bytes.size()));
    }
  }

  // SingleDelete requires that a key is written only once, which is true of every record. RocksDB then drops both the
  // put and the deletion when a compaction meets them.
  void add_erases(std::span<const RecordId> erases) {
    for (const RecordId id : erases) batch.SingleDelete(slice(encode_name(id)));
  }

  [[nodiscard]] bool write_batch(WriteMode mode) {
    failures->check_writable();
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    options.no_slowdown = mode == WriteMode::may_refuse;
    const auto status = db->Write(options, &batch);
    if (is_to_be_tried_again(status)) return false;
    if (!status.ok()) failures->fail_write("cannot write", status);
    return true;
  }

  [[nodiscard]] GroupPlan prepare_write(const WriteGroup& group) {
    const GroupPlan plan = planner.plan(group);
    if (plan.lowers_revision) {
      // Bootstrapping from a restored store can lower the store's revision, so lower the revision in `tracker` too.
      // RocksDB's compaction filter (OldMetaFilter) deletes every copy of the store's metadata that is below the
      // tracker's revision. Without this reset, it would delete the new copy.
      WW_ASSERT(tracker->flushed().applied == planner.meta().applied);
      tracker->reset(db->GetLatestSequenceNumber(), group.meta);
    }
    return plan;
  }

  // Writes the puts and erases of `group`, together with the store's updated metadata, as one atomic RocksDB batch. It
  // runs on the store's thread or on `write_thread`.
  [[nodiscard]] bool write_group(const WriteGroup& group, const GroupPlan& plan, WriteMode mode) {
    batch.Clear();
    if (plan.old_meta) batch.Delete(slice(encode_name({*plan.old_meta, record_sub_meta})));
    add_puts(group.puts);
    add_erases(plan.held_erases);
    add_erases(group.erases);
    batch.Put(slice(encode_name(meta_id(group.meta))), encode_meta(group.meta));
    const auto begin = std::chrono::steady_clock::now();
    const bool is_written = write_batch(mode);
    write_time = std::chrono::steady_clock::now() - begin;
    return is_written;
  }

  void on_group_written(const WriteGroup& group) {
    background_rate->on_written(std::chrono::steady_clock::now(), batch.GetDataSize());
    if (on_write) on_write(write_time);
    tracker->on_written(db->GetLatestSequenceNumber(), group.meta, false);
    const FlushNeed need = planner.on_written(group, buffered_bytes());
    if (need == FlushNeed::now || (need == FlushNeed::if_room_is_short && is_room_short(db->GetName()))) start_flush();
    maybe_rewrite();
    if (!damaged_folder.empty()) {
      std::error_code ignored;  // If the removal fails, it is retried after the next start.
      fs::remove_all(std::exchange(damaged_folder, {}), ignored);
    }
  }

  // Starts a background compaction that rewrites every SST file with records between `first` and `last`.
  [[nodiscard]] Job start_compaction(RecordId first, RecordId last) {
    return start_job([this, first_name = encode_name(first), last_name = encode_name(last)] {
      if (listener->lacks_room()) return rocksdb::Status::NoSpace();
      rocksdb::CompactRangeOptions options;
      options.exclusive_manual_compaction = false;
      // Without this, CompactRange could wait forever under a steady write load.
      options.allow_write_stall = true;
      options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
      options.canceled = &is_closing;
      const rocksdb::Slice begin = slice(first_name);
      const rocksdb::Slice end = slice(last_name);
      return db->CompactRange(options, &begin, &end);
    });
  }

  // Starts a compaction that rewrites the ingested SST files, unless one is running. Only RocksDB's manifest reliably
  // records an ingested file's place in the write order. So a lost manifest cannot be rebuilt until these files have
  // been rewritten.
  void maybe_rewrite() {
    if (!rewrite_from || state_of(rewrite, *failures, "cannot compact") == BackgroundWork::running) return;
    rewrite = start_compaction(*std::exchange(rewrite_from, std::nullopt), meta_id(planner.meta()));
  }

  void start_flush() {
    WW_ASSERT(!is_writing);
    FlushStep step = planner.begin_flush({.buffered_bytes = buffered_bytes(),
                                          .lacks_room = listener->lacks_room(),
                                          .is_in_bulk_write = before_bulk != nullptr});
    if (step != FlushStep::done) tracker->on_written(db->GetLatestSequenceNumber(), planner.meta(), true);
    while (step != FlushStep::done) {
      step = planner.on_step(step, step == FlushStep::write_held_erases ? write_held_erases() : switch_buffer());
    }
  }

  [[nodiscard]] bool write_held_erases() {
    batch.Clear();
    add_erases(planner.held_erases());
    return write_batch(WriteMode::may_refuse);
  }

  // Passes the active memtable to RocksDB's flush thread. Returns false if the caller must retry later.
  [[nodiscard]] bool switch_buffer() {
    rocksdb::FlushOptions options;
    options.wait = false;
    // Without this, Flush() would block until the flush could run without stalling any write.
    options.allow_write_stall = true;
    const auto status = db->Flush(options);
    if (!status.ok() && !status.IsTryAgain() && !is_to_be_tried_again(status))
      failures->fail_write("cannot start a flush", status);
    return status.ok();
  }
};

class RocksdbBackend::Writing final : public BackgroundWrite {
 public:
  Writing(State& state, WriteGroup group)
      : state_(state), group_(std::move(group)), plan_(state.prepare_write(group_)) {
    state_.is_writing = true;
    end_ = state_.write_thread->begin(
        std::packaged_task<void()>([this] { is_written_ = state_.write_group(group_, plan_, WriteMode::may_refuse); }));
  }
  ~Writing() override {
    if (end_.valid()) end_.wait();
  }
  Writing(const Writing&) = delete;
  Writing& operator=(const Writing&) = delete;

  [[nodiscard]] bool is_running() const override {
    return end_.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
  }
  bool finish() override {
    state_.is_writing = false;
    end_.get();
    if (is_written_) state_.on_group_written(group_);
    return is_written_;
  }

 private:
  State& state_;
  WriteGroup group_;
  GroupPlan plan_;
  bool is_written_ = false;
  std::future<void> end_;
};

class RocksdbBackend::Bulk final : public BulkWrite {
 public:
  Bulk(State& state, std::span<const RecordId> erases, StoreMeta meta)
      : state_(state), meta_(std::move(meta)), table_(*state.db, erases) {
    state_.before_bulk = std::make_shared<rocksdb::ManagedSnapshot>(state_.db.get());
  }
  ~Bulk() override {
    if (job_.valid()) job_.wait();
    state_.before_bulk.reset();
  }
  Bulk(const Bulk&) = delete;
  Bulk& operator=(const Bulk&) = delete;

  void add(RecordWrite put) override { table_.add(put); }

  BackgroundWork finish() override {
    state_.failures->check_writable();
    if (!job_.valid()) {
      table_.add({meta_id(meta_), encode_meta(meta_)});
      job_ = start_job([this] {
        rocksdb::Status status = table_.ingest();
        if (status.ok()) state_.inventory->note(*state_.db);
        return status;
      });
    }
    const BackgroundWork work = state_of(job_, *state_.failures, "cannot write a table");
    if (work == BackgroundWork::no_room) state_.next_bulk = std::chrono::steady_clock::now() + bulk_retry_pause;
    if (work != BackgroundWork::done) return work;
    state_.planner.on_meta(meta_);
    state_.before_bulk.reset();
    state_.tracker->reset(state_.db->GetLatestSequenceNumber(), meta_);
    if (!state_.rewrite_from) state_.rewrite_from = {meta_.current, 0};
    state_.maybe_rewrite();
    return BackgroundWork::done;
  }

 private:
  State& state_;
  StoreMeta meta_;
  BulkTable table_;
  Job job_;
};

RocksdbBackend::RocksdbBackend(const RocksdbOptions& options) : state_(std::make_unique<State>(options)) {
  State& state = *state_;
  const std::string& directory = options.directory;
  state.on_write = options.on_write;
  state.on_reading = options.on_reading;
  if (options.has_write_thread) state.write_thread.emplace("store-write");
  state.records = std::make_shared<CachedRecords>(*this, options.record_cache_bytes);
  try {
    if (!fs::exists(directory)) take_back_repair(directory);
    const StoreFolder folder = look_at(directory);
    std::string damage = problem_of(folder);
    rocksdb::Status status;
    if (damage.empty()) {
      if (folder.current) status = compare_tables_with_manifest(options);
      if (status.IsIOError() && !is_damage(status)) fail("cannot read " + directory, status);
      if (status.ok()) status = state.open(options);
      const bool lacks_file = status.IsPathNotFound() && !folder.tables.empty();
      if (status.IsCorruption() || is_unreadable(status) || lacks_file) damage = status.ToString();
    }
    if (!damage.empty()) {
      const std::string repaired = repair(directory, damage);
      if (options.on_repair) options.on_repair(repaired);
      status = state.open(options);
    }
    if (status.IsCorruption() || is_unreadable(status)) throw Damage(status.ToString());
    if (!status.ok()) {
      const auto code = status.IsNotSupported() ? ExitCode::newer_format : ExitCode::data_directory;
      throw FatalError(code, "store: cannot open " + directory + ": " + status.ToString());
    }
    if (const auto meta = read_meta(*state.db)) state.planner.on_meta(*meta);
    if (fs::exists(damaged_folder(directory))) state.damaged_folder = damaged_folder(directory);
  } catch (const Damage& damage) {
    throw StoreDamage(directory + " is damaged: " + damage.what());
  } catch (const fs::filesystem_error& error) {
    throw FatalError(ExitCode::data_directory, std::string("store: ") + error.what());
  }
  BulkTable::remove_leftover(directory);
  state.inventory->note(*state.db);
  state.inventory->open(*state.db);
  if (std::string identity; state.db->GetDbIdentity(identity).ok()) state.image.emplace(directory, std::move(identity));
  // RocksDB's write-ahead log is off, so everything that the store holds when it opens is in SST files and is durable.
  state.tracker->reset(state.db->GetLatestSequenceNumber(), state.planner.meta());
}

RocksdbBackend::~RocksdbBackend() {
  WW_ASSERT_MSG(state_->open_views == 0, "a view outlives its backend");
  WW_ASSERT_MSG(state_->db.use_count() == 1, "remains outlive their backend");
  state_->records->close();
  state_->inventory->close();
  state_->is_closing = true;
  if (state_->defragmentation.valid()) state_->defragmentation.wait();
  if (state_->rewrite.valid()) state_->rewrite.wait();
  // Flush before closing, so that the INVENTORY file written below lists the last SST file too. RocksDB would flush in
  // Close(), but without calling the listener that updates INVENTORY. A failure is harmless, because the Raft log still
  // holds the data.
  rocksdb::FlushOptions options;
  options.allow_write_stall = true;
  const bool may_flush = !state_->listener->lacks_room() && !state_->failures->are_writes_stopped();
  if (may_flush) state_->db->Flush(options).PermitUncheckedError();
  state_->inventory->note(*state_->db);
  state_->db->Close().PermitUncheckedError();
}

StoreMeta RocksdbBackend::meta() const { return state_->planner.meta(); }

// This does not have to look at the disk, because a database that has records but no meta record fails to open.
bool RocksdbBackend::is_empty() const { return !state_->planner.has_meta() && !state_->has_records_without_meta; }

// Each read of the view creates its own iterator, because a long-lived iterator would keep memtables and files from
// being released.
std::unique_ptr<BackendView> RocksdbBackend::open_view() const {
  return state_->view_through(
      [&db = *state_->db, snapshot = state_->snapshot()] { return open_iterator(db, snapshot, view_options()); });
}

// This view is for short, frequent reads, so it gets its consistent state from a single iterator instead of a RocksDB
// snapshot. Snapshots would be costly here: releasing one makes RocksDB rewrite older SST files that it could otherwise
// just move to the next level.
std::unique_ptr<BackendView> RocksdbBackend::open_brief_view() const {
  WW_ASSERT(!state_->is_writing);
  rocksdb::ReadOptions options = view_options();
  // The store's thread destroys the iterator and must not block on deleting files, so a background thread deletes them.
  options.background_purge_on_iterator_cleanup = true;
  return state_->view_through([records = open_iterator(*state_->db, state_->before_bulk, options)] { return records; });
}

std::unique_ptr<Remains> RocksdbBackend::open_remains() {
  State& state = *state_;
  state.failures->stop_writes();
  state.is_closing = true;
  rocksdb::CancelAllBackgroundWork(state.db.get(), /*wait=*/false);
  if (!state.planner.has_meta() && state.has_records_without_meta) return nullptr;
  return remains_of_running(state.db, state.snapshot(), state.planner.meta(),
                            [inventory = state.inventory] { return inventory->table_ids(); });
}

void RocksdbBackend::for_each(const std::function<void(RecordId, std::string_view)>& visit) const {
  rocksdb::ReadOptions options = view_options();
  options.readahead_size = open_readahead_bytes;
  const std::unique_ptr<rocksdb::Iterator> records(state_->db->NewIterator(options));
  std::size_t count = 0;
  for (records->SeekToFirst(); records->Valid(); records->Next()) {
    const RecordId id = checked_name(*state_->db, *state_->failures, records->key());
    if (id.sub != record_sub_meta) visit(id, view(records->value()));
    if (state_->on_reading && ++count % records_per_report == 0)
      state_->on_reading(id.main, state_->planner.meta().current);
  }
  if (!records->status().ok()) state_->failures->fail_read("cannot read", records->status());
}

void RocksdbBackend::for_each_after(RecordId after,
                                    const std::function<bool(RecordId, std::string_view)>& visit) const {
  rocksdb::DB& db = *state_->db;
  visit_after(db, *state_->failures, open_iterator(db, state_->before_bulk, scan_options()), after, visit);
}

void RocksdbBackend::read(std::span<const RecordId> ids,
                          const std::function<void(std::size_t, std::string_view)>& visit) const {
  read_records(*state_->db, *state_->failures, ids, visit, /*may_be_erased=*/false);
}

void RocksdbBackend::read_present(std::span<const RecordId> ids, const RecordSource::Visit& visit) const {
  read_records(*state_->db, *state_->failures, ids, visit, /*may_be_erased=*/true);
}

ImageFile* RocksdbBackend::image_file() { return state_->image ? &*state_->image : nullptr; }

std::shared_ptr<const RecordSource> RocksdbBackend::records() const { return state_->records; }

bool RocksdbBackend::write(const WriteGroup& group, WriteMode mode) {
  WW_ASSERT(!state_->before_bulk && !state_->is_writing);
  State& state = *state_;
  state.failures->check_writable();
  if (state.planner.maybe_hold(group)) return true;
  if (!state.write_group(group, state.prepare_write(group), mode)) return false;
  state.on_group_written(group);
  return true;
}

std::unique_ptr<BackgroundWrite> RocksdbBackend::begin_write(const WriteGroup& group) {
  WW_ASSERT(!state_->before_bulk && !state_->is_writing);
  state_->failures->check_writable();
  return state_->write_thread ? std::make_unique<Writing>(*state_, group) : nullptr;
}

std::unique_ptr<BulkWrite> RocksdbBackend::begin_bulk(std::vector<RecordId> erases, const StoreMeta& meta) {
  State& state = *state_;
  WW_ASSERT(!state.before_bulk && !state.is_writing);
  state.failures->check_writable();
  WW_ASSERT(meta.current > state.planner.meta().current);
  if (state.listener->lacks_room() || std::chrono::steady_clock::now() < state.next_bulk) return nullptr;
  if (state.planner.has_meta()) erases.push_back(meta_id(state.planner.meta()));
  return std::make_unique<Bulk>(state, erases, meta);
}

bool RocksdbBackend::write_without_meta(std::span<const RecordWrite> puts, WriteMode mode) {
  State& state = *state_;
  WW_ASSERT(!state.planner.has_meta());
  state.batch.Clear();
  state.add_puts(puts);
  if (!state.write_batch(mode)) return false;
  state.has_records_without_meta = true;
  // The rate limit for RocksDB's flushes and compactions grows with the bytes that are reported here. Snapshot records
  // arrive in ascending order, so they are flushed once and never compacted. They need far less background I/O than
  // ordinary writes, so report only a third of their size.
  state.background_rate->on_written(std::chrono::steady_clock::now(), state.batch.GetDataSize() / 3);
  return true;
}

bool RocksdbBackend::flush_async() {
  if (state_->failures->are_writes_stopped()) return false;
  state_->start_flush();
  return !state_->planner.is_flush_due();
}

void RocksdbBackend::flush() {
  WW_ASSERT(!state_->is_writing);
  if (state_->listener->lacks_room() || state_->failures->are_writes_stopped()) return;
  const auto sequence = state_->db->GetLatestSequenceNumber();
  state_->tracker->on_written(sequence, state_->planner.meta(), true);
  rocksdb::FlushOptions options;
  options.allow_write_stall = true;
  const auto status = state_->db->Flush(options);
  if (is_to_be_tried_again(status)) return;
  if (!status.ok()) state_->failures->fail_write("cannot flush", status);
  state_->inventory->note(*state_->db);
  state_->tracker->on_flushed(sequence);
}

void RocksdbBackend::start_defragmentation() {
  state_->failures->check_writable();
  if (defragmentation() == BackgroundWork::running) return;
  state_->defragmentation = state_->start_compaction({1, 0}, meta_id(state_->planner.meta()));
}

BackgroundWork RocksdbBackend::defragmentation() {
  return state_of(state_->defragmentation, *state_->failures, "cannot defragment");
}

Index RocksdbBackend::flushed_index() const { return state_->tracker->flushed().applied; }

std::optional<BackendFailure> RocksdbBackend::failure() const { return state_->failures->failure(); }

void RocksdbBackend::note_damage(const std::string& sentence) const { state_->failures->note_damage(sentence); }

bool RocksdbBackend::forget_damage() { return state_->failures->forget_damage(); }

std::vector<TableFile> RocksdbBackend::tables() const {
  std::vector<rocksdb::LiveFileMetaData> listed;
  state_->db->GetLiveFilesMetaData(&listed);
  const auto ids = state_->inventory->table_ids();
  std::vector<TableFile> tables;
  tables.reserve(listed.size());
  for (const auto& table : listed) tables.push_back(table_file(state_->db->GetName(), table, ids));
  std::ranges::sort(tables, {}, &TableFile::number);
  return tables;
}

std::function<FilesCheck()> RocksdbBackend::files_check() const {
  return [inventory = state_->inventory] { return inventory->check(); };
}

std::uint64_t RocksdbBackend::size_bytes() const {
  return state_->property(rocksdb::DB::Properties::kTotalSstFilesSize) +
         state_->property(rocksdb::DB::Properties::kCurSizeAllMemTables);
}

}  // namespace whitewater::kv
