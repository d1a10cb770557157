// RestoreReceiver builds a store in an empty backend from the stream that Restore produces. The stream may arrive in
// pieces of any size. Each call does a bounded amount of work and never waits. If the stream is abandoned, the
// receiver's owner must delete the backend's files.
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
    busy,     // The backend lags behind or has no room. Call step() again after a delay.
    done,     // The store is complete and durable.
    refused,  // The bytes are not a valid restore stream.
  };

  explicit RestoreReceiver(std::unique_ptr<kv::Backend> backend) : backend_(std::move(backend)) {}

  // Adds the next bytes of the stream. Afterwards, call step() until it no longer returns `busy`.
  void add(std::string_view bytes) { pending_.append(bytes); }
  [[nodiscard]] State step();

 private:
  [[nodiscard]] base::Result<void> take_frame(RestoreFrame kind, std::string_view bytes);

  // The backend, which is moved into `writer_` when the stream's header arrives.
  std::unique_ptr<kv::Backend> backend_;
  std::unique_ptr<kv::SnapshotWriter> writer_;
  std::string pending_;
  bool has_ended_ = false;
};

}  // namespace whitewater::backup
