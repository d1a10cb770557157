#include "kv/rocksdb/remains.hpp"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>

#include <algorithm>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "kv/piece_builder.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/name_list.hpp"
#include "kv/rocksdb/open.hpp"
#include "kv/rocksdb/records.hpp"
#include "kv/rocksdb/table_origin.hpp"
#include "kv/rocksdb/table_reader.hpp"
#include "kv/rocksdb/tuning.hpp"

namespace whitewater::kv {
namespace {

using TableIds = std::map<std::uint64_t, std::string>;

struct LiveTable {
  TableFile file;
  RecordId first;  // The lowest record id that the file puts or deletes.
  RecordId last;
  // True if this SST file may have been replaced on disk by a different one with the same name. RocksDB would not
  // notice the swap and could return wrong data. So the keys from `first` to `last` must not be read through the open
  // database.
  bool is_doubtful = false;
};

std::vector<LiveTable> live_tables(rocksdb::DB& db, const TableIds& ids) {
  std::vector<rocksdb::LiveFileMetaData> files;
  db.GetLiveFilesMetaData(&files);
  std::vector<LiveTable> tables;
  for (const rocksdb::LiveFileMetaData& file : files) {
    const bool has_names = file.smallestkey.size() == record_name_bytes && file.largestkey.size() == record_name_bytes;
    LiveTable& table = tables.emplace_back();
    table.file = table_file(db.GetName(), file, ids);
    table.first = has_names ? decode_name(file.smallestkey) : RecordId{};
    table.last = has_names ? decode_name(file.largestkey) : end_of_records;
    const rocksdb::Status status = TableReader(table.file).status();
    table.is_doubtful = !status.ok() && !status.IsPathNotFound();
  }
  return tables;
}

class RocksdbRemains final : public Remains {
 public:
  using FindTables = std::function<std::vector<LiveTable>(rocksdb::DB&)>;

  RocksdbRemains(std::shared_ptr<rocksdb::DB> db, std::shared_ptr<rocksdb::ManagedSnapshot> snapshot, StoreMeta meta,
                 FindTables find_tables)
      : db_(std::move(db)),
        snapshot_(std::move(snapshot)),
        meta_(std::move(meta)),
        find_tables_(std::move(find_tables)) {}

  [[nodiscard]] StoreMeta meta() const override { return meta_; }

  [[nodiscard]] RecordPiece read(RecordId after, RecordId upto, std::size_t bytes_max) const override {
    const std::lock_guard lock(mutex_);
    if (!tables_) tables_ = find_tables_(*db_);
    PieceBuilder piece(meta_, after, upto, bytes_max);
    if (after < RecordId{}) piece.skip_to({});
    const auto is_in_the_way = [&](const LiveTable& table) { return table.is_doubtful && table.last > after; };
    if (!piece.has_ended() && std::ranges::none_of(*tables_, is_in_the_way)) read_merged(piece);
    while (!piece.has_ended()) read_by_tables(piece, upto, bytes_max);
    return piece.take();
  }

 private:
  [[nodiscard]] rocksdb::ReadOptions read_options() const {
    rocksdb::ReadOptions options = scan_options();
    if (snapshot_) options.snapshot = snapshot_->snapshot();
    return options;
  }

  // Reads records with a normal RocksDB iterator until the iterator hits damage. The records before that point are
  // correct: the iterator returns a key only after consulting every SST file that could overwrite or delete it.
  void read_merged(PieceBuilder& piece) const {
    rocksdb::ReadOptions options = read_options();
    options.fill_cache = false;
    const std::unique_ptr<rocksdb::Iterator> records(db_->NewIterator(options));
    for (records->Seek(seek_name(name_after(piece.position()))); records->Valid(); records->Next()) {
      if (records->key().size() != record_name_bytes) continue;
      const RecordId id = decode_name(view(records->key()));
      // Stop if the ids no longer ascend. That happens at a corrupt key whose revision is so large that it decodes as
      // negative.
      if (id <= piece.position()) return;
      if (id.sub != record_sub_meta && !piece.add(id, view(records->value()))) return;
    }
    if (records->status().ok()) piece.skip_to(end_of_records);
  }

  // Adds the next records of a damaged store to `piece`. It scans each SST file separately, so that damage in one file
  // does not hide the others. One call stops at the next file boundary or corrupt block.
  void read_by_tables(PieceBuilder& piece, RecordId upto, std::size_t bytes_max) const {
    const RecordId after = piece.position();
    const RecordId next = name_after(after);
    RecordId end = upto;
    for (const LiveTable& table : *tables_) {
      if (table.last >= next) end = std::min(end, table.first > next ? name_before(table.first) : table.last);
    }
    std::vector<RecordId> names;
    const auto add_names = [&](const OpenIterator& open, const rocksdb::ReadOptions& options) {
      const NameList list = list_names(open, options, after, end, bytes_max);
      names.insert(names.end(), list.names.begin(), list.names.end());
      end = list.upto;
      return end > after;
    };
    for (const LiveTable& table : *tables_) {
      if (table.first > next || table.last < next) continue;
      TableReader reader(table.file);
      if (!reader.status().ok()) return piece.end_with_hole(table.last);
      const OpenIterator open = [&](const rocksdb::ReadOptions& options) { return reader.iterate(options); };
      if (!add_names(open, read_options())) {
        return piece.end_with_hole(end_of_bad_block(open, read_options(), after, table.last));
      }
    }
    rocksdb::ReadOptions in_memory = read_options();
    in_memory.read_tier = rocksdb::kMemtableTier;
    const OpenIterator open_buffers = [&](const rocksdb::ReadOptions& options) {
      return std::unique_ptr<rocksdb::Iterator>(db_->NewIterator(options));
    };
    if (!add_names(open_buffers, in_memory)) return piece.end_with_hole(upto);
    std::ranges::sort(names);
    add_confirmed(piece, {names.begin(), std::ranges::upper_bound(names, end)});
    if (!piece.has_ended()) piece.skip_to(end);
  }

