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
    bool is_repeated = false;               // by its client, after a refusal
    std::uint64_t fingerprint = 0;          // of its method and its request
    std::optional<base::Duration> timeout;  // what is left of it, by the client's clock
  };

  struct Plan {
    std::vector<net::ConnectionOrder> orders;
    std::vector<Origin> moved_watches;  // the watches of these connections are to end, and the connections stay
  };

  DiversionFsm(base::Instant now, Severity severity) : began_(now), severity_(severity) {}

  [[nodiscard]] Severity severity() const { return severity_; }
  // For each call that needs the cluster, before anything of it has begun.
  [[nodiscard]] bool refuses(const Origin& origin, Call call);
  // For a new stream of watches whose client opens it again.
  [[nodiscard]] bool refuses_watch(base::Instant now, const Origin& origin);
  // Before each look, for each stream that would be better off at another member.
  void on_stream(const Origin& origin);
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
    std::uint64_t acks = 0;  // of its connection, at its last attempt
  };
  // By fingerprint, and by the time-out of the last attempt.
  using Key = std::pair<std::uint64_t, std::optional<base::Duration>>;
  using RefusedCalls = std::multimap<Key, Refused>;
  struct Connection {
    std::uint64_t stale_acks = 0;  // these are from before the sickness, and say nothing about the present round trip
    bool stays = false;
    bool has_call = false;  // since the last look
    bool has_stream = false;
    bool have_watches_moved = false;
    RefusedCalls refused{};
    std::vector<Refused> served{};  // after refusals; they are counted as late as those that stay away
    unsigned returns = 0;           // since the last departure
    unsigned departures = 0;        // looks at which calls have proved to stay away
    unsigned refused_watches = 0;
    base::Instant watch_refused_at{};
    std::optional<base::Instant> list_due{};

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
  std::size_t remembered_calls_ = 0;  // of all connections; exact after each look
};

}  // namespace whitewater::service
