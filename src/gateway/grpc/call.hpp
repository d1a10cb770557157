// GrpcCall: one gRPC call on an HTTP/2 stream: its messages, its deadline and its status. Knows neither what is in a
// message nor which method is called. Owned by the coroutine that serves the stream; reactor thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/errors.hpp"
#include "base/result.hpp"
#include "net/http2/stream.hpp"
#include "net/watchdog.hpp"

namespace whitewater::gateway {

// The value of grpc-message: bytes that a header field cannot hold are percent-encoded.
[[nodiscard]] std::string encode_grpc_text(std::string_view text);

class GrpcCall {
 public:
  // `stream` and `watchdog` outlive it. Memory of a long request is counted in `bodies`. At the deadline the
  // stream's handler is cancelled.
  GrpcCall(net::Http2Stream& stream, net::Watchdog& watchdog, net::MemoryShare& bodies, std::size_t message_bytes_max,
           std::optional<base::Instant> deadline = {});
  // A call that was cancelled is told why, if its client still listens.
  ~GrpcCall();
  GrpcCall(const GrpcCall&) = delete;
  GrpcCall& operator=(const GrpcCall&) = delete;

  // The client's next message; nothing when it sends no more. Valid until the next read(). A refusal ends the call.
  using Message = boost::system::result<std::optional<std::string_view>, api::Status>;
  net::Awaitable<Message> read();
  // A whole message has arrived, which read_arrived() gives.
  [[nodiscard]] static bool has_arrived(const net::Http2Stream& stream);
  // read() without a coroutine; empty when read() has to wait for more of the message, or to inflate it.
  std::optional<Message> read_arrived();
  // Of a unary call whose message has been decoded: frees its bytes, and counts the request in their place. Returns their size.
  // A call that `is_answered_soon` makes its connection slow down while memory is short.
  std::size_t begin_work(bool is_answered_soon);

  // Reserves the prefix of a message; what is appended then is the message.
  [[nodiscard]] static std::string begin_message() { return std::string(prefix_bytes, '\0'); }
  // `message` began with begin_message(). Sends it, and the answer's head before the first one.
  void write(std::string message);
  // The same for a message that is written in parts: its size first.
  void begin_long_message(std::size_t size_bytes);
  // Returns when the client has taken the part. The connection ends the call of a client that takes nothing.
  net::Awaitable<void> write_part(std::string part);
  // The answer's head without a message yet: some clients wait for it.
  void accept();
  void end(const api::Status& status = {});

  [[nodiscard]] net::Http2Stream& stream() { return stream_; }

 private:
  static constexpr std::size_t prefix_bytes = 5;  // a flag and the length

  void forget_last();
  // As read_arrived() and read(), but a compressed message stays so. The last message must be forgotten.
  std::optional<Message> take_arrived();
  net::Awaitable<Message> read_as_sent();
  // Waits for the memory of a message. False: there was none in time.
  net::Awaitable<bool> reserve(std::size_t size_bytes);
  [[nodiscard]] bool try_to_reserve(std::size_t size_bytes);
  net::Awaitable<Message> inflate(std::string compressed);

  net::Http2Stream& stream_;
  net::Watchdog& watchdog_;
  std::optional<net::Deadline> deadline_;
  net::MemoryShare& bodies_;
  net::MemoryShare::Part memory_;
  std::size_t message_bytes_max_;
  std::string long_message_;    // one that the stream's window cannot hold at once, or an inflated one
  std::size_t last_bytes_ = 0;  // of the last message, in the stream's buffer
  bool is_compressed_ = false;  // the last message
};

}  // namespace whitewater::gateway
