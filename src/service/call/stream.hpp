// Stream: the client's side of a call in which either side sends many messages, such as a watch. Implemented by each
// gateway, and by the tests. It lives until the method returns, on the thread of that method.
//
// When the client goes away, or the server stops, the codec cancels the method at the wait that it is in: that wait
// throws operation_aborted, so the method cleans up in destructors, and awaits nothing on the way out.
#pragma once

#include <optional>

#include "base/result.hpp"
#include "service/call/call.hpp"

namespace whitewater::service {

template <class Request, class Response>
class Stream {
 public:
  virtual ~Stream() = default;

  // The client's next message. Nothing when it sends no more, which does not end the call. A message that cannot be
  // read does: the codec tells the client why, and cancels the method.
  virtual net::Awaitable<std::optional<Request>> read() = 0;
  // Returns when the codec has room for the next message. A slow client thereby holds up the method instead of filling
  // the memory.
  virtual net::Awaitable<void> write(Reply<Response> reply) = 0;
  // One read and one write may wait at the same time, in two tasks of the method.

  // How long the client has taken nothing of the message that is being written.
  [[nodiscard]] virtual base::Duration stalled_for() const { return base::Duration(0); }
  // Cuts the client off, also in the middle of a message. A client in this process needs no such thing.
  virtual void abort() {}
};

// A method returns when there is nothing more to say; a refusal is what the client is told last.
using StreamEnd = boost::system::result<void, api::Status>;

}  // namespace whitewater::service
