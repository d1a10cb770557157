#include "net/http/server.hpp"

#include <array>
#include <boost/asio/write.hpp>
#include <ctime>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "net/http/parser.hpp"
#include "net/http/parted_answer.hpp"
#include "net/read_buffer.hpp"
#include "net/refusals.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

constexpr std::size_t read_bytes_initial = 4UL << 10;
// The read buffer's size above the header limit: room for one line of the chunked coding.
constexpr std::size_t read_bytes_slack = 4UL << 10;
// A body up to here is copied behind its header, so that both leave in one buffer.
constexpr std::size_t joined_body_bytes_max = 16UL << 10;
// When the member is running out of connections, it closes one that has been idle this long even if its client has only a few.
constexpr base::Duration abandoned_after = base::seconds(120);
constexpr std::string_view continue_line = "HTTP/1.1 100 Continue\r\n\r\n";

HttpResponse plain_response(unsigned status, std::string text) {
  return {.status = status,
          .content_type = "text/plain; charset=utf-8",
          .body = std::move(text),
          .headers = {},
          .close = true};
}

}  // namespace

// One connection: read a request, have it handled, write the response, until one side ends it.
class HttpServer::Session : public HttpServer::Hook {
 public:
  Session(HttpServer& server, Stream stream, std::string_view head, bool is_local)
      : server_(server),
        stream_(std::move(stream)),
        buffer_(read_bytes_initial, server.options_.header_bytes_max + read_bytes_slack),
        deadline_(server.watchdog_, [this] { abort_connection(stream_.socket()); }),
        is_local_(is_local) {
    set_client_options(stream_.socket());
    buffer_.append(head);
    buffers_.count(buffer_.capacity());
    server_.counters_.received_bytes += head.size();
    stream_.count(&Traffic::received_bytes, head.size());
    ++server_.counters_.connections;
    ++server_.counters_.open_connections;
  }
  ~Session() {
    --server_.counters_.open_connections;
    if (deadline_.has_expired()) ++server_.counters_.timeouts;
    if (deadline_.has_expired() && !is_idle_) ++count_of(RefusalKind::request_stalled);
    if (deadline_.has_expired_early() && server_.options_.clients != nullptr) {
      server_.options_.clients->on_evicted(stream_.origin().get(), now());
    }
    unlink();
    server_.session_ended_.notify();
  }

  Awaitable<void> run();
  [[nodiscard]] bool is_idle() const { return is_idle_; }
  [[nodiscard]] bool is_idle_since(base::Instant since) const { return is_idle_ && deadline_.armed_at() <= since; }
  [[nodiscard]] bool is_stalled_since(base::Instant since) const {
    return !is_idle_ && deadline_.is_linked() && deadline_.armed_at() <= since;
  }
  [[nodiscard]] bool is_one_of_many() const { return buffers_.part().is_one_of_many(); }
  [[nodiscard]] bool is_dismissed() const { return buffers_.part().is_dismissed(); }
  void end() { abort_connection(stream_.socket()); }
  void time_out() { deadline_.expire(); }
  // Ends the current response if it is an unbounded stream, such as a watch. Any other response is sent completely.
  void stop_parts() {
    if (parts_ != nullptr) parts_->stop();
  }

 private:
  enum class Got { request, closed, bad_header, bad, too_large, no_room };

  Awaitable<Got> read_request();
  Awaitable<bool> read_more();
  Awaitable<bool> maybe_continue();
  Awaitable<bool> respond(HttpResponse response, bool keep_alive);
  Awaitable<bool> respond_in_parts(HttpResponse response, bool keep_alive);
  Awaitable<bool> handle(bool is_too_large);
  Awaitable<void> refuse(Got got);
  Got parse(bool& needs_more);
  [[nodiscard]] std::size_t request_bytes() const;
  HttpRequest take_request(bool is_too_large);

  HttpServer& server_;
  Stream stream_;
  ReadBuffer buffer_;
  Deadline deadline_;
  std::optional<HttpRequestParser> parser_;
  std::string out_;
  MemoryShare::Part memory_{server_.bodies_};
  BufferAccount buffers_{server_.options_.clients, stream_};
  PartedAnswer* parts_ = nullptr;  // the one that is being written
  bool is_idle_ = false;
  bool is_header_seen_ = false;
  bool is_head_ = false;  // the request's method is HEAD: the response has no body
  const bool is_local_;
};

