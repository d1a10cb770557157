#include "service/remote/streams.hpp"

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include "base/shared_count.hpp"

namespace whitewater::service {
namespace {

// The number of bytes of a stream that may be in flight between its network thread and the replica's thread, in each
// direction, before the sender waits. These bytes are not charged to any memory budget.
constexpr std::size_t read_ahead_bytes = 16UL << 10;
constexpr std::size_t written_ahead_bytes = 64UL << 10;
// The estimated size of a request and of a response, not counting their keys and values.
constexpr std::size_t request_overhead_bytes = 64;
constexpr std::size_t response_overhead_bytes = 256;

// The queues use std::list, because it allocates nothing while it is empty, and the queues of most streams are empty.
template <class T>
using Queue = std::list<T>;

std::size_t cost_bytes(const api::Request& request) {
  if (const auto* encoded = std::get_if<api::Encoded>(&request)) return request_overhead_bytes + encoded->bytes.size();
  if (const auto* range = std::get_if<kv::RangeRequest>(&request)) return range->key.size() + range->range_end.size();
  const auto* watch = std::get_if<api::WatchRequest>(&request);
  if (watch == nullptr) return read_ahead_bytes;
  const auto* create = std::get_if<api::WatchCreateRequest>(watch);
  return sizeof(api::WatchRequest) + (create != nullptr ? create->key.size() + create->range_end.size() : 0);
}

class RemoteStream final : public Crossing, private ClientStream {
 public:
  RemoteStream(Sides& sides, const api::Method& method, CallContext context)
      : Crossing(sides),
        method_(method),
        may_read_(sides.network),
        has_outgoing_(sides.network),
        context_(std::move(context)),
        has_request_(sides.tasks.executor()),
        has_room_(sides.tasks.executor()) {}

  net::Awaitable<StreamEnd> attend(ClientStream* client) {
    const Attendance attendance(shared_from_this());
    struct Attending {
      RemoteStream& stream;
      ~Attending() {
        stream.client_ = nullptr;
        stream.outgoing_.clear();
      }
    } const attending{*this};
    client_ = client;
    net::TaskGroup tasks(sides_.network);
    tasks.spawn(read_requests());
    tasks.spawn(write_responses(&tasks));
    co_await tasks.join();
    if (!has_ended_ || !end_) net::throw_cancelled();
    co_return *end_;
  }

 private:
  using Response = Reply<api::Response>;
  struct Outgoing {
    Response reply;
    std::size_t cost_bytes;
  };

  [[nodiscard]] std::shared_ptr<RemoteStream> self() { return {shared_from_this(), this}; }

  // This function, write_responses() and the work passed to at_client() run on the network thread.
  net::Awaitable<void> read_requests() {
    // Do not read before the handler asks for a request. The first read sends gRPC's response headers, and the handler
    // may want to refuse its caller before that.
    co_await may_read_.wait();
    for (bool has_more = true; has_more;) {
      std::optional<api::Request> request = co_await client_->read();
      has_more = request.has_value();
      const std::size_t bytes =
          std::max(has_more ? cost_bytes(*request) : 0, has_more && method_.takes_stream ? 0 : read_ahead_bytes);
      unread_bytes_ += bytes;
      set_request_bytes(unread_bytes_);
      sides_.to_replica.send([stream = self(), request = std::move(request), bytes]() mutable {
        stream->on_request(std::move(request), bytes);
      });
      // Stop reading from the client while too many bytes are waiting for the stream's handler. The connection charges
      // the last message to the memory budget until the next read. So a large request stays charged for as long as it
      // waits.
      while (has_more && unread_bytes_ >= read_ahead_bytes) co_await may_read_.wait();
    }
  }

  net::Awaitable<void> write_responses(net::TaskGroup* tasks) {
    // Cancel the task that reads requests however this function exits, even if a write throws because the call has
    // ended.
    struct End {
      net::TaskGroup& tasks;
      ~End() { tasks.cancel(); }
    } const end{*tasks};
    net::Deadline stall_look(sides_.watchdog, [&] {
      stalled_ns_ = static_cast<std::uint64_t>(client_->stalled_for().count());
      stall_look.arm(base::Duration(0));
    });
    while (!outgoing_.empty() || (!has_ended_ && !refusal_)) {
      if (outgoing_.empty()) {
        co_await has_outgoing_.next();
        continue;
      }
      stall_look.arm(base::Duration(0));
      std::size_t written_bytes = 0;
      for (; !outgoing_.empty(); outgoing_.pop_front()) {
        co_await client_->write(std::move(outgoing_.front().reply));
        written_bytes += outgoing_.front().cost_bytes;
        stalled_ns_ = 0;
      }
      stall_look.disarm();
      sides_.to_replica.send([stream = self(), written_bytes] { stream->on_written(written_bytes); });
    }
    if (refusal_) client_->refuse(*refusal_);
  }

