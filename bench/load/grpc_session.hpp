// GrpcSession: the calls of one gRPC method on one HTTP/2 connection, the base of the exchanges over gRPC. nghttp2 knows
// the protocol; nothing else stands between the load and the socket, so that a call costs its client little. It passes
// on the bytes of answers as they come, and does not look for messages in them. No socket here.
#pragma once

#include <nghttp2/nghttp2.h>

#include <array>
#include <vector>

#include "load/exchange.hpp"
#include "net/http/grpc_wire.hpp"

namespace whitewater::bench {

using net::grpc_prefix_bytes;

class GrpcSession : public Exchange {
 public:
  GrpcSession(const GrpcSession&) = delete;
  GrpcSession& operator=(const GrpcSession&) = delete;

  void append_output(std::string& out) final;
  [[nodiscard]] bool take(std::string_view bytes) final;
  [[nodiscard]] bool is_last() const final;
  [[nodiscard]] std::string describe_error() const final { return error_; }

 protected:
  GrpcSession(std::string_view path, std::string host, std::size_t calls);

  // Begins call number `call` unless it is open. `ends_requests`: no other message will follow.
  void send(std::size_t call, std::string_view message, bool ends_requests);
  // False ends the connection, with this cause.
  [[nodiscard]] bool refuse(std::string cause);

  [[nodiscard]] virtual bool on_data(std::size_t call, std::string_view bytes) = 0;
  virtual void on_end(std::size_t call, Answer status) = 0;  // it has an outcome and an error, but no body

 private:
  struct Callbacks;
  struct DeleteSession {
    void operator()(nghttp2_session* session) const { nghttp2_session_del(session); }
  };
  struct Call {
    std::int32_t stream = 0;  // 0 unless it is open
    std::string unsent;
    std::size_t sent_bytes = 0;  // of it
    bool ends_requests = false;
    bool is_deferred = false;  // nghttp2 has taken all, and waits to be told of more
    unsigned http_status = 0;
    std::string grpc_status;
    std::string grpc_message;
  };

  [[nodiscard]] static Answer status_of(const Call& call, std::uint32_t reset_code);

  std::string host_;
  std::array<nghttp2_nv, 6> head_;  // refers to the host
  std::vector<Call> calls_;         // never grows: nghttp2 holds pointers into it
  std::size_t open_count_ = 0;
  std::unique_ptr<nghttp2_session, DeleteSession> session_;
  std::string error_;
};

}  // namespace whitewater::bench
