// These classes track the work of RocksDB's background threads. FlushTracker knows which applied index is durable.
// BackgroundListener tracks which SST files exist, whether the disk is full, and which errors are permanent.
// RocksdbBackend owns both, and they are called on the store's thread and on RocksDB's threads. They neither start
// flushes nor repair anything.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "kv/backend.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/inventory.hpp"

namespace whitewater::kv {

// FlushTracker maps RocksDB sequence numbers to Raft log indexes, and this is the usual distance between two samples.
// Only a sampled index can be reported as flushed, so the report may lag by about this many writes.
inline constexpr std::uint64_t flush_mark_sequences = 256;

// Tracks which applied index is durable. The store's thread reports which applied index each RocksDB sequence number
// corresponds to. RocksDB's flush thread reports the highest sequence number that it has flushed.
class FlushTracker {
 public:
  struct Position {
    Index applied;
    Revision revision = 0;
  };

  void reset(std::uint64_t sequence, const StoreMeta& meta) {
    const std::lock_guard lock(mutex_);
    marks_.clear();
    flushed_sequence_ = sequence;
    flushed_ = {meta.applied, meta.current};
  }
  // Records that the log index `meta.applied` is durable once RocksDB has flushed its writes up to the sequence number
  // `sequence`. To keep the list short, a call that follows the previous one closely is ignored, unless `is_exact` is
  // set.
  void on_written(std::uint64_t sequence, const StoreMeta& meta, bool is_exact) {
    const std::lock_guard lock(mutex_);
    if (!is_exact && !marks_.empty() && sequence - marks_.back().first < flush_mark_sequences) return;
    marks_.emplace_back(sequence, Position{meta.applied, meta.current});
    advance();
  }
  void on_flushed(std::uint64_t sequence) {
    const std::lock_guard lock(mutex_);
    flushed_sequence_ = std::max(flushed_sequence_, sequence);
    advance();
  }
  [[nodiscard]] Position flushed() const {
    const std::lock_guard lock(mutex_);
    return flushed_;
  }

 private:
  void advance() {
    while (!marks_.empty() && marks_.front().first <= flushed_sequence_) {
      flushed_ = marks_.front().second;
      marks_.pop_front();
    }
  }
  mutable std::mutex mutex_;
  std::deque<std::pair<std::uint64_t, Position>> marks_;
  std::uint64_t flushed_sequence_ = 0;
  Position flushed_;
};

// Receives RocksDB's notifications about flushes, compactions and background errors.
class BackgroundListener final : public rocksdb::EventListener {
 public:
  BackgroundListener(std::shared_ptr<FlushTracker> tracker, std::shared_ptr<InventoryKeeper> inventory,
                     std::shared_ptr<Failures> failures)
      : tracker_(std::move(tracker)), inventory_(std::move(inventory)), failures_(std::move(failures)) {}
  // Sets the function to call when the disk becomes full. It must be set before the store is opened.
  void on_no_room_call(std::function<void(const std::string&)> call) { on_no_room_ = std::move(call); }
  // Marks all writes up to the flushed file as durable. This is correct because there is only one flush thread, so
  // files are finished in the order of their writes.
  //
  // Before that, it adds the new file to INVENTORY, the list of SST files from which a damaged store is repaired. The
  // Raft log may be truncated as soon as the writes count as durable. If INVENTORY lacked the file then, a repair could
  // recover those writes from neither the file nor the log.
  void OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) override;
  // Records a failure only for errors after which RocksDB stops for good. After a soft error, and while the disk is
  // full, RocksDB retries by itself.
  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* error) override;
  void OnErrorRecoveryEnd(const rocksdb::BackgroundErrorRecoveryInfo& info) override;
  // Lowers the priority of RocksDB's compaction thread, so that requests take precedence when CPU cores are scarce.
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override;
  // Updates the file INVENTORY. RocksDB deletes the compaction's input files only after this call.
  void OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo&) override;

  // Returns whether RocksDB has stopped and waits for disk space. It resumes only when no flush is in progress, so
  // callers must not request a flush in this state.
  [[nodiscard]] bool lacks_room() const { return lacks_room_; }

 private:
  std::shared_ptr<FlushTracker> tracker_;
  std::shared_ptr<InventoryKeeper> inventory_;
  std::shared_ptr<Failures> failures_;
  std::function<void(const std::string&)> on_no_room_;
  std::atomic<bool> lacks_room_ = false;
};

}  // namespace whitewater::kv
