// StreamExchange: gRPC calls that stay open, in which each message from the server is an answer: LeaseKeepAlive
// (Method::Kind::pipelined) and Watch (subscription). The end of such a call is an error for each slot that waits on it.
// One connection's; no socket here.
#pragma once

#include <deque>
#include <vector>

#include "load/grpc_session.hpp"

namespace whitewater::bench {

class StreamExchange final : public GrpcSession {
 public:
  StreamExchange(const ExchangeSetup& setup, std::string host, Listener& listener);

  void ask(std::size_t slot, std::string_view body) override;

 private:
  [[nodiscard]] bool on_data(std::size_t call, std::string_view bytes) override;
  void on_end(std::size_t call, Answer status) override;
  [[nodiscard]] bool on_message(std::size_t call, std::string_view message);

  Listener& listener_;
  bool is_pipelined_;
  std::vector<std::string> incomplete_;  // by call: the beginning of a message
  std::deque<std::size_t> waiting_;      // pipelined: slots in the order of their requests
};

}  // namespace whitewater::bench
