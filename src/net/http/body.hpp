// The body of an answer that is written in parts, as HttpResponse::parts: for answers that are longer than what should
// be in memory, or that have no end yet. The server runs write_to() once the handler has returned. When the client goes
// away, or the server stops, it is cancelled at the wait that it is in: clean up in destructors. Interfaces alone; the
// server's side is net/http/parted_answer.hpp.
#pragma once

#include <string>

#include "net/http/message.hpp"
#include "net/memory_share.hpp"
#include "net/reactor.hpp"

namespace whitewater::net {

class HttpBodyWriter {
 public:
  virtual ~HttpBodyWriter() = default;

  // Returns when the socket took the part: one part of a slow client is in memory, and nothing more. The head leaves
  // together with the first part; an empty part sends the head alone. One write at a time. Throws operation_aborted
  // when the client is gone.
  virtual Awaitable<void> write(std::string part) = 0;
  // The next parts, which have exactly this size together, are one chunk of HTTP/1.1. Otherwise each part is one. A body
  // that ends within a chunk ends its connection.
  virtual void begin_chunk(std::size_t size_bytes) = 0;
  // Ends the body with this last part, and cancels write_to().
  virtual void end(std::string last_part) = 0;
  // Null once it was sent. Until then the status may still change.
  [[nodiscard]] virtual HttpResponse* unsent_head() = 0;
  // The request's body takes no memory any more. Until then it counts among the requests that are being handled.
  virtual void on_request_released() = 0;
  // Closes the connection, also in the middle of a part, and cancels write_to().
  virtual void abort() = 0;
  // How long the part that is being written has waited for the client.
  [[nodiscard]] virtual base::Duration stalled_for() const = 0;
  // Counts the parts, and whatever else the body holds.
  [[nodiscard]] virtual MemoryShare& answers() = 0;
};

class HttpBody {
 public:
  virtual ~HttpBody() = default;
  // The body is complete when this returns. Called once at most: not for HEAD. An exception other than cancellation
  // ends the process, as a handler's does.
  virtual Awaitable<void> write_to(HttpBodyWriter* writer) = 0;
};

}  // namespace whitewater::net
