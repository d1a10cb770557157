// An HTTP/2 client for tests, on one connection. It reads only while a test waits in until(), so that a test can be slow
// on purpose.
#pragma once

#include <nghttp2/nghttp2.h>

#include <boost/asio/write.hpp>
#include <cstring>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "net/http2/server.hpp"
#include "net/reactor_fixture.hpp"

namespace whitewater::net::fixture {

class Http2Client {
 public:
  using Fields = std::vector<std::pair<std::string, std::string>>;
  struct Answer {
    std::map<std::string, std::string> head;
    std::map<std::string, std::string> trailers;
    std::string body;
    bool is_closed = false;
    std::uint32_t error = 0;  // of a reset
  };

  explicit Http2Client(TcpSocket socket, std::uint32_t window_bytes = 65535) : socket_(std::move(socket)) {
    set_stream_options(socket_);
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
    nghttp2_session_callbacks_set_select_padding_callback(callbacks, padded_size);
    nghttp2_option* options = nullptr;
    nghttp2_option_new(&options);
    nghttp2_option_set_no_auto_window_update(options, 1);
    nghttp2_session_client_new2(&session_, callbacks, this, options);
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(callbacks);
    const nghttp2_settings_entry window{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, window_bytes};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &window, 1);
  }
  ~Http2Client() { nghttp2_session_del(session_); }
  Http2Client(const Http2Client&) = delete;
  Http2Client& operator=(const Http2Client&) = delete;

