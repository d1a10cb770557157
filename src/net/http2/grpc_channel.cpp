#include "net/http2/grpc_channel.hpp"

#include <nghttp2/nghttp2.h>

#include <array>
#include <map>

#include "base/big_endian.hpp"
#include "base/host_port.hpp"
#include "base/number.hpp"
#include "net/http/grpc_wire.hpp"
#include "net/socket_util.hpp"
#include "net/stream.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {
namespace {

constexpr std::int32_t call_window_bytes = 4 << 20;
constexpr std::int32_t channel_window_bytes = 64 << 20;
constexpr std::size_t channel_buffer_bytes = 128UL << 10;
constexpr std::size_t part_bytes_max = 128UL << 10;

}  // namespace

class GrpcChannel::Session {
 public:
  Session(const Executor& executor, const Server& server);

  static Awaitable<void> serve(std::shared_ptr<Session> self);
  void close(const std::string& why);
  void submit(Call& call, std::string_view method, const Call::Metadata& metadata);
  void close_send(const Call& call);
  void cancel(const Call& call);
  void confirm(const Call& call, std::size_t bytes);
  [[nodiscard]] bool is_open() const { return !is_closed_ && nghttp2_session_check_request_allowed(http2_.get()) != 0; }

  Stream stream;

 private:
  Awaitable<void> read_loop();
  Awaitable<void> write_loop();
  [[nodiscard]] static Call* call_of(void* session, std::int32_t id);
  static int on_header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name, std::size_t name_size,
                       const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* session);
  static int on_data(nghttp2_session* http2, std::uint8_t, std::int32_t id, const std::uint8_t* bytes, std::size_t size,
                     void* session);
  static int on_stream_end(nghttp2_session*, std::int32_t id, std::uint32_t error, void* session);
  static int on_frame(nghttp2_session* http2, const nghttp2_frame* frame, void* session);
  static int before_frame(nghttp2_session*, const nghttp2_frame* frame, void* session);
  static ssize_t read_request(nghttp2_session*, std::int32_t id, std::uint8_t* to, std::size_t room,
                              std::uint32_t* flags, nghttp2_data_source*, void* session);

  std::string authority_;
  std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> http2_{nullptr, nghttp2_session_del};
  // The calls in progress, by HTTP/2 stream id.
  std::map<std::int32_t, Call*> calls_;
  Event has_output_;
  bool is_closed_ = false;
};

GrpcChannel::Session::Session(const Executor& executor, const Server& server)
    : stream(TcpSocket(executor)),
      authority_(describe(base::HostPort{server.host, server.endpoint.port()})),
      has_output_(executor) {
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_option* option = nullptr;
  const bool are_made = nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&option) == 0;
  WW_ASSERT(are_made);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_end);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
  nghttp2_session_callbacks_set_before_frame_send_callback(callbacks, before_frame);
  nghttp2_option_set_no_auto_window_update(option, 1);
  nghttp2_session* made = nullptr;
  const int failure = nghttp2_session_client_new2(&made, callbacks, this, option);
  WW_ASSERT(failure == 0);
  http2_.reset(made);
  nghttp2_option_del(option);
  nghttp2_session_callbacks_del(callbacks);
  const std::array settings{nghttp2_settings_entry{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
                            nghttp2_settings_entry{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, call_window_bytes}};
  nghttp2_submit_settings(made, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(made, NGHTTP2_FLAG_NONE, 0, channel_window_bytes);
}

GrpcChannel::Call* GrpcChannel::Session::call_of(void* session, std::int32_t id) {
  const auto& calls = static_cast<Session*>(session)->calls_;
  const auto found = calls.find(id);
  return found == calls.end() ? nullptr : found->second;
}

int GrpcChannel::Session::on_header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name,
                                    std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                                    std::uint8_t, void* session) {
  Call* call = call_of(session, frame->hd.stream_id);
  if (call == nullptr) return 0;
  const std::string_view field = chars_of(name, name_size);
  const std::string_view text = chars_of(value, value_size);
  if (field == "grpc-status") call->trailers_.code = base::parse_number<unsigned>(text);
  if (field == "grpc-message") call->trailers_.message = without_percent_escapes(text);
  return 0;
}

