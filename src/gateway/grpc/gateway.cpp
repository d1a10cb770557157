#include "gateway/grpc/gateway.hpp"

#include <array>

#include "api/http_routes.hpp"
#include "base/crc32c.hpp"
#include "gateway/context.hpp"
#include "gateway/grpc/reflection.hpp"
#include "net/refusals.hpp"

namespace whitewater::gateway {
namespace {

// A stream's messages up to this size are copied into the output buffer, so that several of them can be sent with one
// write.
constexpr std::size_t copied_bytes_max = 1UL << 10;
// A stream that has more messages to send waits once this many bytes are unsent. One more message of copied_bytes_max
// then still keeps the backlog below 4 KiB. Above 4 KiB, the HTTP/2 server may abort a stream whose client has stopped
// reading.
constexpr std::size_t followed_bytes_max = 2816;

bool is_grpc(std::string_view content_type) {
  constexpr std::string_view grpc = "application/grpc";
  if (!content_type.starts_with(grpc)) return false;
  const std::string_view rest = content_type.substr(grpc.size());
  return rest.empty() || rest.starts_with(';') || rest == "+proto" || rest.starts_with("+proto;");
}

void refuse_http(net::Http2Stream& stream, std::string_view status) {
  ++net::count_of(net::RefusalKind::request_not_served);
  const std::array<net::Http2Field, 1> fields{{{":status", status}}};
  stream.end(fields);
}

service::CallContext grpc_context_of(const net::Http2Stream& stream) {
  service::CallContext context = context_of(stream.headers(), stream.origin());
  context.is_cancelled_at_deadline = true;
  context.needs_size = true;
  context.caller.repeats_calls = !stream.headers().get("client-api-version").empty() &&
                                 stream.headers().get("user-agent").find("grpc-go") != std::string_view::npos;
  return context;
}

// Returns the method if the stream is a unary gRPC call that the server has admitted. Returns null for every other
// request.
const api::Method* admitted_unary_method(const net::Http2Stream& stream) {
  if (!stream.is_admitted() || stream.method() != "POST" || !is_grpc(stream.headers().get("content-type")))
    return nullptr;
  const api::Method* method = api::find_method(stream.path());
  return method != nullptr && !method->gives_stream ? method : nullptr;
}

api::RequestOrRefusal decode(const api::Method& method, const GrpcCall::Message& message) {
  if (!message) return message.error();
  if (!*message) return api::Status{api::GrpcCode::internal, "the request holds no message"};
  return api::decode_request(method, **message);
}

api::RequestOrRefusal decode_unary(const api::Method& method, const GrpcCall::Message& message,
                                   service::CallContext& context) {
  if (context.caller.repeats_calls && message && *message) context.request_crc = base::crc32c(**message);
  return decode(method, message);
}

void write_copy(GrpcCall& call, const service::Reply<api::Response>& reply) {
  std::string message = GrpcCall::begin_message();
  api::append_response(reply.header, reply.response, message);
  call.write(std::move(message));
}

// Writes the response without first copying it into one buffer, and returns when the client has received it.
net::Awaitable<void> write_outline(GrpcCall* call, const service::Reply<api::Response>* reply) {
  api::Outline outline = api::outline_of(reply->header, reply->response);
  const api::MessagePart part = api::part_of(reply->response);
  if (part.is_first) call->begin_long_message(outline.size_bytes() + part.later_bytes);
  net::ByteSource source([&outline] { return outline.next(); });
  co_await call->stream().write_from(&source);
}

net::Awaitable<void> end_large(GrpcCall* call, service::Outcome* outcome) {
  call->accept();
  call->stream().set_urgency(net::Http2Urgency::bulk);
  if (!outcome->chunks) {
    // Charge the response to the memory budget even if it does not fit. It already exists, and may belong to a write
    // that has taken effect.
    net::MemoryShare::Part memory(call->stream().answers());
    memory.hold(api::memory_bytes(outcome->response));
    co_await write_outline(call, outcome);
    co_return call->end();
  }
  auto chunk = co_await service::read_chunk(outcome->chunks.get());
  if (!chunk) co_return call->end(chunk.error());
  call->begin_long_message(outcome->chunks->size_bytes());
  while (!chunk->empty()) {
    co_await call->write_part(std::move(*chunk));
    chunk = co_await service::read_chunk(outcome->chunks.get());
    if (!chunk) {
      // Part of the message has already been sent, so the only way to report the error is to reset the stream.
      call->stream().cancel_handler();
      net::throw_cancelled();
    }
  }
  call->end();
}

// Reads the response's key-value pairs from the store, and returns false if that throws. The exception must not
// propagate into the replica, which may be in the middle of its own work. The caller retries in a coroutine instead,
// where the same failure stops the member cleanly and with the right exit code.
bool try_to_read_pairs(service::OutcomeOrRefusal& outcome) {
  try {
    service::read_pairs(outcome);
    return true;
  } catch (const std::exception&) {
    return false;
  }
}

// Sends an error or a small response, finishes the call, and returns true. Returns false without sending anything if
// the response is large and must be streamed at the client's pace.
bool end_at_once(GrpcCall& call, const service::OutcomeOrRefusal& outcome) {
  if (outcome && outcome->is_large()) return false;
  if (outcome) write_copy(call, *outcome);
  outcome ? call.end() : call.end(outcome.error());
  return true;
}

net::Awaitable<void> end_with(GrpcCall* call, service::OutcomeOrRefusal outcome) {
  service::read_pairs(outcome);
  if (end_at_once(*call, outcome)) co_return;
  co_await end_large(call, &*outcome);
}

class GrpcStream final : public service::ClientStream {
 public:
  GrpcStream(GrpcCall& call, const api::Method& method) : call_(call), method_(method) {}

