// Exchange: the client's side of a protocol on one connection. It makes the bytes to send and reads those that come.
// Each request under way has a slot, a small number that the caller chooses. No socket here.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "load/options.hpp"
#include "load/outcome.hpp"

namespace whitewater::bench {

struct Method {
  enum class Kind : std::uint8_t {
    unary,
    unary_counted,  // an answer may have any size: its bytes are counted, and all but its header are dropped
    pipelined,      // all requests share one stream, which answers them in order
    subscription,   // each request has a stream, whose answers go on until an error
  };
  std::string_view path;  // of the HTTP request; static text
  Kind kind = Kind::unary;
};

// Valid while the listener is called.
struct Answer {
  Outcome outcome = Outcome::unknown;
  std::string_view body{};       // JSON, or a protobuf message without gRPC's prefix
  std::uint64_t size_bytes = 0;  // of the body, also when it was dropped
  std::string error{};           // unless acknowledged
  std::string_view timing{};     // the field Server-Timing
};

class Exchange {
 public:
  // Is called from take(). It must not call the exchange or its connection.
  class Listener {
   public:
    virtual ~Listener() = default;
    virtual void on_answer(std::size_t slot, const Answer& answer) = 0;
  };

  virtual ~Exchange() = default;
  // `body` is JSON, or a protobuf message. Not after is_last().
  virtual void ask(std::size_t slot, std::string_view body) = 0;
  // Appends the requests since the last call, and what the protocol itself has to send.
  virtual void append_output(std::string& out) = 0;
  // Bytes from the server. False when they are not of the protocol.
  [[nodiscard]] virtual bool take(std::string_view bytes) = 0;
  [[nodiscard]] virtual bool is_last() const = 0;                // the server takes no more requests on this connection
  [[nodiscard]] virtual std::string describe_error() const = 0;  // after take() has failed
};

// What all connections of one purpose have in common.
struct ExchangeSetup {
  Protocol protocol = Protocol::grpc;
  Method method;
  std::size_t slots = 1;     // JSON has one
  bool asks_timing = false;  // JSON: the server is asked for its stage times
};

// One for each connection to `host`.
[[nodiscard]] std::unique_ptr<Exchange> make_exchange(const ExchangeSetup& setup, const std::string& host,
                                                      Exchange::Listener& listener);

}  // namespace whitewater::bench
