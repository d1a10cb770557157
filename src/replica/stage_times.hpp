// StageTimes records the progress of one write through the replica, for the latency metrics. It is plain data.
#pragma once

#include <optional>

#include "base/time.hpp"

namespace whitewater::replica {

// The times at which a request passed each stage, by this member's clock. A stage that this member did not observe
// stays empty, such as the leader's log write for a forwarded request.
struct StageTimes {
  base::Instant accepted;  // When the request was read from the client.
  base::Instant proposed;  // When the request was handed to the Raft core, or forwarded to the leader.
  std::optional<base::Instant> log_written{};  // When the entry became durable in this member's log.
  // The time at which the followers' acknowledgements, together with this member, formed a quorum for the entry.
  std::optional<base::Instant> replicated;
  std::optional<base::Instant> committed;  // When this member knew the entry to be committed.
};

}  // namespace whitewater::replica
