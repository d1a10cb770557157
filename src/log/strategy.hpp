// Strategy selects the I/O method with which the Raft log is written (docs/decisions/0002).
#pragma once

#include <cstdint>

namespace whitewater::log {

enum class Strategy : std::uint8_t {
  automatic = 0,  // Chooses between `uring` and `thread` by the measured write latency.
  uring,          // Writes through a dedicated io_uring, with O_DIRECT and RWF_DSYNC.
  thread,         // Worker threads call blocking pwritev2() with RWF_DSYNC and O_DIRECT.
  buffered,       // Worker threads call pwrite() and fdatasync(). This is for file systems without O_DIRECT.
};

}  // namespace whitewater::log
