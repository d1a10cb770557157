// DiversionFsm: which calls a sick member refuses, and which connections it ends (docs/decisions/0026). One exists for as long
// as a sickness keeps its severity. Pure.
//
// A client does not say whether it has other endpoints. But etcd's Go client repeats a call that was refused in certain words,
// at its next endpoint. So a connection whose refused calls keep coming back has no other place to go, and is served as ever. A
// connection whose refused calls stay away is ended, and the next one of that client is kept waiting.
//
// The test must not fail a call that would have been served. So the connection's round trip is measured by PINGs, and refusals may
// use only a small part of a call's time-out. The PINGs are also the test's clock: while the client's link is down, or either
// process stands still, no call counts as having stayed away.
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

  // What a client would get from a member of etcd in this state decides how much may be asked of it.
  enum class Severity : std::uint8_t {
    late,     // calls are answered, so only a client that has other endpoints is told to reconnect
    stalled,  // etcd would answer no call, so every client is told to reconnect: it may have come through a load balancer
    cut_off,  // the same, and this member answers none either
  };

  struct Call {
    bool is_repeated = false;               // whether the client's library retries this call after a refusal
    std::uint64_t fingerprint = 0;          // a hash of the method and the request
    std::optional<base::Duration> timeout;  // the time that the call has left, by the client's clock
  };

  struct Plan {
    std::vector<net::ConnectionOrder> orders;
    std::vector<Origin> moved_watches;  // the watches of these connections are to end, and the connections stay
  };

  DiversionFsm(base::Instant now, Severity severity) : began_(now), severity_(severity) {}

  [[nodiscard]] base::Instant began() const { return began_; }
  [[nodiscard]] Severity severity() const { return severity_; }
  // Whether the sickness is severe enough, and has lasted long enough, that all clients should reconnect.
  [[nodiscard]] bool should_all_reconnect(base::Instant now) const;
  // Whether to refuse this call. Ask for each call that needs the cluster, before any of its work has begun.
  [[nodiscard]] bool refuses(const Origin& origin, Call call);
  // Whether to refuse a new watch stream. Ask only for clients that reopen a refused stream.
  [[nodiscard]] bool refuses_watch(base::Instant now, const Origin& origin);
  // Call this before each look(), for each stream that another member would serve better.
  void on_stream(const Origin& origin);
  // Call this before each look(), for each stream of lease renewals, while this member's links are known to drop large packets. One
  // large request then blocks everything after it on its connection. A connection that stops answering PINGs is told to reconnect.
  void on_renewals_at_risk(const Origin& origin);
  // A streamed list waits on this connection, and is refused when the connection is told to reconnect. That happens at `due`, or
  // earlier if the client proves to have other endpoints.
  void on_list(const Origin& origin, base::Instant due);
  // Another member has failed, so a call that has stayed away proves nothing any more.
  void forget_departures();
  // Call this ten times a second. It evaluates each connection, and returns the orders for them and the watches to end.
  [[nodiscard]] Plan look(base::Instant now);

 private:
  struct Refused {
    std::optional<base::Duration> first_timeout;
    unsigned returns = 0;
    std::uint64_t acks = 0;  // how many PINGs its connection had acknowledged at the call's last attempt
  };
  // Refused calls are sorted by their fingerprint, and then by the time-out of their last attempt.
  using Key = std::pair<std::uint64_t, std::optional<base::Duration>>;
  using RefusedCalls = std::multimap<Key, Refused>;
  struct Connection {
    std::uint64_t stale_acks = 0;  // PINGs from before the sickness, which say nothing about the present round trip
    bool stays = false;            // the client would not retry at another endpoint, so its calls are served
    bool has_call = false;         // a call has arrived since the last look()
    bool has_stream = false;
    bool have_watches_moved = false;
    RefusedCalls refused{};
    std::vector<Refused>
        served{};             // calls that were served after refusals; count_outcomes() treats them like `refused`
    unsigned returns = 0;     // retries at this member since the last departure
    unsigned departures = 0;  // the number of look()s that found refused calls which were not retried here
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
  std::size_t remembered_calls_ = 0;  // the refused calls that all connections track; exact after each look()
};

}  // namespace whitewater::service
