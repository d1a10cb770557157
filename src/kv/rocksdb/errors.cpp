#include "kv/rocksdb/errors.hpp"

#include "base/advice.hpp"
#include "base/error.hpp"
#include "kv/backend.hpp"

namespace whitewater::kv {

using base::ExitCode;
using base::FatalError;

void refuse_damaged(const std::string& what) {
  throw FatalError(ExitCode::corrupt, "store: " + what + ". " + base::replace_disk_advice);
}

void fail(const std::string& doing, const rocksdb::Status& status) {
  if (status.IsCorruption() || status.IsNotFound()) refuse_damaged(doing + ": " + status.ToString());
  throw FatalError(ExitCode::disk, "store: " + doing + ": " + status.ToString());
}

bool is_to_be_tried_again(const rocksdb::Status& status) { return status.IsNoSpace() || status.IsIncomplete(); }

void tell_damage(const rocksdb::Status& status) {
  if (status.IsIOError() && !status.IsPathNotFound()) fail("cannot read", status);
  throw Damage(status.ToString());
}

}  // namespace whitewater::kv
