#include "load/fake_http2.hpp"

#include <algorithm>
#include <array>
#include <boost/endian/conversion.hpp>
#include <cstring>
#include <stdexcept>
#include <utility>

namespace whitewater::bench {
namespace {

constexpr std::size_t prefix_bytes = 5;

nghttp2_nv field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return const_cast<std::uint8_t*>(reinterpret_cast<const std::uint8_t*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

}  // namespace

struct FakeHttp2::Callbacks {
  static FakeHttp2& self(void* user) { return *static_cast<FakeHttp2*>(user); }

  static int on_header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name, std::size_t name_size,
                       const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* user) {
    if (std::string(name, name + name_size) != ":path") return 0;
    self(user).streams_[frame->hd.stream_id].path.assign(value, value + value_size);
    return 0;
  }
  static int on_data(nghttp2_session*, std::uint8_t, std::int32_t id, const std::uint8_t* data, std::size_t size,
                     void* user) {
    Stream& stream = self(user).streams_[id];
    std::string& received = stream.received.append(reinterpret_cast<const char*>(data), size);
    while (received.size() >= prefix_bytes) {
      const std::size_t length = boost::endian::load_big_u32(reinterpret_cast<const unsigned char*>(&received[1]));
      if (received.size() < prefix_bytes + length) break;
      self(user).calls_.push_back({id, stream.path, received.substr(prefix_bytes, length)});
      received.erase(0, prefix_bytes + length);
    }
    return 0;
  }
  static int on_close(nghttp2_session*, std::int32_t id, std::uint32_t, void* user) {
    self(user).streams_.erase(id);
    return 0;
  }
  static ssize_t read_answer(nghttp2_session* session, std::int32_t id, std::uint8_t* to, std::size_t size,
                             std::uint32_t* flags, nghttp2_data_source*, void* user) {
    Stream& stream = self(user).streams_[id];
    if (stream.unsent.empty()) return NGHTTP2_ERR_DEFERRED;
    const std::size_t taken = std::min(size, stream.unsent.size());
    std::memcpy(to, stream.unsent.data(), taken);
    stream.unsent.erase(0, taken);
    if (stream.unsent.empty() && stream.is_ending) {
      *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
      const nghttp2_nv status = field("grpc-status", "0");
      nghttp2_submit_trailer(session, id, &status, 1);
    }
    return static_cast<ssize_t>(taken);
  }
};

FakeHttp2::FakeHttp2() {
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_session_callbacks_new(&callbacks);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_data);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::on_close);
  nghttp2_session* session = nullptr;
  nghttp2_session_server_new(&session, callbacks, this);
  session_.reset(session);
  nghttp2_session_callbacks_del(callbacks);
  nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, nullptr, 0);
}

std::vector<FakeHttp2::Call> FakeHttp2::take(std::string_view bytes) {
  if (nghttp2_session_mem_recv(session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()) < 0) {
    throw std::runtime_error("a client broke HTTP/2");
  }
  return std::exchange(calls_, {});
}

void FakeHttp2::answer(std::int32_t id, std::string_view message, bool is_last) {
  Stream& stream = streams_[id];
  stream.unsent += '\0';
  for (std::size_t i = 0; i < 4; ++i) stream.unsent += static_cast<char>(message.size() >> (24 - 8 * i));
  stream.unsent += message;
  stream.is_ending = is_last;
  if (std::exchange(stream.has_head, true)) {
    nghttp2_session_resume_data(session_.get(), id);
    return;
  }
  const std::array<nghttp2_nv, 2> head{field(":status", "200"), field("content-type", "application/grpc")};
  const nghttp2_data_provider body{.source = {}, .read_callback = Callbacks::read_answer};
  nghttp2_submit_response(session_.get(), id, head.data(), head.size(), &body);
}

void FakeHttp2::refuse(std::int32_t id, int code, const std::string& text) {
  const std::string number = std::to_string(code);
  const std::array<nghttp2_nv, 4> head{field(":status", "200"), field("content-type", "application/grpc"),
                                       field("grpc-status", number), field("grpc-message", text)};
  nghttp2_submit_response(session_.get(), id, head.data(), head.size(), nullptr);
}

void FakeHttp2::say_good_bye() {
  const std::int32_t last = nghttp2_session_get_last_proc_stream_id(session_.get());
  nghttp2_submit_goaway(session_.get(), NGHTTP2_FLAG_NONE, last, NGHTTP2_NO_ERROR, nullptr, 0);
}

std::string FakeHttp2::take_output() {
  std::string out;
  const std::uint8_t* bytes = nullptr;
  for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_.get(), &bytes)) > 0;) {
    out.append(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  }
  return out;
}

}  // namespace whitewater::bench
