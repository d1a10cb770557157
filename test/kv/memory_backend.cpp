#include "kv/memory_backend.hpp"

#include <algorithm>
#include <limits>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "base/assert.hpp"
#include "kv/damage.hpp"
#include "kv/piece_builder.hpp"

namespace whitewater::kv {
namespace {

using Records = std::map<RecordId, std::string>;
using Failure = std::optional<BackendFailure>;

void note(Failure& failure, const std::string& sentence) {
  if (!failure) failure = {sentence, true};
}

[[noreturn]] void fail_at(const MemoryHole& hole, Failure& failure) {
  const std::string sentence = "cannot read the records from revision " + std::to_string(hole.after.main) + " to " +
                               std::to_string(hole.upto.main);
  note(failure, sentence);
  throw StoreDamage(sentence);
}

// The first that a scan from `after` on meets; null: none.
const MemoryHole* hole_behind(const MemoryDisk& disk, RecordId after) {
  const MemoryHole* first = nullptr;
  for (const MemoryHole& hole : disk.holes) {
    if (hole.upto > after && (first == nullptr || hole.after < first->after)) first = &hole;
  }
  return first;
}

const MemoryHole* hole_at(const MemoryDisk& disk, RecordId id) {
  const MemoryHole* hole = hole_behind(disk, name_before(id));
  return hole != nullptr && hole->after < id ? hole : nullptr;
}

// Returns the hole that has ended the scan; null: none has.
const MemoryHole* visit_after(const Records& records, const MemoryDisk& disk, RecordId after,
                              const std::function<bool(RecordId, std::string_view)>& visit) {
  const MemoryHole* hole = hole_behind(disk, after);
  for (auto record = records.upper_bound(after); record != records.end(); ++record) {
    if (hole != nullptr && record->first > hole->after) break;
    if (!visit(record->first, record->second)) return nullptr;
  }
  return hole;
}

class MemoryView final : public BackendView {
 public:
  MemoryView(Records records, StoreMeta meta, std::shared_ptr<const MemoryDisk> disk, std::shared_ptr<Failure> failure)
      : records_(std::move(records)), meta_(std::move(meta)), disk_(std::move(disk)), failure_(std::move(failure)) {}
  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const override {
    if (const MemoryHole* hole = visit_after(records_, *disk_, after, visit)) fail_at(*hole, *failure_);
  }
  void note_damage(const std::string& sentence) const override { note(*failure_, sentence); }

 private:
  Records records_;
  StoreMeta meta_;
  std::shared_ptr<const MemoryDisk> disk_;  // for its holes
  std::shared_ptr<Failure> failure_;
};

class MemoryRemains final : public Remains {
 public:
  MemoryRemains(Records records, StoreMeta meta, std::shared_ptr<const MemoryDisk> disk)
      : records_(std::move(records)), meta_(std::move(meta)), disk_(std::move(disk)) {}
  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  [[nodiscard]] RecordPiece read(RecordId after, RecordId upto, std::size_t bytes_max) const override {
    PieceBuilder piece(meta_, after, upto, bytes_max);
    const MemoryHole* hole =
        visit_after(records_, *disk_, after, [&](RecordId id, std::string_view bytes) { return piece.add(id, bytes); });
    if (!piece.has_ended()) piece.skip_to(hole == nullptr ? upto : std::max(hole->after, piece.position()));
    if (!piece.has_ended()) piece.end_with_hole(hole->upto);
    return piece.take();
  }

 private:
  Records records_;
  StoreMeta meta_;
  std::shared_ptr<const MemoryDisk> disk_;  // for its holes
};

}  // namespace

std::unique_ptr<Remains> open_damaged(std::shared_ptr<MemoryDisk> disk) {
  if (hole_at(*disk, {disk->meta.current, record_sub_meta}) != nullptr) return nullptr;
  const MemoryDisk& now = *disk;
  return std::make_unique<MemoryRemains>(now.records, now.meta, std::move(disk));
}

class MemoryBackend::Bulk final : public BulkWrite {
 public:
  Bulk(MemoryBackend& backend, std::vector<RecordId> erases, StoreMeta meta)
      : backend_(backend), erases_(std::move(erases)), meta_(std::move(meta)) {}

  void add(RecordWrite put) override { records_.emplace(put.id, put.bytes); }
  BackgroundWork finish() override {
    if (backend_.full_) return BackgroundWork::no_room;
    std::vector<RecordWrite> puts;
    puts.reserve(records_.size());
    for (const auto& [id, bytes] : records_) puts.push_back({id, bytes});
    return backend_.write({puts, erases_, meta_}, WriteMode::may_refuse) ? BackgroundWork::done
                                                                         : BackgroundWork::running;
  }