void HttpServerCounters::add(const HttpServerCounters& other) {
  using Counters = HttpServerCounters;
  for (const auto count :
       {&Counters::connections, &Counters::requests, &Counters::bad_requests, &Counters::timeouts,
        &Counters::received_bytes, &Counters::sent_bytes, &Counters::running_requests, &Counters::open_connections}) {
    this->*count += other.*count;
  }
}

HttpServer::HttpServer(Executor executor, HttpHandler& handler, Watchdog& watchdog, MemoryShare& answers,
                       HttpServerOptions options)
    : handler_(handler),
      watchdog_(watchdog),
      options_(options),
      own_bodies_(options.bodies_bytes_max),
      bodies_(options.bodies != nullptr ? *options.bodies : own_bodies_),
      answers_(answers),
      session_ended_(executor) {}

HttpServer::~HttpServer() {
  WW_ASSERT_MSG(sessions_.empty(), "the server outlives its connections");
  WW_ASSERT(counters_.open_connections == 0);
  WW_ASSERT(counters_.running_requests == 0);
}

Awaitable<void> HttpServer::serve(Stream stream, std::string head) {
  Session session(*this, std::move(stream), head, false);
  sessions_.push_back(session);
  co_await session.run();
}

Awaitable<void> HttpServer::serve_local(TcpSocket socket) {
  Session session(*this, Stream(std::move(socket)), {}, true);
  sessions_.push_back(session);
  co_await session.run();
}

void HttpServer::end_idle() {
  WW_ASSERT(is_draining_);
  is_ending_ = true;
  for (auto& session : sessions_) {
    if (session.is_idle()) {
      session.end();
    } else {
      session.stop_parts();
    }
  }
}

void HttpServer::end_dismissed() {
  for (auto& session : sessions_) {
    if (session.is_dismissed()) session.end();
  }
}

void HttpServer::end_stalled_since(base::Instant since) {
  for (auto& session : sessions_) {
    if (session.is_stalled_since(since)) session.time_out();
  }
}

std::size_t HttpServer::end_idle_since(base::Instant since, std::size_t count_max) {
  std::size_t count = 0;
  for (auto next = sessions_.begin(); next != sessions_.end() && count < count_max; ++next) {
    if (!next->is_idle_since(next->is_one_of_many() ? since : since - abandoned_after)) continue;
    next->end();
    ++count;
  }
  return count;
}

Awaitable<void> HttpServer::drained(std::size_t staying) {
  WW_ASSERT(is_draining_);
  while (counters_.open_connections > staying) co_await session_ended_.wait();
}

std::string_view HttpServer::date() {
  const auto second = static_cast<std::int64_t>(::time(nullptr));
  if (second != date_second_) {
    date_second_ = second;
    date_ = format_http_date(second);
  }
  return date_;
}

Awaitable<void> HttpServer::Session::run() {
  for (;;) {
    const auto got = co_await read_request();
    if (got == Got::closed) co_return;
    if (got == Got::bad || got == Got::bad_header || got == Got::no_room) {
      co_await refuse(got);
      break;
    }
    if (!co_await handle(got == Got::too_large)) break;
  }
  deadline_.arm(server_.options_.discard_timeout * 2);
  co_await close_politely(&stream_, server_.options_.discard_bytes_max, server_.options_.discard_timeout);
}

Awaitable<HttpServer::Session::Got> HttpServer::Session::read_request() {
  parser_.emplace(HttpLimits{server_.options_.body_bytes_max, server_.options_.header_bytes_max});
  is_header_seen_ = false;
  if (buffer_.empty()) {
    if (server_.is_ending_) co_return Got::closed;
    is_idle_ = true;
    deadline_.arm(server_.options_.idle_timeout);
    const bool has_read = co_await read_more();
    if (!has_read) co_return Got::closed;
    is_idle_ = false;
  }
  bool is_body_started = false;
  bool needs_more = false;
  auto got = parse(needs_more);
  // Usually the request is complete by now, and needs no second deadline.
  if (needs_more) deadline_.arm(server_.options_.header_timeout);
  while (needs_more) {
    if (is_header_seen_ && !std::exchange(is_body_started, true)) {
      deadline_.arm(server_.options_.body_timeout);
      if (!co_await maybe_continue()) co_return Got::closed;
    }
    if (buffer_.is_full()) co_return is_header_seen_ ? Got::bad : Got::bad_header;
    if (!co_await read_more()) co_return Got::closed;
    got = parse(needs_more);
  }
  co_return got;
}

