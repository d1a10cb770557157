// Connection: one connection on a non-blocking socket in the caller's epoll. It moves bytes between the socket and an
// Exchange, which knows the protocol and hands the answers to the listener. When to connect, what to send and what an
// answer means is the caller's. Requests gather until flush(), so that many of them take one system call.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "load/addresses.hpp"
#include "load/exchange.hpp"
#include "load/tls.hpp"

namespace whitewater::bench {

class Connection {
 public:
  enum class State : std::uint8_t { closed, connecting, open };
  // What a call led to. `refused`: no connection came about. `broken`: it ended, or what came is not of its protocol.
  enum class Event : std::uint8_t { none, connected, refused, broken };

  // `listener` outlives it.
  Connection(int epoll, std::uint64_t event_data, const ExchangeSetup& setup, Exchange::Listener& listener);
  ~Connection() { close(); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  Event connect(const Address& address, const TlsContext& tls);  // from closed
  void ask(std::size_t slot, std::string_view body);             // while it is open and not ending
  Event flush();                                                 // broken or none
  // Reads once, and calls the listener. The caller flushes afterwards: the protocol may have something to answer.
  Event on_event(std::uint32_t events);
  void close();
  // For whoever keeps the time: `refused` while connecting, else `broken`.
  Event give_up(const std::string& cause);

  [[nodiscard]] State state() const { return state_; }
  // It only grows. While it is what it was at ask(), no byte of that request has left.
  [[nodiscard]] std::uint64_t send_count() const { return send_count_; }
  [[nodiscard]] bool is_ending() const { return has_hung_up_ || exchange_->is_last(); }  // it takes no more requests
  [[nodiscard]] std::string describe_error() const;  // after refused and broken: "ADDRESS: cause"

 private:
  Event on_connected();
  Event receive();
  Event break_off(Event event, std::string cause);
  void watch(std::uint32_t events);

  int epoll_;
  std::uint64_t event_data_;
  ExchangeSetup setup_;
  Exchange::Listener& listener_;
  std::unique_ptr<Exchange> exchange_;
  std::optional<Tls> tls_;
  int fd_ = -1;
  State state_ = State::closed;
  std::string peer_;
  std::string cause_;
  std::string out_;
  std::size_t sent_bytes_ = 0;  // of it
  std::uint64_t send_count_ = 0;
  bool has_hung_up_ = false;
  bool awaits_room_ = false;  // the socket's buffer was full
};

}  // namespace whitewater::bench
