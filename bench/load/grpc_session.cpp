#include "load/grpc_session.hpp"

#include <algorithm>
#include <boost/endian/conversion.hpp>
#include <charconv>
#include <cstring>
#include <utility>

#include "api/errors.hpp"
#include "base/assert.hpp"

namespace whitewater::bench {
namespace {

// Of each stream and of the connection: so large that flow control never makes a server wait.
constexpr std::int32_t window_bytes = 1 << 30;

// The name and the value outlive the session, so nghttp2 need not copy them.
nghttp2_nv to_nv(std::string_view name, std::string_view value) {
  nghttp2_nv field = net::request_field(name, value);
  field.flags = NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE;
  return field;
}

unsigned number_in(std::string_view text) {
  unsigned number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

struct GrpcSession::Callbacks {
  static GrpcSession& self(void* user) { return *static_cast<GrpcSession*>(user); }
  static Call* call_of(nghttp2_session* session, std::int32_t stream) {
    return static_cast<Call*>(nghttp2_session_get_stream_user_data(session, stream));
  }
  static std::size_t number_of(const Call* call, void* user) {
    return static_cast<std::size_t>(call - self(user).calls_.data());
  }

  static ssize_t read_request(nghttp2_session*, std::int32_t, std::uint8_t* to, std::size_t size, std::uint32_t* flags,
                              nghttp2_data_source* source, void*) {
    Call& call = *static_cast<Call*>(source->ptr);
    if (call.unsent.empty()) {
      call.is_deferred = true;
      return NGHTTP2_ERR_DEFERRED;
    }
    const std::size_t taken = std::min(size, call.unsent.size() - call.sent_bytes);
    std::memcpy(to, call.unsent.data() + call.sent_bytes, taken);
    call.sent_bytes += taken;
    if (call.sent_bytes == call.unsent.size()) {
      call.unsent.clear();
      call.sent_bytes = 0;
      if (call.ends_requests) *flags |= NGHTTP2_DATA_FLAG_EOF;
    }
    return static_cast<ssize_t>(taken);
  }
  static int on_header(nghttp2_session* session, const nghttp2_frame* frame, const std::uint8_t* name_bytes,
                       std::size_t name_size, const std::uint8_t* value, std::size_t value_size, std::uint8_t, void*) {
    Call* call = call_of(session, frame->hd.stream_id);
    if (call == nullptr) return 0;
    const std::string_view name = net::chars_of(name_bytes, name_size);
    if (name == ":status") call->http_status = number_in(net::chars_of(value, value_size));
    if (name == "grpc-status") call->grpc_status = net::chars_of(value, value_size);
    if (name == "grpc-message") call->grpc_message = net::chars_of(value, value_size);
    return 0;
  }
  static int on_data(nghttp2_session* session, std::uint8_t, std::int32_t stream, const std::uint8_t* data,
                     std::size_t size, void* user) {
    const Call* call = call_of(session, stream);
    if (call == nullptr || call->http_status != 200) return 0;  // a proxy's page holds no messages
    return self(user).on_data(number_of(call, user), net::chars_of(data, size)) ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
  }
  // A server may answer and end a call whose requests have not ended. nghttp2 would keep that stream half open.
  static int on_frame(nghttp2_session* session, const nghttp2_frame* frame, void* user) {
    const bool may_end = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
    const std::int32_t stream = frame->hd.stream_id;
    if (!may_end || (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return 0;
    if (nghttp2_session_get_stream_local_close(session, stream) != 0) return 0;
    nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, stream, NGHTTP2_CANCEL);
    return on_close(session, stream, NGHTTP2_NO_ERROR, user);
  }
  static int on_close(nghttp2_session* session, std::int32_t stream, std::uint32_t reset_code, void* user) {
    Call* call = call_of(session, stream);
    if (call == nullptr || call->stream != stream) return 0;
    call->stream = 0;
    --self(user).open_count_;
    self(user).on_end(number_of(call, user), status_of(*call, reset_code));
    return 0;
  }
};

GrpcSession::GrpcSession(std::string_view path, std::string host, std::size_t calls)
    : host_(std::move(host)),
      head_{to_nv(":method", "POST"),   to_nv(":scheme", "http"), to_nv(":path", path),
            to_nv(":authority", host_), to_nv("te", "trailers"),  to_nv("content-type", "application/grpc")},
      calls_(calls) {
  nghttp2_session_callbacks* callbacks = nullptr;
  WW_ASSERT(nghttp2_session_callbacks_new(&callbacks) == 0);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_data);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::on_frame);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::on_close);
  nghttp2_option* option = nullptr;
  WW_ASSERT(nghttp2_option_new(&option) == 0);
  nghttp2_option_set_no_http_messaging(option, 1);  // its checks of each field cost time; the status is checked here
  nghttp2_session* session = nullptr;
  WW_ASSERT(nghttp2_session_client_new2(&session, callbacks, this, option) == 0);
  session_.reset(session);
  nghttp2_option_del(option);
  nghttp2_session_callbacks_del(callbacks);
  const std::array<nghttp2_settings_entry, 2> settings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, window_bytes}}};
  nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session, NGHTTP2_FLAG_NONE, 0, window_bytes);
}