  // Opens a stream. With `is_open` the client may send() more on it.
  Awaitable<std::int32_t> ask(std::string path, std::string body = {}, Fields fields = {}, bool is_open = false) {
    fields.insert(fields.begin(), {{":method", "POST"}, {":scheme", "http"}, {":authority", "#x"}, {":path", path}});
    std::vector<nghttp2_nv> list;
    for (auto& [name, value] : fields) list.push_back({bytes(name), bytes(value), name.size(), value.size(), 0});
    auto& sent = requests_.emplace_back(std::make_unique<Request>(Request{std::move(body), 0, !is_open}));
    const nghttp2_data_provider provider{.source = {.ptr = sent.get()}, .read_callback = read_request};
    const std::int32_t id = nghttp2_submit_request(session_, nullptr, list.data(), list.size(), &provider, nullptr);
    sent->id = id;
    answers_[id];
    co_await flush();
    co_return id;
  }
  Awaitable<void> send(std::int32_t id, std::string more, bool is_last = false) {
    for (auto& request : requests_) {
      if (request->id != id) continue;
      request->body += more;
      request->is_complete = is_last;
      nghttp2_session_resume_data(session_, id);
    }
    co_await flush();
  }
  Awaitable<void> reset(std::int32_t id) {
    nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, id, NGHTTP2_CANCEL);
    co_await flush();
  }
  // Gives the server room for what this client has read.
  Awaitable<void> open_window(std::int32_t id) {
    nghttp2_session_consume(session_, id, std::exchange(unconsumed_[id], 0));
    co_await flush();
  }

  // Each has 8 bytes. They leave in one write.
  Awaitable<void> ping(std::vector<std::string> pings) {
    for (std::string& payload : pings) nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, bytes(payload));
    co_await flush();
  }

  [[nodiscard]] const std::vector<std::string>& answered_pings() const { return answered_pings_; }
  const Answer& answer(std::int32_t id) { return answers_[id]; }
  [[nodiscard]] bool has_goaway() const { return has_goaway_; }
  // What the server still lets this client send on the connection.
  [[nodiscard]] std::int32_t window_bytes() const { return nghttp2_session_get_remote_window_size(session_); }
  void pad_frames() { padding_bytes_ = 255; }

  // Reads until `condition` holds; false when the server closes first.
  template <class Condition>
  Awaitable<bool> until(Condition condition) {
    while (!condition()) {
      std::array<std::uint8_t, 16384> buffer;
      const auto [error, size] = co_await socket_.async_read_some(asio::buffer(buffer), as_result);
      if (error) co_return condition();
      if (nghttp2_session_mem_recv(session_, buffer.data(), size) < 0) co_return false;
      co_await flush();
    }
    co_return true;
  }
  Awaitable<Answer> finish(std::int32_t id) {
    co_await until([&] { return answers_[id].is_closed; });
    co_await open_window(id);
    co_return answers_[id];
  }

 private:
  struct Request {
    std::string body;
    std::int32_t id = 0;
    bool is_complete = true;
  };

  static std::uint8_t* bytes(std::string& text) { return reinterpret_cast<std::uint8_t*>(text.data()); }
  static Http2Client& self(void* user) { return *static_cast<Http2Client*>(user); }

  static ssize_t read_request(nghttp2_session*, std::int32_t, std::uint8_t* to, std::size_t size, std::uint32_t* flags,
                              nghttp2_data_source* source, void*) {
    auto& request = *static_cast<Request*>(source->ptr);
    const std::size_t taken = std::min(size, request.body.size());
    std::memcpy(to, request.body.data(), taken);
    request.body.erase(0, taken);
    if (request.body.empty() && request.is_complete) *flags |= NGHTTP2_DATA_FLAG_EOF;
    if (taken == 0 && !request.is_complete) return NGHTTP2_ERR_DEFERRED;
    return static_cast<ssize_t>(taken);
  }
  static ssize_t padded_size(nghttp2_session*, const nghttp2_frame* frame, std::size_t size_max, void* user) {
    return static_cast<ssize_t>(std::min(size_max, frame->hd.length + self(user).padding_bytes_));
  }
  static int on_header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name, std::size_t name_size,
                       const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* user) {
    Answer& answer = self(user).answers_[frame->hd.stream_id];
    auto& fields = frame->headers.cat == NGHTTP2_HCAT_RESPONSE ? answer.head : answer.trailers;
    fields[std::string(name, name + name_size)] = std::string(value, value + value_size);
    return 0;
  }
  static int on_data(nghttp2_session*, std::uint8_t, std::int32_t id, const std::uint8_t* data, std::size_t size,
                     void* user) {
    self(user).answers_[id].body.append(reinterpret_cast<const char*>(data), size);
    self(user).unconsumed_[id] += size;
    return 0;
  }
  static int on_close(nghttp2_session*, std::int32_t id, std::uint32_t error, void* user) {
    self(user).answers_[id].is_closed = true;
    self(user).answers_[id].error = error;
    return 0;
  }
  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* user) {
    if (frame->hd.type == NGHTTP2_GOAWAY) self(user).has_goaway_ = true;
    if (frame->hd.type == NGHTTP2_PING)
      self(user).answered_pings_.emplace_back(std::begin(frame->ping.opaque_data), std::end(frame->ping.opaque_data));
    return 0;
  }

  Awaitable<void> flush() {
    std::string out;
    const std::uint8_t* data = nullptr;
    for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_, &data)) > 0;) {
      out.append(reinterpret_cast<const char*>(data), static_cast<std::size_t>(size));
    }
    if (!out.empty()) co_await asio::async_write(socket_, asio::buffer(out), as_result);
  }

  TcpSocket socket_;
  nghttp2_session* session_ = nullptr;
  std::vector<std::unique_ptr<Request>> requests_;
  std::map<std::int32_t, Answer> answers_;
  std::map<std::int32_t, std::size_t> unconsumed_;
  std::vector<std::string> answered_pings_;
  bool has_goaway_ = false;
  std::size_t padding_bytes_ = 0;
};

// An HTTP/2 server on a loopback port.
class Http2Rig {
 public:
  Http2Rig(Executor executor, Http2Handler& handler, Http2ServerOptions options = {})
      : server(executor, handler, watchdog_, bodies, answers, options),
        listener_(executor, {{loopback()}}, {nullptr, nullptr, &server}, sink_),
        tasks_(executor) {
    tasks_.spawn(watchdog_.run());
    tasks_.spawn(listener_.run());
  }
  Awaitable<std::unique_ptr<Http2Client>> connect(std::uint32_t window_bytes = 65535) {
    TcpSocket socket = co_await fixture::connect(listener_.endpoints().front());
    co_return std::make_unique<Http2Client>(std::move(socket), window_bytes);
  }
  Awaitable<void> stop() {
    tasks_.cancel();
    co_await tasks_.join();
  }

 private:
  Watchdog watchdog_;
  base::NullLogSink sink_;

 public:
  MemoryShare bodies;
  MemoryShare answers;
  Http2Server server;

 private:
  Listener listener_;
  TaskGroup tasks_;
};

}  // namespace whitewater::net::fixture
