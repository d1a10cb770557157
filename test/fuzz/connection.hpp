// One connection to a server of the product, over a socket pair.
#pragma once

#include <sys/socket.h>

#include <array>
#include <boost/asio/co_spawn.hpp>

#include "base/unique_fd.hpp"
#include "fuzz/fuzz.hpp"
#include "net/stream_handler.hpp"

namespace whitewater::fuzz {

// Turns of the reactor for one input: many times what any takes.
inline constexpr int turns_max = 100'000;

// Sends `bytes` in pieces that the server takes one after the other, and closes that side. The server must then end the
// connection. Returns what it has sent.
inline std::string converse(net::IoContext& context, net::StreamHandler& server, std::string_view bytes,
                            std::size_t piece_bytes) {
  std::array<int, 2> ends{};
  WW_ASSERT(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
  const base::UniqueFd client(ends[1]);
  auto socket = net::TcpSocket::adopt(context.get_executor(), base::UniqueFd(ends[0])).value();
  bool has_ended = false;
  boost::asio::co_spawn(context, server.serve(net::Stream(std::move(socket)), {}),
                        [&](const std::exception_ptr& failure) {
                          WW_ASSERT(failure == nullptr);
                          has_ended = true;
                        });
  std::string sent;
  const auto receive = [&] {
    std::array<char, 4096> buffer{};
    for (ssize_t size = 0; (size = ::recv(client.get(), buffer.data(), buffer.size(), 0)) > 0;) {
      sent.append(buffer.data(), static_cast<std::size_t>(size));
    }
  };
  for (; !bytes.empty() && !has_ended; context.poll(), receive()) {
    const std::string_view piece = bytes.substr(0, piece_bytes);
    // A server that has given up takes no more.
    (void)::send(client.get(), piece.data(), piece.size(), MSG_NOSIGNAL);
    bytes.remove_prefix(piece.size());
  }
  ::shutdown(client.get(), SHUT_WR);
  for (int turns = 0; !has_ended && turns < turns_max; ++turns, receive()) context.run_one();
  WW_ASSERT_MSG(has_ended, "the connection does not end");
  return sent;
}

}  // namespace whitewater::fuzz
