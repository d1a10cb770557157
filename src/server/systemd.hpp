// Tells a service manager the state of this process, by the protocol of sd_notify(3): one datagram to the socket that
// NOTIFY_SOCKET names. Does nothing without that variable.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace whitewater::server {

// `state`: one assignment, such as "READY=1". Never waits. False: there is a manager, and it has not got the message.
bool notify_systemd(std::string_view state);
[[nodiscard]] bool has_service_manager();
// Within this time the manager expects each WATCHDOG=1 of this process. Zero: it expects none.
[[nodiscard]] std::chrono::microseconds watchdog_limit();

// The status text and the watchdog of one run of a member. Opening and closing the disk block the reactor for as long as they
// take, so the watchdog is on only from the first look() until the destruction (hazard S191). A message that does not
// arrive is sent again.
class ServiceReports {
 public:
  using Send = std::function<bool(std::string_view state)>;

  // Before the disk is opened. Like the destructor, it waits up to a second for a manager whose queue is full.
  static void report_opening(const Send& send, std::chrono::microseconds limit);

  // `limit`: watchdog_limit().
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

// EX_TEMPFAIL, in the place of ExitCode::superseded where the next start mends the matter. A unit must not restart after
// that code, because a member that a newer run has superseded would then supersede that one.
inline constexpr int exit_code_start_again = 75;

}  // namespace whitewater::server
