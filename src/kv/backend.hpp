// Backend: where records are kept. The store (its user) owns one and calls it from one thread; only flushed_index() may
// be asked from any thread. A group is written atomically with its meta record, so that data and applied index never
// part. A backend keeps a prefix of the written groups over a crash, at least those that a flush has covered. It does
// not interpret records and does not order them against the log: the store calls write() only for what the log holds
// durably. Failures of the environment (I/O error, newer format) leave as base::FatalError, damage as kv::StoreDamage.
//
// A backend in which damage was found goes on as far as it can, because a single member has no other store. A write that
// it cannot do any more throws StoreDamage, and so does every write after open_remains(). Closing it never fails.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

class ImageFile;
class Remains;

struct RecordWrite {
  RecordId id;
  std::string_view bytes;
};

// Erases name records that exist; an id is not in both lists.
struct WriteGroup {
  std::span<const RecordWrite> puts;  // ascending, newer than every record so far
  std::span<const RecordId> erases;
  StoreMeta meta;
  // A step of a compaction: it has no puts, and applies no entry. While such steps leave the meta record as it is, the
  // backend may put their erases off until a later step.
  bool is_compaction = false;
};

// A group ends soon after these, so that writing it is short.
struct GroupLimits {
  std::size_t records = 8192;
  std::size_t bytes = 4UL << 20;
};

// How a read treats the cache of records.
enum class Caching : std::uint8_t {
  fill,
  no_fill,  // for a read that is longer than the cache: it would push out its own beginning
  bypass,   // for a check of what is on the disk
};

enum class WriteMode : std::uint8_t {
  may_refuse,   // returns false instead of waiting for background work
  must_accept,  // waits; returns false only while the disk has no room, where waiting would not help
};

// Damage was found. Or background work has failed otherwise, and the next write ends the process.
struct BackendFailure {
  std::string text;  // of damage: the StoreDamage::sentence() of the first finding
  bool is_damage = false;
  bool is_of_files = false;  // a read or a checksum has failed, which a check of the files finds too while it lasts
};

// One file of a backend's records, for the scrub (rocksdb/table_check.hpp). It never changes.
struct TableFile {
  std::string path;
  std::uint64_t number = 0;  // a later table of this store has a higher one
  std::uint64_t size_bytes = 0;
  std::string id;  // no other table of any store has it; empty: not known yet
  bool operator==(const TableFile&) const = default;
};

// What a check of the files beside the tables has found.
struct FilesCheck {
  std::optional<std::string> damage;  // a sentence; only a new store mends it
  std::vector<std::string> mended;    // a sentence for each file that was written anew
  std::uint64_t read_bytes = 0;
};

// A backend as it was when the view was opened, for a reader that takes its time while writes, erases and flushes go
// on. Any thread may read it. Owned by whoever opened it, and destroyed on the backend's thread before the backend.
// Records that are erased meanwhile keep their disk space until the view is destroyed.
class BackendView {
 public:
  virtual ~BackendView() = default;

  [[nodiscard]] virtual StoreMeta meta() const = 0;
  // The records after `after` in ascending order (after RecordId{}: all), until `visit` returns false.
  virtual void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const = 0;
  // See Backend.
  virtual void note_damage(const std::string& /*sentence*/) const {}
};

// Backend::read for the store and for the reads that go on in other threads. Those have their revision held
// (held_revisions.hpp), so that no compaction erases their records. It may outlive its backend.
class RecordSource {
 public:
  using Visit = std::function<void(std::size_t position, std::string_view bytes)>;

  virtual ~RecordSource() = default;
  // False: the backend is closed, and not every record was visited.
  [[nodiscard]] virtual bool read(std::span<const RecordId> ids, Caching caching, const Visit& visit) const = 0;
  // See Backend. Not from within `visit`.
  virtual void note_damage(const std::string& /*sentence*/) const {}
  // For the cache: a record that will be read.
  virtual void keep(RecordId /*id*/, std::string_view /*bytes*/) const {}
  virtual void prefetch(std::span<const RecordId> /*ids*/) const {}
  // False if read() has to ask the backend for one of these, and so may wait for the disk.
  [[nodiscard]] virtual bool are_cached(std::span<const RecordId> /*ids*/) const { return true; }
  // The latest reads of the backend were so slow that they must have waited for the disk.
  [[nodiscard]] virtual bool is_disk_bound() const { return false; }
  // A small store gets a smaller cache than the memory would allow. Call it now and then.
  virtual void fit_cache_to(std::uint64_t /*store_bytes*/) const {}
  [[nodiscard]] virtual std::size_t cache_bytes_max() const { return 0; }
  [[nodiscard]] virtual std::size_t cached_bytes() const { return 0; }
};

enum class BackgroundWork : std::uint8_t { running, done, no_room };

// One atomic group that is too large to be in memory, or to be written in one turn. Until finish() says `done` the
// backend shows nothing of it, and takes no other write. After a crash it is there as a whole or not at all. Used on the
// backend's thread. It is destroyed before the backend: after `done` or `no_room`, or because the backend closes.
class BulkWrite {
 public:
  virtual ~BulkWrite() = default;

