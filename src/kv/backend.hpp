// Backend is the interface to the storage engine that keeps the store's records. The store owns one backend and calls
// it from a single thread. Only methods that say so, such as flushed_index(), may be called from any thread.
//
// Records are written in groups. Each group is written atomically with the meta record, so the data always matches the
// applied index. After a crash the backend has a prefix of the written groups, which includes at least all flushed
// groups. The backend does not interpret records, and does not order its writes against the Raft log. Instead, the
// store calls write() only for entries that are durable in the log.
//
// Failures of the environment, such as an I/O error or a newer format, are thrown as base::FatalError. Damaged data is
// thrown as kv::StoreDamage. A damaged backend keeps working as far as it can, because a single member has no other
// copy of the store. A write that it can no longer do throws StoreDamage, and so does every write after open_remains().
// Closing a backend never fails.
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

// A batch of changes that the backend writes atomically. Every id in `erases` must belong to an existing record, and no
// id may be in both `puts` and `erases`.
struct WriteGroup {
  // The new records in ascending order of id. They are newer than every record written so far.
  std::span<const RecordWrite> puts;
  std::span<const RecordId> erases;
  StoreMeta meta;
  // True if this batch is a step of a compaction, so it only erases records and applies no log entry. If it also leaves
  // `meta` unchanged, the backend may defer its erases to a later step.
  bool is_compaction = false;
};

// Soft limits on the size of a WriteGroup, which keep each write short. A group ends soon after it reaches either
// limit.
struct GroupLimits {
  std::size_t records = 8192;
  std::size_t bytes = 4UL << 20;
};

// Selects how a read uses the record cache.
enum class Caching : std::uint8_t {
  fill,
  // The read uses the record cache but does not add to it. This is for a read that is larger than the cache, and would
  // only evict what it had just added.
  no_fill,
  bypass,  // Ignores the cache, in order to check what is on disk.
};

enum class WriteMode : std::uint8_t {
  may_refuse,  // The write returns false instead of waiting for background work.
  // In this mode, Backend::write() blocks until the backend's flushes and compactions have caught up. A full disk is
  // the one exception: waiting would not help, so the call still returns false.
  must_accept,
};

// Describes a failure of the backend. Either damaged data was found, or background work failed for another reason. In
// the second case, the next write terminates the process.
struct BackendFailure {
  // The description of the failure. For damage, it is the StoreDamage::sentence() of the first finding.
  std::string text;
  bool is_damage = false;
  // True if the failure is an unreadable file or a wrong checksum. Reading the backend's files again shows whether such
  // damage persists.
  bool is_of_files = false;
};

// Describes one immutable table file of the backend, so that the scrub can check it (rocksdb/table_check.hpp).
struct TableFile {
  std::string path;
  std::uint64_t number = 0;  // The file number. Newer tables of the same store have higher numbers.
  std::uint64_t size_bytes = 0;
  std::string id;  // An id that is unique among the tables of all stores. It is empty if it is not known yet.
  bool operator==(const TableFile&) const = default;
};

// The result of checking the backend's files other than its table files.
struct FilesCheck {
  // A sentence that describes the damage, if any was found. Only replacing the store repairs it.
  std::optional<std::string> damage;
  std::vector<std::string> mended;  // One sentence for each file that the check repaired by rewriting it.
  std::uint64_t read_bytes = 0;
};

// A read-only snapshot of a backend, taken when the view is opened. It lets a slow reader work while writes, erases and
// flushes continue. Records that are erased in the meantime keep their disk space until the view is destroyed.
//
// Any thread may read a view. Whoever opened it owns it, and must destroy it on the backend's thread before the backend
// is destroyed.
class BackendView {
 public:
  virtual ~BackendView() = default;

  [[nodiscard]] virtual StoreMeta meta() const = 0;
  // Visits the records whose id is greater than `after` in ascending order, until `visit` returns false. Pass
  // RecordId{} to visit all records.
  virtual void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const = 0;
  // Reports damage that the caller found in this view's records, like Backend::note_damage().
  virtual void note_damage(const std::string& /*sentence*/) const {}
};

// RecordSource reads records by id, like Backend::read. Both the store and reads on other threads use it. A read on
// another thread must hold its revision (held_revisions.hpp), so that no compaction erases its records. A RecordSource
// may outlive its backend.
class RecordSource {
 public:
  using Visit = std::function<void(std::size_t position, std::string_view bytes)>;

