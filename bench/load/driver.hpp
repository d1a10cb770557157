// The loop of a load, as load.hpp describes it: it keeps the connections, decides when a request of the workload is sent
// and on which of them, and counts what becomes of it. It runs on the caller's thread, and does not know what is asked.
#pragma once

#include "load/options.hpp"
#include "load/record.hpp"
#include "load/statistics.hpp"
#include "load/workload.hpp"

namespace whitewater::bench {

// `record`, unless null, is told of every acknowledged ticket. Throws as run_load() does.
[[nodiscard]] LoadResult drive(const LoadOptions& options, Workload& workload, RecordWriter* record = nullptr);

}  // namespace whitewater::bench