  net::Awaitable<std::optional<api::Request>> read() override {
    // Send the response headers now, because some clients wait for them before they send their first message.
    if (!call_.stream().has_ended()) call_.accept();
    const GrpcCall::Message message = co_await call_.read();
    if (message && !*message) co_return std::nullopt;
    auto request = decode(method_, message);
    if (!request) refuse(request.error());
    co_return std::move(*request);
  }

  // Sends one response message, and waits if the client is slow. A short message is copied into the stream's output
  // buffer. A long one is sent directly from `reply`, so that a slow client does not cost a second copy.
  net::Awaitable<void> write(service::Reply<api::Response> reply) override {
    if (call_.stream().has_ended()) net::throw_cancelled();
    if (const auto refused = service::read_pairs(reply.response)) end_early(*refused);
    const api::MessagePart part = api::part_of(reply.response);
    if (!part.is_first || part.later_bytes > 0 || api::memory_bytes(reply.response) > copied_bytes_max) {
      co_return co_await write_outline(&call_, &reply);
    }
    write_copy(call_, reply);
    const std::size_t unsent_max = reply.is_followed ? followed_bytes_max : copied_bytes_max;
    if (!call_.stream().has_room(unsent_max)) co_await call_.stream().wait_for_room(unsent_max);
  }

  [[noreturn]] void refuse(const api::Status& refusal) override {
    ++net::count_of(net::RefusalKind::request_message);
    end_early(refusal);
  }
  [[nodiscard]] base::Duration stalled_for() const override { return call_.stream().stalled_for(); }
  void abort() override { call_.stream().abort(); }

 private:
  // Finishes the call with an error and cancels the whole handler. Throwing alone would not be enough, because the
  // method may read the stream in one of several tasks, and all of them must stop.
  [[noreturn]] void end_early(const api::Status& refusal) {
    if (!call_.stream().has_ended()) call_.end(refusal);
    call_.stream().cancel_handler_soon();
    net::throw_cancelled();
  }

  GrpcCall& call_;
  const api::Method& method_;
};

}  // namespace

class GrpcGateway::UnaryTask final : public net::Http2Task, private service::PendingCall::Listener {
 public:
  UnaryTask(GrpcGateway& gateway, net::Http2Stream& stream, const api::Method& method)
      : gateway_(gateway),
        method_(method),
        context_(grpc_context_of(stream)),
        call_(stream, gateway.watchdog_, gateway.bodies_, gateway.message_bytes_max_, context_.deadline),
        request_(decode_unary(method, *call_.read_arrived(), context_)) {}

  void begin() override {
    if (!request_) {
      call_.end(gateway_.refuse(method_, request_.error()));
      return call_.stream().end_task();
    }
    context_.clock.received = call_.stream().received_at();
    context_.request_bytes = call_.begin_work(!method_.may_wait_long);
    pending_ = gateway_.services_.open(method_, *request_, context_);
    pending_->begin(*this);
  }