  void add_confirmed(PieceBuilder& piece, std::span<const RecordId> names) const {
    const rocksdb::ReadOptions options = read_options();
    for (const RecordId id : names) {
      // Skip an id that was already added. `names` has duplicates if several SST files contain the same id.
      if (id <= piece.position()) continue;
      rocksdb::PinnableSlice bytes;
      const rocksdb::Status status = db_->Get(options, db_->DefaultColumnFamily(), seek_name(id), &bytes);
      if (status.IsNotFound()) continue;  // The record has been deleted.
      if (!status.ok()) return piece.end_with_hole(id);
      if (!piece.add(id, view(bytes))) return;
    }
  }

  std::shared_ptr<rocksdb::DB> db_;
  std::shared_ptr<rocksdb::ManagedSnapshot> snapshot_;  // Null if the database was opened read-only.
  StoreMeta meta_;
  FindTables find_tables_;
  mutable std::mutex mutex_;
  mutable std::optional<std::vector<LiveTable>> tables_;  // Filled by the first call of read().
};

// Returns the unique id that each SST file must have in order to be read. The ids come from the file INVENTORY. An
// unlisted file keeps its own id if this store wrote it under its current name. Any other file gets a dummy id, so that
// reading it fails.
TableIds proven_ids(const StoreFolder& folder, const std::string& directory,
                    const std::vector<rocksdb::LiveFileMetaData>& files) {
  TableIds ids = folder.inventory ? folder.inventory->ids : TableIds();
  for (const rocksdb::LiveFileMetaData& file : files) {
    if (ids.contains(file.file_number)) continue;
    const TableOrigin origin = origin_of(directory, file.file_number);
    const bool is_own = origin.status.ok() && origin.store == folder.identity && origin.number == file.file_number;
    ids.emplace(file.file_number, is_own ? origin.id : "of no table");
  }
  return ids;
}

// Reads the store's newest metadata record, which has the highest key in the database. That key is taken from the key
// ranges in `files`. SeekToLast() would instead read a block in every level, and any of those may be corrupt.
std::optional<StoreMeta> newest_meta(rocksdb::DB& db, const std::vector<rocksdb::LiveFileMetaData>& files) {
  const std::string name = std::ranges::max(files, {}, &rocksdb::LiveFileMetaData::largestkey).largestkey;
  std::string bytes;
  const rocksdb::Status status = db.Get(rocksdb::ReadOptions(), name, &bytes);
  try {
    // `name` is the highest key in any SST file, but it may be a deleted key. That happens if a restore has lowered the
    // store's revision, because keys sort by revision. Fall back to the last key that still exists.
    if (status.IsNotFound()) return read_meta(db);
  } catch (const std::runtime_error&) {
    return std::nullopt;
  }
  const auto meta = decode_meta(bytes);
  if (!status.ok() || !meta || seek_name(meta_id(*meta)) != name) return std::nullopt;
  return *meta;
}

}  // namespace

std::unique_ptr<Remains> open_damaged(const RocksdbOptions& options) {
  const StoreFolder folder = look_at(options.directory);
  if (!folder.current || !problem_of(folder).empty()) return nullptr;
  std::shared_ptr<rocksdb::DB> db = open_db(make_salvage_options(options), options.directory, OpenMode::read_only).db;
  if (!db) return nullptr;
  std::vector<rocksdb::LiveFileMetaData> files;
  db->GetLiveFilesMetaData(&files);
  if (files.empty()) return nullptr;
  // A truncated manifest would silently omit the newest SST files, and only the INVENTORY file can reveal a truncation.
  // So if there is no INVENTORY, give up unless the manifest lists every SST file in the directory.
  const auto is_listed = [&](std::uint64_t table) {
    return std::ranges::find(files, table, &rocksdb::LiveFileMetaData::file_number) != files.end();
  };
  if (!folder.inventory && !std::ranges::all_of(folder.tables, is_listed)) return nullptr;
  auto meta = newest_meta(*db, files);
  if (!meta) return nullptr;
  auto find_tables = [ids = proven_ids(folder, options.directory, files)](rocksdb::DB& of) {
    return live_tables(of, ids);
  };
  return std::make_unique<RocksdbRemains>(std::move(db), nullptr, std::move(*meta), std::move(find_tables));
}

std::unique_ptr<Remains> remains_of_running(std::shared_ptr<rocksdb::DB> db,
                                            std::shared_ptr<rocksdb::ManagedSnapshot> snapshot, StoreMeta meta,
                                            std::function<TableIds()> table_ids) {
  // The first read() calls this function, on the reader's thread. It stops RocksDB's flushes and compactions and waits
  // for those in progress, so that the list of SST files can no longer change.
  auto find_tables = [table_ids = std::move(table_ids)](rocksdb::DB& of) {
    rocksdb::CancelAllBackgroundWork(&of, /*wait=*/true);
    return live_tables(of, table_ids());
  };
  return std::make_unique<RocksdbRemains>(std::move(db), std::move(snapshot), std::move(meta), std::move(find_tables));
}

}  // namespace whitewater::kv
