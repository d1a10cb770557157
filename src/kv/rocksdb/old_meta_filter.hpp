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

  // Drops an old copy of the store's metadata, but only if a newer copy has been flushed. A newer copy in the memtable
  // is not enough, because a crash would lose it. Startup reads the metadata from the last key in the SST files, and
  // treats the store as damaged if it is not there.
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
