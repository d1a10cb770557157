// The load: the requests of a Workload over HTTP/JSON or gRPC from one thread on epoll, a few microseconds of CPU each, so
// that it takes little of the machine from what it measures. Closed loop: each stream of a connection sends when its last
// answer has come. Open loop: operation k is meant for the time k / rate, whatever the servers do, and its latency counts
// from then; without that a stall would delay the very requests that show it (coordinated omission; Gil Tene, and wrk2).
// In one turn of the loop a connection is read once and written once. Servers that go away do not end a load.
//
// An operation ends as acknowledged, failed or unknown (outcome.hpp); only fill and grant send one again. An error, a
// silence and a lost connection make the connection go to the next address after a pause of 10 to 100 ms. In a closed
// loop an attempt to connect is an operation that fails when it is refused; in an open loop they wait for a connection.
#pragma once

#include "load/options.hpp"
#include "load/statistics.hpp"

namespace whitewater::bench {

// Throws std::runtime_error: bad endpoints, a record that cannot be written, no descriptors left, a process of
// `server_pids` that does not exist, revisions that cannot be read or watches that cannot be created before the start.
[[nodiscard]] LoadResult run_load(const LoadOptions& options);

}  // namespace whitewater::bench