 private:
  void on_ready() override {
    if (!pending_->is_done()) return call_.stream().continue_task(finish());
    service::OutcomeOrRefusal&& outcome = pending_->take_outcome();
    if (try_to_read_pairs(outcome) && end_at_once(call_, outcome)) return call_.stream().end_task();
    call_.stream().continue_task(end_with(&call_, std::move(outcome)));
  }
  net::Awaitable<void> finish() {
    co_await pending_->finish();
    co_await end_with(&call_, pending_->take_outcome());
  }

  GrpcGateway& gateway_;
  const api::Method& method_;
  service::CallContext context_;
  GrpcCall call_;
  api::RequestOrRefusal request_;
  std::unique_ptr<service::PendingCall> pending_;
};

std::unique_ptr<net::Http2Task> GrpcGateway::make_task(net::Http2Stream& stream) {
  const api::Method* method = GrpcCall::has_arrived(stream) ? admitted_unary_method(stream) : nullptr;
  return method != nullptr ? std::make_unique<UnaryTask>(*this, stream, *method) : nullptr;
}

bool GrpcGateway::ends_hold(const net::Http2Stream& stream) const {
  return !is_grpc(stream.headers().get("content-type")) || stream.path().starts_with("/grpc.");
}

bool GrpcGateway::is_question(const net::Http2Stream& stream) const {
  const std::string_view path = stream.path();
  return path == "/etcdserverpb.Maintenance/Status" || path == "/etcdserverpb.Maintenance/Alarm" ||
         path == "/etcdserverpb.Maintenance/Snapshot";
}

net::Awaitable<void> GrpcGateway::serve(net::Http2Stream* stream) {
  if (const api::Method* method = admitted_unary_method(*stream)) return serve_unary(stream, method);
  const bool is_other = others_ != nullptr && !stream->headers().get("content-type").starts_with("application/grpc");
  return is_other ? others_->serve(stream) : serve_other(stream);
}

net::Awaitable<void> GrpcGateway::serve_other(net::Http2Stream* stream) {
  if (stream->method() != "POST") co_return refuse_http(*stream, "405");
  if (!is_grpc(stream->headers().get("content-type"))) co_return refuse_http(*stream, "415");
  service::CallContext context = grpc_context_of(*stream);
  GrpcCall call(*stream, watchdog_, bodies_, message_bytes_max_, context.deadline);
  const bool is_reflection = GrpcReflection::serves(stream->path());
  const api::Method* method = is_reflection ? nullptr : api::find_method(stream->path());
  if (method != nullptr && method->gives_stream && stream->is_admitted()) stream->set_endless();
  api::Status status;
  if (!stream->is_admitted()) {
    status = api::to_status(api::Error::too_many_requests);
    if (method != nullptr && method->is_login) status = service::to_be_repeated(std::move(status));
    if (method != nullptr) status = refuse(*method, std::move(status));
    if (method == nullptr) ++net::count_of(net::RefusalKind::request_overload);
  } else if (is_reflection) {
    status = co_await GrpcReflection::serve(&call);
    if (status.code != api::GrpcCode::ok) ++net::count_of(net::RefusalKind::request_message);
  } else if (method == nullptr) {
    ++net::count_of(net::RefusalKind::request_not_served);
    status = api::refuse_unserved(stream->path());
  } else {
    status = co_await serve_stream(&call, method, &context);
  }
  if (status == service::not_begun() && !stream->has_responded()) stream->send_elsewhere();
  if (!stream->has_ended()) call.end(status);
}

net::Awaitable<void> GrpcGateway::serve_unary(net::Http2Stream* stream, const api::Method* method) {
  service::CallContext context = grpc_context_of(*stream);
  GrpcCall call(*stream, watchdog_, bodies_, message_bytes_max_, context.deadline);
  auto request = decode_unary(*method, co_await call.read(), context);
  if (!request) co_return call.end(refuse(*method, request.error()));
  context.clock.received = stream->received_at();
  context.request_bytes = call.begin_work(!method->may_wait_long);
  co_await end_with(&call, co_await service::await_outcome(services_.open(*method, *request, context)));
}

net::Awaitable<api::Status> GrpcGateway::serve_stream(GrpcCall* call, const api::Method* method,
                                                      service::CallContext* context) {
  call->stream().set_urgency(net::Http2Urgency::event);
  GrpcStream stream(*call, *method);
  context->clock.received = net::now();
  const service::StreamEnd end = co_await services_.stream(method, &stream, context);
  co_return end ? api::Status{} : end.error();
}

api::Status GrpcGateway::refuse(const api::Method& method, api::Status refusal) {
  services_.note_refusal(method, refusal.code);
  return refusal;
}

}  // namespace whitewater::gateway
