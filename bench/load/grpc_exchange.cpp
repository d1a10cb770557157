#include "load/grpc_exchange.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::bench {
namespace {

constexpr std::size_t kept_answer_bytes_max = 2UL << 20;
constexpr std::size_t header_bytes_max = 64;  // with gRPC's prefix

}  // namespace

GrpcExchange::GrpcExchange(const ExchangeSetup& setup, std::string host, Listener& listener)
    : GrpcSession(setup.method.path, std::move(host), setup.slots),
      listener_(listener),
      keeps_answers_(setup.method.kind == Method::Kind::unary),
      received_(setup.slots) {}

bool GrpcExchange::on_data(std::size_t call, std::string_view bytes) {
  Received& received = received_[call];
  received.size_bytes += bytes.size();
  if (!keeps_answers_) {
    received.bytes.append(bytes.substr(0, header_bytes_max - received.bytes.size()));
    return true;
  }
  if (received.size_bytes > kept_answer_bytes_max) return refuse("an answer is too long");
  received.bytes.append(bytes);
  return true;
}

void GrpcExchange::on_end(std::size_t call, Answer status) {
  Received& received = received_[call];
  status.body = std::string_view(received.bytes).substr(std::min(received.bytes.size(), grpc_prefix_bytes));
  status.size_bytes = received.size_bytes - std::min<std::uint64_t>(received.size_bytes, grpc_prefix_bytes);
  listener_.on_answer(call, status);
  received.bytes.clear();
  received.size_bytes = 0;
}

}  // namespace whitewater::bench
