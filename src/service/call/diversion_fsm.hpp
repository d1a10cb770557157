// DiversionFsm moves the clients of an unhealthy (slow, stalled or partitioned) member to healthy members
// (docs/decisions/0026). It decides which calls to refuse and which connections to close. An instance exists for as
// long as the member's Severity stays the same. It does no I/O.
//
// A client does not reveal whether it has other endpoints, so the member refuses some calls to find out. etcd's Go
// client retries a refused call at its next endpoint. If the retries keep arriving here, the client has no other
// endpoint, and the member serves it normally. If no retries arrive, the member closes the connection. When the client
// reconnects, the member does not answer, which keeps the client at the other members.
//
// The refusals must not make a call time out, so they may use up only a small part of its timeout. HTTP/2 PINGs measure
// the round-trip time that each refusal costs.
//
// A dead link or a paused client also sends no retries. To rule that out, the member counts a retry as missing only
// after the client has acknowledged several PINGs.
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

  // How badly this member is impaired. The worse it serves its clients, the more it may disrupt them in order to move
  // them to another member.
  enum class Severity : std::uint8_t {
    late,  // The member answers calls, but slowly. Only clients that have other endpoints are told to reconnect.
    // The member's disk is stalled. Every client is told to reconnect, because a load balancer may then route it to
    // another member. That is no worse than with etcd, which answers no calls in this state.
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
  // Returns true if this member's disk stall or partition has lasted so long that all clients should be told to
  // reconnect.
  [[nodiscard]] bool should_all_reconnect(base::Instant now) const;
  // Returns true if the client's request should be refused, so that the client retries it at another endpoint. Call
  // this before starting work on any request that involves other members, such as a write or a linearizable read.
  [[nodiscard]] bool refuses(const Origin& origin, Call call);
  // Returns true if a new watch stream should be refused, so that the client opens it at another member. Call this only
  // if the client's library retries refused streams, as etcd's Go client does.
  [[nodiscard]] bool refuses_watch(base::Instant now, const Origin& origin);
  // Records that this connection has a watch or lease keep-alive stream that should move to a healthy member. look()
  // decides what to do with the connection and then forgets the stream, so call this again before each look().
  void on_stream(const Origin& origin);
  // Marks a connection that carries lease renewals while this member's network is dropping large packets. One large
  // request would hang such a connection and block all renewals after it. So the client is told to reconnect if it
  // stops answering PINGs. Each look() clears the mark, so call this again before the next one.
  void on_renewals_at_risk(const Origin& origin);
  // Records that a RangeStream call on the connection `origin` is waiting because this member is partitioned. At the
  // time `due`, the member refuses the call and sends a GOAWAY, so that the client retries on a new connection. The
  // member does so earlier if the client turns out to have other endpoints, because the retry can then succeed
  // elsewhere.
  void on_list(const Origin& origin, base::Instant due);
  // Forgets which clients seem to have other endpoints, so that each client is tested again. Call this when another
  // member has failed, because that member may have been a client's only other endpoint.
  void forget_departures();
  // Decides which connections get a PING or a GOAWAY now, and which have their watch streams closed. Call this ten
  // times a second.
  [[nodiscard]] Plan look(base::Instant now);

 private:
  struct Refused {
    std::optional<base::Duration> first_timeout;
    unsigned returns = 0;
    // The number of HTTP/2 PINGs that the client had acknowledged when this call, or its latest retry, arrived.
    std::uint64_t acks = 0;
  };
  // Identifies a call that this member has refused, so that its retry can be recognized. It holds a hash of the method
  // and request, and the timeout with which the call last arrived.
  using Key = std::pair<std::uint64_t, std::optional<base::Duration>>;
  using RefusedCalls = std::multimap<Key, Refused>;
  struct Connection {
    // The number of HTTP/2 PINGs that the client had acknowledged before this member became unhealthy. The connection's
    // round-trip time counts as current only once the client has acknowledged more than that.
    std::uint64_t stale_acks = 0;
    // True if the client would not retry a refused call at another member. This member then serves the client's calls
    // instead of refusing them.
    bool stays = false;
    bool has_call = false;  // True if a call has arrived since the last look().
    bool has_stream = false;
    bool have_watches_moved = false;
    RefusedCalls refused{};
    // The calls that this member refused at first and served on a later retry. count_outcomes() adds their retries to
    // `returns` and then removes them. Many retries at this member indicate that the client has no other endpoint.
    std::vector<Refused> served{};
    // How often the client has retried refused calls at this same member. A high count means that it has no other
    // endpoint. The count is reset whenever the client seems to have retried at another member.
    unsigned returns = 0;
    // The number of look() calls that found a refused call with no retry at this member. A missing retry suggests that
    // the client has retried at another member.
    unsigned departures = 0;
    unsigned refused_watches = 0;
    base::Instant watch_refused_at{};
    std::optional<base::Instant> list_due{};
    bool has_renewals_at_risk = false;
    std::uint64_t acks_at_last_look = 0;
    // For how many consecutive periodic checks (100 ms each) the client has acknowledged no PING. It is counted only
    // while `has_renewals_at_risk` is set, and detects a hung connection.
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
  // The number of refused calls that are stored in `connections_`, where they are kept so that their retries can be
  // recognized. The count is exact only right after a look().
  std::size_t remembered_calls_ = 0;
};

}  // namespace whitewater::service
