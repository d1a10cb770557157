// Link: the connection of a standby's member to its source. It tries the endpoints in turn, logs in, and makes sure that the
// source is the one that the store has followed. No call goes over a connection that has not passed judge_source(). Reactor
// thread. It knows no method but those that this takes.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/http2/grpc_channel.hpp"
#include "options/source.hpp"
#include "standby/source/waiters.hpp"
#include "standby/source_facts.hpp"

namespace google::protobuf {
class MessageLite;
}  // namespace google::protobuf

namespace etcdserverpb {
class StatusResponse;
}  // namespace etcdserverpb

namespace whitewater::standby {

using Message = google::protobuf::MessageLite;

// A member of the source that takes longer is given up for the next.
inline constexpr base::Duration source_patience = base::seconds(2);

struct LinkContext {
  options::Source source;
  net::TaskGroup& tasks;  // outlives every Link
  std::function<net::Awaitable<base::Result<std::vector<net::Endpoint>>>(base::HostPort)> resolve;
  std::function<Expectation()> expectation;
};

// To one member of the source. It ends when nobody holds it any more.
class Connection {
 public:
  using Call = net::GrpcChannel::Call;

  Connection(std::shared_ptr<net::GrpcChannel> channel, std::string name)
      : channel_(std::move(channel)), name_(std::move(name)) {}

  [[nodiscard]] bool is_usable() const { return !is_retired_ && channel_->is_open(); }
  [[nodiscard]] bool has_answered() const { return has_answered_; }
  [[nodiscard]] std::uint64_t cluster() const { return cluster_; }
  void set_cluster(std::uint64_t cluster) { cluster_ = cluster; }
  void set_token(std::string token) { token_ = std::move(token); }

  [[nodiscard]] std::unique_ptr<Call> open(std::string_view method, std::span<const std::string> messages) const;
  [[nodiscard]] std::unique_ptr<Call> open(std::string_view method, const Message& request) const;
  // The call's next message. Its end is a failure too, and retires a connection that may be the cause.
  net::Awaitable<Answer<void>> read(Call* call, Message* response, base::Instant deadline);
  // The same for a call with one answer.
  net::Awaitable<Answer<void>> read_last(Call* call, Message* response, base::Instant deadline);
  // The same without a deadline that means anything. False: nothing has come for this long.
  net::Awaitable<Answer<bool>> poll(Call* call, Message* response, base::Duration time);
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response,
                                   base::Instant deadline);
  // Without `status` it has no index.
  net::Awaitable<Answer<Sighting>> sight(etcdserverpb::StatusResponse* status, base::Instant deadline);

 private:
  [[nodiscard]] Failure failure_of(const std::optional<net::GrpcEnd>& end);

  std::shared_ptr<net::GrpcChannel> channel_;
  std::string name_;
  std::string token_;
  std::uint64_t cluster_ = 0;
  bool has_answered_ = false;
  bool is_retired_ = false;
};
using Connected = Answer<std::shared_ptr<Connection>>;

class Link {
 public:
  // `context` outlives it.
  explicit Link(const LinkContext& context) : context_(context) {}

  // The one that is usable, or a new one.
  net::Awaitable<Connected> connect(base::Instant deadline);
  // One request and its answer. It is sent again only if the source has certainly done nothing with it. A failure
  // to connect has no status.
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response,
                                   base::Instant deadline);
  // Calls that are under way go on.
  void disconnect() { connection_.reset(); }
  [[nodiscard]] const LinkContext& context() const { return context_; }

 private:
  net::Awaitable<Connected> connect_to(options::SourceEndpoint endpoint);
  net::Awaitable<Connected> dial(options::SourceEndpoint endpoint, net::SharedContext tls) const;

  const LinkContext& context_;
  std::shared_ptr<Connection> connection_;
  std::size_t next_endpoint_ = 0;
  bool is_connecting_ = false;
  Failure last_failure_{Failure::Kind::unreachable, "the source does not answer in time"};
  Waiters connected_;
};

// Logs in with the options' password. Nothing: auth is not enabled at the source.
net::Awaitable<Answer<std::optional<std::string>>> log_in(Connection* connection, const options::Source* source);

}  // namespace whitewater::standby
