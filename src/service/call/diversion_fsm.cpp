#include "service/call/diversion_fsm.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::service {
namespace {

// The Go client gives up after 100 attempts. With one endpoint it pauses for 25 ms before each. With three it has made 20 attempts
// within this time, and chance does not bring a call back that often.
constexpr base::Duration patience_max = base::milliseconds(250);
constexpr base::Duration pause_min = base::milliseconds(5);
// A longer pause may have been one of this process. It counts only so much, or a few returns by chance would do. One that is
// longer than any client's counts nothing.
constexpr base::Duration counted_pause_max = base::milliseconds(40);
constexpr base::Duration pause_max = base::milliseconds(400);
// gRPC rounds longer time-outs, so that an attempt does not show in them.
constexpr base::Duration timeout_max = base::seconds(3600);
constexpr std::size_t refused_max = 32;
constexpr base::Duration refused_lifetime = base::seconds(1);

// One call may stay away because its caller has given up.
constexpr unsigned departures_min = 3;
constexpr base::Duration absence_min = 2 * patience_max;
constexpr unsigned absent_looks_min = 3;  // while this process stood still, no call could come back

constexpr unsigned refused_watches_max = 4;
// A connection that stays may have come through a load balancer, and its next one may reach another member. It gets that chance
// ever more rarely.
constexpr int stay_factor = 3;
constexpr base::Duration stay_max = base::seconds(60);

}  // namespace

DiversionFsm::Connection& DiversionFsm::find(base::Instant now, const Origin& origin) {
  return connections_.try_emplace(origin, Connection{now}).first->second;
}

bool DiversionFsm::refuses(base::Instant now, const Origin& origin, const Call& call) {
  Connection& connection = find(now, origin);
  connection.stays |= !call.is_repeated;
  if (connection.stays) return false;
  const Call attempt{true, call.fingerprint, call.timeout < timeout_max ? call.timeout : std::nullopt};
  std::erase_if(connection.refused, [&](const Refused& one) { return now - one.at >= refused_lifetime; });
  Refused* earlier = find_earlier(connection, attempt);
  if (earlier == nullptr) {
    const base::Duration patience = std::min(patience_max, attempt.timeout.value_or(timeout_max) / 4);
    if (connection.refused.size() < refused_max) connection.refused.push_back({attempt, now, patience});
    count_departure(now, connection, attempt);
    return true;
  }
  base::Duration pause =
      now - earlier->at > pause_max ? base::Duration(0) : std::min(now - earlier->at, counted_pause_max);
  if (attempt.timeout) pause = std::min(pause, *earlier->call.timeout - *attempt.timeout);
  *earlier = {attempt, now, earlier->patience - pause};
  if (earlier->patience <= patience_max - 2 * counted_pause_max) connection.departures = connection.looks = 0;
  connection.stays = earlier->patience <= base::Duration(0);
  return !connection.stays;
}

// A new call with the same bytes has its whole time-out, and a repeated one has a little less than at its last attempt. Without a
// time-out they look alike.
DiversionFsm::Refused* DiversionFsm::find_earlier(Connection& connection, const Call& call) {
  Refused* best = nullptr;
  for (Refused& one : connection.refused) {
    if (one.call.fingerprint != call.fingerprint || one.call.timeout.has_value() != call.timeout.has_value()) continue;
    if (call.timeout && *one.call.timeout < *call.timeout + pause_min) continue;
    if (best == nullptr || one.call.timeout < best->call.timeout) best = &one;
  }
  return best;
}

// A call that has no time to come back proves nothing.
void DiversionFsm::count_departure(base::Instant now, Connection& connection, const Call& call) {
  if (connection.departures == departures_min || call.timeout.value_or(patience_max) < patience_max) return;
  if (connection.departures > 0 && now - connection.departed_at < patience_max) return;
  ++connection.departures;
  connection.departed_at = now;
}

bool DiversionFsm::refuses_watch(base::Instant now, const Origin& origin) {
  Connection& connection = find(now, origin);
  if (now - connection.watch_refused_at >= refused_lifetime) connection.refused_watches = 0;
  if (connection.stays || connection.refused_watches == refused_watches_max) return false;
  ++connection.refused_watches;
  connection.watch_refused_at = now;
  return true;
}

void DiversionFsm::on_stream(base::Instant now, const Origin& origin) { find(now, origin).has_stream = true; }

std::vector<net::Dismissal> DiversionFsm::look(base::Instant now) {
  std::vector<net::Dismissal> dismissals;
  for (auto next = connections_.begin(); next != connections_.end();) {
    Origin origin = next->first.lock();
    Connection& connection = next->second;
    const bool has_others = !connection.stays && connection.departures == departures_min &&
                            ++connection.looks >= absent_looks_min && now - connection.departed_at >= absence_min;
    const bool is_due = (std::exchange(connection.has_stream, false) || connection.stays) &&
                        now - connection.since >= std::min(stay_factor * (connection.since - began_), stay_max);
    const bool is_over = !origin || has_others || is_due;
    if (origin && is_over) dismissals.push_back({std::move(origin), has_others});
    next = is_over ? connections_.erase(next) : std::next(next);
  }
  return dismissals;
}

}  // namespace whitewater::service
