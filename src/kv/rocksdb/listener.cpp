#include "kv/rocksdb/listener.hpp"

#include <sys/resource.h>
#include <unistd.h>

namespace whitewater::kv {

void BackgroundListener::OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) {
  inventory_->note(*db);
  tracker_->on_flushed(info.largest_seqno);
}

void BackgroundListener::OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* error) {
  if (error->severity() < rocksdb::Status::kHardError) return;
  if (error->IsNoSpace()) {
    if (!lacks_room_.exchange(true) && on_no_room_) on_no_room_(error->getState() != nullptr ? error->getState() : "");
    return;
  }
  failures_->on_background_error(*error);
}

void BackgroundListener::OnErrorRecoveryEnd(const rocksdb::BackgroundErrorRecoveryInfo& info) {
  if (!info.new_bg_error.ok()) return;
  lacks_room_ = false;
  failures_->on_recovered();
}

// On Linux, setpriority() can apply to a single thread. The compaction thread does not get the lowest priority, because
// it takes locks that the store's thread needs.
void BackgroundListener::OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) {
  constexpr int niceness = 10;
  if (::gettid() == ::getpid()) return;
  const int of_process = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  (void)::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), of_process + niceness);
}

void BackgroundListener::OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo&) {
  inventory_->note(*db);
}

}  // namespace whitewater::kv