  // Ascending, and all of the revision that the group's meta record has reached.
  virtual void add(RecordWrite put) = 0;
  // After the last add(); call it again while it says `running`. After `no_room` nothing has changed.
  [[nodiscard]] virtual BackgroundWork finish() = 0;
};

// A group that a thread of the backend writes. Reads may find its records before meta() tells of them. Until finish() the
// backend takes no other write, no flush and no new view. Used on the backend's thread. Destroying it waits for the write.
class BackgroundWrite {
 public:
  virtual ~BackgroundWrite() = default;

  [[nodiscard]] virtual bool is_running() const = 0;
  // Waits for the write, which itself waits for nothing. False: refused, as by write().
  [[nodiscard]] virtual bool finish() = 0;
};

class Backend {
 public:
  virtual ~Backend() = default;

  // The meta record of the last group written (at open: of the last that survived).
  [[nodiscard]] virtual StoreMeta meta() const = 0;
  // True when nothing was ever written: no record and no meta record.
  [[nodiscard]] virtual bool is_empty() const = 0;
  [[nodiscard]] virtual std::unique_ptr<BackendView> open_view() const = 0;
  // For frequent reads that end in a moment, on one thread at a time. It causes no background work, but holds write buffers
  // and files while it lives.
  [[nodiscard]] virtual std::unique_ptr<BackendView> open_brief_view() const { return open_view(); }
  // What can still be read of all that was written, flushed or not. It ends the backend's writes and its background work
  // for good, and is destroyed like a view. Null: the meta record is not known.
  [[nodiscard]] virtual std::unique_ptr<Remains> open_remains() = 0;
  // Every record in ascending order.
  virtual void for_each(const std::function<void(RecordId, std::string_view)>& visit) const = 0;
  // The records after `after` in ascending order, until `visit` returns false.
  virtual void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const = 0;
  // The bytes of every id in `ids`, each of which must exist; visited once each with its position, in any order.
  virtual void read(std::span<const RecordId> ids,
                    const std::function<void(std::size_t, std::string_view)>& visit) const = 0;
  // Those of `ids` that exist, in the order of `ids`.
  virtual void read_present(std::span<const RecordId> ids, const RecordSource::Visit& visit) const;
  // Null: this backend keeps no image of the index.
  [[nodiscard]] virtual ImageFile* image_file() { return nullptr; }
  // Unless it is overridden: read() itself, which serves this thread alone and only while the backend lives.
  [[nodiscard]] virtual std::shared_ptr<const RecordSource> records() const;
  // False: refused, nothing changed, try again later.
  [[nodiscard]] virtual bool write(const WriteGroup& group, WriteMode mode) = 0;
  // write() with `may_refuse` on another thread. What the group points to outlives the result. Null: there is no such thread.
  [[nodiscard]] virtual std::unique_ptr<BackgroundWrite> begin_write(const WriteGroup& /*group*/) { return nullptr; }
  // Begins a group of one new revision. `erases` ascend. Null while the disk has no room.
  [[nodiscard]] virtual std::unique_ptr<BulkWrite> begin_bulk(std::vector<RecordId> erases, const StoreMeta& meta) = 0;

  // Writes records without a meta record: for a snapshot that is still arriving (kv/snapshot.hpp). Only before the
  // first write(), which turns the records into a store. A backend that is opened again before that is refused as
  // damaged.
  [[nodiscard]] virtual bool write_without_meta(std::span<const RecordWrite> puts, WriteMode mode) = 0;

  // Starts to make everything written so far durable; flushed_index() tells when it is. False: background work lags or
  // the disk has no room, and the flush is put off until after the next write. If there will be none, call again.
  virtual bool flush_async() = 0;
  // Returns when it is durable, or when the disk has no room for it: flushed_index() tells.
  virtual void flush() = 0;
  // meta().applied of the last group known to be durable: the log may be released up to here. Any thread.
  [[nodiscard]] virtual Index flushed_index() const = 0;
  // Taken on disk and in write buffers, garbage included.
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Starts to give the space of erased records back to the file system, unless that is running already.
  virtual void start_defragmentation() {}
  // Of the last start.
  [[nodiscard]] virtual BackgroundWork defragmentation() { return BackgroundWork::done; }
  // Any thread.
  [[nodiscard]] virtual std::optional<BackendFailure> failure() const = 0;
  // For those who find damage in what the backend has given them: failure() says so from now on. Any thread.
  virtual void note_damage(const std::string& sentence) const = 0;
  // After all files have read back whole: forgets damage that is_of_files. False: a failure stays, for example because the
  // backend has given up its writes. It then has to be opened anew.
  [[nodiscard]] virtual bool forget_damage() { return !failure(); }
  // By their numbers. Does not wait for the disk.
  [[nodiscard]] virtual std::vector<TableFile> tables() const { return {}; }
  // A check of the other files, to be called on any thread and as often as needed. It waits for the disk. Once the backend
  // is closed it finds nothing. It does not note what it finds.
  [[nodiscard]] virtual std::function<FilesCheck()> files_check() const;
};

}  // namespace whitewater::kv
