#include "net/peer/frame_stream.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <boost/asio/write.hpp>
#include <utility>

#include "base/assert.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

constexpr std::size_t direct_bytes_max = 64UL << 10;
constexpr std::size_t sealed_bytes_max = 128UL << 10;  // TLS keeps buffers of twice this size

constexpr int tcp_rto_min_us_option = 45;      // TCP_RTO_MIN_US, since Linux 6.15
constexpr int retransmission_us_min = 50'000;  // a little more than a delayed acknowledgement takes

// A connection between members often has too few packets in flight for fast retransmit. By default a lost packet then holds up every
// call behind it for 200 ms, and twice as long with each further loss. A kernel that lacks an option keeps its default.
void retransmit_early(TcpSocket& socket) {
  constexpr int on = 1;
  (void)::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS, &on, sizeof on);
  (void)::setsockopt(socket.native_handle(), IPPROTO_TCP, tcp_rto_min_us_option, &retransmission_us_min,
                     sizeof retransmission_us_min);
}

// A buffer sequence that does not own its list; async_write copies its sequence.
struct BufferList {
  using value_type = asio::const_buffer;
  using const_iterator = const asio::const_buffer*;
  const asio::const_buffer* first;
  const asio::const_buffer* last;
  [[nodiscard]] const_iterator begin() const { return first; }
  [[nodiscard]] const_iterator end() const { return last; }
};

}  // namespace

FrameStream::FrameStream(Stream stream, std::string_view head, std::size_t payload_bytes_max)
    : stream_(std::move(stream)), decoder_(payload_bytes_max) {
  set_stream_options(socket());
  retransmit_early(socket());
  if (!head.empty()) decoder_.feed(head);
}

Awaitable<base::Result<Frame>> FrameStream::read_frame() {
  for (;;) {
    auto frame = decoder_.next();
    if (frame.has_error()) co_return frame.error();
    if (frame->has_value()) co_return std::move(**frame);
    const auto room = decoder_.prepare();
    const auto [error, size] = co_await stream_.async_read_some(asio::buffer(room.data(), room.size()), as_result);
    if (error == asio::error::eof) co_return base::Errc::connection_lost;
    if (error) co_return error;
    decoder_.commit(size);
    counters_.received_bytes += size;
    ++counters_.reads;
  }
}

Awaitable<base::Result<void>> FrameStream::write(std::string bytes) {
  const auto [error, size] = co_await asio::async_write(stream_, asio::buffer(bytes), as_result);
  counters_.sent_bytes += size;
  ++counters_.writes;
  if (error) co_return error;
  co_return base::Result<void>();
}

Awaitable<base::Result<void>> FrameStream::write(const FrameBatch* batch) {
  WW_ASSERT(!batch->empty());
  buffers_.clear();
  for (const auto piece : batch->buffers()) buffers_.emplace_back(piece.data(), piece.size());
  stream_.expect_write(sealed_bytes_max);
  if (buffers_.size() == 1 && buffers_.front().size() <= direct_bytes_max) {
    // Most batches are short, and the socket has room. Through the reactor they would wait for the end of the turn.
    asio::const_buffer bytes = buffers_.front();
    counters_.sent_bytes += bytes.size();
    ++counters_.writes;
    if (TlsEngine* tls = stream_.tls()) {
      const std::size_t added_bytes = tls->add(bytes);
      WW_ASSERT(added_bytes == bytes.size());
      error_code failure;
      bytes = tls->take_output(failure);
      if (failure) co_return failure;
    }
    const ssize_t sent = ::send(socket().native_handle(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    bytes += static_cast<std::size_t>(std::max<ssize_t>(sent, 0));  // the write below finds an error again
    if (bytes.size() == 0) co_return base::Result<void>();
    const auto [error, size] = co_await asio::async_write(socket(), bytes, as_result);
    if (error) co_return error;
    co_return base::Result<void>();
  }
  const BufferList list{buffers_.data(), buffers_.data() + buffers_.size()};
  const auto [error, size] = co_await asio::async_write(stream_, list, InLargePieces(), as_result);
  counters_.sent_bytes += size;
  ++counters_.writes;
  if (error) co_return error;
  co_return base::Result<void>();
}

}  // namespace whitewater::net
