// ClientMeter determines which client a call belongs to, and keeps statistics for each client. A client is identified
// by its user, or else by its certificate, or else by its connection. Addresses are unsuitable, because all clients
// behind a proxy share one. Access control is not done here but in the Guard. Services owns this object, and it runs on
// the replica's thread.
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
  // A client that has this many open streams cannot open another one while the memory for connections is short.
  static constexpr std::size_t modest_streams_max = 64;

  // `host` and `share` must outlive the meter. `share` may be null.
  ClientMeter(Host& host, const net::ClientShare* share) : host_(host), share_(share) {}

  // Counts a call for its client, and sets `caller.flow`, which identifies the client for fair queueing.
  void on_call(Caller& caller, status::CallKind kind);

  // Returns the user name or certificate name that was last used on the caller's connection, or an empty string if
  // there is none.
  [[nodiscard]] std::string_view name_of(const Caller& caller) const;

  // An OpenStream counts one stream against its client's limit for as long as the object exists. Anonymous clients are
  // grouped by address for this limit, because a client that leaks streams often opens many connections.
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

  // These two functions end a sampling period, once per status::sample_interval. First call add_watches() for every
  // watch stream, and then call end_sample().
  void add_watches(const Caller& caller, std::size_t count);
  void end_sample(base::Duration length);
  [[nodiscard]] const status::BusyClients& busy() const { return busy_; }

 private:
  struct Connection {
    std::shared_ptr<const net::Origin> origin;
    std::string token;         // The auth token from which `name` was derived, if any.
    std::string name;          // The user name or certificate name of the connection's last call.
    std::uint64_t client = 0;  // A hash of `name`, or zero if the name is empty.
    status::ClientCounts counts;
    // The part of the connection's traffic totals that take_traffic() has already added to `counts`.
    net::Traffic counted;

    [[nodiscard]] bool is_closed() const { return origin.use_count() == 1; }
    void take_traffic();
  };

  void identify(Connection& connection, const Caller& caller);
  void report(Connection& connection, std::uint16_t port = 0);
  void forget_closed();

  Host& host_;
  const net::ClientShare* share_;
  boost::unordered_node_map<const net::Origin*, Connection> connections_;
  std::size_t open_count_ = 0;  // The number of connections that were open after the last forget_closed().
  // The number of open streams of each client, keyed by OpenStream::owner_.
  std::unordered_map<std::uint64_t, std::size_t> streams_;
  status::BusyClients busy_;
};

}  // namespace whitewater::service
