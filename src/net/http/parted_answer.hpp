// PartedAnswer: one answer whose body is written in parts. Runs its HttpBody, and watches meanwhile whether the client
// is still there. HTTP/1.1 gets the chunked coding, HTTP/1.0 a body that ends with the connection. Owned by a session of
// the HttpServer; reactor thread. Parses no request: the bytes of the next one stay in the session's buffer.
#pragma once

#include <string>

#include "net/buffer_account.hpp"
#include "net/http/body.hpp"
#include "net/memory_share.hpp"
#include "net/read_buffer.hpp"
#include "net/stream.hpp"
#include "net/task_group.hpp"
#include "net/watchdog.hpp"

namespace whitewater::net {

// What a session lends to its answer; all of it outlives the answer.
struct PartedAnswerPlace {
  Stream& stream;
  ReadBuffer& unread;  // of the next requests
  Deadline& deadline;
  BufferAccount& buffers;
  MemoryShare& answers;
  MemoryShare& requests;
  MemoryShare::Part& request;  // the body of the request that is answered
  base::SharedCount& sent_bytes;
  base::SharedCount& received_bytes;
};

struct PartedAnswerOptions {
  ResponseHead head;  // without its framing
  bool has_body = true;
  base::Duration write_timeout;  // for each part
  base::Duration end_timeout;    // for the part that is under way when the server stops
};

class PartedAnswer final : public HttpBodyWriter {
 public:
  PartedAnswer(PartedAnswerPlace place, HttpResponse response, PartedAnswerOptions options);

  // True when the client took all of it, so that the connection may serve another request.
  Awaitable<bool> run();
  // Call this when the server stops. It cancels the coroutine of an endless body, and ends that body in order. Any
  // other body runs to its end, because a client would take an orderly end for a complete response. From now on, a
  // client has only `end_timeout` to take each part.
  void stop();

  Awaitable<void> write(std::string part) override;
  void begin_chunk(std::size_t size_bytes) override { next_chunk_bytes_ = size_bytes; }
  void end(std::string last_part) override;
  [[nodiscard]] HttpResponse* unsent_head() override { return is_head_sent_ ? nullptr : &response_; }
  void on_request_released() override { place_.request.hold(0); }
  void abort() override { lose_client(); }
  [[nodiscard]] base::Duration stalled_for() const override {
    return is_writing_ ? now() - write_began_ : base::Duration(0);
  }
  [[nodiscard]] MemoryShare& answers() override { return place_.answers; }

 private:
  struct EndGuard;

  Awaitable<void> write_body();
  Awaitable<void> watch_client();
  Awaitable<void> cancel_next_turn();
  Awaitable<bool> send(std::string part, bool is_last);
  [[nodiscard]] bool has_room_for_requests();
  void finish();
  void lose_client();

  PartedAnswerPlace place_;
  HttpResponse response_;
  PartedAnswerOptions options_;
  std::string date_;
  TaskGroup tasks_;
  MemoryShare::Part unread_memory_;
  std::string out_;
  std::string last_part_;
  std::size_t next_chunk_bytes_ = 0;  // 0: those of the next part
  std::size_t chunk_left_bytes_ = 0;  // of the chunk that has begun
  base::Instant write_began_;
  bool is_head_sent_ = false;
  bool is_writing_ = false;
  bool is_over_ = false;  // nothing more comes from the body's coroutine
  bool is_stopped_ = false;
  bool is_lost_ = false;
};

}  // namespace whitewater::net
