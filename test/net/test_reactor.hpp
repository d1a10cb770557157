// The reactor of the tests that run on each backend, and so also on io_uring.
#pragma once

#include <memory>

#include "net/reactor.hpp"

namespace whitewater::net::fixture {

// For a user without root it has a small ring. All rings of that user share 8 MiB of locked memory, of which the cluster
// of ./dev up takes most.
[[nodiscard]] std::unique_ptr<IoContext> make_reactor();

}  // namespace whitewater::net::fixture
