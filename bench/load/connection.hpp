// Connection: one connection on a non-blocking socket in the caller's epoll, with one request at a time. It moves bytes
// between the socket and an Exchange, which knows the protocol, and says what happened; when to connect, what to send and
// what an answer means is the caller's.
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
  enum class State : std::uint8_t { closed, connecting, idle, busy };
  // What an event or a send led to. `refused`: no connection came about. `broken`: it ended, or what came is not of its protocol.
  enum class Event : std::uint8_t { none, connected, refused, answered, broken };

  // `requests` outlives it.
  Connection(int epoll, std::uint64_t event_data, const Requests& requests, bool asks_timing);
  ~Connection() { close(); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  Event connect(const Address& address, bool uses_tls);  // from closed
  Event send(std::string body);                          // from idle; broken or none
  Event on_event(std::uint32_t events);
  void take_answer() { state_ = State::idle; }  // after `answered`, when it has been read
  void close();
  // For whoever keeps the time: `refused` while connecting, else `broken`.
  Event give_up(const std::string& cause);

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] Answer answer() const { return exchange_->answer(); }
  [[nodiscard]] bool has_sent() const { return has_sent_; }    // any byte of the request under way
  [[nodiscard]] bool is_ending() const { return is_ending_; }  // the server ends it after this answer, or has
  [[nodiscard]] std::string describe_error() const;            // after refused and broken: "ADDRESS: cause"

 private:
  Event on_connected();
  Event flush();
  Event receive();
  Event break_off(Event event, std::string cause);
  void watch(std::uint32_t events);

  int epoll_;
  std::uint64_t event_data_;
  const Requests& requests_;
  bool asks_timing_;
  std::unique_ptr<Exchange> exchange_;
  std::optional<Tls> tls_;
  int fd_ = -1;
  State state_ = State::closed;
  std::string peer_;
  std::string cause_;
  std::string out_;
  std::size_t sent_bytes_ = 0;  // of it
  bool has_sent_ = false;
  bool is_ending_ = false;
  bool awaits_room_ = false;  // the socket's buffer was full
};

}  // namespace whitewater::bench
