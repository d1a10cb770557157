#include "service/call/diversion_fsm.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::service {
namespace {

using Kind = net::ConnectionOrder::Kind;

// The retry backoff of etcd's Go client. With one endpoint, the client waits this long before each retry, and gives up
// after 100 attempts.
constexpr base::Duration client_pause = base::milliseconds(25);
// The minimum time between a refused call and its retry. A retry keeps the original deadline, so its remaining timeout
// is shorter than the refused call's by at least this much. That distinguishes a retry from a new call with the same
// request.
constexpr base::Duration pause_min = base::milliseconds(5);
// If a client retries the same refused call at this member this many times, it is assumed to have no other endpoint.
// For a client with three endpoints, the chance of that is 1 in 3^12 (about 1 in 500,000).
constexpr unsigned returns_max = 12;
// An unhealthy member refuses a call several times, to test whether the client can switch to another member. Each
// refusal delays the call. The total delay is limited to 1/`timeout_parts` of the call's timeout, and to `cost_max`. At
// that limit, the member stops refusing and serves the call.
constexpr int timeout_parts = 8;
constexpr base::Duration cost_max = base::seconds(1);
// A partitioned member keeps refusing a call, in the hope that the client retries at another member. It stops after
// 1/`cut_off_timeout_parts` of the call's timeout, so that the call does not expire between two retries. An expired
// call is not retried, and the member would wrongly conclude that the client had switched to another member.
constexpr int cut_off_timeout_parts = 2;
// A call timeout of this length or more is treated as no timeout. A retry keeps the original deadline, so this member
// recognizes it by a remaining timeout that is a few milliseconds shorter. gRPC rounds long timeouts too coarsely to
// show such a difference.
constexpr base::Duration timeout_max = base::seconds(3600);
// This member remembers each call that it refuses, to see whether the client retries it here or at another member. This
// constant bounds the number of remembered calls over all connections. Beyond it, new calls are served instead of
// refused.
constexpr std::size_t remembered_calls_max = 32'768;

// If a client acknowledges this many PINGs without retrying a refused call here, it is assumed to have retried at
// another member. PINGs are sent every 100 ms. The first may predate the refusal, the second proves that the client has
// received the refusal, and the other three give it 300 ms to retry.
constexpr std::uint64_t absent_acks = 5;
// If this member refuses a call and no retry arrives, the client has probably retried at another member. After this
// many such occasions, the client is assumed to have other endpoints. Once is not enough, because the application may
// just have cancelled the call.
constexpr unsigned departures_min = 3;
// This member refuses calls to test whether a client has other endpoints. If no retry of a call arrives, the client has
// either switched members or cancelled the call. A client with other endpoints sends at most half of its retries to
// this member. So a switch is assumed only if this member gets at most this many retries for each call that is not
// retried here.
constexpr unsigned returns_per_departure_max = 3;

constexpr unsigned refused_watches_max = 4;
constexpr base::Duration refused_watch_lifetime = base::seconds(1);
// After a disk stall or partition of this length, a member tells all its clients to reconnect. It tells a client
// earlier only if the client has open streams or is known to have other endpoints.
//
// The delay outlasts the brief partitions that packet loss causes, during which reconnecting would fail more calls than
// waiting. It is below five seconds, a common call timeout, so that a client loses only one call to a timeout.
constexpr base::Duration reconnect_delay = base::seconds(4);
// A load balancer may route a reconnecting client back to this unhealthy member. The member then waits before it tells
// the client to reconnect again. The wait grows with the duration of the member's problem, from `stay_min` to
// `stay_max`.
constexpr base::Duration stay_min = base::seconds(1);
constexpr base::Duration stay_max = base::seconds(10);

// The interval between two calls of look(). is_blocked() uses it to compute how long a client has left a PING
// unanswered. The clock would not do, because a pause of this process would then count as the client's silence.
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

// Checks whether `call` is the retry of a call in `refused`. Returns that earlier call, or refused.end() if there is
// none. A retry has the same request and a shorter remaining timeout, because it keeps the original deadline. Calls
// without a timeout are matched by their request alone.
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
  // To move a client's watches to another member, look() closes them once for each connection. Refusing a new watch
  // stream serves the same purpose, so mark the watches as moved. If this stream is accepted on a later retry, look()
  // then leaves it open.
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

// Updates the counters that show whether the client has other endpoints. A refused call is evaluated once the client
// has had time to retry it. If no retry has arrived here, the client is assumed to have switched to another member.
// Retries that arrive and then stop do not count as a switch, because the client may have given up.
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
      // Close the connection's watch streams, so that the client reopens them at a faster member. Do so only after the
      // client has answered a PING, which proves that its network works in both directions. A client that can only
      // receive still gets its events, but could not reopen a closed watch.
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
