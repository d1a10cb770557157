// Connection makes gRPC calls from a standby to one member of the source cluster that it replicates, and classifies
// their failures. It is closed when its last owner releases it. It runs on the reactor thread.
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

// The adaptive timeout for requests from a standby cluster to the source cluster that it replicates. If a member of the
// source exceeds it, the standby moves on to the next member. All members of an overloaded source are slow, so each
// slow response raises the timeout for a while.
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
  // Reads the next message of the gRPC call. The end of the call counts as a failure too. If the connection may have
  // caused a failure, it is marked as unusable.
  net::Awaitable<Answer<void>> read(Call* call, Message* response, base::Instant deadline);
  // Reads the response of a unary gRPC call, and handles failures like read(). If `response` is null, it returns the
  // unparsed bytes.
  net::Awaitable<Answer<std::string>> read_last(Call* call, Message* response, base::Instant deadline);
  // Reads the next message like read(), except that a timeout is not a failure. Returns false if nothing has arrived
  // within `time`.
  net::Awaitable<Answer<bool>> poll(Call* call, Message* response, base::Duration time);
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response,
                                   base::Instant deadline);
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response);
  // Reads a range from the standby's source cluster. The read is sent as a Txn, because the standby treats every Range
  // request in the source's metrics as a sign of a remaining client. The function falls back to Range if necessary,
  // because older etcd releases refuse all transactions while they are over their quota.
  net::Awaitable<Answer<void>> range(const etcdserverpb::RangeRequest* request, etcdserverpb::RangeResponse* response,
                                     base::Instant deadline);
  // Makes a linearizable read to learn the id and revision of the cluster at the other end of this connection. If
  // `status` is not null, it also fetches the connected member's status, which supplies the Raft index.
  net::Awaitable<Answer<Sighting>> sight(etcdserverpb::StatusResponse* status, base::Instant deadline);
  // Fetches the member's status. This works even if the member has no leader.
  net::Awaitable<Answer<void>> ask_status(etcdserverpb::StatusResponse* status, base::Instant deadline);

  // Classifies the way in which a gRPC call ended. `end` is nullopt if the deadline has passed.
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
