// OldMetaFilter drops an outdated meta record that was left at the end of an SST file (records.hpp), when a compaction
// rewrites that file anyway. RocksdbBackend owns it, and RocksDB's threads call it.
#pragma once

#include <rocksdb/compaction_filter.h>

#include <string>

#include "kv/rocksdb/listener.hpp"
#include "kv/rocksdb/records.hpp"

namespace whitewater::kv {

class OldMetaFilter final : public rocksdb::CompactionFilter {
 public:
  explicit OldMetaFilter(const FlushTracker& tracker) : tracker_(tracker) {}

  // Drops a meta record only if a newer one has been flushed. A newer one in memory is not enough, because after a
  // crash the last record in the SST files must be a meta record.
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
