// Reconnects: the clients that were sent away and have other endpoints. A gRPC channel connects again at once, and gives the new
// connection no call until it has heard the server's SETTINGS. So that connection is kept waiting.
//
// It is known only by its address and its moment. If more connections come from that address than were ended, one of them is
// another client's, and none is kept waiting. Shared by the Http2Servers of all threads.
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

  // A connection from this address has just been told to connect anew.
  void expect(const std::string& address, base::Instant now);
  // For each new connection. Null: it is served at once.
  [[nodiscard]] std::shared_ptr<const Wait> on_connection(const std::string& address, base::Instant now);
  // Whether a connection that has come `since` still waits.
  [[nodiscard]] bool lasts(const Wait& wait, base::Instant since, base::Instant now) const;
  // This member is well again, or the clients may have lost their other endpoints.
  void end_all(base::Instant now);

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Wait>> expected_;
  base::Instant ended_at_;
};

}  // namespace whitewater::net
