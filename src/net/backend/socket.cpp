#include "net/socket.hpp"

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>

namespace whitewater::net {
namespace {

using AsioSocket = asio::basic_stream_socket<Tcp, Executor>;

template <class Object>
error_code assign(Object& object, base::UniqueFd& descriptor) {
  error_code error;
  // Passing IPv6 is correct for any descriptor, because Asio uses the address family only for a socket that it still
  // has to open or bind.
  object.assign(Tcp::v6(), descriptor.get(), error);
  if (!error) (void)descriptor.release();
  return error;
}

}  // namespace

struct TcpSocket::Backend {
  explicit Backend(AsioSocket own) : socket(std::move(own)) {}
  AsioSocket socket;
};

TcpSocket::TcpSocket(std::unique_ptr<Backend> backend) : backend_(std::move(backend)) {}
TcpSocket::TcpSocket(const Executor& executor) : TcpSocket(std::make_unique<Backend>(AsioSocket(executor))) {}
TcpSocket::TcpSocket(TcpSocket&& other) noexcept = default;
TcpSocket& TcpSocket::operator=(TcpSocket&& other) noexcept = default;
TcpSocket::~TcpSocket() = default;

base::Result<TcpSocket> TcpSocket::adopt(const Executor& executor, base::UniqueFd descriptor) {
  TcpSocket socket(executor);
  if (const error_code error = assign(socket.backend_->socket, descriptor)) return error;
  return socket;
}

Executor TcpSocket::get_executor() const { return backend_->socket.get_executor(); }

int TcpSocket::native_handle() const { return backend_->socket.native_handle(); }

void TcpSocket::cancel() {
  error_code ignored;
  backend_->socket.cancel(ignored);
}

void TcpSocket::close() {
  error_code ignored;
  backend_->socket.close(ignored);
}

base::UniqueFd TcpSocket::release() { return base::UniqueFd(backend_->socket.release()); }

void TcpSocket::start_connect(const Endpoint& endpoint, Completion<error_code> done) {
  backend_->socket.async_connect(endpoint, std::move(done));
}

void TcpSocket::start_read(asio::mutable_buffer into, Transferred done) {
  backend_->socket.async_read_some(into, std::move(done));
}

void TcpSocket::start_write(asio::const_buffer bytes, Transferred done) {
  backend_->socket.async_write_some(bytes, std::move(done));
}

void TcpSocket::start_write(const Gathered& bytes, Transferred done) {
  backend_->socket.async_write_some(bytes, std::move(done));
}

struct TcpAcceptor::Backend {
  explicit Backend(const Executor& executor) : acceptor(executor) {}
  asio::basic_socket_acceptor<Tcp, Executor> acceptor;
};

TcpAcceptor::TcpAcceptor(const Executor& executor) : backend_(std::make_unique<Backend>(executor)) {}
TcpAcceptor::TcpAcceptor(TcpAcceptor&& other) noexcept = default;
TcpAcceptor& TcpAcceptor::operator=(TcpAcceptor&& other) noexcept = default;
TcpAcceptor::~TcpAcceptor() = default;

base::Result<TcpAcceptor> TcpAcceptor::adopt(const Executor& executor, base::UniqueFd listening) {
  TcpAcceptor acceptor(executor);
  if (const error_code error = assign(acceptor.backend_->acceptor, listening)) return error;
  return acceptor;
}

int TcpAcceptor::native_handle() const { return backend_->acceptor.native_handle(); }

Endpoint TcpAcceptor::local_endpoint() const { return backend_->acceptor.local_endpoint(); }

void TcpAcceptor::close() {
  error_code ignored;
  backend_->acceptor.close(ignored);
}

std::optional<TcpSocket> TcpAcceptor::accept_now() {
  error_code error;
  backend_->acceptor.non_blocking(true, error);
  if (error) return std::nullopt;
  AsioSocket accepted = backend_->acceptor.accept(error);
  if (error) return std::nullopt;
  return TcpSocket(std::make_unique<TcpSocket::Backend>(std::move(accepted)));
}

void TcpAcceptor::start_accept(Completion<error_code, TcpSocket> done) {
  const auto slot = done.get_cancellation_slot();
  backend_->acceptor.async_accept(
      asio::bind_cancellation_slot(slot, [done = std::move(done)](error_code error, AsioSocket accepted) mutable {
        done(error, TcpSocket(std::make_unique<TcpSocket::Backend>(std::move(accepted))));
      }));
}

}  // namespace whitewater::net
