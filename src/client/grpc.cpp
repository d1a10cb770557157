#include "client/grpc.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <limits>
#include <vector>

#include "api/json/codec.hpp"
#include "base/assert.hpp"
#include "base/big_endian.hpp"
#include "base/number.hpp"
#include "net/http/grpc_wire.hpp"

namespace whitewater::client {
namespace {

constexpr std::int32_t receive_window_bytes = 4 << 20;

}  // namespace

struct GrpcCall::Callbacks {
  static GrpcCall& call_of(void* call) { return *static_cast<GrpcCall*>(call); }

  static int on_header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
                       const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* call) {
    const std::string_view field = net::chars_of(name, name_size);
    const std::string_view text = net::chars_of(value, value_size);
    if (field == "grpc-status") call_of(call).code_ = base::parse_number<unsigned>(text);
    if (field == "grpc-message") call_of(call).status_text_ = net::without_percent_escapes(text);
    return 0;
  }
  static int on_data(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* bytes, std::size_t size,
                     void* call) {
    call_of(call).received_ += net::chars_of(bytes, size);
    return 0;
  }
  // Marks the gRPC call as finished when the server sends END_STREAM. Waiting for the HTTP/2 stream to close could
  // hang, because the client may keep its own half open.
  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* call) {
    const bool is_of_call = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
    if (is_of_call && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) call_of(call).is_over_ = true;
    return 0;
  }
  static int on_stream_end(nghttp2_session*, std::int32_t, std::uint32_t, void* call) {
    call_of(call).is_over_ = true;
    return 0;
  }
  static ssize_t read_request(nghttp2_session*, std::int32_t, std::uint8_t* to, std::size_t room, std::uint32_t* flags,
                              nghttp2_data_source*, void* call) {
    std::string& unframed = call_of(call).unframed_;
    if (unframed.empty()) return NGHTTP2_ERR_DEFERRED;
    const std::size_t size = unframed.copy(reinterpret_cast<char*>(to), room);
    unframed.erase(0, size);
    if (unframed.empty() && !call_of(call).stays_open_) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }
};

GrpcCall::GrpcCall(Socket socket, std::size_t message_bytes_max)
    : socket_(std::move(socket)), message_bytes_max_(message_bytes_max) {
  nghttp2_session_callbacks* callbacks = nullptr;
  WW_ASSERT(nghttp2_session_callbacks_new(&callbacks) == 0);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_data);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::on_frame);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::on_stream_end);
  WW_ASSERT(nghttp2_session_client_new(&session_, callbacks, this) == 0);
  nghttp2_session_callbacks_del(callbacks);
  const std::array settings{nghttp2_settings_entry{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
                            nghttp2_settings_entry{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, receive_window_bytes}};
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, receive_window_bytes);
}

GrpcCall::~GrpcCall() { nghttp2_session_del(session_); }

std::variant<std::unique_ptr<GrpcCall>, HttpProblem> GrpcCall::open(const Endpoint& endpoint, const Request& request,
                                                                    Clock::time_point deadline) {
  const api::Method* method = api::find_method_at(request.path);
  WW_ASSERT(method != nullptr);
  const auto message = api::from_json(*method->request, request.body, std::numeric_limits<std::size_t>::max());
  if (!message) return HttpProblem{false, message.error().message, true};
  auto connection = open_connection(endpoint, deadline);
  if (auto* problem = std::get_if<HttpProblem>(&connection)) return std::move(*problem);
  std::unique_ptr<GrpcCall> call(new GrpcCall(std::move(std::get<Socket>(connection)), request.answer_bytes_max));
  call->stays_open_ = method->takes_stream;

  const std::string authority = describe(endpoint);
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
  const std::string timeout = std::to_string(std::max<long long>(left, 1)) + "m";
  std::vector fields{
      net::request_field(":method", "POST"),
      net::request_field(":scheme", call->socket_.has_tls() ? "https" : "http"),
      net::request_field(":authority", authority),
      net::request_field(":path", method->name),
      net::request_field("content-type", "application/grpc"),
      net::request_field("te", "trailers"),
      method->takes_stream ? net::request_field("hasleader", "true") : net::request_field("grpc-timeout", timeout)};
  if (!request.token.empty()) fields.push_back(net::request_field("token", request.token));
  const nghttp2_data_provider body{{}, Callbacks::read_request};
  call->stream_ = nghttp2_submit_request(call->session_, nullptr, fields.data(), fields.size(), &body, nullptr);
  WW_ASSERT(call->stream_ > 0);
  call->send(*message);
  return call;
}

