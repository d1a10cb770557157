// The stages of a write, from its client's request to the answer, as the metrics show them.
#pragma once

#include "service/call.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::gateway {

// Of a call that went through the log.
void record_stages(status::ServerMetrics& metrics, const service::StageClock& clock, base::Instant answered);

}  // namespace whitewater::gateway