int GrpcChannel::Session::on_data(nghttp2_session* http2, std::uint8_t, std::int32_t id, const std::uint8_t* bytes,
                                  std::size_t size, void* session) {
  nghttp2_session_consume_connection(http2, size);
  if (Call* call = call_of(session, id)) call->on_data(chars_of(bytes, size));
  return 0;
}

int GrpcChannel::Session::on_stream_end(nghttp2_session*, std::int32_t id, std::uint32_t error, void* session) {
  Call* call = call_of(session, id);
  if (call == nullptr) return 0;
  static_cast<Session*>(session)->calls_.erase(id);
  if (call->trailers_.code) {
    call->finish(call->trailers_);
  } else if (error == NGHTTP2_NO_ERROR) {
    call->finish({{}, "its answer is not one of gRPC"});
  } else {
    call->finish({{},
                  std::string("it has reset the call: ") + nghttp2_http2_strerror(error),
                  call->has_left_ && error != NGHTTP2_REFUSED_STREAM});
  }
  return 0;
}

// Resets a stream that the server has finished while the client's sending side is still open, so that the stream
// closes.
int GrpcChannel::Session::on_frame(nghttp2_session* http2, const nghttp2_frame* frame, void* session) {
  const bool is_of_call = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
  const Call* call = call_of(session, frame->hd.stream_id);
  if (is_of_call && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0 && call != nullptr && call->stays_open_)
    nghttp2_submit_rst_stream(http2, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
  return 0;
}

int GrpcChannel::Session::before_frame(nghttp2_session*, const nghttp2_frame* frame, void* session) {
  if (Call* call = call_of(session, frame->hd.stream_id)) call->has_left_ = true;
  return 0;
}

ssize_t GrpcChannel::Session::read_request(nghttp2_session*, std::int32_t id, std::uint8_t* to, std::size_t room,
                                           std::uint32_t* flags, nghttp2_data_source*, void* session) {
  Call* call = call_of(session, id);
  if (call == nullptr) return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
  const std::size_t size = call->request_.copy(reinterpret_cast<char*>(to), room, call->sent_bytes_);
  call->sent_bytes_ += size;
  if (call->sent_bytes_ == call->request_.size()) {
    *flags |= NGHTTP2_DATA_FLAG_EOF | (call->stays_open_ ? NGHTTP2_DATA_FLAG_NO_END_STREAM : NGHTTP2_DATA_FLAG_NONE);
    std::string().swap(call->request_);
    call->sent_bytes_ = 0;
  }
  return static_cast<ssize_t>(size);
}

void GrpcChannel::Session::submit(Call& call, std::string_view method, const Call::Metadata& metadata) {
  std::vector<nghttp2_nv> fields{request_field(":method", "POST"),
                                 request_field(":scheme", stream.is_encrypted() ? "https" : "http"),
                                 request_field(":authority", authority_),
                                 request_field(":path", method),
                                 request_field("content-type", "application/grpc"),
                                 request_field("te", "trailers")};
  for (const auto& [name, value] : metadata) fields.push_back(request_field(name, value));
  const nghttp2_data_provider body{{}, read_request};
  if (is_open()) call.id_ = nghttp2_submit_request(http2_.get(), nullptr, fields.data(), fields.size(), &body, nullptr);
  if (call.id_ <= 0) return call.finish({{}, "the connection has ended", false});
  calls_.emplace(call.id_, &call);
  has_output_.notify();
}

void GrpcChannel::Session::close_send(const Call& call) {
  if (!calls_.contains(call.id_)) return;
  const nghttp2_data_provider nothing{{}, read_request};
  nghttp2_submit_data(http2_.get(), NGHTTP2_FLAG_END_STREAM, call.id_, &nothing);
  has_output_.notify();
}

void GrpcChannel::Session::cancel(const Call& call) {
  if (calls_.erase(call.id_) == 0) return;
  nghttp2_submit_rst_stream(http2_.get(), NGHTTP2_FLAG_NONE, call.id_, NGHTTP2_CANCEL);
  has_output_.notify();
}

void GrpcChannel::Session::confirm(const Call& call, std::size_t bytes) {
  if (!calls_.contains(call.id_)) return;
  nghttp2_session_consume_stream(http2_.get(), call.id_, bytes);
  if (nghttp2_session_want_write(http2_.get()) != 0) has_output_.notify();
}

void GrpcChannel::Session::close(const std::string& why) {
  if (std::exchange(is_closed_, true)) return;
  for (const auto& [id, call] : std::exchange(calls_, {})) call->finish({{}, why, call->has_left_});
  abort_connection(stream.socket());
  has_output_.notify();
}

Awaitable<void> GrpcChannel::Session::serve(std::shared_ptr<Session> self) {
  struct End {
    Session& session;
    ~End() { session.close("the connection has ended"); }
  } const end{*self};
  TaskGroup tasks(self->stream.get_executor());
  tasks.spawn(self->read_loop());
  tasks.spawn(self->write_loop());
  co_await tasks.join();
}

Awaitable<void> GrpcChannel::Session::read_loop() {
  std::vector<std::uint8_t> input(channel_buffer_bytes);
  while (!is_closed_) {
    const auto [error, size] = co_await stream.async_read_some(asio::buffer(input), as_result);
    if (error) co_return close("the connection was cut: " + error.message());
    const bool is_understood = nghttp2_session_mem_recv(http2_.get(), input.data(), size) >= 0;
    if (!is_understood) co_return close("it does not speak gRPC");
    if (nghttp2_session_want_write(http2_.get()) != 0) has_output_.notify();
  }
}

Awaitable<void> GrpcChannel::Session::write_loop() {
  std::string output;
  while (!is_closed_) {
    output.clear();
    for (const std::uint8_t* bytes = nullptr; output.size() < channel_buffer_bytes;) {
      const ssize_t size = nghttp2_session_mem_send(http2_.get(), &bytes);
      if (size <= 0) break;
      output += chars_of(bytes, static_cast<std::size_t>(size));
    }
    if (output.empty()) {
      if (nghttp2_session_want_read(http2_.get()) == 0) co_return close("it has gone away, or does not speak gRPC");
      co_await has_output_.wait();
      continue;
    }
    const auto [error, size] = co_await asio::async_write(stream, asio::buffer(output), InLargePieces(), as_result);
    if (error) co_return close("the connection was cut: " + error.message());
  }
}

Awaitable<GrpcChannel::Connected> GrpcChannel::connect(TaskGroup* tasks, Server server, base::Duration limit) {
  const auto session = std::make_shared<Session>(tasks->executor(), server);
  Stream& stream = session->stream;
  const auto [error] = co_await stream.socket().async_connect(server.endpoint, within(limit));
  if (error) {
    co_return Problem{"no connection: " + (is_cancelled(error) ? "no answer" : error.message()),
                      error == asio::error::connection_refused};
  }
  set_stream_options(stream.socket());
  if (server.tls) {
    const std::string name = base::is_ip_literal(server.host) ? "" : std::string(base::without_root(server.host));
    const auto shaken = co_await with_timeout(stream.connect_tls(server.tls, name), limit);
    if (!shaken) {
      const std::string problem = stream.certificate_problem();
      co_return Problem{"TLS: " + (problem.empty() ? shaken.error().message() : "its certificate: " + problem)};
    }
  }
  if (tasks->spawn(Session::serve(session)) == nullptr) throw_cancelled();
  co_return std::shared_ptr<GrpcChannel>(new GrpcChannel(session));
}

GrpcChannel::~GrpcChannel() { session_->close({}); }

bool GrpcChannel::is_open() const { return session_->is_open(); }

GrpcChannel::Call::Call(std::shared_ptr<GrpcChannel> channel, std::string_view method, const Metadata& metadata,
                        std::span<const std::string> messages, Form form)
    : channel_(std::move(channel)),
      form_(form),
      stays_open_(form != Form::single),
      news_(channel_->session_->stream.get_executor()) {
  for (const std::string& message : messages) {
    std::array<char, grpc_prefix_bytes> prefix{};
    base::put_big_endian(prefix.data() + 1, static_cast<std::uint32_t>(message.size()));
    request_.append(prefix.data(), prefix.size()).append(message);
  }
  channel_->session_->submit(*this, method, metadata);
}

GrpcChannel::Call::~Call() { channel_->session_->cancel(*this); }

std::optional<std::size_t> GrpcChannel::Call::announced_bytes() const {
  if (received_.size() - taken_bytes_ < grpc_prefix_bytes) return std::nullopt;
  return base::get_big_endian<std::uint32_t>(std::string_view(received_).substr(taken_bytes_ + 1, 4));
}

bool GrpcChannel::Call::has_message() const {
  const auto size = announced_bytes();
  return size && received_.size() - taken_bytes_ - grpc_prefix_bytes >= *size;
}

void GrpcChannel::Call::on_data(std::string_view bytes) {
  if (taken_bytes_ > received_.size() / 2) received_.erase(0, std::exchange(taken_bytes_, 0));
  received_ += bytes;
  if (form_ == Form::stream_in_parts) return news_.notify();
  unconfirmed_bytes_ += bytes.size();
  has_message() ? news_.notify() : open_window();
}

// Credits the received bytes back to the server's flow-control window. It is called only while no complete message is
// waiting to be read, so a call buffers at most one message plus one window.
void GrpcChannel::Call::open_window() {
  if (announced_bytes() > grpc_answer_bytes_max && !end_) {
    channel_->session_->cancel(*this);
    return finish({{}, "its answer has more than " + std::to_string(grpc_answer_bytes_max >> 20) + " MiB"});
  }
  channel_->session_->confirm(*this, std::exchange(unconfirmed_bytes_, 0));
}

void GrpcChannel::Call::finish(GrpcEnd end) {
  end_ = std::move(end);
  news_.notify();
}

Awaitable<std::optional<std::string>> GrpcChannel::Call::next(base::Instant deadline) {
  while (!has_message()) {
    if (end_ || now() >= deadline) co_return std::nullopt;
    co_await news_.wait_for(deadline - now());
  }
  std::string message = received_.substr(taken_bytes_ + grpc_prefix_bytes, *announced_bytes());
  taken_bytes_ += grpc_prefix_bytes + message.size();
  if (!has_message()) open_window();
  co_return message;
}

std::optional<GrpcChannel::Call::Part> GrpcChannel::Call::take_part() {
  const std::size_t began = taken_bytes_;
  if (rest_bytes_ == 0) {
    if (!announced_bytes()) return std::nullopt;
    rest_bytes_ = *announced_bytes();
    taken_bytes_ += grpc_prefix_bytes;
  }
  std::string bytes = received_.substr(taken_bytes_, std::min(rest_bytes_, part_bytes_max));
  taken_bytes_ += bytes.size();
  rest_bytes_ -= bytes.size();
  if (taken_bytes_ == began) return std::nullopt;
  channel_->session_->confirm(*this, taken_bytes_ - began);
  return Part{std::move(bytes), rest_bytes_ == 0};
}

Awaitable<std::optional<GrpcChannel::Call::Part>> GrpcChannel::Call::next_part(base::Instant deadline) {
  WW_ASSERT(form_ == Form::stream_in_parts);
  while (true) {
    auto part = take_part();
    if (part || end_ || now() >= deadline) co_return part;
    co_await news_.wait_for(deadline - now());
  }
}

void GrpcChannel::Call::close_send() {
  if (std::exchange(stays_open_, false)) channel_->session_->close_send(*this);
}

}  // namespace whitewater::net
