// RestoreReceiver: makes a store in an empty backend from the stream of a Restore, which may arrive in any pieces. Pure;
// does bounded work in each call and does not wait. Its owner removes the backend's files if the stream is given up.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "backup/restore.hpp"
#include "kv/snapshot.hpp"

namespace whitewater::backup {

class RestoreReceiver {
 public:
  enum class State : std::uint8_t {
    wants_bytes,
    busy,     // the backend lags or has no room: call step() again after a pause
    done,     // the store is durable
    refused,  // these bytes are no such stream
  };

  explicit RestoreReceiver(std::unique_ptr<kv::Backend> backend) : backend_(std::move(backend)) {}

  // The next bytes. Call step() until it is not busy any more.
  void add(std::string_view bytes) { pending_.append(bytes); }
  [[nodiscard]] State step();

 private:
  [[nodiscard]] base::Result<void> take_frame(RestoreFrame kind, std::string_view bytes);

  std::unique_ptr<kv::Backend> backend_;  // until the header has come
  std::unique_ptr<kv::SnapshotWriter> writer_;
  std::string pending_;
  bool has_ended_ = false;
};

}  // namespace whitewater::backup
