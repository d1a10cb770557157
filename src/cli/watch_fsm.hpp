// One watch over the members of a cluster: which request goes to the next member, and what its answers mean. It goes on
// behind the last event that was shown, so that none is lost or repeated. Pure: watch_loop.hpp sends and receives.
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
  std::string range_end{};    // "": the key alone
  std::int64_t revision = 0;  // the first one of interest; 0: from now on
  bool prev_kv = false;
  bool progress_notify = false;  // show how far the watch has come, also when nobody has asked
};

class WatchFsm {
 public:
  explicit WatchFsm(WatchRange range) : range_(std::move(range)) {}

  enum class Next : std::uint8_t {
    wait,     // for the next line
    resume,   // at another member
    finished  // the cluster has ended the watch for good
  };
  struct Step {
    Next next = Next::wait;
    std::optional<etcdserverpb::WatchResponse> response{};  // to show
    std::string problem{};                                  // why there is no more
  };

  // `with_progress`: the member is also asked how far the watch has come.
  [[nodiscard]] client::Request request(bool with_progress) const;
  // A line of an answer with this HTTP status.
  [[nodiscard]] Step on_line(unsigned status, std::string_view line);

 private:
  [[nodiscard]] Step on_response(etcdserverpb::WatchResponse response);

  WatchRange range_;
};

// An empty key is the first of all keys.
[[nodiscard]] WatchRange watch_range_of(const std::string& key, bool is_prefix);
// True if the response only says how far the watch has come.
[[nodiscard]] bool is_progress(const etcdserverpb::WatchResponse& response);

}  // namespace whitewater::cli
