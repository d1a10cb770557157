// Ending: how a member's process ends: on a signal in the order of stop_order.hpp, by a command that removes it from its
// cluster in the order of cluster::LeaveFsm. Reactor thread.
#pragma once

#include <string>

#include "cluster/removals.hpp"
#include "server/stop_order.hpp"

namespace whitewater::server {

struct Parts;

class Ending final : public StopSteps, public cluster::OwnRemoval {
 public:
  explicit Ending(Parts& parts) : parts_(parts) {}

  // Waits for SIGTERM or SIGINT and stops the process. After its last task the parts are destroyed, which flushes the
  // store and closes the log.
  net::Awaitable<void> wait_for_signal();
  // By request: not ready until a restart, and not the leader. True when that was done within `limit`.
  net::Awaitable<bool> drain(base::Duration limit);
  // This member is not in the configuration any more. If it is leaving or stopping, it ends in order already; otherwise
  // it begins to leave now.
  void on_removed(std::string how);

  // OwnRemoval
  base::Result<void> begin_to_leave(base::Duration limit) override;
  net::Awaitable<bool> wait_until_removed(base::Instant give_up) override;
  // StopSteps
  void begin_drain() override;
  net::Awaitable<std::optional<discovery::Replicas>> ask_replicas(base::Duration limit) override;
  net::Awaitable<void> depart(bool is_for_good, base::Instant give_up) override;
  net::Awaitable<bool> hand_over(base::Duration limit) override;
  net::Awaitable<void> finish_requests(base::Duration limit) override;
  void stop_replica() override;

 private:
  net::Awaitable<void> stop();
  net::Awaitable<void> leave(base::Duration limit);
  // Fails the readiness probe and waits until no client has called for as long as `calm`, at most for `longest`.
  net::Awaitable<void> turn_clients_away(base::Duration calm, base::Duration longest);
  void stay_after_all(bool was_draining);
  net::Awaitable<base::Result<void>> have_itself_removed();

  Parts& parts_;
};

// Each writes down what the next run has to know. A removed member then throws FatalError, an orphan DiskChanged.
[[noreturn]] void end_removed(Parts& parts);
[[noreturn]] void end_orphaned(Parts& parts);
// Acts like end_orphaned() if this member is a stray one (founding::BootstrapStatus) and has never stored anything.
void maybe_end_stray(Parts& parts);

}  // namespace whitewater::server
