#include "server/systemd.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <thread>

namespace whitewater::server {
namespace {

using base::microseconds;

constexpr int pings_per_limit = 4;
constexpr microseconds look_interval_min = base::milliseconds(10);
constexpr microseconds look_interval_max = base::milliseconds(250);
// The status text is truncated to this size, because systemd ignores a message of more than 4 KiB.
constexpr std::size_t status_bytes_max = 1024;

// Disables systemd's watchdog, and retries for up to a second. systemd's queue may be full for a moment, and if this
// message were lost, systemd would kill the member.
void switch_watchdog_off(const ServiceReports::Send& send, microseconds limit) {
  constexpr int attempts = 100;
  if (limit == microseconds(0)) return;
  for (int attempt = 0; attempt < attempts && !send("WATCHDOG_USEC=0"); ++attempt) {
    std::this_thread::sleep_for(base::milliseconds(10));
  }
}

std::string_view notify_socket() {
  const char* variable = std::getenv("NOTIFY_SOCKET");
  return variable == nullptr ? "" : variable;
}

}  // namespace

bool has_service_manager() { return !notify_socket().empty(); }

std::chrono::microseconds watchdog_limit() {
  const char* variable = std::getenv("WATCHDOG_USEC");
  const char* pid = std::getenv("WATCHDOG_PID");
  if (!has_service_manager() || variable == nullptr || (pid != nullptr && pid != std::to_string(::getpid()))) return {};
  const std::string_view text = variable;
  std::int64_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  const bool is_valid = error == std::errc() && end == text.data() + text.size() && count > 0;
  return std::chrono::microseconds(is_valid ? count : 0);
}

bool notify_systemd(std::string_view state) {
  const std::string_view path = notify_socket();
  if (path.empty()) return true;
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  if (path.size() >= sizeof address.sun_path) return false;
  path.copy(address.sun_path, path.size());
  // A leading '@' denotes a socket in Linux's abstract namespace.
  if (path.starts_with('@')) address.sun_path[0] = '\0';
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (socket < 0) return false;
  // Send only the first line, because systemd would read a second line as another variable assignment.
  state = state.substr(0, state.find('\n'));
  const auto sent =
      ::sendto(socket, state.data(), state.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&address),
               static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size()));
  ::close(socket);
  return sent >= 0;
}

void ServiceReports::report_opening(const Send& send, microseconds limit) {
  switch_watchdog_off(send, limit);
  send("STATUS=opening the disk");
}

ServiceReports::~ServiceReports() {
  switch_watchdog_off(send_, limit_);
  send_("STATUS=finishing requests and closing the disk");
}

base::Duration ServiceReports::look_interval() const {
  if (limit_ == microseconds(0)) return look_interval_max;
  return std::clamp(limit_ / pings_per_limit, look_interval_min, look_interval_max);
}

void ServiceReports::look(base::Instant now, std::string status, bool is_alive) {
  if (status.size() > status_bytes_max) status.resize(status_bytes_max);
  // Replace everything but printable ASCII. systemd ignores text that is not valid UTF-8, and would read a line break
  // as the start of another assignment.
  std::ranges::replace_if(status, [](char c) { return c < ' ' || c > '~'; }, '?');
  if (status != status_ && send_("STATUS=" + status)) status_ = std::move(status);
  if (limit_ == microseconds(0)) return;
  if (!is_watched_) is_watched_ = send_("WATCHDOG_USEC=" + std::to_string(limit_.count()));
  const bool is_due = !pinged_at_ || std::chrono::ceil<microseconds>(now - *pinged_at_) >= limit_ / pings_per_limit;
  if (is_due && is_alive && send_("WATCHDOG=1")) pinged_at_ = now;
}

}  // namespace whitewater::server
