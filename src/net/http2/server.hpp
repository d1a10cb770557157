// Http2Server: HTTP/2 on accepted connections, by nghttp2. Each request is a stream of its own, with a coroutine
// or a task. Every size has a limit, and every connection gives way to floods of resets, pings and settings. Owned by the
// server; reactor thread. Knows no paths: that is the gateway.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "net/client_patience.hpp"
#include "net/event.hpp"
#include "net/http2/reconnects.hpp"
#include "net/http2/stream.hpp"
#include "net/memory_share.hpp"
#include "net/stream_handler.hpp"
#include "net/watchdog.hpp"

namespace whitewater::net {

class Http2Handler {
 public:
  virtual ~Http2Handler() = default;
  // Answers one request. The stream is reset when this returns before the answer has ended. An exception other than
  // cancellation ends the process.
  virtual Awaitable<void> serve(Http2Stream* stream) = 0;
  // Asked first. Null: the request is for serve().
  [[nodiscard]] virtual std::unique_ptr<Http2Task> make_task(Http2Stream& /*stream*/) { return nullptr; }
  // Whether this request is answered while the server holds its connections back.
  [[nodiscard]] virtual bool ends_hold(const Http2Stream& /*stream*/) const { return true; }
  // Whether this request is an operator's question about the server itself: see Hold::all_but_questions.
  [[nodiscard]] virtual bool is_question(const Http2Stream& /*stream*/) const { return false; }
};

// Which new connections the server holds back.
enum class Hold : std::uint8_t {
  none,
  all,
  // A new connection is held only for question_delay, which is enough for a client with several endpoints to send its calls
  // elsewhere. Then its questions are answered. Its first other request ends it, in a way that lets the client repeat that
  // request at another server.
  all_but_questions,
};

struct Http2ServerOptions {
  std::uint32_t streams_max = 32768;  // of one connection at a time
  std::uint32_t head_bytes_max = 64U << 10;
  std::uint32_t stream_window_bytes = 1U << 20;
  std::int32_t connection_window_bytes = 16 << 20;
  base::Duration write_timeout = client_patience;           // until the socket takes something
  base::Duration end_timeout = base::seconds(2);            // for the last answers when the server stops
  base::Duration hold_timeout = base::seconds(7);           // for the requests of a connection that is held back
  base::Duration question_delay = base::milliseconds(500);  // see Hold::all_but_questions
  base::Duration ping_interval{0};                  // a client that is silent for so long gets a PING; zero: never
  base::Duration ping_timeout = base::seconds(20);  // its connection ends if it stays silent for so much longer
  ClientShare* clients = nullptr;                   // counts streams and the buffers of connections
  Reconnects* reconnects = nullptr;                 // needed for carry_out()
};

// Any thread may read the shared ones.
struct Http2ServerCounters {
  base::SharedCount connections;  // ever
  std::uint64_t requests = 0;
  base::SharedCount timeouts;  // connections whose client took nothing, or answered no PING
  base::SharedCount received_bytes;
  base::SharedCount sent_bytes;
  base::SharedCount open_connections;  // now
  std::size_t open_streams = 0;        // now
};

class Http2Server final : public StreamHandler {
 public:
  using Hook = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

  // Bytes of requests that nobody has read are counted in `bodies`, those of answers that no client has taken in
  // `answers`.
  Http2Server(Executor executor, Http2Handler& handler, Watchdog& watchdog, MemoryShare& bodies, MemoryShare& answers,
              Http2ServerOptions options = {});
  ~Http2Server() override;

  Awaitable<void> serve(Stream stream, std::string head) override;

  // While it holds, a new connection hears nothing, not even the server's SETTINGS. A channel of gRPC waits for these, and
  // gives its calls to other servers meanwhile. Clients of HTTP send their request at once, which ends the hold of their
  // connection if the handler says so. Other requests wait, and are refused as not begun after hold_timeout.
  void set_hold(Hold hold);
  // Tells the clients of the open connections, except for those in `spared`, to open their next requests on another connection.
  void ask_to_reconnect(const std::vector<std::shared_ptr<const Origin>>& spared = {});
  // The same for all connections, including those that open before end_drain().
  void begin_drain();
  // Carries out the orders for those connections that are this server's; at most one for each.
  void carry_out(const std::vector<ConnectionOrder>& orders);
  // From here on new connections are served as before begin_drain().
  void end_drain() { is_draining_ = false; }
  // After begin_drain(): cancels the endless streams, takes no new ones, and closes each connection with its last answer.
  void end_streams();
  // Memory is short: connections free what they can do without, and those that the share has dismissed end.
  void shrink();
  // Ends the connections whose pending output has made no progress since that time.
  void end_stalled_since(base::Instant since);
  // Ends the oldest connections that have had no request since then, so many at most. Returns how many.
  std::size_t end_idle_since(base::Instant since, std::size_t count_max);
  // Waits until no more connections than `staying` are left.
  Awaitable<void> drained(std::size_t staying = 0);

  [[nodiscard]] const Http2ServerCounters& counters() const { return counters_; }

 private:
  friend class Http2Connection;
  friend class Http2Stream;

  Http2Handler& handler_;
  Watchdog& watchdog_;
  MemoryShare& bodies_;
  MemoryShare& answers_;
  Http2ServerOptions options_;
  Http2ServerCounters counters_;
  boost::intrusive::list<Http2Connection, boost::intrusive::base_hook<Hook>,
                         boost::intrusive::constant_time_size<false>>
      connections_;
  Event connection_ended_;
  bool is_draining_ = false;
  Hold hold_ = Hold::none;
};

}  // namespace whitewater::net