Awaitable<bool> HttpServer::Session::read_more() {
  const auto room = buffer_.prepare();
  buffers_.count(buffer_.capacity() + out_.capacity());
  const auto [error, size] = co_await stream_.async_read_some(asio::buffer(room.data(), room.size()), as_result);
  count_if_unresponsive(error);
  if (error || deadline_.has_expired()) co_return false;
  buffer_.commit(size);
  server_.counters_.received_bytes += size;
  stream_.count(&Traffic::received_bytes, size);
  co_return true;
}

// Feeds the parser with what is there. The header and the body are separate steps of Beast's parser.
HttpServer::Session::Got HttpServer::Session::parse(bool& needs_more) {
  needs_more = false;
  while (!parser_->is_done()) {
    if (buffer_.empty()) {
      needs_more = true;
      return Got::closed;
    }
    error_code error;
    const auto bytes = buffer_.view();
    const auto used = parser_->put(asio::const_buffer(bytes.data(), bytes.size()), error);
    buffer_.consume(used);
    is_header_seen_ = parser_->is_header_done();
    if (error == http::error::body_limit) return Got::too_large;
    if (error == http::error::header_limit) return Got::bad_header;
    if (error && error != http::error::need_more) return Got::bad;
    // The declared length is enough to refuse the body: do not read it, and do not ask for it with 100-continue.
    const auto length = is_header_seen_ ? parser_->content_length() : boost::none;
    if (length && *length > server_.options_.body_bytes_max) return Got::too_large;
    if (!memory_.try_hold(request_bytes())) return Got::no_room;
    if (error == http::error::need_more) {
      needs_more = true;
      return Got::closed;
    }
  }
  return Got::request;
}

// Counts the memory that the body has taken, not the bytes that have arrived, and a header that does not end. A request
// without a body, such as a probe, holds nothing and always fits.
std::size_t HttpServer::Session::request_bytes() const {
  const std::size_t block = parser_->body.capacity();
  const std::size_t unread = buffer_.view().size();
  return (block > std::string().capacity() ? block : 0) + (unread > read_bytes_initial ? unread : 0);
}

Awaitable<bool> HttpServer::Session::maybe_continue() {
  const bool is_expected =
      base::equals_ignoring_case(parser_->headers.get("Expect"), "100-continue") && parser_->version == 11;
  if (!is_expected || !buffer_.empty() || !parser_->body.empty()) co_return true;
  const auto [error, size] = co_await asio::async_write(stream_, asio::buffer(continue_line), as_result);
  server_.counters_.sent_bytes += size;
  co_return !error && !deadline_.has_expired();
}

HttpRequest HttpServer::Session::take_request(bool is_too_large) {
  HttpRequest request;
  request.method = std::move(parser_->method);
  request.target = std::move(parser_->target);
  request.headers = std::move(parser_->headers);
  if (const auto length = parser_->content_length()) request.content_length = *length;
  request.is_body_too_large = is_too_large;
  if (!is_too_large) request.body = std::move(parser_->body);
  request.received_at = now();
  request.is_local = is_local_;
  request.origin = stream_.origin();
  request.connection = stream_.socket().native_handle();
  return request;
}

