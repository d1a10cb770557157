// Dispatcher: the receiving side of the calls between members. It checks who may ask, and runs the kind's handler.
// Owned by the server; the replica's thread.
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
  std::string bytes;  // with their head
};

class Dispatcher {
 public:
  // Returns the answer with its head. An empty answer closes the connection, so the caller gets connection_lost.
  using Handler = std::function<net::Awaitable<std::string>(Request)>;

  // Once for each kind. `refusal` is the answer to a caller that may not ask.
  void serve(Kind kind, Handler handler, std::string refusal = {});
  // `caller` is the most that the sender is known to be. A number without a handler gets an empty answer.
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