  virtual ~RecordSource() = default;
  // Calls `visit` for each record in `ids`. Returns false if the backend was closed before all of them were visited.
  [[nodiscard]] virtual bool read(std::span<const RecordId> ids, Caching caching, const Visit& visit) const = 0;
  // Reports damage that the caller found in a record, like Backend::note_damage(). It must not be called from within
  // the `visit` callback of read().
  virtual void note_damage(const std::string& /*sentence*/) const {}
  // Adds a record to the cache because it is expected to be read.
  virtual void keep(RecordId /*id*/, std::string_view /*bytes*/) const {}
  virtual void prefetch(std::span<const RecordId> /*ids*/) const {}
  // Returns true if all of `ids` are cached. Otherwise read() has to go to the backend, and may wait for the disk.
  [[nodiscard]] virtual bool are_cached(std::span<const RecordId> /*ids*/) const { return true; }
  // Returns true if the latest reads from the backend were so slow that they must have waited for the disk.
  [[nodiscard]] virtual bool is_disk_bound() const { return false; }
  // Adjusts the cache's capacity to the size of the store, so that a small store gets a smaller cache than the memory
  // would allow. Call it periodically.
  virtual void fit_cache_to(std::uint64_t /*store_bytes*/) const {}
  [[nodiscard]] virtual std::size_t cache_bytes_max() const { return 0; }
  [[nodiscard]] virtual std::size_t cached_bytes() const { return 0; }
};

enum class BackgroundWork : std::uint8_t { running, done, no_room };

// BulkWrite writes one atomic group of records that is too large to keep in memory or to write in one turn of the event
// loop. Until finish() returns `done`, none of the group is visible and the backend accepts no other write. After a
// crash, either all of the group is present or none of it.
//
// It is used on the backend's thread, and must be destroyed before the backend. It may be destroyed only after finish()
// has returned `done` or `no_room`, or when the backend is closing.
class BulkWrite {
 public:
  virtual ~BulkWrite() = default;

  // Adds a record to this bulk write. Records must be added in ascending order of id. All must have the revision
  // `meta.current` that was passed to Backend::begin_bulk().
  virtual void add(RecordWrite put) = 0;
  // Atomically commits all records of this bulk write. Call it after the last add(), and call it again as long as it
  // returns `running`. If it returns `no_room`, the backend is unchanged.
  [[nodiscard]] virtual BackgroundWork finish() = 0;
};

// A handle for a group of records that a background thread is writing. Reads may find these records before
// Backend::meta() reflects them. Until finish() is called, the backend accepts no other write, no flush and no new
// view. The handle is used on the backend's thread, and its destructor waits for the write.
class BackgroundWrite {
 public:
  virtual ~BackgroundWrite() = default;

  [[nodiscard]] virtual bool is_running() const = 0;
  // Blocks until the background thread has finished this write. Returns false if the backend refused the write, because
  // its flushes and compactions lag or the disk is full. Nothing has changed in that case.
  [[nodiscard]] virtual bool finish() = 0;
};

class Backend {
 public:
  virtual ~Backend() = default;

