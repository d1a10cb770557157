// HttpServer: HTTP/1.1 on accepted connections, one coroutine each. Parses with Beast, calls the handler, writes each
// response in one system call, or in parts as they are made. Keep-alive, pipelining (answered in order), chunked
// request bodies, Expect: 100-continue, HEAD. Every wait has a deadline and every size a limit. Owned by the server;
// runs on the reactor thread. Knows no paths: that is api.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "base/log_line.hpp"
#include "net/client_patience.hpp"
#include "net/client_share.hpp"
#include "net/event.hpp"
#include "net/http/message.hpp"
#include "net/memory_share.hpp"
#include "net/stream_handler.hpp"
#include "net/watchdog.hpp"

namespace whitewater::net {

struct HttpServerOptions {
  // etcd takes 2 MiB of request; base64 makes that 2.67 MiB of JSON. A larger request reaches the handler without its
  // body.
  std::size_t body_bytes_max = 3UL << 20;
  // For all requests together that are being received or handled. A client whose body does not fit is told to try again
  // (429).
  std::size_t bodies_bytes_max = 256UL << 20;
  std::uint32_t header_bytes_max = 64U << 10;
  // Between requests. As at etcd there is no limit in practice: a client may send a request while its connection closes.
  base::Duration idle_timeout = base::seconds(365 * 86'400);
  base::Duration header_timeout = greeting_patience;  // from the first byte of a request to the end of its header
  base::Duration body_timeout = client_patience;
  base::Duration write_timeout = client_patience;
  // A refused body is read and thrown away up to here, so that the client sees the answer instead of a reset.
  std::size_t discard_bytes_max = 16UL << 20;
  base::Duration discard_timeout = base::seconds(2);
  ClientShare* clients = nullptr;  // counts the buffers of connections
  MemoryShare* bodies = nullptr;   // instead of bodies_bytes_max: a share that outlives the server
};

// Any thread may read them.
struct HttpServerCounters {
  void add(const HttpServerCounters& other);

  base::SharedCount connections;  // ever
  base::SharedCount requests;
  base::SharedCount bad_requests;  // not HTTP, or over a limit
  base::SharedCount timeouts;      // connections ended by a deadline
  base::SharedCount received_bytes;
  base::SharedCount sent_bytes;
  base::SharedCount running_requests;  // now
  base::SharedCount open_connections;  // now
};

class HttpHandler {
 public:
  virtual ~HttpHandler() = default;
  // Exactly one response per request. An exception other than cancellation ends the process: answer refusals with a
  // status.
  virtual Awaitable<HttpResponse> handle(HttpRequest request) = 0;
};

class HttpServer final : public StreamHandler {
 public:
  // The handler counts its large answers in `answers` while it makes them; the server counts those there that a client
  // is slow to take.
  HttpServer(Executor executor, HttpHandler& handler, Watchdog& watchdog, MemoryShare& answers,
             HttpServerOptions options = {});
  ~HttpServer() override;

  Awaitable<void> serve(Stream stream, std::string head) override;
  // The same for a connection that came by the LocalDoor.
  Awaitable<void> serve_local(TcpSocket socket);

  // From here on every response says "Connection: close", so clients reconnect to another member. No request is lost,
  // because a connection ends only after an answer.
  void begin_drain() { is_draining_ = true; }
  // Undoes begin_drain(), if end_idle() was not called yet.
  void end_drain() { is_draining_ = false; }
  // After begin_drain(): closes idle connections, and ends the endless bodies. A client may be sending a request on
  // an idle one at this very moment.
  void end_idle();
  // Ends the connections that the share of the clients has dismissed.
  void end_dismissed();
  // Ends the connections that have waited for their client since then, within a request or an answer.
  void end_stalled_since(base::Instant since);
  // Ends the oldest connections that have had no request since then, so many at most. Returns how many.
  std::size_t end_idle_since(base::Instant since, std::size_t count_max);
  // Waits until no more connections than `staying` are left. Call begin_drain() first; bound it with a time-out, or
  // with end_idle() and cancellation of the connections.
  Awaitable<void> drained(std::size_t staying = 0);

  [[nodiscard]] const HttpServerCounters& counters() const { return counters_; }
  // The requests of other protocols count in it too.
  [[nodiscard]] MemoryShare& bodies() { return bodies_; }

 private:
  class Session;
  friend class Session;
  using Hook = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

  // The present time for the Date field, formatted once a second.
  [[nodiscard]] std::string_view date();

  HttpHandler& handler_;
  Watchdog& watchdog_;
  HttpServerOptions options_;
  HttpServerCounters counters_;
  MemoryShare own_bodies_;
  MemoryShare& bodies_;
  MemoryShare& answers_;
  boost::intrusive::list<Session, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>
      sessions_;
  bool is_draining_ = false;
  bool is_ending_ = false;
  Event session_ended_;
  std::string date_;
  std::int64_t date_second_ = 0;
};

}  // namespace whitewater::net
