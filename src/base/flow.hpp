// Flow identifies the client and the connection on whose behalf work is done. The fair queues (fair_queue.hpp) schedule
// by it.
#pragma once

#include <cstdint>

namespace whitewater::base {

struct Flow {
  // Identifies the user or client certificate. If it is 0, the connection counts as a separate client.
  std::uint64_t client = 0;
  // Identifies the client connection. It is 0 for work that belongs to no client connection, such as the member's
  // background tasks.
  std::uint64_t connection = 0;

  [[nodiscard]] bool is_own() const { return connection == 0; }
  bool operator==(const Flow&) const = default;
};

}  // namespace whitewater::base
