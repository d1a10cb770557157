// ClientMeter: who the client of a call is, and what each client does. A client is its user, else its certificate, else its
// connection: behind a proxy all share one address. It admits nobody; that is the Guard. Owned by Services; the replica's thread.
#pragma once

#include <boost/unordered/unordered_node_map.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>

#include "net/client_share.hpp"
#include "service/call/call.hpp"
#include "service/host.hpp"
#include "status/busy_clients.hpp"

namespace whitewater::service {

class ClientMeter {
 public:
  // A client with more gets no new stream while the memory of the connections is short.
  static constexpr std::size_t modest_streams_max = 64;

  // Both outlive it; `share` may be null.
  ClientMeter(Host& host, const net::ClientShare* share) : host_(host), share_(share) {}

  // Counts a call, and sets its caller's flow.
  void on_call(Caller& caller, status::CallKind kind);

  // The name of the user or the certificate with which the caller's connection was last used; empty if there is none.
  [[nodiscard]] std::string_view name_of(const Caller& caller) const;

  // Counts a stream for its client while it lives. Clients without a name count by their address here, because a leak opens
  // many connections.
  class OpenStream {
   public:
    OpenStream(ClientMeter& meter, const Caller& caller);
    ~OpenStream();
    OpenStream(const OpenStream&) = delete;
    OpenStream& operator=(const OpenStream&) = delete;

    [[nodiscard]] bool is_admitted() const { return is_admitted_; }

   private:
    ClientMeter& meter_;
    std::uint64_t owner_;
    bool is_admitted_ = true;
  };

  // Once in each status::sample_interval: first the watches of every stream, then the end.
  void add_watches(const Caller& caller, std::size_t count);
  void end_sample(base::Duration length);
  [[nodiscard]] const status::BusyClients& busy() const { return busy_; }

 private:
  struct Connection {
    std::shared_ptr<const net::Origin> origin;
    std::string token;         // that has proved `name`
    std::string name;          // of its last call
    std::uint64_t client = 0;  // stands for that name
    status::ClientCounts counts;
    net::Traffic counted;  // of the origin's

    [[nodiscard]] bool is_closed() const { return origin.use_count() == 1; }
    void take_traffic();
  };

  void identify(Connection& connection, const Caller& caller);
  void report(Connection& connection, std::uint16_t port = 0);
  void forget_closed();

  Host& host_;
  const net::ClientShare* share_;
  boost::unordered_node_map<const net::Origin*, Connection> connections_;
  std::size_t open_count_ = 0;                              // when the closed ones were last forgotten
  std::unordered_map<std::uint64_t, std::size_t> streams_;  // by owner
  status::BusyClients busy_;
};

}  // namespace whitewater::service
