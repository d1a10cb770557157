// Flow: on whose behalf work is done, as far as fair queues care (fair_queue.hpp). A value.
#pragma once

#include <cstdint>

namespace whitewater::base {

struct Flow {
  std::uint64_t client = 0;      // stands for a user or a certificate; 0: the connection is a client of its own
  std::uint64_t connection = 0;  // 0: the member's own work, or the operator's

  [[nodiscard]] bool is_own() const { return connection == 0; }
  bool operator==(const Flow&) const = default;
};

}  // namespace whitewater::base
