// Reports the state of this process to a service manager with the sd_notify(3) protocol. Each message is one datagram
// to the socket in NOTIFY_SOCKET. If that variable is not set, nothing is sent.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace whitewater::server {

// Sends one assignment, such as "READY=1", to the service manager without blocking. Returns false if there is a service
// manager and the message could not be sent.
bool notify_systemd(std::string_view state);
[[nodiscard]] bool has_service_manager();
// Returns the time within which the service manager expects each WATCHDOG=1 from this process, or zero if the watchdog
// is disabled.
[[nodiscard]] std::chrono::microseconds watchdog_limit();

// ServiceReports sends systemd the status text and the watchdog pings for one run of a member. Opening and closing the
// disk block the reactor for an unbounded time. The watchdog is therefore enabled only from the first look() until this
// object is destroyed, so that systemd does not kill a busy member (hazard S191). A message that could not be sent is
// retried.
class ServiceReports {
 public:
  using Send = std::function<bool(std::string_view state)>;

  // Disables systemd's watchdog and sets the status text. Call this before opening the log and the store, which can
  // take longer than the watchdog allows. If systemd's socket is full, the function retries the message that disables
  // the watchdog for up to a second.
  static void report_opening(const Send& send, std::chrono::microseconds limit);

  // Pass the result of watchdog_limit() as `limit`.
  ServiceReports(Send send, std::chrono::microseconds limit) : send_(std::move(send)), limit_(limit) {}
  ~ServiceReports();
  ServiceReports(const ServiceReports&) = delete;
  ServiceReports& operator=(const ServiceReports&) = delete;

  [[nodiscard]] base::Duration look_interval() const;
  void look(base::Instant now, std::string status, bool is_alive);

 private:
  Send send_;
  std::chrono::microseconds limit_;
  bool is_watched_ = false;
  std::optional<base::Instant> pinged_at_;
  std::string status_;
};

// The exit code (EX_TEMPFAIL) of a removed member that should rejoin the cluster when systemd restarts it.
//
// The usual code for a removed member, ExitCode::superseded, would not work, because the systemd unit disables restarts
// for it. The unit must do so because a member also exits with ExitCode::superseded when another process has taken over
// its identity. With restarts, those two processes would displace each other forever.
inline constexpr int exit_code_start_again = 75;

}  // namespace whitewater::server
