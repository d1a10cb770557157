// Client: calls one member, the leader, or all members. A TLS handshake costs far more than a call, so connections are kept
// where the other side allows it. Each connection carries one call at a time. Owned by the server; the replica's thread.
//
// A request is sent at most once: after a failure its handler may or may not have run. Every wait has a time-out.
// Errors: unsupported_version if the member does not know the kind, a refusal of the handshake, or those of the network.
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

// Of one kind to one member; further calls queue. It keeps a flood of clients from using up that member's peer connections.
inline constexpr std::size_t calls_in_flight_max = 16;

// What the client needs to know of this process and of its peers.
class Directory {
 public:
  virtual ~Directory() = default;
  [[nodiscard]] virtual net::LocalIdentity identity() const = 0;
  [[nodiscard]] virtual net::PeerGate* gate() const = 0;
  // The peer protocol of the Raft link to this member; 0 while that link is down.
  [[nodiscard]] virtual std::uint16_t protocol_of(base::NodeId member) const = 0;
  virtual net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(core::Member member) = 0;
  virtual void on_dialed(const net::PeerInfo& peer) = 0;
};

class Client {
 public:
  using Answers = std::vector<std::pair<core::Member, Answer>>;
  static constexpr base::Duration call_time_max = base::seconds(30);

  // Both outlive it. `own` answers when this member is the leader.
  Client(Directory& directory, const Dispatcher& own) : directory_(directory), own_(own) {}

  // An empty request only checks that the member knows the kind. `limit` leaves out the name's resolution: without DNS
  // the last known address comes only after the resolver's time-out.
  net::Awaitable<Answer> call(Kind kind, core::Member member, std::string request,
                              base::Duration limit = call_time_max);
  // Calls the leader, which may be this member; no_leader if there is none. Calls again while `should_retry`, until `give_up`.
  net::Awaitable<Answer> call_leader(Kind kind, const core::Node* node, std::string request, base::Instant give_up = {},
                                     bool (*should_retry)(const Answer&) = nullptr);
  // Calls all other members of the configuration at once. One without a Raft link fails at once, with connection_lost.
  net::Awaitable<Answers> call_all(Kind kind, const core::Node* node, std::string request,
                                   base::Duration limit = call_time_max);
  // Calls a process that is no member yet, on a connection of its own. A zero `receiver` stands for any.
  net::Awaitable<Answer> call_at(Kind kind, std::vector<net::Endpoint> endpoints, base::NodeId receiver,
                                 std::string request);

 private:
  struct Connection {
    net::Hello hello;  // the other side judges every call by it
    std::vector<net::Endpoint> endpoints{};
    net::Segments segments = net::Segments::usual;
    net::SharedContext tls{};
    net::DialedPeer dialed{};  // has no stream before the first call
    base::Instant opened_at{};
    base::Instant used_at{};
  };

  [[nodiscard]] net::Hello hello_to(base::NodeId receiver) const;
  [[nodiscard]] Connection take_connection(Kind kind, base::NodeId member);
  net::Awaitable<Answer> exchange(Kind kind, Connection* connection, std::string request);
  net::Awaitable<void> call_into(Kind kind, Answers::value_type* slot, std::string request, base::Duration limit);

  Directory& directory_;
  const Dispatcher& own_;
  std::list<Connection> idle_;  // the most recently used first
  // The members to which a call has timed out on an open connection, and when. Their path may drop large packets.
  std::map<base::NodeId, base::Instant> timed_out_;
  // The calls in flight and then those that wait, by member and kind.
  std::map<std::pair<base::NodeId, std::uint8_t>, std::list<net::Event>> queues_;
};

}  // namespace whitewater::rpc
