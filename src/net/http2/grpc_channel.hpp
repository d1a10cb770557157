// GrpcChannel is the client side of one gRPC connection, with or without TLS. Each call sends all its request messages
// at once, and then reads the responses one by one or in parts. A call that is not read applies backpressure to the
// server for that call only. The class is independent of any particular method, and never reconnects or retries a call.
// Use it on the reactor's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "net/event.hpp"
#include "net/task_group.hpp"
#include "net/tls_context.hpp"

namespace whitewater::net {

// The maximum size of a response message. A larger message makes its call fail.
inline constexpr std::size_t grpc_answer_bytes_max = 64UL << 20;

struct GrpcEnd {
  // The gRPC status code from the server. It is empty if the server sent none, and `message` then explains what went
  // wrong.
  std::optional<unsigned> code;
  std::string message;
  bool may_have_arrived = true;
};

class GrpcChannel {
 public:
  struct Server {
    Endpoint endpoint;
    std::string host;
    SharedContext tls{};  // The TLS context, or null for a plain-text connection.
  };
  struct Problem {
    std::string sentence;
    bool is_refused = false;  // True if the connection was refused because nothing listens at the endpoint.
  };
  using Connected = boost::system::result<std::shared_ptr<GrpcChannel>, Problem>;
  class Call;

  // Connects to `server`. On success it spawns a task in `tasks` that serves the connection until the channel and all
  // its calls are destroyed.
  static Awaitable<Connected> connect(TaskGroup* tasks, Server server, base::Duration limit);
  ~GrpcChannel();
  GrpcChannel(const GrpcChannel&) = delete;
  GrpcChannel& operator=(const GrpcChannel&) = delete;

  // Returns true if the channel still accepts new calls.
  [[nodiscard]] bool is_open() const;

 private:
  class Session;
  explicit GrpcChannel(std::shared_ptr<Session> session) : session_(std::move(session)) {}

  std::shared_ptr<Session> session_;
};

// A Call is one gRPC call on a channel. Destroying the object cancels the call.
class GrpcChannel::Call {
 public:
  using Metadata = std::vector<std::pair<std::string_view, std::string_view>>;
  // The kind of call. With `stream` and `stream_in_parts`, the client keeps its sending side open until close_send(),
  // because a proxy may terminate a stream as soon as the client half-closes it.
  enum class Form : std::uint8_t { single, stream, stream_in_parts };
  struct Part {
    std::string bytes;
    bool ends_message = false;
  };

  Call(std::shared_ptr<GrpcChannel> channel, std::string_view method, const Metadata& metadata,
       std::span<const std::string> messages, Form form = Form::single);
  ~Call();
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  // Returns the server's next message. Returns nullopt if the call has finished or the deadline has passed; end() has a
  // value only in the first case.
  Awaitable<std::optional<std::string>> next(base::Instant deadline);
  // Returns the next part of a message. Use it instead of next() with Form::stream_in_parts, where messages have no
  // size limit.
  Awaitable<std::optional<Part>> next_part(base::Instant deadline);
  // Half-closes the call. Call it only after the server has responded to the last request message.
  void close_send();
  [[nodiscard]] const std::optional<GrpcEnd>& end() const { return end_; }

 private:
  friend class Session;
  // Returns the size of the next message, or nullopt if its length prefix has not arrived yet.
  [[nodiscard]] std::optional<std::size_t> announced_bytes() const;
  [[nodiscard]] bool has_message() const;
  void on_data(std::string_view bytes);
  void finish(GrpcEnd end);
  void open_window();
  [[nodiscard]] std::optional<Part> take_part();

  std::shared_ptr<GrpcChannel> channel_;
  Form form_;
  bool stays_open_;
  std::int32_t id_ = 0;
  std::string request_;
  std::size_t sent_bytes_ = 0;
  bool has_left_ = false;
  std::string received_;
  std::size_t taken_bytes_ = 0;
  // The number of bytes that remain of the message that is being read in parts.
  std::size_t rest_bytes_ = 0;
  // The number of received bytes that have not yet been credited back to the server's flow-control window.
  std::size_t unconfirmed_bytes_ = 0;
  GrpcEnd trailers_;
  std::optional<GrpcEnd> end_;
  Event news_;
};

}  // namespace whitewater::net
