// DiversionFsm decides which calls a sick member refuses and which connections it closes, in order to move its clients
// to healthy members (docs/decisions/0026). An instance exists for as long as the severity of the sickness stays the
// same. It does no I/O.
//
// A client does not reveal whether it has other endpoints, so the member tests for that. etcd's Go client retries a
// call at its next endpoint if the call fails with a certain error message. If the refused calls of a connection keep
// coming back, the client has no other endpoint, and the member serves it normally. If they do not come back, the
// member closes the connection and keeps that client's next connection waiting.
//
// The test must not fail a call that would otherwise have succeeded. So HTTP/2 PINGs measure the connection's
// round-trip time, and refusals may use up only a small part of a call's timeout. The PINGs also serve as the test's
// clock. While the client's link is down or either process is stalled, no call counts as having moved to another
// member.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "net/origin.hpp"

namespace whitewater::service {

class DiversionFsm {
 public:
  using Origin = std::shared_ptr<const net::Origin>;

  // How sick the member is. How much disruption a client may be put through depends on the service that it would get
  // from an etcd member in the same state.
  enum class Severity : std::uint8_t {
    late,  // The member answers calls, but slowly. Only clients that have other endpoints are told to reconnect.
    // The member's disk is stalled, so etcd would answer no call. Every client is told to reconnect, because a load
    // balancer may then route it to another member.
    stalled,
    // The member is partitioned, and cannot answer calls that need the cluster. As with `stalled`, every client is told
    // to reconnect.
    cut_off,
  };

  struct Call {
    bool is_repeated = false;               // True if the client's library retries this call after a refusal.
    std::uint64_t fingerprint = 0;          // A hash of the method and the request.
    std::optional<base::Duration> timeout;  // The time that the call has left, by the client's clock.
  };

  struct Plan {
    std::vector<net::ConnectionOrder> orders;
    // The connections that stay open, but whose watch streams must be closed so that the client reopens them at another
    // member.
    std::vector<Origin> moved_watches;
  };

  DiversionFsm(base::Instant now, Severity severity) : began_(now), severity_(severity) {}

  [[nodiscard]] base::Instant began() const { return began_; }
  [[nodiscard]] Severity severity() const { return severity_; }
  // Returns true if the sickness is severe enough, and has lasted long enough, that all clients should reconnect.
  [[nodiscard]] bool should_all_reconnect(base::Instant now) const;
  // Returns true if this call should be refused, so that the client retries it at another endpoint. Call this for each
  // call that needs the cluster, before any work for it has started.
  [[nodiscard]] bool refuses(const Origin& origin, Call call);
  // Returns true if a new watch stream should be refused. Call this only for clients that reopen a refused stream.
  [[nodiscard]] bool refuses_watch(base::Instant now, const Origin& origin);
  // Records that this connection has a stream which another member would serve better. Call this for each such stream
  // before each look().
  void on_stream(const Origin& origin);
  // Call this before each look() for each lease keep-alive stream, while this member's links are known to drop large
  // packets. In that state one large request blocks everything after it on its connection, including the renewals. If
  // the connection stops answering PINGs, it is told to reconnect.
  void on_renewals_at_risk(const Origin& origin);
  // Records that a RangeStream call is being delayed on this connection. The call is refused when the connection is
  // told to reconnect. That happens at `due`, or earlier if the client turns out to have other endpoints.
  void on_list(const Origin& origin, base::Instant due);
  // Discards the evidence that clients have retried their calls at other endpoints. Call this when another member has
  // failed, because those endpoints may no longer work.
  void forget_departures();
  // Evaluates every connection, and returns the orders for the connections and the watches to close. Call this ten
  // times a second.
  [[nodiscard]] Plan look(base::Instant now);

 private:
  struct Refused {
    std::optional<base::Duration> first_timeout;
    unsigned returns = 0;
    std::uint64_t acks = 0;  // The number of PINGs that the connection had acknowledged at the call's last attempt.
  };
  // The key of a refused call: its fingerprint, and then the timeout of its last attempt.
  using Key = std::pair<std::uint64_t, std::optional<base::Duration>>;
  using RefusedCalls = std::multimap<Key, Refused>;
  struct Connection {
    // The number of PINGs that were acknowledged before the sickness. They say nothing about the current round-trip
    // time.
    std::uint64_t stale_acks = 0;
    bool stays = false;  // True if the client would not retry at another endpoint, so that its calls are served here.
    bool has_call = false;  // True if a call has arrived since the last look().
    bool has_stream = false;
    bool have_watches_moved = false;
    RefusedCalls refused{};
    std::vector<Refused>
        // The calls that were refused at first and then served. count_outcomes() evaluates them like those in
        // `refused`.
        served{};
    // The number of retries that came back to this member since `departures` was last incremented.
    unsigned returns = 0;
    // The number of look() calls that found refused calls which the client had not retried at this member.
    unsigned departures = 0;
    unsigned refused_watches = 0;
    base::Instant watch_refused_at{};
    std::optional<base::Instant> list_due{};
    bool has_renewals_at_risk = false;
    std::uint64_t acks_at_last_look = 0;
    // Measures how long this connection has seemed blocked. It counts the consecutive calls of look() that found
    // `has_renewals_at_risk` set and no new PING acknowledgement from the client.
    unsigned silent_looks = 0;

    [[nodiscard]] bool is_measured(const net::Origin& origin) const { return origin.acks.count > stale_acks; }
  };

  Connection& find(const Origin& origin);
  [[nodiscard]] static RefusedCalls::iterator find_earlier(RefusedCalls& refused, const Call& call);
  [[nodiscard]] bool can_afford_refusal(const net::Origin& origin, const Refused& call,
                                        std::optional<base::Duration> timeout) const;
  [[nodiscard]] bool has_watches_to_move(const Connection& connection) const;
  static void count_outcomes(Connection& connection, std::uint64_t acks);
  [[nodiscard]] std::optional<net::ConnectionOrder::Kind> order_for(base::Instant now, const net::Origin& origin,
                                                                    const Connection& connection) const;

  base::Instant began_;
  Severity severity_;
  std::map<std::weak_ptr<const net::Origin>, Connection, std::owner_less<>> connections_;
  // The number of refused calls that are tracked over all connections. It is exact only right after a look().
  std::size_t remembered_calls_ = 0;
};

}  // namespace whitewater::service
