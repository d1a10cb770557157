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
// After this many retries at this member, a client is assumed to have no other endpoint. With three endpoints, only one call in
// 500,000 returns this often by chance.
constexpr unsigned returns_max = 12;
// Refusals may delay a call by its time-out divided by `timeout_parts`, and by at most `cost_max`.
constexpr int timeout_parts = 8;
constexpr base::Duration cost_max = base::seconds(1);
// A member that is cut off could not serve the call anyway. But the call needs time to come back, or it would seem to stay away.
constexpr int cut_off_timeout_parts = 2;
// gRPC rounds longer time-outs, so that an attempt does not show in them.
constexpr base::Duration timeout_max = base::seconds(3600);
// Bounds the refused calls that are tracked over all connections. Beyond this limit, new calls are served instead of refused.
constexpr std::size_t remembered_calls_max = 32'768;

// A PING leaves at each look. The second acknowledgement after a refusal proves that the client has got the refusal, and the others
// give it 300 ms to come back.
constexpr std::uint64_t absent_acks = 5;
// One call may stay away because its caller has given up, and several may be given up together.
constexpr unsigned departures_min = 3;
// Of the calls of a client with several endpoints, at least half stay away.
constexpr unsigned returns_per_departure_max = 3;

constexpr unsigned refused_watches_max = 4;
constexpr base::Duration refused_watch_lifetime = base::seconds(1);
// Packet loss cuts a member off for moments, and a new connection over the same lossy link would cost more calls than waiting does.
// So a client that only makes calls is asked to reconnect after this time. A call of five seconds that began with the fault has
// failed by then, and the next one takes a new connection.
constexpr base::Duration reconnect_delay = base::seconds(4);
// A client that comes back through a load balancer gets its next chance after as long as the sickness had lasted, within these bounds.
constexpr base::Duration stay_min = base::seconds(1);
constexpr base::Duration stay_max = base::seconds(10);

// A connection counts as blocked when a PING has had no answer for a second and four round trips. The time is measured by counting
// the calls of look(), not by the clock, so that a pause of this process is not mistaken for the client's silence.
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

// A new call with the same bytes has its whole time-out, and a repeated one has a little less than at its last attempt. Without a
// time-out they look alike.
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
  connection.have_watches_moved = true;  // a watch that is taken after all is not ended again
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

// A call that has come back at all is no departure, even if it then stays away: its client may only have run out of attempts.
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
      // A client that answers no PING could not open its watches again, although their events may still reach it.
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
