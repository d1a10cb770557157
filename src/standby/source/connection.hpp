// Connection: calls to one member of the source, and what their failures mean. It ends when nobody holds it any more. Reactor
// thread.
#pragma once

#include <memory>
#include <string>

#include "net/http2/grpc_channel.hpp"
#include "standby/source_facts.hpp"

namespace google::protobuf {
class MessageLite;
}  // namespace google::protobuf

namespace etcdserverpb {
class RangeRequest;
class RangeResponse;
class StatusResponse;
}  // namespace etcdserverpb

namespace whitewater::standby {

using Message = google::protobuf::MessageLite;

// How long the source may take to answer. A member that takes longer is given up for the next. But all members of a loaded source
// are slow, so each slow answer lengthens it for a while.
class Patience {
 public:
  static constexpr base::Duration shortest = base::seconds(2);
  static constexpr base::Duration longest = base::seconds(8);

  [[nodiscard]] base::Instant deadline() const { return net::now() + time(); }
  void on_wait(base::Duration waited);

 private:
  [[nodiscard]] base::Duration time() const { return net::now() < raised_until_ ? raised_ : shortest; }

  base::Duration raised_{0};
  base::Instant raised_until_;
};

class Connection {
 public:
  using Call = net::GrpcChannel::Call;

  Connection(std::shared_ptr<net::GrpcChannel> channel, std::string name, std::shared_ptr<Patience> patience)
      : channel_(std::move(channel)), name_(std::move(name)), patience_(std::move(patience)) {}

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] base::Instant soon() const { return patience_->deadline(); }
  [[nodiscard]] bool is_usable() const { return !is_retired_ && channel_->is_open(); }
  void retire() { is_retired_ = true; }
  [[nodiscard]] bool has_answered() const { return has_answered_; }
  [[nodiscard]] bool wants_login() const { return wants_login_; }
  [[nodiscard]] bool has_token() const { return !token_.empty(); }
  void ask_for_login() { wants_login_ = true; }
  [[nodiscard]] bool reads_by_range() const { return reads_by_range_; }
  [[nodiscard]] std::uint64_t cluster() const { return cluster_; }
  void set_cluster(std::uint64_t cluster) { cluster_ = cluster; }
  void set_token(std::string token);

  [[nodiscard]] std::unique_ptr<Call> open(std::string_view method, std::span<const std::string> messages,
                                           Call::Form form) const;
  [[nodiscard]] std::unique_ptr<Call> open(std::string_view method, const Message& request,
                                           Call::Form form = Call::Form::single) const;
  // The call's next message. Its end is a failure too, and retires a connection that may be the cause.
  net::Awaitable<Answer<void>> read(Call* call, Message* response, base::Instant deadline);
  // The same for a call with one answer. Without `response` it is not parsed.
  net::Awaitable<Answer<std::string>> read_last(Call* call, Message* response, base::Instant deadline);
  // The same without a deadline that means anything. False: nothing has come for this long.
  net::Awaitable<Answer<bool>> poll(Call* call, Message* response, base::Duration time);
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response,
                                   base::Instant deadline);
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response);
  // As a transaction, so that every Range in the source's metrics is a client's. Older releases of etcd refuse all transactions
  // while they are over their quota; then it is a Range.
  net::Awaitable<Answer<void>> range(const etcdserverpb::RangeRequest* request, etcdserverpb::RangeResponse* response,
                                     base::Instant deadline);
  // Without `status` it has no index.
  net::Awaitable<Answer<Sighting>> sight(etcdserverpb::StatusResponse* status, base::Instant deadline);
  // Also of a member without a leader.
  net::Awaitable<Answer<void>> ask_status(etcdserverpb::StatusResponse* status, base::Instant deadline);

  // Nothing: the deadline has passed.
  [[nodiscard]] Failure failure_of(const std::optional<net::GrpcEnd>& end);
  [[nodiscard]] Failure failure_of_watch(const std::string& cancel_reason);
  [[nodiscard]] Failure malformed_answer();

 private:
  std::shared_ptr<net::GrpcChannel> channel_;
  std::string name_;
  std::shared_ptr<Patience> patience_;
  std::string token_;
  std::uint64_t cluster_ = 0;
  bool has_answered_ = false;
  bool is_retired_ = false;
  bool wants_login_ = false;
  bool reads_by_range_ = false;
};
using Connected = Answer<std::shared_ptr<Connection>>;

}  // namespace whitewater::standby
