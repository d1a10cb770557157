// OldMetaFilter: drops a meta record that a table was left with (records.hpp) when a compaction rewrites that table
// anyway. Owned by RocksdbBackend; called on RocksDB's threads.
#pragma once

#include <rocksdb/compaction_filter.h>

#include <string>

#include "kv/rocksdb/listener.hpp"
#include "kv/rocksdb/records.hpp"

namespace whitewater::kv {

class OldMetaFilter final : public rocksdb::CompactionFilter {
 public:
  explicit OldMetaFilter(const FlushTracker& tracker) : tracker_(tracker) {}

  // A newer meta record in memory is not enough: after a crash the tables have to end with one.
  bool Filter(int, const rocksdb::Slice& name, const rocksdb::Slice&, std::string*, bool*) const override {
    if (name.size() != record_name_bytes) return false;
    const RecordId id = decode_name(view(name));
    return id.sub == record_sub_meta && id.main < tracker_.flushed().revision;
  }
  [[nodiscard]] const char* Name() const override { return "WhitewaterOldMetas"; }

 private:
  const FlushTracker& tracker_;
};

}  // namespace whitewater::kv
