// What this process uses, as the kernel tells it.
#pragma once

#include "server/status/facts.hpp"

namespace whitewater::server {

// Everything but the store, the open files and the time of the start. `data_dir` is on the volume that is measured.
[[nodiscard]] Usage usage_now(const std::string& data_dir);
// It takes longer with each connection.
[[nodiscard]] std::uint64_t count_open_fds();

}  // namespace whitewater::server
