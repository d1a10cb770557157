// Joins the parts of a watch's response into the message that a client sees, and checks the size that was stated.
#pragma once

#include <utility>

#include "api/message_size.hpp"
#include "api/watch.hpp"
#include "base/assert.hpp"

namespace whitewater::watch::test {

class JoinedParts {
 public:
  // True when `part` was the last one; then it has become the whole message.
  bool add(api::WatchResponse& part) {
    WW_ASSERT(part.is_continuation == (message_.later_bytes > 0));
    if (part.is_continuation) {
      WW_ASSERT(part.watch_id == message_.watch_id);
      for (std::size_t i = 0; i < part.events.size(); ++i) {
        message_.later_bytes -= api::event_size_bytes(*part.events[i], part.previous_of(i));
      }
      WW_ASSERT(message_.later_bytes == part.later_bytes);
      message_.later_json_bytes -= api::events_json_bytes(part);
      message_.events.insert(message_.events.end(), part.events.begin(), part.events.end());
      message_.previous.insert(message_.previous.end(), part.previous.begin(), part.previous.end());
    } else {
      message_ = part;
    }
    if (message_.later_bytes > 0) return false;
    WW_ASSERT(message_.later_json_bytes == 0);
    part = std::exchange(message_, {});
    return true;
  }

 private:
  api::WatchResponse message_;
};

}  // namespace whitewater::watch::test
