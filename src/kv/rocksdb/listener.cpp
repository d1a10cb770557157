#include "kv/rocksdb/listener.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/crc32c.hpp"
#include "base/number.hpp"
#include "base/small_file.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/table_origin.hpp"
#include "kv/store_files.hpp"

namespace whitewater::kv {

void BackgroundListener::OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) {
  note_inventory(*db);
  tracker_->on_flushed(info.largest_seqno);
}

void BackgroundListener::OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* error) {
  if (error->severity() < rocksdb::Status::kHardError) return;
  if (error->IsNoSpace()) {
    if (!lacks_room_.exchange(true) && on_no_room_) on_no_room_(error->getState() != nullptr ? error->getState() : "");
    return;
  }
  tracker_->set_failure(BackendFailure{"store: background work failed: " + error->ToString(), error->IsCorruption()});
}

void BackgroundListener::OnErrorRecoveryEnd(const rocksdb::BackgroundErrorRecoveryInfo& info) {
  if (!info.new_bg_error.ok()) return;
  lacks_room_ = false;
  tracker_->set_failure(std::nullopt);
}

// Linux has a priority for each thread. The lowest would not do: this thread takes locks that the store's thread needs.
void BackgroundListener::OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) {
  constexpr int niceness = 10;
  if (::gettid() == ::getpid()) return;
  const int of_process = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  (void)::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), of_process + niceness);
}

void BackgroundListener::OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo&) {
  note_inventory(*db);
}

void BackgroundListener::note_inventory(rocksdb::DB& db) {
  const std::lock_guard lock(inventory_mutex_);
  std::vector<std::string> files;
  StoreInventory inventory;
  if (!db.GetLiveFiles(files, &inventory.manifest_bytes, false).ok()) return;
  for (const std::string& file : files) {
    const std::string_view name = std::string_view(file).substr(1);  // after a slash
    if (const auto table = base::number_between("", name, table_suffix)) inventory.tables.insert(*table);
    if (const auto manifest = base::number_between(manifest_prefix, name, "")) inventory.manifest = *manifest;
  }
  for (const std::uint64_t table : inventory.tables) {
    std::string id = table_ids_.contains(table) ? table_ids_.at(table) : origin_of(db.GetName(), table).id;
    if (!id.empty()) inventory.ids.emplace(table, std::move(id));
  }
  table_ids_ = inventory.ids;
  const std::string list = read_file(db.GetName() + "/" + manifest_name(inventory.manifest));
  if (list.size() < inventory.manifest_bytes) return;
  inventory.manifest_checksum = base::crc32c(std::string_view(list).substr(0, inventory.manifest_bytes));
  (void)base::replace_file(db.GetName(), inventory_name, encode_inventory(inventory));
}

}  // namespace whitewater::kv
