// RestoreInbox: takes a restored store over the network while this member waits for one (await_restore). That is how a
// backup gets into pods that cannot mount its volume. When the store is whole, the run ends and the process begins the
// next one on it. Owned by Parts; the replica's thread.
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
  // Both outlive it.
  RestoreInbox(Context& context, Disk& disk) : context_(context), disk_(disk) {}

  [[nodiscard]] api::RestoreState state() const;
  // The bytes of a backup::Restore from `offset` on. Offset 0 begins anew.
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
