#include "service/call/diversion_fsm.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::service {
namespace {

using Kind = net::ConnectionOrder::Kind;

// The retry backoff of etcd's Go client. With one endpoint it waits this long before each retry, and gives up after 100 attempts.
constexpr base::Duration client_pause = base::milliseconds(25);
// A request counts as a retry only if its time-out is at least this much shorter than that of an identical refused request.
constexpr base::Duration pause_min = base::milliseconds(5);
// If a client retries the same refused call at this member this many times, it is assumed to have no other endpoint. A
// client that picks among three endpoints would do that for only one call in 3^12, or about 500,000.
constexpr unsigned returns_max = 12;
// An unhealthy member refuses calls to find out whether the client retries them at another member. The retries may cost
// a call at most its timeout divided by `timeout_parts`, and at most `cost_max`. After that, the call is served here.
constexpr int timeout_parts = 8;
constexpr base::Duration cost_max = base::seconds(1);
// A partitioned member keeps refusing a call, to push it to another member, until the retries have used up its timeout
// divided by this number. The share is large because the member could not serve the call anyway. It is not larger
// because a call that timed out before its next retry would look as if another member had taken it.
constexpr int cut_off_timeout_parts = 2;
// A call timeout of this length or more is treated as no timeout. A retry is normally told from a new, identical call
// by having slightly less time left, but gRPC rounds such long timeouts too coarsely for that.
constexpr base::Duration timeout_max = base::seconds(3600);
// This member remembers each call that it refuses, to see whether the client retries it here or at another member. This
// constant bounds the number of remembered calls over all connections. Beyond it, new calls are served instead of
// refused.
constexpr std::size_t remembered_calls_max = 32'768;

// If a client acknowledges this many PINGs without retrying a refused call here, it is assumed to have retried at
// another member. PINGs are sent every 100 ms. The first may predate the refusal, the second proves that the client has
// received the refusal, and the other three give it 300 ms to retry.
constexpr std::uint64_t absent_acks = 5;
// A client is assumed to have other endpoints once it has failed to retry refused calls at this member on this many
// separate occasions. Once is not enough, because the application may just have cancelled those calls.
constexpr unsigned departures_min = 3;
// A refused call that the client does not retry at this member suggests that it has other endpoints. That evidence is
// ignored if this member saw more than this many retries per such call. A client with several endpoints would send at
// least half of its retries elsewhere.
constexpr unsigned returns_per_departure_max = 3;

constexpr unsigned refused_watches_max = 4;
constexpr base::Duration refused_watch_lifetime = base::seconds(1);
// A client without streams is told to reconnect only after this member's disk stall or partition has lasted this long.
// Packet loss causes brief partitions, and reconnecting over the same lossy link would fail more calls than waiting
// does. The delay is still short enough that a client whose call times out after five seconds makes its next call on a
// new connection.
constexpr base::Duration reconnect_delay = base::seconds(4);
// A load balancer may route a reconnecting client back to this unhealthy member, which then tells it to reconnect again
// after a backoff. These constants bound that backoff. It equals the time for which the member had been unhealthy when
// the client connected.
constexpr base::Duration stay_min = base::seconds(1);
constexpr base::Duration stay_max = base::seconds(10);

// The interval between two calls of look(). is_blocked() measures the wait for a PING's acknowledgement by counting
// those calls instead of reading the clock, so that a pause of this process is not mistaken for the client's silence.
constexpr base::Duration time_per_look = base::milliseconds(100);
bool is_blocked(const net::Origin& origin, unsigned silent_looks) {
  return time_per_look * silent_looks > base::seconds(1) + 4 * base::microseconds(origin.acks.round_trip_us);
}

}  // namespace

DiversionFsm::Connection& DiversionFsm::find(const Origin& origin) {
  const auto [found, is_new] = connections_.try_emplace(origin);
  if (is_new && origin->opened_at < began_) found->second.stale_acks = origin->acks.count;
  return found->second;
}

bool DiversionFsm::should_all_reconnect(base::Instant now) const {
  return severity_ != Severity::late && now - began_ >= reconnect_delay;
}

bool DiversionFsm::refuses(const Origin& origin, Call call) {
  Connection& connection = find(origin);
  connection.has_call = true;
  connection.stays |= !call.is_repeated;
  if (connection.stays || (!connection.is_measured(*origin) && severity_ == Severity::late)) return false;
  if (call.timeout >= timeout_max) call.timeout.reset();
  Refused attempt{call.timeout};
  if (const auto earlier = find_earlier(connection.refused, call); earlier != connection.refused.end()) {
    attempt = connection.refused.extract(earlier).mapped();
    ++attempt.returns;
  }
  attempt.acks = origin->acks.count;
  connection.stays = attempt.returns == returns_max;
  const bool is_known = attempt.returns > 0;
  if (connection.stays || !can_afford_refusal(*origin, attempt, call.timeout)) {
    if (is_known) connection.served.push_back(attempt);
    return false;
  }
  if (!is_known && remembered_calls_++ >= remembered_calls_max) return false;
  connection.refused.emplace(Key(call.fingerprint, call.timeout), attempt);
  return true;
}

// Searches the calls that this member has refused for the one that `call` retries, and returns refused.end() if there
// is none. A match has the same request and a slightly longer timeout, because a retry has less time left while a new
// call starts with its full timeout. Without a timeout, any identical request matches.
DiversionFsm::RefusedCalls::iterator DiversionFsm::find_earlier(RefusedCalls& refused, const Call& call) {
  const auto at_least = call.timeout ? std::optional(*call.timeout + pause_min) : std::nullopt;
  const auto found = refused.lower_bound({call.fingerprint, at_least});
  const bool fits = found != refused.end() && found->first.first == call.fingerprint &&
                    found->first.second.has_value() == call.timeout.has_value();
  return fits ? found : refused.end();
}

