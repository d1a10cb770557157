#include "runtime/store_check.hpp"

#include <utility>

#include "base/error.hpp"
#include "kv/range_read.hpp"

namespace whitewater::runtime {
namespace {

const std::string first_key(1, '\0');

}  // namespace

void StoreCheck::look(const kv::Store& store, base::LogSink& sink) {
  if (std::exchange(seen_, &store) != &store) has_found_damage_ = false;
  if (has_found_damage_) return;
  kv::RangeRequest request;
  request.key = cursor_.empty() ? first_key : cursor_;
  request.range_end = first_key;  // to the end of all keys
  request.limit = 1;
  request.serializable = true;
  try {
    // One piece only: a million deleted keys may lie before the next one that is alive.
    kv::RangeRead read(request, {.caching = kv::Caching::bypass});
    const bool is_end = store.read_on(read).has_value() || (read.is_done() && read.pairs().empty());
    cursor_ = is_end ? std::string() : read.pairs().empty() ? read.cursor() : read.pairs().front().key + '\0';
    if (!std::exchange(error_, {}).empty()) sink.info("store", "the store can be read again");
  } catch (const base::FatalError& failure) {
    // Do not end the process: a member that cannot answer reads still votes and holds the log.
    if (failure.code() == base::ExitCode::corrupt) {
      has_found_damage_ = true;
      sink.error("store", std::string("damage in this member's own data: ") + failure.what() +
                              "; not ready any more. `whitewater doctor` names the next step");
    } else if (std::exchange(error_, failure.what()).empty()) {
      sink.error("store", "not ready: " + error_);
    }
  }
}

}  // namespace whitewater::runtime
