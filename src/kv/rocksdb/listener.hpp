// What RocksDB's threads have done: which applied index is durable (FlushTracker), and which tables there are, whether
// room is lacking and what has failed for good (BackgroundListener). Owned by RocksdbBackend; called from the store's
// thread and from RocksDB's. Does not start flushes and does not repair.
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

// A flush that RocksDB starts by itself is known to within this many of its sequence numbers.
inline constexpr std::uint64_t flush_mark_sequences = 256;

// Which applied index is durable. The store's thread notes how far each sequence number carries; RocksDB's flush thread
// says up to which sequence number its files go.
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
  // Everything that `meta` speaks of has sequence numbers up to `sequence`.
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

// Notes what RocksDB's threads have finished.
class BackgroundListener final : public rocksdb::EventListener {
 public:
  BackgroundListener(std::shared_ptr<FlushTracker> tracker, std::shared_ptr<InventoryKeeper> inventory,
                     std::shared_ptr<Failures> failures)
      : tracker_(std::move(tracker)), inventory_(std::move(inventory)), failures_(std::move(failures)) {}
  // Before the store is opened.
  void on_no_room_call(std::function<void(const std::string&)> call) { on_no_room_ = std::move(call); }
  // There is one flush thread, so files are finished in the order of their writes, and everything up to this one is
  // durable. The inventory is written first: once the index is known to be durable the log is released up to there, and
  // a repair by an older inventory would need those entries.
  void OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) override;
  // Notes only errors that RocksDB gives up on. After a softer error, and while the disk has no room, it tries again
  // itself.
  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* error) override;
  void OnErrorRecoveryEnd(const rocksdb::BackgroundErrorRecoveryInfo& info) override;
  // Lowers the priority of RocksDB's compaction thread, so that requests go first where cores are short.
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override;
  // RocksDB deletes the tables that went into the compaction only afterwards.
  void OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo&) override;

  // RocksDB has stopped and waits for room. It goes on only once no flush is under way, so ask for none.
  [[nodiscard]] bool lacks_room() const { return lacks_room_; }

 private:
  std::shared_ptr<FlushTracker> tracker_;
  std::shared_ptr<InventoryKeeper> inventory_;
  std::shared_ptr<Failures> failures_;
  std::function<void(const std::string&)> on_no_room_;
  std::atomic<bool> lacks_room_ = false;
};

}  // namespace whitewater::kv
