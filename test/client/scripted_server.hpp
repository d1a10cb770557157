// A server on loopback for tests of the client and its commands: it gives each connection the next answer of a script.
#pragma once

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "catch.hpp"

namespace whitewater::client {

// A port of 127.0.0.1 that is taken while the object lives. Without `listens` every connection to it is refused.
class LoopbackPort {
 public:
  explicit LoopbackPort(bool listens = true) : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    REQUIRE(::bind(fd_, reinterpret_cast<sockaddr*>(&address), size) == 0);
    if (listens) REQUIRE(::listen(fd_, 8) == 0);
    REQUIRE(::getsockname(fd_, reinterpret_cast<sockaddr*>(&address), &size) == 0);
    endpoint_ = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  }
  ~LoopbackPort() { ::close(fd_); }
  LoopbackPort(const LoopbackPort&) = delete;
  LoopbackPort& operator=(const LoopbackPort&) = delete;

  [[nodiscard]] const std::string& endpoint() const { return endpoint_; }
  // The next connection, or a negative number after stop().
  [[nodiscard]] int accept() const { return ::accept(fd_, nullptr, nullptr); }
  void stop() const { ::shutdown(fd_, SHUT_RDWR); }

 private:
  int fd_;
  std::string endpoint_;
};

// The server's side of a connection, in TLS if there is a context.
class ServedClient {
 public:
  ServedClient(int fd, SSL_CTX* context) : fd_(fd), tls_(context != nullptr ? SSL_new(context) : nullptr, SSL_free) {
    if (tls_ != nullptr) is_open_ = SSL_set_fd(tls_.get(), fd_) == 1 && SSL_accept(tls_.get()) == 1;
  }
  ~ServedClient() { ::close(fd_); }
  ServedClient(const ServedClient&) = delete;
  ServedClient& operator=(const ServedClient&) = delete;

  // Nothing at the end, and from a client that was refused.
  std::string receive() {
    char chunk[4096];
    const auto size = !is_open_         ? 0
                      : tls_ != nullptr ? SSL_read(tls_.get(), chunk, sizeof chunk)
                                        : ::recv(fd_, chunk, sizeof chunk, 0);
    return {chunk, static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
  }
  void send(std::string_view text) {
    if (!is_open_ || text.empty()) return;
    if (tls_ != nullptr) {
      SSL_write(tls_.get(), text.data(), static_cast<int>(text.size()));
    } else {
      ::send(fd_, text.data(), text.size(), MSG_NOSIGNAL);
    }
  }
  void end() {
    if (is_open_ && tls_ != nullptr) SSL_shutdown(tls_.get());
    ::shutdown(fd_, SHUT_WR);
  }

 private:
  int fd_;
  std::unique_ptr<SSL, void (*)(SSL*)> tls_;
  bool is_open_ = true;
};

// Each answer is a text to send, or nothing and a closed connection.
class ScriptedServer {
 public:
  explicit ScriptedServer(std::vector<std::string> answers, std::shared_ptr<SSL_CTX> tls = nullptr)
      : answers_(std::move(answers)), tls_(std::move(tls)) {
    thread_ = std::thread([this] { serve(); });
  }
  ~ScriptedServer() {
    port_.stop();
    thread_.join();
  }
  ScriptedServer(const ScriptedServer&) = delete;
  ScriptedServer& operator=(const ScriptedServer&) = delete;

  [[nodiscard]] std::string endpoint() const { return port_.endpoint(); }
  [[nodiscard]] int connections() const { return connections_; }
  // What the clients have sent, each with its body.
  [[nodiscard]] std::vector<std::string> requests() {
    const std::lock_guard lock(mutex_);
    return requests_;
  }

 private:
  static bool is_whole(const std::string& request) {
    const auto end = request.find("\r\n\r\n");
    if (end == std::string::npos) return false;
    const auto length = request.find("Content-Length: ");
    return length == std::string::npos || request.size() >= end + 4 + std::stoul(request.substr(length + 16));
  }

  void serve() {
    // OpenSSL writes without MSG_NOSIGNAL. Only this thread ignores the signal: the client must not need that.
    sigset_t broken_pipe;
    ::sigemptyset(&broken_pipe);
    ::sigaddset(&broken_pipe, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
    for (const auto& answer : answers_) {
      const int accepted = port_.accept();
      if (accepted < 0) return;
      ++connections_;
      ServedClient client(accepted, tls_.get());
      std::string request;
      while (!is_whole(request)) {
        const std::string got = client.receive();
        if (got.empty()) break;
        request += got;
      }
      {
        const std::lock_guard lock(mutex_);
        requests_.push_back(request);
      }
      // In pieces, so that the client has to put them together.
      for (std::size_t i = 0; i < answer.size(); i += 7) client.send(std::string_view(answer).substr(i, 7));
      client.end();
      while (!client.receive().empty()) {
      }
    }
  }
  std::vector<std::string> answers_;
  std::shared_ptr<SSL_CTX> tls_;
  std::mutex mutex_;
  std::vector<std::string> requests_;
  std::atomic<int> connections_ = 0;
  LoopbackPort port_;
  std::thread thread_;
};

inline std::string answer(int status, const std::string& body) {
  return "HTTP/1.1 " + std::to_string(status) +
         " X\r\nContent-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

}  // namespace whitewater::client
