// The workloads of leases. Their IDs are 1 to `leases`, so that one load renews what another has granted.
#pragma once

#include <memory>

#include "load/workload.hpp"

namespace whitewater::bench {

[[nodiscard]] std::unique_ptr<Workload> make_grants(const LoadOptions& options);
// Of random leases. As in etcd's client, the renewals of a connection share one LeaseKeepAlive stream.
[[nodiscard]] std::unique_ptr<Workload> make_renewals(const LoadOptions& options);

}  // namespace whitewater::bench