 private:
  MemoryBackend& backend_;
  std::vector<RecordId> erases_;
  StoreMeta meta_;
  std::map<RecordId, std::string> records_;
};

std::unique_ptr<BulkWrite> MemoryBackend::begin_bulk(std::vector<RecordId> erases, const StoreMeta& meta) {
  check_writable();
  return full_ ? nullptr : std::make_unique<Bulk>(*this, std::move(erases), meta);
}

MemoryBackend::MemoryBackend(std::shared_ptr<MemoryDisk> disk)
    : disk_(std::move(disk)), records_(disk_->records), meta_(disk_->meta) {
  for (const auto& [id, bytes] : records_) bytes_ += record_name_bytes + bytes.size();
}

std::unique_ptr<BackendView> MemoryBackend::open_view() const {
  return std::make_unique<MemoryView>(records_, meta_, disk_, failure_);
}

std::unique_ptr<Remains> MemoryBackend::open_remains() {
  note_damage("the store was given up for a repair");
  is_stopped_ = true;
  if (meta_ == StoreMeta{} && !records_.empty()) return nullptr;
  return std::make_unique<MemoryRemains>(records_, meta_, disk_);
}

void MemoryBackend::note_damage(const std::string& sentence) const { note(*failure_, sentence); }

void MemoryBackend::check_writable() const {
  if (is_stopped_) throw StoreDamage((*failure_)->text);
}

bool MemoryBackend::edit_record(RecordId id, const std::string& bytes) {
  const auto found = records_.find(id);
  if (found == records_.end()) return false;
  bytes_ = bytes_ - found->second.size() + bytes.size();
  found->second = bytes;
  if (disk_->records.contains(id)) disk_->records[id] = bytes;
  return true;
}

void MemoryBackend::for_each(const std::function<void(RecordId, std::string_view)>& visit) const {
  // Also a record with a name that no record has.
  MemoryBackend::for_each_after({std::numeric_limits<Revision>::min(), 0}, [&](RecordId id, std::string_view bytes) {
    visit(id, bytes);
    return true;
  });
}

void MemoryBackend::for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const {
  if (const MemoryHole* hole = visit_after(records_, *disk_, after, visit)) fail_at(*hole, *failure_);
}

void MemoryBackend::read(std::span<const RecordId> ids,
                         const std::function<void(std::size_t, std::string_view)>& visit) const {
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (const MemoryHole* hole = hole_at(*disk_, ids[i])) fail_at(*hole, *failure_);
    const auto found = records_.find(ids[i]);
    WW_ASSERT_MSG(found != records_.end(), "the index names a record that the backend does not hold");
    visit(i, found->second);
  }
}

void MemoryBackend::add(std::span<const RecordWrite> puts) {
  for (const auto& put : puts) {
    const auto [place, is_new] = records_.emplace(put.id, std::string(put.bytes));
    WW_ASSERT(is_new);
    bytes_ += record_name_bytes + put.bytes.size();
    unflushed_.push_back({put.id, false});
  }
}

bool MemoryBackend::write_without_meta(std::span<const RecordWrite> puts, WriteMode mode) {
  WW_ASSERT(meta_ == StoreMeta{});
  check_writable();
  if (refuses(mode)) return false;
  add(puts);
  return true;
}

bool MemoryBackend::write(const WriteGroup& group, WriteMode mode) {
  check_writable();
  if (refuses(mode)) return false;
  add(group.puts);
  for (const auto id : group.erases) {
    const auto found = records_.find(id);
    WW_ASSERT(found != records_.end());
    bytes_ -= record_name_bytes + found->second.size();
    records_.erase(found);
    unflushed_.push_back({id, true});
  }
  WW_ASSERT(group.meta.applied >= meta_.applied);
  meta_ = group.meta;
  if (is_flush_due_) flush();
  return true;
}

bool MemoryBackend::flush_async() {
  if (busy_ || full_ || is_stopped_) {
    is_flush_due_ = true;
    return false;
  }
  flush();
  return true;
}

void MemoryBackend::flush() {
  if (full_ || is_stopped_) return;
  for (const auto& change : unflushed_) {
    const auto found = records_.find(change.id);
    if (change.erase || found == records_.end()) {
      disk_->records.erase(change.id);
    } else {
      disk_->records.insert_or_assign(change.id, found->second);
    }
  }
  unflushed_.clear();
  is_flush_due_ = false;
  disk_->meta = meta_;
}

std::uint64_t MemoryBackend::size_bytes() const { return bytes_; }

class MemoryBackend::Records final : public RecordSource {
 public:
  explicit Records(const MemoryBackend& backend) : backend_(backend), disk_(backend.cold_disk_) {}

  [[nodiscard]] bool read(std::span<const RecordId> ids, Caching caching, const Visit& visit) const override {
    if (disk_->is_on) count_reads(ids, caching);
    backend_.read(ids, visit);
    return true;
  }
  void note_damage(const std::string& sentence) const override { backend_.note_damage(sentence); }
  [[nodiscard]] bool are_cached(std::span<const RecordId> ids) const override {
    const std::scoped_lock lock(mutex_);
    return !disk_->is_on || std::ranges::all_of(ids, [this](RecordId id) { return cached_.contains(id); });
  }
  [[nodiscard]] bool is_disk_bound() const override { return disk_->is_on; }

 private:
  void count_reads(std::span<const RecordId> ids, Caching caching) const {
    const std::scoped_lock lock(mutex_);
    for (const RecordId id : ids) {
      if (cached_.contains(id)) continue;
      ++(std::this_thread::get_id() == own_thread_ ? disk_->own_thread_reads : disk_->other_thread_reads);
      if (caching == Caching::fill) cached_.insert(id);
    }
  }

  const MemoryBackend& backend_;
  std::shared_ptr<ColdDisk> disk_;
  std::thread::id own_thread_ = std::this_thread::get_id();
  mutable std::mutex mutex_;
  mutable std::set<RecordId> cached_;
};

std::shared_ptr<const RecordSource> MemoryBackend::records() const { return std::make_shared<Records>(*this); }

}  // namespace whitewater::kv
