#include "net/listener.hpp"

#include <unistd.h>

#include <utility>

#include "base/assert.hpp"
#include "base/number.hpp"
#include "net/listen.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

bool is_resource_shortage(error_code error) {
  namespace errc = boost::system::errc;
  return error == errc::too_many_files_open || error == errc::too_many_files_open_in_system ||
         error == errc::no_buffer_space || error == errc::not_enough_memory;
}

[[noreturn]] void fail_bind(const Endpoint& endpoint, error_code error) {
  namespace errc = boost::system::errc;
  std::string next = "check the address";
  if (error == errc::address_in_use) next = "another process listens there: stop it, or choose another address or port";
  if (error == errc::address_not_available) next = "no network interface of this machine has that address";
  if (error == errc::permission_denied) next = "ports below 1024 need the capability NET_BIND_SERVICE";
  throw base::FatalError(base::ExitCode::network,
                         "cannot listen on " + describe(endpoint) + ": " + error.message() + "; " + next);
}

bool is_missing_here(error_code error) {
  namespace errc = boost::system::errc;
  return error == errc::address_not_available || error == errc::address_family_not_supported;
}

TcpAcceptor bind(Executor executor, const Endpoint& endpoint, int backlog, base::LogSink& sink) {
  auto acceptor = listen_at(executor, endpoint, backlog);
  if (is_missing_here(acceptor.error()) && endpoint.address() == asio::ip::address_v6::any()) {
    sink.info("net", "this machine has no IPv6: listening on IPv4 alone", {{"port", endpoint.port()}});
    acceptor = listen_at(executor, {asio::ip::address_v4::any(), endpoint.port()}, backlog);
  }
  if (!acceptor) fail_bind(endpoint, acceptor.error());
  return std::move(*acceptor);
}

}  // namespace

Endpoint parse_listen_address(std::string_view address) {
  const auto fail = [&](std::string_view why) {
    throw base::FatalError(base::ExitCode::network, "the listen address \"" + std::string(address) + "\" " +
                                                        std::string(why) +
                                                        "; give it as 10.0.0.1:8090, [::1]:8090 or :8090");
  };
  const auto colon = address.rfind(':');
  if (colon == std::string_view::npos) fail("has no port");
  auto host = address.substr(0, colon);
  const auto number = base::parse_number<std::uint16_t>(address.substr(colon + 1));
  if (!number) fail("has no valid port");
  const std::uint16_t port = *number;
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  if (host.empty()) return {asio::ip::address_v6::any(), port};
  if (host == "localhost") return {asio::ip::address_v4::loopback(), port};
  error_code bad_address;
  const auto parsed = asio::ip::make_address(std::string(host), bad_address);
  if (bad_address) fail("has no valid IP address");
  return {parsed, port};
}

std::string describe(const ListenAddress& address) {
  const Transport transport = address.policy.transport;
  if (transport == Transport::either) return describe(address.endpoint);
  const std::string separator = transport == Transport::tls ? "s://" : "://";
  if (!address.socket_file.empty()) return "unix" + separator + address.socket_file;
  return "http" + separator + describe(address.endpoint);
}

Listener::Listener(Executor executor, const std::vector<ListenAddress>& addresses, ListenerHandlers handlers,
                   base::LogSink& sink, ListenerOptions options)
    : executor_(executor),
      sink_(sink),
      options_(std::move(options)),
      connections_(executor),
      reception_(handlers, options_, counters_, sink) {
  set_client_connections_max(options_.client_connections_max);
  WW_ASSERT(!addresses.empty());
  doors_.reserve(addresses.size());
  for (const ListenAddress& address : addresses) {
    const Endpoint& endpoint = address.endpoint;
    if (!address.socket_file.empty()) {
      doors_.push_back({bind_socket_file(executor_, address.socket_file, options_.backlog), address});
      continue;
    }
    if (!address.is_optional) {
      doors_.push_back({bind(executor_, endpoint, options_.backlog, sink_), address});
      continue;
    }
    if (auto acceptor = listen_at(executor_, endpoint, options_.backlog)) {
      doors_.push_back({std::move(*acceptor), address});
    } else {
      refused_.push_back({endpoint, acceptor.error().message(), is_missing_here(acceptor.error())});
    }
  }
  for (Door& door : doors_) {
    if (door.address.socket_file.empty()) door.address.endpoint = door.acceptor.local_endpoint();
  }
}

std::vector<Endpoint> Listener::endpoints() const {
  std::vector<Endpoint> result;
  for (const Door& door : doors_) {
    if (door.acceptor.is_open() && door.address.socket_file.empty()) result.push_back(door.address.endpoint);
  }
  return result;
}

std::vector<ListenAddress> Listener::addresses() const {
  std::vector<ListenAddress> result;
  result.reserve(doors_.size());
  for (const Door& door : doors_) result.push_back(door.address);
  return result;
}

Awaitable<void> Listener::run() {
  for (auto& door : doors_) connections_.spawn(accept_loop(&door));
  co_await connections_.join();
}

void Listener::stop_accepting() {
  is_stopping_ = true;
  for (auto& door : doors_) {
    if (!door.acceptor.is_open()) continue;
    // A connection that is established between the last accept and the close would be reset, with its request sent.
    if (door.address.socket_file.empty()) {
      ignore_new_connections(door.acceptor);
    } else {
      ::unlink(door.address.socket_file.c_str());
    }
    take_backlog(door);
    door.acceptor.close();
  }
}

void Listener::end_silent() {
  WW_ASSERT(is_stopping_);
  reception_.end_silent();
}

// Accepts the connections that the kernel has already established: closing the socket would reset them.
void Listener::take_backlog(Door& door) {
  for (int n = 0; n < options_.backlog; ++n) {
    auto socket = door.acceptor.accept_now();
    if (!socket) return;
    ++counters_.accepted;
    const bool is_short_of_files = socket->native_handle() >= options_.last_descriptor;
    connections_.spawn(reception_.serve(std::move(*socket), door.address.policy));
    if (is_short_of_files) return;
  }
}

Awaitable<void> Listener::accept_loop(Door* door) {
  const base::Counted running(accept_loops_);
  while (!is_stopping_) {
    auto [error, socket] = co_await door->acceptor.async_accept(as_result);
    if (!error) {
      ++counters_.accepted;
      const bool is_short_of_files = socket.native_handle() >= options_.last_descriptor;
      connections_.spawn(reception_.serve(std::move(socket), door->address.policy));
      if (is_short_of_files) co_await sleep_for(options_.accept_pause);
      continue;
    }
    if (is_stopping_) co_return;
    ++counters_.accept_errors;
    // A connection that ended before it was accepted needs no action. A shortage does: wait, so that the loop does not
    // spin.
    if (is_resource_shortage(error)) {
      sink_.warn("net", "cannot accept connections: raise the limit of open files",
                 {{"cause", error.message()}, {"errors", std::uint64_t{counters_.accept_errors}}});
      co_await sleep_for(options_.accept_pause);
    } else if (error != boost::system::errc::connection_aborted) {
      co_await sleep_for(options_.accept_pause);
    }
  }
}

}  // namespace whitewater::net
