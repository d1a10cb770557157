// Formats the per-prefix quotas and their usage as a table, for the commands `quota` and `top`. Does no I/O.
#pragma once

#include <string>
#include <vector>

#include "cli/fitted_table.hpp"
#include "kv/prefix_use.hpp"

namespace whitewater::cli {

[[nodiscard]] Table quota_table(const std::vector<kv::QuotaUse>& quotas);
[[nodiscard]] std::string format_quotas(Output output, const std::vector<kv::QuotaUse>& quotas);

}  // namespace whitewater::cli
