// A member sometimes disconnects its clients so that they move to other members. But a gRPC client reconnects
// immediately, and would then send its requests to the same member again. Reconnects recognizes these returning
// connections, and the server delays their HTTP/2 SETTINGS frame. A gRPC client does not use a connection before that
// frame arrives, so its requests go to its other endpoints.
//
// A reconnect can be recognized only by its source address and its timing. If more connections arrive from an address
// than were closed, one of them belongs to another client, and then none of them is kept waiting. The Http2Servers of
// all threads share one Reconnects object.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/time.hpp"

namespace whitewater::net {

class Reconnects {
 public:
  struct Wait;

  // Records that this member is disconnecting the client at `address` so that the client moves to another member. gRPC
  // clients reconnect at once, so on_connection() will hold back the next connection from this address.
  void expect(const std::string& address, base::Instant now);
  // Call this for each new connection. Returns null if the connection should be served immediately. Returns a Wait if
  // this member has just disconnected the client to move it to other members. The caller must then delay the HTTP/2
  // handshake, because gRPC sends its requests to other endpoints until the handshake completes.
  [[nodiscard]] std::shared_ptr<const Wait> on_connection(const std::string& address, base::Instant now);
  // Returns true if a connection that arrived at the time `since` must still be kept waiting.
  [[nodiscard]] bool lasts(const Wait& wait, base::Instant since, base::Instant now) const;
  // Stops holding back the reconnects of clients that this member has disconnected. Call it when this member is healthy
  // again. Also call it when another member fails, because the clients may have nowhere else to go.
  void end_all(base::Instant now);

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Wait>> expected_;
  base::Instant ended_at_;
};

}  // namespace whitewater::net
