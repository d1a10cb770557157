// The state machine of a watch that fails over between the members of a cluster. It builds the request for the next
// member and interprets the responses. The watch resumes after the last event that was delivered, so no event is lost
// or repeated. The class does no I/O; watch_loop.hpp sends and receives.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/proto/rpc.pb.h"
#include "client/request.hpp"

namespace whitewater::cli {

struct WatchRange {
  std::string key;
  std::string range_end{};    // The end of the watched range. If it is empty, only `key` is watched.
  std::int64_t revision = 0;  // The first revision to report. 0 starts the watch after the current revision.
  bool prev_kv = false;
  bool progress_notify = false;  // Whether to also deliver the server's periodic progress notifications.
};

class WatchFsm {
 public:
  explicit WatchFsm(WatchRange range) : range_(std::move(range)) {}

  enum class Next : std::uint8_t {
    wait,     // Wait for the next line of the response stream.
    resume,   // Resume the watch at another member.
    finished  // The cluster has cancelled the watch permanently.
  };
  struct Step {
    Next next = Next::wait;
    std::optional<etcdserverpb::WatchResponse> response{};  // The response to deliver to the user, if any.
    std::string problem{};                                  // Why the response stream has ended.
  };

  // Returns the request that starts or resumes the watch. If `with_progress` is set, it also includes a progress
  // request.
  [[nodiscard]] client::Request request(bool with_progress) const;
  // Handles one line of the response stream. `status` is the HTTP status of the response.
  [[nodiscard]] Step on_line(unsigned status, std::string_view line);

 private:
  [[nodiscard]] Step on_response(etcdserverpb::WatchResponse response);

  WatchRange range_;
};

// Returns the range for watching a key or a prefix. An empty `key` is replaced by the smallest possible key, one zero
// byte.
[[nodiscard]] WatchRange watch_range_of(const std::string& key, bool is_prefix);
// Returns true if the response is only a progress notification.
[[nodiscard]] bool is_progress(const etcdserverpb::WatchResponse& response);

}  // namespace whitewater::cli
