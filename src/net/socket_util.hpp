// What every connection does to its socket: options, a hard end, a polite end. No state.
#pragma once

#include <cstddef>
#include <string>

#include "net/stream.hpp"

namespace whitewater::net {

void set_no_delay(TcpSocket& socket);
// TCP_NODELAY, keepalive probes, TCP_USER_TIMEOUT: a vanished peer is noticed within `user_timeout` even while nothing
// is read. One lost probe ends the connection, so these are only for connections that this side or a member dials again.
void set_stream_options(TcpSocket& socket, base::Duration user_timeout = base::seconds(10));
// Sets TCP_NODELAY, keep-alive and TCP_USER_TIMEOUT on a client's socket. The time-outs are long enough for the connection to
// survive a network outage of up to `client_patience`.
void set_client_options(TcpSocket& socket);
// Counts the connection as dropped if a read or write has failed because the kernel gave up on the client.
void count_if_unresponsive(error_code error);

// A socket for both families shows IPv4 addresses as ::ffff:a.b.c.d.
[[nodiscard]] asio::ip::address in_own_form(const asio::ip::address& address);

// The address that the other side connected from, IPv4 in its own form also where the port takes both families; empty
// when the connection is gone.
[[nodiscard]] std::string remote_address(const TcpSocket& socket);
[[nodiscard]] std::uint16_t remote_port(const TcpSocket& socket);

// Ends whatever waits on the socket: pending reads see the end, pending writes an error. The socket stays open, so that
// its number cannot be reused under an operation that has not completed yet; its owner closes it.
void abort_connection(TcpSocket& socket);

// Whether the other side has closed or reset the connection, although bytes of it may be unread.
[[nodiscard]] bool has_left(int socket);

// The other side reads what was sent, and then the end.
void end_sending(TcpSocket& socket);

// From now on the kernel drops each SYN for this listening socket. Handshakes that have begun are completed. A client
// whose SYN was dropped sends it again after a second.
void ignore_new_connections(TcpAcceptor& acceptor);

// How much is read and thrown away from a peer that was refused.
inline constexpr std::size_t refusal_discard_bytes_max = 64UL << 10;

// After a last answer: says that no more comes, then reads and throws away what the other side still sends, so that the
// answer arrives instead of a reset. Bounded in bytes and time.
Awaitable<void> close_politely(TcpSocket* socket, std::size_t discard_bytes_max, base::Duration timeout);
Awaitable<void> close_politely(Stream* stream, std::size_t discard_bytes_max, base::Duration timeout);

}  // namespace whitewater::net