void GrpcSession::send(std::size_t number, std::string_view message, bool ends_requests) {
  Call& call = calls_.at(number);
  if (call.stream == 0) {
    call.unsent.clear();
    call.sent_bytes = 0;
    call.is_deferred = false;
    call.http_status = 0;
    call.grpc_status.clear();
    call.grpc_message.clear();
    const nghttp2_data_provider provider{.source = {.ptr = &call}, .read_callback = Callbacks::read_request};
    call.stream = nghttp2_submit_request(session_.get(), nullptr, head_.data(), head_.size(), &provider, &call);
    WW_ASSERT_MSG(call.stream > 0, "nghttp2 takes a request unless is_last()");
    ++open_count_;
  }
  std::array<std::uint8_t, grpc_prefix_bytes> prefix{};
  boost::endian::store_big_u32(&prefix[1], static_cast<std::uint32_t>(message.size()));
  call.unsent.append(net::chars_of(prefix.data(), prefix.size())).append(message);
  call.ends_requests = ends_requests;
  if (std::exchange(call.is_deferred, false)) nghttp2_session_resume_data(session_.get(), call.stream);
}

void GrpcSession::append_output(std::string& out) {
  const std::uint8_t* bytes = nullptr;
  for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_.get(), &bytes)) > 0;) {
    out.append(net::chars_of(bytes, static_cast<std::size_t>(size)));
  }
}

bool GrpcSession::refuse(std::string cause) {
  if (error_.empty()) error_ = std::move(cause);
  return false;
}

bool GrpcSession::take(std::string_view bytes) {
  const ssize_t taken =
      nghttp2_session_mem_recv(session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  if (taken < 0) return refuse(std::string("no HTTP/2: ") + nghttp2_strerror(static_cast<int>(taken)));
  if (open_count_ > 0 && nghttp2_session_want_read(session_.get()) == 0) {
    return refuse("the server broke a rule of HTTP/2");
  }
  return true;
}

Answer GrpcSession::status_of(const Call& call, std::uint32_t reset_code) {
  if (call.grpc_status == "0") return {.outcome = Outcome::acknowledged};
  if (!call.grpc_status.empty()) {
    const unsigned number = number_in(call.grpc_status);
    const bool is_known = number > 0 && number < api::grpc_code_count;
    const auto code = is_known ? static_cast<api::GrpcCode>(number) : api::GrpcCode::unknown;
    const auto status = static_cast<unsigned>(api::http_status(code));
    return {.outcome = outcome_of(status, call.grpc_message),
            .error = "gRPC " + call.grpc_status + ": " + call.grpc_message};
  }
  // The server has done nothing for a stream that it refuses.
  if (reset_code == NGHTTP2_REFUSED_STREAM) return {.outcome = Outcome::failed, .error = "stream refused"};
  if (call.http_status != 0 && call.http_status != 200) {
    return {.outcome = outcome_of(call.http_status, {}), .error = "HTTP " + std::to_string(call.http_status)};
  }
  return {.outcome = Outcome::unknown,
          .error = std::string("stream ended without a status: ") + nghttp2_http2_strerror(reset_code)};
}

bool GrpcSession::is_last() const { return nghttp2_session_check_request_allowed(session_.get()) == 0; }

}  // namespace whitewater::bench