Awaitable<bool> HttpServer::Session::handle(bool is_too_large) {
  deadline_.disarm();
  const bool is_head = parser_->method == "HEAD";
  if (const auto refusal = stream_.refusal_of(parser_->method, parser_->target); !refusal.empty()) {
    ++count_of(RefusalKind::request_not_served);
    is_head_ = is_head;
    (void)co_await respond(plain_response(404, std::string(refusal)), false);
    co_return false;
  }
  const bool wants_more = parser_->keep_alive() && !is_too_large && !stream_.allows_one_request();
  ++server_.counters_.requests;
  const base::Counted running(server_.counters_.running_requests);
  auto response = co_await server_.handler_.handle(take_request(is_too_large));
  const bool keep_alive = wants_more && !response.close && !server_.is_draining_;
  is_head_ = is_head;
  if (response.parts) co_return co_await respond_in_parts(std::move(response), keep_alive);
  memory_.hold(0);
  const bool is_sent = co_await respond(std::move(response), keep_alive);
  co_return is_sent&& keep_alive;
}

Awaitable<bool> HttpServer::Session::respond(HttpResponse response, bool keep_alive) {
  MemoryShare::Part memory(server_.answers_);
  memory.hold(response.body.capacity());
  out_.clear();
  append_head(response, {.version = parser_->version, .keep_alive = keep_alive, .date = server_.date()}, out_);
  const bool has_body = !is_head_ && !is_bodiless(response.status);
  const bool is_joined = has_body && response.body.size() <= joined_body_bytes_max;
  if (is_joined) out_.append(response.body);
  deadline_.arm(server_.options_.write_timeout, &server_.answers_);
  error_code failure;
  std::size_t sent_bytes = 0;
  if (!has_body || is_joined) {
    const auto [error, size] = co_await asio::async_write(stream_, asio::buffer(out_), as_result);
    failure = error;
    sent_bytes = size;
  } else {
    const std::array<asio::const_buffer, 2> parts = {asio::buffer(out_), asio::buffer(response.body)};
    const auto [error, size] = co_await asio::async_write(stream_, parts, as_result);
    failure = error;
    sent_bytes = size;
  }
  server_.counters_.sent_bytes += sent_bytes;
  stream_.count(&Traffic::sent_bytes, sent_bytes);
  buffers_.trim(out_);
  count_if_unresponsive(failure);
  co_return !failure && !deadline_.has_expired();
}

Awaitable<bool> HttpServer::Session::respond_in_parts(HttpResponse response, bool keep_alive) {
  const bool is_kept = keep_alive && parser_->version != 10;  // an HTTP/1.0 body ends with its connection
  const bool has_body = !is_head_ && !is_bodiless(response.status);
  HttpServerCounters& counters = server_.counters_;
  PartedAnswer answer({.stream = stream_,
                       .unread = buffer_,
                       .deadline = deadline_,
                       .buffers = buffers_,
                       .answers = server_.answers_,
                       .requests = server_.bodies_,
                       .request = memory_,
                       .sent_bytes = counters.sent_bytes,
                       .received_bytes = counters.received_bytes},
                      std::move(response),
                      {.head = {.version = parser_->version, .keep_alive = is_kept, .date = server_.date()},
                       .has_body = has_body,
                       .write_timeout = server_.options_.write_timeout,
                       .end_timeout = server_.options_.discard_timeout});
  struct Current {
    PartedAnswer*& current;
    ~Current() { current = nullptr; }
  } const current{parts_ = &answer};
  if (server_.is_ending_) answer.stop();
  const bool is_sent = co_await answer.run();
  memory_.hold(0);
  co_return is_sent&& is_kept;
}

Awaitable<void> HttpServer::Session::refuse(Got got) {
  ++server_.counters_.bad_requests;
  ++count_of(got == Got::no_room ? RefusalKind::request_overload : RefusalKind::request_malformed);
  is_head_ = parser_->method == "HEAD";
  auto response = plain_response(400, "400 Bad Request");
  if (const auto& problem = parser_->framing_problem) {
    response = plain_response(problem->status, std::to_string(problem->status) + " " +
                                                   std::string(reason_phrase(problem->status)) + ": " +
                                                   std::string(problem->text));
  }
  if (got == Got::bad_header) response = plain_response(431, "431 Request Header Fields Too Large");
  if (got == Got::no_room) {
    stream_.count(&Traffic::refusals);
    std::string().swap(parser_->body);
    memory_.hold(0);
    response = plain_response(429, "429 Too Many Requests: no memory is left for request bodies, try again");
  }
  (void)co_await respond(std::move(response), false);
}

}  // namespace whitewater::net
