// NetworkThread: a thread with a reactor of its own that serves clients' connections: TLS, HTTP, the codecs, and the values
// of long ranges. Its calls cross to the replica's thread in batches. Owned by the Frontend, and called on the replica's
// thread. It has no part in Raft: the connections of members stay where the replica is.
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
  // All outlive it. `tls` is null without TLS, and else of net::for_another_thread(). Throws boost::system::system_error when the
  // kernel refuses the reactor.
  NetworkThread(Context& context, service::Boundary& services, net::ListenerOptions options,
                net::ListenerCounters& counters, net::SharedContext tls);
  // After the replica's tasks have ended. Closes the connections, and waits for the thread.
  ~NetworkThread();
  NetworkThread(const NetworkThread&) = delete;
  NetworkThread& operator=(const NetworkThread&) = delete;

  // Starts the thread, and throws what ends it. Until cancelled.
  net::Awaitable<void> run(std::size_t number);

  void take_over(net::MovedConnection connection);
  // Has the thread do this, after all that it was given before.
  void at_servers(std::function<void(ClientServers&)> work);
  void end_silent();
  // As TlsReview::step; `tls` is null when the files are as they were.
  void review_tls(net::SharedContext tls);

  // Those that it was given, and that have not ended.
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

  // Of the thread.
  net::Watchdog watchdog_;
  net::SharedContext tls_;
  net::TlsReview review_;
  service::RemoteBoundary services_;
  ClientServers servers_;
  net::Reception reception_;
  net::TaskGroup tasks_;

  // Of the replica's thread.
  std::exception_ptr failure_;
  net::Event has_failed_;
  std::thread thread_;
};

}  // namespace whitewater::server