  // Returns the store's metadata, such as its applied index and revision, as of the last write. Right after opening,
  // that is the last write that survived on disk.
  [[nodiscard]] virtual StoreMeta meta() const = 0;
  // Returns true if neither a record nor a meta record has ever been written.
  [[nodiscard]] virtual bool is_empty() const = 0;
  [[nodiscard]] virtual std::unique_ptr<BackendView> open_view() const = 0;
  // Opens a view for short, frequent reads. Only one thread at a time may use it. The view causes no background work,
  // but it pins write buffers and files as long as it exists.
  [[nodiscard]] virtual std::unique_ptr<BackendView> open_brief_view() const { return open_view(); }
  // Opens a reader for whatever can still be read from a damaged backend, including unflushed writes. This permanently
  // stops the backend's writes and background work. The reader must be destroyed on the backend's thread, and before
  // the backend. Returns null if the backend has records but no store metadata, such as the applied index.
  [[nodiscard]] virtual std::unique_ptr<Remains> open_remains() = 0;
  // Visits every record in ascending order of id.
  virtual void for_each(const std::function<void(RecordId, std::string_view)>& visit) const = 0;
  // Visits the records whose id is greater than `after` in ascending order, until `visit` returns false.
  virtual void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const = 0;
  // Calls `visit` once for each id in `ids`, with its position in `ids` and the record's bytes. The calls may come in
  // any order. Every record must exist.
  virtual void read(std::span<const RecordId> ids,
                    const std::function<void(std::size_t, std::string_view)>& visit) const = 0;
  // Visits the records in `ids` in the given order, and skips those that do not exist.
  virtual void read_present(std::span<const RecordId> ids, const RecordSource::Visit& visit) const;
  // Returns the file in which the key index is saved, or null if this backend keeps no such image.
  [[nodiscard]] virtual ImageFile* image_file() { return nullptr; }
  // Returns an object for reading records by id. The default implementation forwards to read(), so it works only on the
  // backend's thread and only while the backend exists.
  [[nodiscard]] virtual std::shared_ptr<const RecordSource> records() const;
  // Writes `group` atomically. Returns false if the write was refused. Nothing has changed in that case, and the caller
  // should retry later.
  [[nodiscard]] virtual bool write(const WriteGroup& group, WriteMode mode) = 0;
  // Starts a write() in `may_refuse` mode on a background thread. The data that `group` points to must outlive the
  // returned handle. Returns null if the backend has no such thread.
  [[nodiscard]] virtual std::unique_ptr<BackgroundWrite> begin_write(const WriteGroup& /*group*/) { return nullptr; }
  // Starts a bulk write of a group that holds exactly one new revision. `erases` must be in ascending order. Returns
  // null while the disk is full.
  [[nodiscard]] virtual std::unique_ptr<BulkWrite> begin_bulk(std::vector<RecordId> erases, const StoreMeta& meta) = 0;

  // Writes records of a snapshot that is still being received (kv/snapshot.hpp), without the store's metadata. Call it
  // only before the first write(). That write() adds the metadata and makes the store valid. Until then, reopening the
  // backend fails with a damage error.
  [[nodiscard]] virtual bool write_without_meta(std::span<const RecordWrite> puts, WriteMode mode) = 0;

  // Starts a flush of everything written so far. flushed_index() shows when the data is durable.
  //
  // Returns false if the flush cannot start now, because background work lags or the disk is full. The backend retries
  // it after the next write. If no write follows, the caller must retry.
  virtual bool flush_async() = 0;
  // Flushes everything written so far, and blocks until it is durable or the disk turns out to be full. Check
  // flushed_index() to see which of the two happened.
  virtual void flush() = 0;
  // Returns the index of the last applied log entry whose changes are known to be durable in the backend. The Raft log
  // may be compacted up to this index. Any thread may call this.
  [[nodiscard]] virtual Index flushed_index() const = 0;
  // Returns the space that the backend uses on disk and in write buffers, including garbage.
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Starts returning the space of erased records to the file system. Does nothing if a defragmentation is already
  // running.
  virtual void start_defragmentation() {}
  // Returns the state of the most recently started defragmentation.
  [[nodiscard]] virtual BackgroundWork defragmentation() { return BackgroundWork::done; }
  // Returns the damage or background error that the backend has recorded, if any. Any thread may call this.
  [[nodiscard]] virtual std::optional<BackendFailure> failure() const = 0;
  // Records damage that the caller found in data from this backend. failure() reports it from then on. Any thread may
  // call this.
  virtual void note_damage(const std::string& sentence) const = 0;
  // Clears recorded damage that has `is_of_files` set. Call it after all files have been read back intact. Returns
  // false if a failure remains, for example because the backend has stopped accepting writes. The backend must then be
  // reopened.
  [[nodiscard]] virtual bool forget_damage() { return !failure(); }
  // Returns the table files, sorted by number. It does not wait for the disk.
  [[nodiscard]] virtual std::vector<TableFile> tables() const { return {}; }
  // Returns a function that checks the backend's files other than the tables. That function waits for the disk, and may
  // be called on any thread and any number of times. It does not record its findings in failure(). Once the backend is
  // closed, it finds nothing.
  [[nodiscard]] virtual std::function<FilesCheck()> files_check() const;
};

}  // namespace whitewater::kv
