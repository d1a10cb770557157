// NetworkThread is a thread with its own reactor that serves client connections. It handles TLS, HTTP and message
// encoding, and reads the values for large Range responses from the store. Decoded requests go to the replica's thread
// in batches. Connections between members stay on the replica's thread, so this thread plays no part in Raft.
//
// The Frontend owns the object, and uses its public methods on the replica's thread.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <thread>

#include "net/mailbox.hpp"
#include "net/reception.hpp"
#include "net/tls_review.hpp"
#include "server/frontend/client_servers.hpp"
#include "service/remote/boundary.hpp"

namespace whitewater::server {

class NetworkThread {
 public:
  // All reference arguments must outlive this object. `tls` must be a result of net::for_another_thread(), or null
  // without TLS. Throws boost::system::system_error if the kernel refuses to create the reactor.
  NetworkThread(Context& context, service::Boundary& services, net::ListenerOptions options,
                net::ListenerCounters& counters, net::SharedContext tls);
  // Closes the connections and joins the thread. The replica's tasks must have ended before.
  ~NetworkThread();
  NetworkThread(const NetworkThread&) = delete;
  NetworkThread& operator=(const NetworkThread&) = delete;

  // Starts the thread, and then waits until this task is cancelled. If the thread fails, its exception is rethrown
  // here.
  net::Awaitable<void> run(std::size_t number);

  void take_over(net::MovedConnection connection);
  // Runs `work` on the network thread, after all work that was sent to the thread earlier.
  void at_servers(std::function<void(ClientServers&)> work);
  void end_silent();
  // Makes the thread run TlsReview::step, which closes connections that are no longer trusted. `tls` is the new TLS
  // context, or null if the TLS files have not changed.
  void review_tls(net::SharedContext tls);

  // Returns the number of connections that were passed to this thread and are still open.
  [[nodiscard]] std::size_t connections() const { return connections_; }
  [[nodiscard]] const net::HttpServerCounters& http_counters() const { return servers_.http.counters(); }
  [[nodiscard]] net::HttpServerCounters traffic() const { return servers_.traffic(); }

 private:
  [[nodiscard]] net::ListenerOptions with_own_tls(net::ListenerOptions options);
  void work();
  net::Awaitable<void> serve_all();
  net::Awaitable<void> serve(net::MovedConnection connection);

  base::LogSink& sink_;
  std::unique_ptr<net::IoContext> reactor_;
  std::shared_ptr<net::Mailbox> to_network_;
  std::shared_ptr<net::Mailbox> to_replica_;
  base::SharedCount connections_;

  // The following fields belong to the network thread.
  net::Watchdog watchdog_;
  net::SharedContext tls_;
  net::TlsReview review_;
  service::RemoteBoundary services_;
  ClientServers servers_;
  net::Reception reception_;
  net::TaskGroup tasks_;

  // The following fields belong to the replica's thread.
  std::exception_ptr failure_;
  net::Event has_failed_;
  std::thread thread_;
};

}  // namespace whitewater::server
