#include "kv/rocksdb/records.hpp"

#include <memory>
#include <string>

#include "base/error.hpp"
#include "kv/leases.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

using base::ExitCode;
using base::FatalError;

std::optional<StoreMeta> read_meta(rocksdb::DB& db) {
  const std::unique_ptr<rocksdb::Iterator> last(db.NewIterator(scan_options()));
  last->SeekToLast();
  if (!last->status().ok()) tell_damage(last->status());
  if (!last->Valid()) return std::nullopt;
  const auto name = view(last->key());
  if (name.size() != record_name_bytes || decode_name(name).sub != record_sub_meta) {
    throw Damage("it holds records but no meta record");
  }
  const auto found = decode_meta(view(last->value()));
  if (!found && found.error() == base::Errc::unsupported_version) {
    throw FatalError(ExitCode::newer_format, "store: " + db.GetName() + " was written by a newer version");
  }
  if (!found || meta_id(*found) != decode_name(name)) throw Damage("its meta record does not decode");
  return *found;
}

StoreMeta check_everything(rocksdb::DB& db) {
  const auto meta = read_meta(db);
  if (!meta) throw Damage("it holds no meta record");
  rocksdb::ReadOptions options = scan_options();
  options.readahead_size = open_readahead_bytes;
  options.fill_cache = false;
  const std::unique_ptr<rocksdb::Iterator> records(db.NewIterator(options));
  RecordId last;
  const StoreIndexes indexes;
  // This detects a missing SST file. Every large SST file ends with a metadata record, and the next file must start at
  // the next revision. After a metadata record, `table_end` holds the revision at which the file ended.
  std::optional<Revision> table_end;
  for (records->SeekToFirst(); records->Valid(); records->Next()) {
    if (records->key().size() != record_name_bytes) throw Damage("it holds a malformed name");
    const RecordId id = decode_name(view(records->key()));
    if (table_end && *table_end >= meta->compacted && id != RecordId{*table_end + 1, 0}) {
      throw Damage("it lacks the table that follows revision " + std::to_string(*table_end));
    }
    table_end = id.sub == record_sub_meta ? std::optional(id.main) : std::nullopt;
    if (table_end) continue;
    const char* problem = indexes.restore(check_record(*meta, last, id, view(records->value())), id, meta->compacted);
    if (problem != nullptr) throw Damage(std::string("it holds ") + problem);
    last = id;
  }
  if (!records->status().ok()) tell_damage(records->status());
  if (const char* problem = indexes.leases->check_restored()) throw Damage(std::string("it holds ") + problem);
  return *meta;
}

}  // namespace whitewater::kv