bool DiversionFsm::can_afford_refusal(const net::Origin& origin, const Refused& call,
                                      std::optional<base::Duration> timeout) const {
  const base::Duration cost = base::microseconds(origin.acks.round_trip_us) + client_pause;
  const bool is_cut_off = severity_ == Severity::cut_off;
  if (!timeout || !call.first_timeout) return is_cut_off || cost * static_cast<int>(call.returns + 1) <= cost_max;
  const base::Duration budget = is_cut_off ? *call.first_timeout / cut_off_timeout_parts
                                           : std::min(*call.first_timeout / timeout_parts, cost_max);
  return *call.first_timeout - *timeout + cost <= budget;
}

bool DiversionFsm::refuses_watch(base::Instant now, const Origin& origin) {
  Connection& connection = find(origin);
  // look() closes a connection's watch streams once, so that the client reopens them at another member. Refusing a new
  // stream has the same effect, so keep look() from closing a stream that is accepted after these refusals.
  connection.have_watches_moved = true;
  if (now - connection.watch_refused_at >= refused_watch_lifetime) connection.refused_watches = 0;
  if (connection.stays || connection.refused_watches == refused_watches_max) return false;
  ++connection.refused_watches;
  connection.watch_refused_at = now;
  return true;
}

void DiversionFsm::on_stream(const Origin& origin) { find(origin).has_stream = true; }

void DiversionFsm::on_renewals_at_risk(const Origin& origin) { find(origin).has_renewals_at_risk = true; }

void DiversionFsm::on_list(const Origin& origin, base::Instant due) {
  std::optional<base::Instant>& earliest = find(origin).list_due;
  earliest = std::min(earliest.value_or(due), due);
}

void DiversionFsm::forget_departures() {
  for (auto& [origin, connection] : connections_) {
    connection.departures = 0;
    std::erase_if(connection.refused, [](const auto& item) { return item.second.returns == 0; });
  }
}

// Judges the refused calls that the client has had enough time to retry, and updates the evidence on whether it has
// other endpoints. A call that was never retried at this member counts as having moved to another one. A call that was
// retried here does not, because the client may simply have run out of retries.
void DiversionFsm::count_outcomes(Connection& connection, std::uint64_t acks) {
  unsigned returns = 0;
  unsigned departed = 0;
  const auto count_if_due = [&](const Refused& call) {
    if (acks < call.acks + absent_acks) return false;
    returns += call.returns;
    departed += call.returns == 0 ? 1 : 0;
    return true;
  };
  std::erase_if(connection.refused, [&](const auto& item) { return count_if_due(item.second); });
  std::erase_if(connection.served, count_if_due);
  if (departed > 0 && returns <= departed * returns_per_departure_max) {
    ++connection.departures;
    connection.returns = 0;
  } else {
    connection.returns += returns;
  }
  connection.stays |= connection.returns >= returns_max;
}

bool DiversionFsm::has_watches_to_move(const Connection& connection) const {
  return severity_ == Severity::late && connection.has_stream && !connection.have_watches_moved;
}

std::optional<Kind> DiversionFsm::order_for(base::Instant now, const net::Origin& origin,
                                            const Connection& connection) const {
  if (!connection.stays && connection.departures >= departures_min) return Kind::stay_away;
  if (severity_ != Severity::late) {
    const base::Duration stay = std::clamp(origin.opened_at - began_, stay_min, stay_max);
    const bool has_stayed = origin.opened_at < began_ || now - origin.opened_at >= stay;
    const bool should_move = connection.has_stream || (connection.stays && should_all_reconnect(now));
    const bool is_due = connection.list_due ? now >= *connection.list_due : has_stayed && should_move;
    if (is_due) return Kind::reconnect;
  }
  if (connection.silent_looks > 0) return is_blocked(origin, connection.silent_looks) ? Kind::reconnect : Kind::ping;
  const bool is_tested = connection.has_call || !connection.refused.empty() || !connection.served.empty() ||
                         has_watches_to_move(connection);
  return is_tested && !connection.stays ? std::optional(Kind::ping) : std::nullopt;
}

DiversionFsm::Plan DiversionFsm::look(base::Instant now) {
  Plan plan;
  remembered_calls_ = 0;
  for (auto next = connections_.begin(); next != connections_.end();) {
    const Origin origin = next->first.lock();
    Connection& connection = next->second;
    if (origin) {
      const std::uint64_t acks = origin->acks.count;
      count_outcomes(connection, acks);
      const bool is_silent = std::exchange(connection.acks_at_last_look, acks) == acks;
      connection.silent_looks = connection.has_renewals_at_risk && is_silent ? connection.silent_looks + 1 : 0;
    }
    const std::optional<Kind> order = origin ? order_for(now, *origin, connection) : std::nullopt;
    if (order) plan.orders.push_back({origin, *order});
    if (!origin || order.value_or(Kind::ping) != Kind::ping) {
      next = connections_.erase(next);
      continue;
    }
    if (connection.stays) {
      connection.refused.clear();
      connection.served.clear();
    } else if (has_watches_to_move(connection) && connection.is_measured(*origin)) {
      // Close this slow member's watch streams, so that the client reopens them at another member. This waits until the
      // client has answered a PING. A client that cannot answer could not reopen its watches either, although it may
      // still be receiving their events.
      connection.have_watches_moved = true;
      plan.moved_watches.push_back(origin);
    }
    connection.has_call = connection.has_stream = connection.has_renewals_at_risk = false;
    remembered_calls_ += connection.refused.size() + connection.served.size();
    ++next;
  }
  return plan;
}

}  // namespace whitewater::service
