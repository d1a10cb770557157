#include "load/exchange.hpp"

#include "base/assert.hpp"
#include "load/grpc_exchange.hpp"
#include "load/json_exchange.hpp"
#include "load/stream_exchange.hpp"

namespace whitewater::bench {

std::unique_ptr<Exchange> make_exchange(const ExchangeSetup& setup, const std::string& host,
                                        Exchange::Listener& listener) {
  if (setup.protocol == Protocol::json) {
    WW_ASSERT(setup.slots == 1);
    WW_ASSERT(setup.method.kind == Method::Kind::unary);
    return std::make_unique<JsonExchange>(setup.method.path, host, setup.asks_timing, listener);
  }
  if (setup.method.kind == Method::Kind::unary || setup.method.kind == Method::Kind::unary_counted) {
    return std::make_unique<GrpcExchange>(setup, host, listener);
  }
  return std::make_unique<StreamExchange>(setup, host, listener);
}

}  // namespace whitewater::bench
