// How the log is written (docs/decisions/0002).
#pragma once

#include <cstdint>

namespace whitewater::log {

enum class Strategy : std::uint8_t {
  automatic = 0,  // by the latency of the writes
  uring,          // own io_uring, O_DIRECT, RWF_DSYNC
  thread,         // blocking pwritev2(RWF_DSYNC) in threads, O_DIRECT
  buffered,       // pwrite and fdatasync in threads, for file systems without O_DIRECT
};

}  // namespace whitewater::log
