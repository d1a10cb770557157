// Dispatcher is the receiving side of the RPCs between members. It checks that the sender is authorized, and runs the
// handler for the request's kind. The server owns it and uses it on the replica's thread.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "base/ids.hpp"
#include "net/reactor.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::rpc {

struct Request {
  base::NodeId from;
  std::string bytes;  // The encoded request, including its two-byte header (Kind::head()).
};

class Dispatcher {
 public:
  // A handler returns the encoded response, including its header. An empty response closes the connection, so the
  // sender gets connection_lost.
  using Handler = std::function<net::Awaitable<std::string>(Request)>;

  // Registers the handler for `kind`, which may be done only once per kind. `refusal` is the response to a sender that
  // is not authorized.
  void serve(Kind kind, Handler handler, std::string refusal = {});
  // Runs the handler for the RPC kind with this `number` and returns its response. `caller` is the highest
  // authorization level that the sender has proved. The response is empty if the number has no handler.
  [[nodiscard]] net::Awaitable<std::string> answer(std::uint8_t number, Caller caller, Request request) const;

 private:
  struct Row {
    Caller caller;
    Handler handler;
    std::string refusal;
  };
  std::map<std::uint8_t, Row> rows_;
};

}  // namespace whitewater::rpc
