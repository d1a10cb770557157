// Http2Stream: one request of a client on an HTTP/2 connection, and its answer. Owned by the connection; lives until the
// handler has returned and the answer has left or was given up. Reactor thread. When the client resets the stream or is
// gone, the handler is cancelled at the wait that it is in: it cleans up in destructors, which may still end the answer.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "net/byte_source.hpp"
#include "net/client_share.hpp"
#include "net/event.hpp"
#include "net/http/message.hpp"
#include "net/memory_share.hpp"

namespace whitewater::net {

class Http2Connection;

struct Http2Field {
  std::string_view name;  // lower case
  std::string_view value;
};

// Which answers leave first when a connection cannot take all at once.
enum class Http2Urgency : std::uint8_t { answer = 1, event = 3, bulk = 5 };

// Answers a request without a coroutine, by being called back. Its stream owns it, and cancels it by destroying it.
class Http2Task {
 public:
  virtual ~Http2Task() = default;
  virtual void begin() = 0;
};

class Http2Stream {
 public:
  // A stream without its head and its buffers: nghttp2's state, ours, and the coroutines of a handler.
  static constexpr std::size_t own_bytes = 8UL << 10;
  // A connection with no more in work is never slowed down.
  static constexpr std::size_t modest_work_bytes = 1UL << 20;

  Http2Stream(Http2Connection& connection, std::int32_t id);
  Http2Stream(const Http2Stream&) = delete;
  Http2Stream& operator=(const Http2Stream&) = delete;

  // The request's head is complete before the handler is called.
  [[nodiscard]] const std::string& method() const { return method_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] const HttpHeaders& headers() const { return headers_; }
  [[nodiscard]] base::Instant received_at() const { return received_at_; }  // of its newest bytes
  [[nodiscard]] const std::shared_ptr<const Origin>& origin() const;
  // False: its client holds too much. The handler is to refuse the request at once, in the words of its protocol.
  [[nodiscard]] bool is_admitted() const { return !is_refused_; }

  // The bytes of the request's body that have arrived and were not consumed.
  [[nodiscard]] std::string_view unread() const { return std::string_view(body_).substr(body_begin_); }
  // Forgets these bytes, and lets the client send as many more.
  void consume(std::size_t size_bytes);
  // Waits until more has arrived. False: the client sends no more.
  Awaitable<bool> read_more();
  // The handler has memory for so many more bytes, and takes them as they come. Zero: it has them.
  void expect(std::size_t size_bytes);
  // Its request has been read, and will be answered soon. A connection with too many of these is read slowly.
  void begin_work(std::size_t request_bytes);
  // Other requests of its connection hold much memory.
  [[nodiscard]] bool has_busy_siblings() const;

  // The answer's head; before anything else of it.
  void respond(std::span<const Http2Field> head);
  // More of the answer's body.
  void write(std::string bytes);
  // The same without a copy; returns when the client has taken all. The stream is reset if this is cancelled before.
  Awaitable<void> write_from(ByteSource* source);
  // How long the client has taken nothing of what waits for it.
  [[nodiscard]] base::Duration stalled_for() const;
  // Counts what waits for the client, and whatever else the handler holds for it.
  [[nodiscard]] MemoryShare& answers();
  // Resets the stream, frees its answer and cancels the handler.
  void abort();
  // Instead of an answer: tells the client to connect anew, and that nothing of this request has begun. gRPC then repeats any call once.
  void send_elsewhere();
  // At most `bytes_max` of the answer wait for the client.
  [[nodiscard]] bool has_room(std::size_t bytes_max) const { return out_.size() - out_begin_ <= bytes_max; }
  Awaitable<void> wait_for_room(std::size_t bytes_max);
  // The end, with these trailing fields; without a head before it they are the head.
  void end(std::span<const Http2Field> trailers);
  [[nodiscard]] bool has_responded() const { return has_responded_; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  void set_urgency(Http2Urgency urgency);
  // The answer goes on until its client or the server ends it: the handler is cancelled when the server stops. Such a
  // stream is admitted by stricter rules: ask is_admitted() again.
  void set_endless();
  // Cancels the handler at its wait, as if the client had gone; its destructors may still end the answer.
  void cancel_handler();
  // The same at the next turn, for a task of the handler: the handler may not have begun to join its tasks.
  void cancel_handler_soon();
  // For its task: it is done, and is destroyed.
  void end_task();
  // Or it needs a coroutine after all. That begins in a later turn, and the task lives until it ends.
  void continue_task(Awaitable<void> rest);
  // The server stops, and the handler was cancelled for that reason if it was.
  [[nodiscard]] bool is_server_stopping() const { return is_server_stopping_; }

 private:
  friend class Http2Connection;

  [[nodiscard]] bool has_output() const { return !out_.empty() || source_ != nullptr; }
  void on_output();
  void free_output();
  void refuse();
  void end_work();

  Http2Connection& connection_;
  std::int32_t id_;
  std::list<Http2Stream>::iterator place_;  // in the connection's list
  std::string method_;
  std::string path_;
  HttpHeaders headers_;
  std::size_t head_bytes_ = 0;
  base::Instant received_at_;
  ClientShare::Part memory_;
  bool is_refused_ = false;

  std::string body_;
  std::size_t body_begin_ = 0;
  MemoryShare::Part body_memory_;
  std::size_t work_bytes_ = 0;
  bool is_expecting_ = false;
  bool is_request_complete_ = false;
  Event has_more_;

  std::string out_;
  std::size_t out_begin_ = 0;
  ByteSource* source_ = nullptr;  // follows out_
  base::Instant progress_at_;     // when output began to wait, or the client took some
  MemoryShare::Part out_memory_;
  std::vector<std::pair<std::string, std::string>> trailers_;
  Event has_room_;
  bool has_responded_ = false;
  bool has_ended_ = false;
  bool is_deferred_ = false;  // nghttp2 waits for more of the body

  bool is_running_ = false;                       // its handler
  asio::cancellation_signal* handler_ = nullptr;  // cancels it
  std::unique_ptr<Http2Task> task_;               // instead
  bool is_started_ = false;
  bool is_reset_ = false;   // by this side: the rest of the request is dropped
  bool is_closed_ = false;  // for the protocol
  bool is_endless_ = false;
  bool is_sent_elsewhere_ = false;
  bool is_server_stopping_ = false;
};

}  // namespace whitewater::net
