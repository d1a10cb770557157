// DnsLookup: one question to one DNS server through c-ares on the reactor. Each has a c-ares channel of its own: no
// cache, no shared socket, and a failure of one does not touch the others. c-ares owns the sockets; Asio only waits on
// them and releases them before c-ares closes them. Reactor thread. Does not choose servers and does not interpret
// answers.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/error.hpp"
#include "net/timer.hpp"

struct ares_channeldata;

namespace whitewater::discovery {

enum class DnsTransport : std::uint8_t { udp, tcp };  // udp: EDNS, and TCP by itself when the answer is truncated
enum class DnsType : std::uint8_t { a = 1, aaaa = 28, srv = 33 };

struct DnsQuestion {
  std::string name;  // absolute
  DnsType type = DnsType::a;
  DnsTransport transport = DnsTransport::udp;
};

struct DnsPatience {
  base::Duration try_timeout = base::milliseconds(1000);  // of one packet
  std::uint32_t tries = 2;
};

// The owner closes it. The reactor's handlers hold a reference of their own, so that none runs on freed memory, and do
// nothing once it is closed.
class DnsLookup : public std::enable_shared_from_this<DnsLookup> {
 public:
  // `on_end` is called at most once, perhaps within start(). It must not close the lookup.
  DnsLookup(net::Executor executor, DnsPatience patience, std::function<void()> on_end);
  ~DnsLookup();
  DnsLookup(const DnsLookup&) = delete;
  DnsLookup& operator=(const DnsLookup&) = delete;

  // `server`: "host:port", an IP literal.
  void start(const std::string& server, const DnsQuestion& question);
  void close();

  [[nodiscard]] bool is_done() const { return is_done_; }
  // Valid once it is done. Zero for a whole message with the code NOERROR or NXDOMAIN; else dns_silent, dns_refused,
  // dns_failed, dns_unreachable or malformed.
  [[nodiscard]] base::Errc error() const { return error_; }
  [[nodiscard]] const std::string& message() const { return message_; }

 private:
  struct Socket;
  bool open(const std::string& server, DnsTransport transport);
  void pump();
  void arm(int fd, const std::shared_ptr<Socket>& socket);
  [[nodiscard]] bool is_current(int fd, const std::shared_ptr<Socket>& socket) const;
  void process(int read_fd, int write_fd);
  void finish(base::Errc error);
  static void on_socket_state(void* data, int fd, int readable, int writable);
  static void on_message(void* data, int status, int timeouts, unsigned char* bytes, int size);

  net::Executor executor_;
  DnsPatience patience_;
  std::function<void()> on_end_;
  ares_channeldata* channel_ = nullptr;
  net::Timer retry_;  // c-ares' own next time-out
  std::map<int, std::shared_ptr<Socket>> sockets_;
  bool is_done_ = false;
  bool is_closed_ = false;
  base::Errc error_{};
  std::string message_;
};

}  // namespace whitewater::discovery
