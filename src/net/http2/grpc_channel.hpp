// GrpcChannel: the client's end of one gRPC connection, plain or with TLS. Each call sends all its messages at once, and then
// reads the server's one by one, or in parts. A call that is not read holds its server up, and no other call. Reactor thread. It knows no
// method, and never connects again or repeats a call.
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

// A larger message ends its call.
inline constexpr std::size_t grpc_answer_bytes_max = 64UL << 20;

struct GrpcEnd {
  std::optional<unsigned> code;  // as the server has said; nothing: it has not, and `message` says why
  std::string message;
  bool may_have_arrived = true;
};

class GrpcChannel {
 public:
  struct Server {
    Endpoint endpoint;
    std::string host;
    SharedContext tls{};  // null: plain text
  };
  struct Problem {
    std::string sentence;
    bool is_refused = false;  // nothing listens there
  };
  using Connected = boost::system::result<std::shared_ptr<GrpcChannel>, Problem>;
  class Call;

  // The connection is served by a task of `tasks` until the channel and its calls are gone.
  static Awaitable<Connected> connect(TaskGroup* tasks, Server server, base::Duration limit);
  ~GrpcChannel();
  GrpcChannel(const GrpcChannel&) = delete;
  GrpcChannel& operator=(const GrpcChannel&) = delete;

  // It takes new calls.
  [[nodiscard]] bool is_open() const;

 private:
  class Session;
  explicit GrpcChannel(std::shared_ptr<Session> session) : session_(std::move(session)) {}

  std::shared_ptr<Session> session_;
};

// Destroying it cancels the call.
class GrpcChannel::Call {
 public:
  using Metadata = std::vector<std::pair<std::string_view, std::string_view>>;
  // A proxy ends a stream whose client has closed its side. So the two streams stay open until close_send().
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

  // The server's next message. Nothing after the last one, or at the deadline: end() tells which.
  Awaitable<std::optional<std::string>> next(base::Instant deadline);
  // In its place for Form::stream_in_parts. Such a message may have any size.
  Awaitable<std::optional<Part>> next_part(base::Instant deadline);
  // After the server has answered the last message.
  void close_send();
  [[nodiscard]] const std::optional<GrpcEnd>& end() const { return end_; }

 private:
  friend class Session;
  // Of the next message, once its prefix is there.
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
  std::size_t rest_bytes_ = 0;         // of the message that is read in parts
  std::size_t unconfirmed_bytes_ = 0;  // that the server's window has not got back
  GrpcEnd trailers_;
  std::optional<GrpcEnd> end_;
  Event news_;
};

}  // namespace whitewater::net
