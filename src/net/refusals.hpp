// These counters record the connections, requests and watches that the process refuses outside an API method. Errors
// that an API method returns are counted elsewhere, by method and status code. The counters are global because refusals
// happen in every layer and on every thread. Only the metrics read them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/shared_count.hpp"

namespace whitewater::net {

enum class RefusalKind : std::uint8_t {
  connection_limit,
  connection_not_admitted,
  connection_tls,
  connection_withdrawn,
  connection_silent,
  connection_idle,
  connection_unresponsive,
  connection_protocol,
  connection_not_caught_up,
  peer_handshake,
  request_overload,
  request_too_large,
  request_malformed,
  request_not_served,
  request_stopping,
  request_stalled,
  request_page,
  request_message,
  watch_overload,
  watch_other,
};

struct RefusalRow {
  RefusalKind refusal;
  std::string_view of;
  std::string_view cause;
};
inline constexpr std::array<RefusalRow, static_cast<std::size_t>(RefusalKind::watch_other) + 1> refusal_rows{{
    {RefusalKind::connection_limit, "connection", "limit"},
    {RefusalKind::connection_not_admitted, "connection", "not_admitted"},
    {RefusalKind::connection_tls, "connection", "tls"},
    {RefusalKind::connection_withdrawn, "connection", "withdrawn"},
    {RefusalKind::connection_silent, "connection", "silent"},
    {RefusalKind::connection_idle, "connection", "idle"},
    {RefusalKind::connection_unresponsive, "connection", "unresponsive"},
    {RefusalKind::connection_protocol, "connection", "protocol"},
    {RefusalKind::connection_not_caught_up, "connection", "not_caught_up"},
    {RefusalKind::peer_handshake, "peer", "handshake"},
    {RefusalKind::request_overload, "request", "overload"},
    {RefusalKind::request_too_large, "request", "too_large"},
    {RefusalKind::request_malformed, "request", "malformed"},
    {RefusalKind::request_not_served, "request", "not_served"},
    {RefusalKind::request_stopping, "request", "stopping"},
    {RefusalKind::request_stalled, "request", "stalled"},
    {RefusalKind::request_page, "request", "page"},
    {RefusalKind::request_message, "request", "message"},
    {RefusalKind::watch_overload, "watch", "overload"},
    {RefusalKind::watch_other, "watch", "other"},
}};

[[nodiscard]] inline base::SharedCount& count_of(RefusalKind refusal) {
  static std::array<base::SharedCount, refusal_rows.size()> counts;
  return counts.at(static_cast<std::size_t>(refusal));
}

}  // namespace whitewater::net
