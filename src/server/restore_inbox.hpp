// RestoreInbox receives a restored store over the network while this member waits for one (the option await_restore).
// This is how a backup gets into pods that cannot mount the backup's volume. When the store is complete, the member
// restarts on it within the same process. Parts owns this object, and it runs on the replica's thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "api/errors.hpp"
#include "api/restore_state.hpp"
#include "backup/restore_receiver.hpp"
#include "server/context.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

class RestoreInbox {
 public:
  // `context` and `disk` must outlive this object.
  RestoreInbox(Context& context, Disk& disk) : context_(context), disk_(disk) {}

  [[nodiscard]] api::RestoreState state() const;
  // Accepts the next piece of a backup::Restore byte stream, which starts at `offset`. An offset of 0 discards the
  // earlier pieces and starts over.
  net::Awaitable<std::optional<api::Status>> take(std::uint64_t offset, std::string_view bytes);

 private:
  [[nodiscard]] bool is_fresh() const;
  void give_up();
  net::Awaitable<void> switch_to_store();

  Context& context_;
  Disk& disk_;
  std::unique_ptr<backup::RestoreReceiver> receiver_;
  std::string folder_;
  std::uint64_t received_bytes_ = 0;
  bool is_busy_ = false;
  bool is_whole_ = false;
};

}  // namespace whitewater::server
