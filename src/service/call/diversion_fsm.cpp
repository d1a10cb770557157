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
// At a partitioned member, refusals may delay a call by its timeout divided by this number. The share is large because
// the member could not serve the call anyway. But the call must keep enough time for a retry, or it would seem to have
// moved to another member.
constexpr int cut_off_timeout_parts = 2;
// A timeout of this length or more is treated as no timeout. gRPC rounds such timeouts so coarsely that a retry cannot
// be recognized by its shorter timeout.
constexpr base::Duration timeout_max = base::seconds(3600);
// Bounds the refused calls that are tracked over all connections. Beyond this limit, new calls are served instead of refused.
constexpr std::size_t remembered_calls_max = 32'768;

// A refused call counts as having moved to another member if it has not come back after this many PING
// acknowledgements. One PING is sent per look(). The second acknowledgement proves that the client has received the
// refusal, and the remaining three give it 300 ms to retry.
constexpr std::uint64_t absent_acks = 5;
// A client is assumed to have other endpoints once this many look() calls have found refused calls that never came
// back. One finding is not enough, because the application may have cancelled a call, or several calls at once.
constexpr unsigned departures_min = 3;
// Refused calls that never came back count as evidence of other endpoints only if there were at most this many retries
// here for each of them. A client with several endpoints sends at least half of its retries elsewhere.
constexpr unsigned returns_per_departure_max = 3;

constexpr unsigned refused_watches_max = 4;
constexpr base::Duration refused_watch_lifetime = base::seconds(1);
// A client without streams is told to reconnect only after the sickness has lasted this long. Packet loss partitions a
// member for short moments, and reconnecting over the same lossy link would fail more calls than waiting does. A call
// with a five-second timeout that started with the fault has failed by this time, and the next call uses a new
// connection.
constexpr base::Duration reconnect_delay = base::seconds(4);
// A load balancer may route a reconnecting client back to this member. The client is then told to reconnect again after
// as long as the sickness had lasted when it connected, but within these two bounds.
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

// Returns the refused call of which `call` is a retry, or refused.end(). A retry has slightly less time left than its
// previous attempt, whereas a new call with the same bytes has its full timeout. Without a timeout the two cannot be
// told apart.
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
  // Mark the watches as moved, so that a watch stream that is accepted below is not closed again by look().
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

// Evaluates the refused calls whose time to come back has passed, and updates the connection's counters. A call that
// has come back at least once never counts as having moved to another member, because its client may simply have run
// out of retries.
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
      // Watches are closed only after the client has answered a PING. A client that answers no PINGs could not reopen
      // them, although it may still be receiving their events.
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
