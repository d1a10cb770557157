// JsonStream: a call of a service::StreamMethod in JSON, as etcd's gateway speaks it: the request's body holds the
// client's messages, one after the other, and each answer is a line {"result":{...}}. A refusal is the last line,
// {"error":{...}}, and the HTTP status too if nothing was sent before. Knows messages and HTTP, and no socket. Owned by
// the answer that it writes; reactor thread.
#pragma once

#include <boost/asio/post.hpp>
#include <boost/system/system_error.hpp>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "api/json_gateway.hpp"
#include "api/request_reader.hpp"
#include "net/byte_source.hpp"
#include "net/http/body.hpp"
#include "service/stream.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::gateway {

// Takes the first of several JSON objects out of `text`, white space between them left out; empty at the end. Text that
// is no object is taken up to the end of its line, for the reader to refuse.
[[nodiscard]] std::string_view take_json_message(std::string_view* text);

// The last line of a stream that fails: the superset of those of etcd 3.5 and 3.6.
[[nodiscard]] std::string encode_stream_error(const api::Status& status);

// Ends the answer with a refusal.
void refuse_stream(net::HttpBodyWriter* writer, const api::Status& status);

// Writes all of `source`, in chunks that are the smaller the more other answers hold.
net::Awaitable<void> write_in_chunks(net::HttpBodyWriter* writer, net::ByteSource* source, std::size_t chunk_bytes_max);

template <class Request, class Response>
class JsonStream final : public service::Stream<Request, Response> {
 public:
  // `writer` outlives it.
  JsonStream(std::string messages, net::HttpBodyWriter* writer)
      : messages_(std::move(messages)), rest_(messages_), writer_(writer) {}
  JsonStream(const JsonStream&) = delete;
  JsonStream& operator=(const JsonStream&) = delete;

  net::Awaitable<std::optional<Request>> read() override {
    // A million empty messages fit into a body, and a leader that reads for a second without a break loses its
    // leadership.
    if (++read_count_ % messages_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
    const std::string_view message = take_json_message(&rest_);
    if (message.empty()) {
      release();
      co_return std::nullopt;
    }
    auto read = api::read_request<Request>(message);
    if (const auto* error = std::get_if<api::JsonError>(&read)) {
      refuse_stream(writer_, {api::GrpcCode::invalid_argument, error->message});
      throw boost::system::system_error(boost::asio::error::operation_aborted);
    }
    co_return std::get<Request>(std::move(read));
  }

  net::Awaitable<void> write(service::Reply<Response> reply) override {
    if constexpr (std::is_same_v<Response, api::WatchResponse>) {
      api::WatchEncoder encoder = api::json_watch_encoder(reply.header, reply.response, "{\"result\":", "}\n");
      net::ByteSource source([&encoder] { return encoder.next(); });
      co_await write_in_chunks(writer_, &source, watch_chunk_bytes_max);
    } else {
      co_await writer_->write("{\"result\":" + api::encode_response(reply.header, reply.response) + "}\n");
    }
  }

  [[nodiscard]] base::Duration stalled_for() const override { return writer_->stalled_for(); }
  void abort() override { writer_->abort(); }

 private:
  static constexpr std::size_t messages_per_turn = 256;
  // Some clients take each chunk for a message, so the largest event fits into one.
  static constexpr std::size_t watch_chunk_bytes_max = 6UL << 20;

  void release() {
    rest_ = {};
    std::string().swap(messages_);
    writer_->on_request_released();
  }

  std::string messages_;
  std::string_view rest_;  // of them
  net::HttpBodyWriter* writer_;
  std::size_t read_count_ = 0;
};

// One call: runs the method while the answer is written.
template <class Service, class Request, class Response>
class JsonStreamCall final : public net::HttpBody {
 public:
  using Method = service::StreamMethod<Service, Request, Response>;
  JsonStreamCall(Service& service, Method method, std::string_view rpc, std::string messages,
                 status::ServerMetrics& metrics)
      : service_(service), method_(method), rpc_(rpc), messages_(std::move(messages)), metrics_(metrics) {}

  net::Awaitable<void> write_to(net::HttpBodyWriter* writer) override {
    metrics_.on_started(rpc_);
    struct Handled {
      JsonStreamCall& call;
      api::GrpcCode code = api::GrpcCode::canceled;
      ~Handled() { call.metrics_.on_handled(call.rpc_, code); }
    } handled{*this};
    JsonStream<Request, Response> stream(std::move(messages_), writer);
    const service::StreamEnd end = co_await (service_.*method_)(&stream, &context);
    handled.code = end ? api::GrpcCode::ok : end.error().code;
    if (!end) refuse_stream(writer, end.error());
  }

  service::CallContext context;  // of the call; filled in before it begins

 private:
  Service& service_;
  Method method_;
  std::string_view rpc_;
  std::string messages_;
  status::ServerMetrics& metrics_;
};

// The head of such an answer; its body is `call`.
[[nodiscard]] net::HttpResponse to_stream_response(std::shared_ptr<net::HttpBody> call);

}  // namespace whitewater::gateway
