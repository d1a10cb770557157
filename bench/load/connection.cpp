#include "load/connection.hpp"

#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::bench {
namespace {

constexpr std::uint32_t always = EPOLLIN | EPOLLRDHUP;
// Large enough that a long answer takes few system calls, and small enough to stay in the processor's cache.
constexpr std::size_t read_bytes_max = 256UL << 10;

}  // namespace

Connection::Connection(int epoll, std::uint64_t event_data, const ExchangeSetup& setup, Exchange::Listener& listener)
    : epoll_(epoll), event_data_(event_data), setup_(setup), listener_(listener) {}

void Connection::close() {
  if (fd_ >= 0) ::close(fd_);  // takes it out of epoll too
  fd_ = -1;
  state_ = State::closed;
}

Connection::Event Connection::break_off(Event event, std::string cause) {
  cause_ = std::move(cause);
  close();
  return event;
}

Connection::Event Connection::give_up(const std::string& cause) {
  return break_off(state_ == State::connecting ? Event::refused : Event::broken, cause);
}

std::string Connection::describe_error() const { return peer_ + ": " + cause_; }

void Connection::watch(std::uint32_t events) {
  epoll_event event{};
  event.events = events;
  event.data.u64 = event_data_;
  if (::epoll_ctl(epoll_, EPOLL_CTL_MOD, fd_, &event) != 0) ::epoll_ctl(epoll_, EPOLL_CTL_ADD, fd_, &event);
}

Connection::Event Connection::connect(const Address& address, const TlsContext& tls) {
  WW_ASSERT(state_ == State::closed);
  exchange_ = make_exchange(setup_, address.host, listener_);
  if (tls) tls_.emplace(tls, setup_.protocol == Protocol::grpc);
  peer_ = describe(address);
  has_hung_up_ = awaits_room_ = false;
  out_.clear();
  sent_bytes_ = 0;
  fd_ = ::socket(address.bytes.sin6_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd_ < 0) return break_off(Event::refused, std::strerror(errno));
  const int on = 1;
  ::setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  state_ = State::connecting;
  if (::connect(fd_, reinterpret_cast<const sockaddr*>(&address.bytes), address.size) == 0) return on_connected();
  if (errno != EINPROGRESS) return break_off(Event::refused, std::strerror(errno));
  watch(EPOLLOUT);
  return Event::none;
}

Connection::Event Connection::on_connected() {
  watch(always);
  state_ = State::open;
  return Event::connected;
}

void Connection::ask(std::size_t slot, std::string_view body) {
  WW_ASSERT(state_ == State::open);
  exchange_->ask(slot, body);
}

Connection::Event Connection::flush() {
  WW_ASSERT(state_ == State::open);
  const std::size_t sealed = out_.size();
  exchange_->append_output(out_);
  if (tls_) tls_->seal(out_, sealed);
  while (sent_bytes_ < out_.size()) {
    const ssize_t n = ::send(fd_, out_.data() + sent_bytes_, out_.size() - sent_bytes_, MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN) {
      // Requests join at the back meanwhile, so the buffer may never become empty.
      if (sent_bytes_ > out_.size() / 2) out_.erase(0, std::exchange(sent_bytes_, 0));
      if (!std::exchange(awaits_room_, true)) watch(always | EPOLLOUT);
      return Event::none;
    }
    if (n < 0) return break_off(Event::broken, std::strerror(errno));
    sent_bytes_ += static_cast<std::size_t>(n);
    ++send_count_;
  }
  out_.clear();
  sent_bytes_ = 0;
  if (std::exchange(awaits_room_, false)) watch(always);
  return Event::none;
}

Connection::Event Connection::on_event(std::uint32_t events) {
  if (state_ == State::closed) return Event::none;  // an event of the socket that was closed in this turn
  if (state_ == State::connecting) {
    int error = 0;
    socklen_t size = sizeof error;
    ::getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &size);
    return error == 0 ? on_connected() : break_off(Event::refused, std::strerror(error));
  }
  if ((events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0) has_hung_up_ = true;
  if ((events & ~static_cast<std::uint32_t>(EPOLLOUT)) == 0) return Event::none;
  return receive();
}

// What one read leaves in the socket is an event of the next turn.
Connection::Event Connection::receive() {
  static thread_local std::array<char, read_bytes_max> buffer;
  const ssize_t n = ::recv(fd_, buffer.data(), buffer.size(), 0);
  if (n < 0 && (errno == EINTR || errno == EAGAIN)) return Event::none;
  if (n < 0) return break_off(Event::broken, std::strerror(errno));
  if (n == 0) return break_off(Event::broken, "connection closed by the server");
  std::string_view bytes(buffer.data(), static_cast<std::size_t>(n));
  if (tls_ && !tls_->open(bytes)) return break_off(Event::broken, "TLS has failed");
  if (!bytes.empty() && !exchange_->take(bytes)) return break_off(Event::broken, exchange_->describe_error());
  return Event::none;
}

}  // namespace whitewater::bench
