#include "net/peer/peer_dial.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "net/timeout.hpp"

namespace whitewater::net {
namespace {

// If a name has more addresses, the next attempt may try others.
constexpr std::size_t addresses_per_dial_max = 8;
// The default TCP segment size of IPv4, which is small enough for practically every path.
constexpr int small_segment_bytes = 536;

base::Result<TcpSocket> make_socket(const Executor& executor, const Endpoint& endpoint, Segments segments) {
  if (segments == Segments::usual) return TcpSocket(executor);
  base::UniqueFd descriptor(::socket(endpoint.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (descriptor.get() < 0) return error_code(errno, boost::system::system_category());
  (void)::setsockopt(descriptor.get(), IPPROTO_TCP, TCP_MAXSEG, &small_segment_bytes, sizeof small_segment_bytes);
  return TcpSocket::adopt(executor, std::move(descriptor));
}

Awaitable<base::Result<Stream>> connect_plain(Endpoint endpoint, Segments segments) {
  auto socket = make_socket(co_await asio::this_coro::executor, endpoint, segments);
  if (!socket) co_return socket.error();
  const auto [error] = co_await socket->async_connect(endpoint, as_result);
  if (error) co_return error;
  co_return Stream(std::move(*socket));
}

error_code report_failure(error_code error, const Stream& stream, const Endpoint& endpoint, PeerGate* gate) {
  if (error == asio::error::eof) return base::Errc::connection_lost;
  if (openssl_code_of(error) == 0) return error;
  gate->on_distrust(describe(endpoint), stream.member_problem(error));
  return base::Errc::not_trusted;
}

Awaitable<base::Result<Stream>> connect_to_peer(Endpoint endpoint, PeerGate* gate, Segments segments) {
  auto stream = co_await connect_plain(endpoint, segments);
  if (!stream || !gate->tls()) co_return stream;
  const auto opened = co_await stream->connect_tls(gate->tls());
  if (opened) co_return stream;
  // A member without credentials, of any version, answers in HTTP. One with the wrong credentials gets no second try.
  const error_code error = opened.error();
  const bool lacks_tls = ERR_GET_REASON(openssl_code_of(error)) == SSL_R_WRONG_VERSION_NUMBER;
  if (lacks_tls && gate->may_dial_plain()) co_return co_await connect_plain(endpoint, segments);
  co_return report_failure(error, *stream, endpoint, gate);
}

Awaitable<base::Result<DialOutcome>> connect_and_shake_hands(Endpoint endpoint, Hello hello, PeerGate* gate,
                                                             Segments segments) {
  auto connected = co_await connect_to_peer(endpoint, gate, segments);
  if (!connected) co_return connected.error();
  const bool is_encrypted = connected->is_encrypted();
  if (is_encrypted) hello.closure = gate->closure();
  auto stream = std::make_unique<FrameStream>(std::move(*connected), std::string_view(), handshake_payload_bytes_max);
  const auto sent = co_await stream->write(encode_frame(FrameType::hello, encode(hello)));
  if (sent.has_error()) co_return sent.error();
  // In TLS 1.3 a dialler hears only now that its certificate was refused.
  const auto frame = co_await stream->read_frame();
  if (frame.has_error()) co_return report_failure(frame.error(), stream->stream(), endpoint, gate);
  if (!is_encrypted && !gate->may_dial_plain()) co_return base::Errc::not_trusted;  // closed meanwhile
  auto decision = decide_reply(*frame, hello);
  if (decision.has_error()) co_return decision.error();
  if (auto* refusal = std::get_if<Refusal>(&*decision)) {
    if (refusal->reason == RefusalReason::plain_text) gate->on_distrust(describe(endpoint), refusal->text);
    co_return DialOutcome(std::move(*refusal));
  }
  PeerInfo& peer = std::get<PeerInfo>(*decision);
  peer.is_encrypted = is_encrypted;
  gate->on_met(peer);
  co_return DialOutcome(DialedPeer{.peer = std::move(peer), .stream = std::move(stream), .endpoint = endpoint});
}

}  // namespace

Awaitable<base::Result<DialOutcome>> dial_peer(Endpoint endpoint, Hello hello, base::Duration timeout, PeerGate* gate,
                                               Segments segments) {
  co_return co_await with_timeout(connect_and_shake_hands(endpoint, std::move(hello), gate, segments), timeout);
}

Awaitable<base::Result<DialedPeer>> dial_any(std::vector<Endpoint> endpoints, Hello hello, base::Duration timeout,
                                             PeerGate* gate, std::function<void(const Refusal&)> on_refused,
                                             Segments segments) {
  error_code last = base::Errc::not_found;
  for (std::size_t i = 0; i < std::min(endpoints.size(), addresses_per_dial_max); ++i) {
    auto outcome = co_await dial_peer(endpoints[i], hello, timeout, gate, segments);
    if (outcome.has_error()) {
      last = outcome.error();
    } else if (const auto* refusal = std::get_if<Refusal>(&*outcome)) {
      last = to_errc(refusal->reason);
      if (on_refused) on_refused(*refusal);
    } else {
      co_return std::move(std::get<DialedPeer>(*outcome));
    }
  }
  co_return last;
}

}  // namespace whitewater::net
