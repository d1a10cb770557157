// GrpcExchange: unary gRPC calls, as many at a time as it has slots. One connection's; no socket here.
#pragma once

#include <vector>

#include "load/grpc_session.hpp"

namespace whitewater::bench {

class GrpcExchange final : public GrpcSession {
 public:
  GrpcExchange(const ExchangeSetup& setup, std::string host, Listener& listener);

  void ask(std::size_t slot, std::string_view body) override { send(slot, body, true); }

 private:
  struct Received {
    std::string bytes;  // only the first ones when they are counted
    std::uint64_t size_bytes = 0;
  };

  [[nodiscard]] bool on_data(std::size_t call, std::string_view bytes) override;
  void on_end(std::size_t call, Answer status) override;

  Listener& listener_;
  bool keeps_answers_;
  std::vector<Received> received_;  // by slot
};

}  // namespace whitewater::bench
