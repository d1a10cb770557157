// ReactorChoice is the event loop backend that the operator selects with --reactor.
#pragma once

#include <cstdint>

namespace whitewater::net {

enum class ReactorChoice : std::uint8_t { automatic, uring, epoll };

}  // namespace whitewater::net