  // Runs `work` on the network thread, unless the client has disconnected by then.
  template <class Work>
  void at_client(Work work) {
    sides_.to_network.send([stream = self(), work = std::move(work)]() mutable {
      if (stream->client_ != nullptr) work(*stream);
    });
  }

  // This function and all functions after it run on the replica's thread.
  void begin() override { run(serve()); }
  net::Awaitable<void> serve() { end_.emplace(co_await sides_.services.stream(&method_, this, &context_)); }
  void on_task_end() override {
    at_client([](RemoteStream& stream) {
      stream.has_ended_ = true;
      stream.has_outgoing_.notify();
    });
  }

  void on_request(std::optional<api::Request> request, std::size_t bytes) {
    is_asking_ = false;
    has_all_requests_ = !request;
    if (request) requests_.push_back(std::move(*request));
    arrived_bytes_ += bytes;
    has_request_.notify();
  }
  net::Awaitable<std::optional<api::Request>> read() override {
    while (requests_.empty() && !has_all_requests_) {
      if (!std::exchange(is_asking_, true)) {
        at_client([taken = std::exchange(arrived_bytes_, 0)](RemoteStream& stream) {
          stream.unread_bytes_ -= taken;
          stream.set_request_bytes(stream.unread_bytes_);
          stream.may_read_.notify();
        });
      }
      co_await has_request_.next();
    }
    if (requests_.empty()) co_return std::nullopt;
    api::Request request = std::move(requests_.front());
    requests_.pop_front();
    co_return request;
  }

  void on_written(std::size_t bytes) {
    unwritten_bytes_ -= bytes;
    has_room_.notify();
  }
  net::Awaitable<void> write(Response reply) override {
    const std::size_t bytes_max = reply.is_followed ? written_ahead_bytes : 0;
    const std::size_t bytes = response_overhead_bytes + api::memory_bytes(reply.response);
    unwritten_bytes_ += bytes;
    at_client([outgoing = Outgoing{std::move(reply), bytes}](RemoteStream& stream) mutable {
      stream.outgoing_.push_back(std::move(outgoing));
      stream.has_outgoing_.notify();
    });
    while (unwritten_bytes_ > bytes_max) co_await has_room_.next();
  }

  [[noreturn]] void refuse(const api::Status& refusal) override {
    at_client([refusal](RemoteStream& stream) {
      stream.refusal_ = refusal;
      stream.has_outgoing_.notify();
    });
    net::throw_cancelled();
  }
  // Returns how long the client has not accepted data, as measured at the last tick of the network thread's watchdog.
  [[nodiscard]] base::Duration stalled_for() const override { return base::Duration(stalled_ns_); }
  void abort() override {
    at_client([](RemoteStream& stream) { stream.client_->abort(); });
  }

  const api::Method& method_;
  base::SharedCount stalled_ns_;
  // The handler's result, or nullopt if the handler was cancelled. It is written before `has_ended_` is set.
  std::optional<StreamEnd> end_;

  // The following fields belong to the network thread.
  ClientStream* client_ = nullptr;
  std::size_t unread_bytes_ = 0;
  net::Event may_read_;
  Queue<Outgoing> outgoing_;
  net::Event has_outgoing_;
  std::optional<api::Status> refusal_;
  bool has_ended_ = false;

  // The following fields belong to the replica's thread.
  CallContext context_;
  Queue<api::Request> requests_;
  // The size of the requests that have arrived since read() last asked the network thread for more.
  std::size_t arrived_bytes_ = 0;
  bool is_asking_ = false;
  bool has_all_requests_ = false;
  net::Event has_request_;
  std::size_t unwritten_bytes_ = 0;  // The size of the responses that the network thread has not written yet.
  net::Event has_room_;
};

}  // namespace

net::Awaitable<StreamEnd> cross_stream(Sides* sides, const api::Method* method, ClientStream* client,
                                       CallContext* context) {
  const auto stream = std::make_shared<RemoteStream>(*sides, *method, *context);
  co_return co_await stream->attend(client);
}

}  // namespace whitewater::service
