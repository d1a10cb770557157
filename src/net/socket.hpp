// TcpSocket and TcpAcceptor wrap Asio's classes so that their memory layout is the same for io_uring and epoll. They
// can also hold Unix sockets, for which they report no endpoint. Asio's composed operations, such as async_write,
// accept a TcpSocket. Use the objects only on the thread of their executor. A moved-from object may only be destroyed
// or assigned to.
#pragma once

#include <array>
#include <boost/asio/buffer.hpp>
#include <cstddef>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/unique_fd.hpp"
#include "net/completion.hpp"

namespace whitewater::net {

class TcpSocket {
 public:
  using executor_type = Executor;
  using lowest_layer_type = TcpSocket;

  // Creates a socket that stays closed until async_connect() is called.
  explicit TcpSocket(const Executor& executor);
  [[nodiscard]] static base::Result<TcpSocket> adopt(const Executor& executor, base::UniqueFd descriptor);
  TcpSocket(TcpSocket&& other) noexcept;
  TcpSocket& operator=(TcpSocket&& other) noexcept;
  ~TcpSocket();

  [[nodiscard]] executor_type get_executor() const;
  [[nodiscard]] TcpSocket& lowest_layer() { return *this; }
  // Returns the file descriptor, or -1 if the socket is closed.
  [[nodiscard]] int native_handle() const;
  [[nodiscard]] bool is_open() const { return native_handle() >= 0; }

  // cancel(), close() and release() make all pending operations complete with operation_aborted.
  void cancel();
  void close();
  [[nodiscard]] base::UniqueFd release();

  template <class Token>
  auto async_connect(const Endpoint& endpoint, Token&& token) {
    return initiate<error_code>(std::forward<Token>(token),
                                [this, endpoint](auto done) { this->start_connect(endpoint, std::move(done)); });
  }
  template <class Token>
  auto async_read_some(asio::mutable_buffer into, Token&& token) {
    return initiate<error_code, std::size_t>(std::forward<Token>(token),
                                             [this, into](auto done) { this->start_read(into, std::move(done)); });
  }
  template <class Buffers, class Token>
  auto async_write_some(const Buffers& buffers, Token&& token) {
    return initiate<error_code, std::size_t>(std::forward<Token>(token), [this, bytes = gather(buffers)](auto done) {
      this->start_write(bytes, std::move(done));
    });
  }

 private:
  friend class TcpAcceptor;
  struct Backend;
  using Transferred = Completion<error_code, std::size_t>;

  // A copy of the first buffers of a buffer sequence. It holds as many as async_write passes to a single write.
  struct Gathered {
    std::array<asio::const_buffer, 16> buffers;
    std::size_t count = 0;
    [[nodiscard]] const asio::const_buffer* begin() const { return buffers.data(); }
    [[nodiscard]] const asio::const_buffer* end() const { return buffers.data() + count; }
  };
  template <class Buffers>
  static auto gather(const Buffers& buffers) {
    if constexpr (std::is_convertible_v<Buffers, asio::const_buffer>) {
      return asio::const_buffer(buffers);
    } else {
      Gathered first;
      for (auto one = buffers.begin(); one != buffers.end() && first.count < first.buffers.size(); ++one) {
        first.buffers[first.count++] = *one;
      }
      return first;
    }
  }

  explicit TcpSocket(std::unique_ptr<Backend> backend);
  void start_connect(const Endpoint& endpoint, Completion<error_code> done);
  void start_read(asio::mutable_buffer into, Transferred done);
  void start_write(asio::const_buffer bytes, Transferred done);
  void start_write(const Gathered& bytes, Transferred done);

  std::unique_ptr<Backend> backend_;
};

class TcpAcceptor {
 public:
  // Creates a closed acceptor. To get one that listens, use the functions in net/listen.hpp.
  explicit TcpAcceptor(const Executor& executor);
  [[nodiscard]] static base::Result<TcpAcceptor> adopt(const Executor& executor, base::UniqueFd listening);
  TcpAcceptor(TcpAcceptor&& other) noexcept;
  TcpAcceptor& operator=(TcpAcceptor&& other) noexcept;
  ~TcpAcceptor();

  // Returns the file descriptor, or -1 if the acceptor is closed.
  [[nodiscard]] int native_handle() const;
  [[nodiscard]] bool is_open() const { return native_handle() >= 0; }
  [[nodiscard]] Endpoint local_endpoint() const;
  void close();

  // Accepts a connection that the kernel has already established, without waiting. Returns nullopt if there is none.
  [[nodiscard]] std::optional<TcpSocket> accept_now();
  template <class Token>
  auto async_accept(Token&& token) {
    return initiate<error_code, TcpSocket>(std::forward<Token>(token),
                                           [this](auto done) { start_accept(std::move(done)); });
  }

 private:
  struct Backend;
  void start_accept(Completion<error_code, TcpSocket> done);

  std::unique_ptr<Backend> backend_;
};

}  // namespace whitewater::net
