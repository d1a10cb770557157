// Stream: a connection as whoever serves it reads and writes it, plain or with TLS. Asio's composed operations take it
// like a socket. Owned by its handler; reactor thread. It has no time-outs: its users do.
#pragma once

#include <boost/asio/compose.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/operator_reserve.hpp"
#include "net/origin.hpp"
#include "net/socket.hpp"
#include "net/tls_engine.hpp"
#include "net/tls_review.hpp"

namespace whitewater::net {

// For async_write. Each piece takes a turn of the reactor. A busy turn makes more events and entries than fit into
// Asio's pieces of 64 KiB, so watchers and followers would fall behind.
struct InLargePieces {
  static constexpr std::size_t bytes_max = 512UL << 10;
  std::size_t operator()(const error_code& error, std::size_t /*written*/) const { return error ? 0 : bytes_max; }
};

class Stream {
 public:
  using executor_type = Executor;
  // Why an HTTP/1 request is refused; empty if it is admitted.
  using RequestJudge = std::function<std::string_view(std::string_view method, std::string_view target)>;

  explicit Stream(TcpSocket socket) : connection_(std::make_unique<Connection>(std::move(socket))) {}

  // The server's half of TLS's handshake. `head`: what was read of the client's already.
  Awaitable<base::Result<void>> accept_tls(SharedContext context, std::string head, bool prefers_http1 = false);
  // `server_name`, unless it is empty, tells the server which certificate to show.
  Awaitable<base::Result<void>> connect_tls(SharedContext context, const std::string& server_name = {});
  // Why a handshake of members has ended with this error.
  [[nodiscard]] std::string member_problem(error_code error) const;
  // After the handshake, if there is one. `is_member`: it was that of members.
  void note_origin(bool is_member, bool is_grpc_only = false);
  // Null before note_origin().
  [[nodiscard]] const std::shared_ptr<const Origin>& origin() const { return connection_->origin; }
  // Adds to the origin's traffic, if there is an origin.
  void count(base::SharedCount Traffic::* what, std::size_t more = 1) const {
    if (origin()) origin()->traffic.*what += more;
  }
  // What was wrong with the client's certificate; empty: nothing, or it showed none.
  [[nodiscard]] std::string certificate_problem() const;
  // Says that no more comes, so that the client does not take the end for a cut. A plain connection needs no such word.
  Awaitable<void> end_tls(base::Duration timeout);

  [[nodiscard]] bool is_encrypted() const { return connection_->tls.has_value(); }
  // Null without TLS.
  [[nodiscard]] TlsEngine* tls() { return connection_->tls ? &*connection_->tls : nullptr; }
  // Lets TLS seal the next write of this size at once. The caller bounds the size, and counts the memory.
  void expect_write(std::size_t bytes) {
    if (is_encrypted()) connection_->tls->expect_write(bytes);
  }
  // The listener has let the client in for its first request alone: its handler ends the connection after the answer.
  void allow_one_request() { connection_->allows_one_request = true; }
  [[nodiscard]] bool allows_one_request() const { return connection_->allows_one_request || is_withdrawn(); }
  // The listener has let the client in for some pages alone: its handler asks refusal_of() before each request.
  void judge_requests_by(RequestJudge judge) { connection_->judge = std::move(judge); }
  [[nodiscard]] std::string_view refusal_of(std::string_view method, std::string_view target) const {
    return connection_->judge ? connection_->judge(method, target) : std::string_view();
  }
  // The listener has let the client in for the calls that this place admits.
  void put_on_reserve(std::unique_ptr<OperatorReserve::Place> place) { connection_->place = std::move(place); }
  [[nodiscard]] OperatorReserve::Place* reserve_place() const { return connection_->place.get(); }
  // The other side's credential is trusted no more, and TlsReview ends the connection in a moment.
  [[nodiscard]] bool is_withdrawn() const { return connection_->open.is_withdrawn; }
  void on_withdrawn_call(std::function<void()> call) { connection_->open.on_withdrawn = std::move(call); }
  // Below TLS: for the connection's options, its addresses and its hard end.
  [[nodiscard]] TcpSocket& socket() { return connection_->socket; }
  [[nodiscard]] executor_type get_executor() { return connection_->socket.get_executor(); }

  template <class Token>
  auto async_read_some(asio::mutable_buffer into, Token&& token) {
    if (is_encrypted()) return compose(TlsRead{connection_.get(), into}, std::forward<Token>(token));
    return connection_->socket.async_read_some(into, std::forward<Token>(token));
  }
  template <class Buffers, class Token>
  auto async_write_some(const Buffers& buffers, Token&& token) {
    if (is_encrypted()) return compose(TlsWrite<Buffers>{connection_.get(), buffers}, std::forward<Token>(token));
    return connection_->socket.async_write_some(buffers, std::forward<Token>(token));
  }

 private:
  // At an address of its own: operations refer to it, and the stream moves from the listener to its handler.
  struct Connection {
    explicit Connection(TcpSocket accepted) : socket(std::move(accepted)) {}
    TcpSocket socket;
    std::shared_ptr<const Origin> origin;
    std::optional<TlsEngine> tls;
    OpenTls open;
    RequestJudge judge;
    std::unique_ptr<OperatorReserve::Place> place;
    bool allows_one_request = false;
  };

  struct TlsRead {
    Connection* connection;
    asio::mutable_buffer into;
    std::size_t size = 0;
    error_code failure{};
    bool is_posted = false;

    void operator()(auto& self) {
      if (is_posted) return self.complete(error_code(failure), std::size_t{size});
      is_posted = decrypt();
      if (is_posted) return asio::post(connection->socket.get_executor(), std::move(self));
      connection->socket.async_read_some(connection->tls->input(), std::move(self));
    }
    void operator()(auto& self, error_code error, std::size_t received) {
      connection->tls->on_input(received);
      if (decrypt()) return self.complete(error_code(failure), std::size_t{size});
      if (!error && self.cancelled() != asio::cancellation_type::none) error = asio::error::operation_aborted;
      if (error) return self.complete(error, 0);
      connection->socket.async_read_some(connection->tls->input(), std::move(self));
    }
    // True when there is something to report.
    bool decrypt() {
      size = connection->tls->decrypt(into, failure);
      return size > 0 || failure || into.size() == 0;
    }
  };

  template <class Buffers>
  struct TlsWrite {
    Connection* connection;
    Buffers buffers;
    std::size_t size = 0;
    error_code failure{};

    void operator()(auto& self) {
      const auto end = asio::buffer_sequence_end(buffers);
      for (auto one = asio::buffer_sequence_begin(buffers); one != end; ++one) size += connection->tls->add(*one);
      const asio::const_buffer output = connection->tls->take_output(failure);
      asio::async_write(connection->socket, output, InLargePieces(), std::move(self));
    }
    void operator()(auto& self, error_code error, std::size_t /*sent*/) {
      if (!error) error = failure;
      self.complete(error, error ? 0 : size);
    }
  };

  template <class Operation, class Token>
  auto compose(Operation operation, Token&& token) {
    return asio::async_compose<Token, void(error_code, std::size_t)>(std::move(operation), token, connection_->socket);
  }
  Awaitable<base::Result<void>> shake_hands();

  std::unique_ptr<Connection> connection_;
};

}  // namespace whitewater::net
