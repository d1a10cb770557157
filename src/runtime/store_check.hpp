// StoreCheck: can this member read its own store, and is what it reads undamaged? Reads one pair at each look, all keys
// in turn, so that it also finds what no client asks for. Owned by the server, which calls it now and then on the
// the replica's thread: a look may read a block from the disk. Does not decide what follows; the probes do
// (status/health.hpp).
#pragma once

#include <string>

#include "base/log_line.hpp"
#include "kv/store.hpp"

namespace whitewater::runtime {

class StoreCheck {
 public:
  void look(const kv::Store& store, base::LogSink& sink);

  // Why the last look could not read; empty: it could.
  [[nodiscard]] const std::string& error() const { return error_; }
  // A record does not match its checksum, or is not there. Only a new copy of the data, as a snapshot is, mends it.
  [[nodiscard]] bool has_found_damage() const { return has_found_damage_; }

 private:
  const kv::Store* seen_ = nullptr;  // by the last look: a snapshot brings another
  std::string cursor_;               // the first key of the next look
  std::string error_;
  bool has_found_damage_ = false;
};

}  // namespace whitewater::runtime
