// Reconnects tracks the clients that this member has disconnected so that they use their other endpoints. A gRPC
// channel reconnects immediately, but sends no call on the new connection until it has received the server's SETTINGS
// frame. The server therefore keeps that new connection waiting.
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

  // Records that a client at `address` has just been told to reconnect, so that its next connection is kept waiting.
  void expect(const std::string& address, base::Instant now);
  // Call this for each new connection. Returns a Wait if the connection is an expected reconnect that must be kept
  // waiting, or null if it should be served immediately.
  [[nodiscard]] std::shared_ptr<const Wait> on_connection(const std::string& address, base::Instant now);
  // Returns true if a connection that arrived at the time `since` must still be kept waiting.
  [[nodiscard]] bool lasts(const Wait& wait, base::Instant since, base::Instant now) const;
  // Stops delaying all connections. Call it when this member is healthy again, or when the clients may have lost their
  // other endpoints.
  void end_all(base::Instant now);

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Wait>> expected_;
  base::Instant ended_at_;
};

}  // namespace whitewater::net