void GrpcCall::send(std::string_view message) {
  std::array<char, net::grpc_prefix_bytes> prefix{};
  base::put_big_endian(&prefix[1], static_cast<std::uint32_t>(message.size()));
  unframed_.append(prefix.data(), prefix.size()).append(message);
  nghttp2_session_resume_data(session_, stream_);
}

std::optional<GrpcCall::Read> GrpcCall::take_received() {
  if (received_.size() >= net::grpc_prefix_bytes) {
    const std::size_t size = base::get_big_endian<std::uint32_t>(std::string_view(received_).substr(1));
    if (received_.front() != '\0') return HttpProblem{true, "the answer is not that of gRPC"};
    if (size > message_bytes_max_) return HttpProblem{true, std::string(answer_too_long), true};
    if (received_.size() - net::grpc_prefix_bytes >= size) {
      std::string message = received_.substr(net::grpc_prefix_bytes, size);
      received_.erase(0, net::grpc_prefix_bytes + size);
      return message;
    }
  }
  if (!is_over_) return std::nullopt;
  if (!code_ || *code_ >= api::grpc_code_count) return HttpProblem{true, "the call has ended without a status of gRPC"};
  return api::Status{static_cast<api::GrpcCode>(*code_), status_text_};
}

// Writes as many pending frames as the socket accepts without blocking. If the server has closed the connection, the
// frames are dropped and the next read reports the reason.
std::optional<HttpProblem> GrpcCall::flush() {
  const std::uint8_t* frames = nullptr;
  for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_, &frames)) > 0;)
    unsent_ += net::chars_of(frames, static_cast<std::size_t>(size));
  while (!unsent_.empty()) {
    Transfer sent = socket_.send(unsent_);
    if (sent.problem) return HttpProblem{true, std::move(sent.problem->text)};
    if (sent.bytes == 0 && sent.wait_for != 0) break;
    unsent_.erase(0, sent.bytes == 0 ? unsent_.size() : sent.bytes);
  }
  return std::nullopt;
}

GrpcCall::Read GrpcCall::next(Clock::time_point deadline) {
  std::vector<char> chunk(read_bytes);
  while (true) {
    if (auto read = take_received()) return std::move(*read);
    if (auto problem = flush()) return std::move(*problem);
    if (!wait_until_ready(socket_.fd(), unsent_.empty() ? POLLIN : POLLIN | POLLOUT, deadline)) return Silent{};
    Transfer got = socket_.receive(chunk);
    if (got.problem) return std::move(*got.problem);
    if (got.wait_for != 0) continue;
    if (got.bytes == 0) return HttpProblem{true, "the connection was closed before the end of the answer"};
    if (nghttp2_session_mem_recv(session_, reinterpret_cast<const std::uint8_t*>(chunk.data()), got.bytes) < 0)
      return HttpProblem{true, "the answer is not HTTP/2"};
    is_over_ = is_over_ || nghttp2_session_want_read(session_) == 0;
  }
}

HttpAnswer grpc_call(const Endpoint& endpoint, const Request& request, Clock::time_point deadline) {
  auto opened = GrpcCall::open(endpoint, request, deadline);
  if (auto* problem = std::get_if<HttpProblem>(&opened)) return std::move(*problem);
  GrpcCall& call = *std::get<std::unique_ptr<GrpcCall>>(opened);
  GrpcCall::Read read = call.next(deadline);
  std::string body;
  if (auto* message = std::get_if<std::string>(&read)) {
    body = std::move(*message);
    read = call.next(deadline);
  }
  if (auto* problem = std::get_if<HttpProblem>(&read)) return std::move(*problem);
  const auto* status = std::get_if<api::Status>(&read);
  if (status == nullptr) return HttpProblem{true, "no answer in time"};
  if (status->code == api::GrpcCode::ok) return HttpReply{200, std::move(body)};
  api::HttpAnswer refusal = api::to_answer(*status);
  return HttpReply{static_cast<unsigned>(refusal.status), std::move(refusal.body)};
}

}  // namespace whitewater::client
