// Reconnects tracks the clients that this member has disconnected so that they use other members. A gRPC channel
// reconnects immediately, which would bring its calls straight back. But it uses a connection only after it has
// received the server's SETTINGS frame. The server therefore keeps the new connection waiting for that frame, and the
// client's calls go to its other endpoints.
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

  // Records that this member is disconnecting a client at `address` to move it to other members. If the client
  // reconnects at once, on_connection() tells the server to delay the HTTP/2 handshake.
  void expect(const std::string& address, base::Instant now);
  // Call this for each new connection. Returns a Wait if it comes from a client that was just disconnected to move it
  // to other members. The server must then delay the HTTP/2 handshake, so that the client keeps using them. Returns
  // null if the connection should be served immediately.
  [[nodiscard]] std::shared_ptr<const Wait> on_connection(const std::string& address, base::Instant now);
  // Returns true if a connection that arrived at the time `since` must still be kept waiting.
  [[nodiscard]] bool lasts(const Wait& wait, base::Instant since, base::Instant now) const;
  // Lets the server serve all connections that it has delayed in order to keep their clients on other members. Call it
  // when this member is healthy again, or when another member has failed and the clients may have nowhere else to go.
  void end_all(base::Instant now);

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Wait>> expected_;
  base::Instant ended_at_;
};

}  // namespace whitewater::net
