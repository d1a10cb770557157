// Client sends RPCs to one member, to the leader, or to all members. A TLS handshake costs far more than an RPC, so
// connections are reused if the peer's version allows it. Each connection carries one RPC at a time. The server owns
// the Client and uses it on the replica's thread.
//
// A request is sent at most once. After a failure, its handler may or may not have run. Every wait has a timeout. An
// RPC fails with unsupported_version if the peer does not know its kind, with the reason for a refused handshake, or
// with a network error.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/node.hpp"
#include "net/event.hpp"
#include "net/peer/peer_dial.hpp"
#include "rpc/dispatcher.hpp"

namespace whitewater::rpc {

using Answer = base::Result<std::string>;

// The limit on concurrent RPCs of one kind to one member. Further RPCs wait in a queue. This keeps a flood of client
// requests from using up that member's peer connections.
inline constexpr std::size_t calls_in_flight_max = 16;

// The interface through which the RPC client gets this process's identity, and its peers' addresses and protocol
// versions.
class Directory {
 public:
  virtual ~Directory() = default;
  [[nodiscard]] virtual net::LocalIdentity identity() const = 0;
  [[nodiscard]] virtual net::PeerGate* gate() const = 0;
  // Returns the peer protocol version of the Raft link to `member`, or 0 while that link is down.
  [[nodiscard]] virtual std::uint16_t protocol_of(base::NodeId member) const = 0;
  virtual net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(core::Member member) = 0;
  virtual void on_dialed(const net::PeerInfo& peer) = 0;
};

class Client {
 public:
  using Answers = std::vector<std::pair<core::Member, Answer>>;
  static constexpr base::Duration call_time_max = base::seconds(30);

  // `directory` and `own` must outlive the Client. `own` handles requests to the leader when this member is the leader.
  Client(Directory& directory, const Dispatcher& own) : directory_(directory), own_(own) {}

  // Sends `request` to `member` and returns the response. An empty request only checks that the member supports `kind`.
  //
  // The timeout `limit` starts only after name resolution. If DNS is down, the resolver needs time to fall back to the
  // last known address. That delay alone could use up all of `limit`.
  net::Awaitable<Answer> call(Kind kind, core::Member member, std::string request,
                              base::Duration limit = call_time_max);
  // Sends `request` to the leader, which may be this member. Fails with no_leader if none is known. It retries while
  // `should_retry` returns true for the result, until the deadline `give_up`.
  net::Awaitable<Answer> call_leader(Kind kind, const core::Node* node, std::string request, base::Instant give_up = {},
                                     bool (*should_retry)(const Answer&) = nullptr);
  // Sends `request` to all other members of the configuration concurrently. For a member without a Raft link, the
  // result is connection_lost without any waiting.
  net::Awaitable<Answers> call_all(Kind kind, const core::Node* node, std::string request,
                                   base::Duration limit = call_time_max);
  // Sends `request` over a new connection to a process that is not a member yet. If `receiver` is zero, any process at
  // `endpoints` is accepted.
  net::Awaitable<Answer> call_at(Kind kind, std::vector<net::Endpoint> endpoints, base::NodeId receiver,
                                 std::string request);

 private:
  struct Connection {
    // The handshake message that opened this connection. The peer uses it to authorize every request on the connection.
    net::Hello hello;
    std::vector<net::Endpoint> endpoints{};
    net::Segments segments = net::Segments::usual;
    net::SharedContext tls{};
    net::DialedPeer dialed{};  // The open connection to the peer. Its stream is null until the first request dials it.
    base::Instant opened_at{};
    base::Instant used_at{};
  };

  [[nodiscard]] net::Hello hello_to(base::NodeId receiver) const;
  [[nodiscard]] Connection take_connection(Kind kind, base::NodeId member);
  net::Awaitable<Answer> exchange(Kind kind, Connection* connection, std::string request);
  net::Awaitable<void> call_into(Kind kind, Answers::value_type* slot, std::string request, base::Duration limit);

  Directory& directory_;
  const Dispatcher& own_;
  std::list<Connection> idle_;  // The idle connections that can be reused, with the most recently used first.
  // The members to which a request has recently timed out on an open connection, with the time of the failure. The
  // network path to them may drop large packets.
  std::map<base::NodeId, base::Instant> timed_out_;
  // One queue of requests for each member and RPC kind. The requests in flight come first, followed by those that wait.
  std::map<std::pair<base::NodeId, std::uint8_t>, std::list<net::Event>> queues_;
};

}  // namespace whitewater::rpc
