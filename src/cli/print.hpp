// How the client commands show what the server answered: plain lines as etcdctl prints them, or aligned tables. Pure;
// the JSON form is the server's own body and needs no printer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/protocol.hpp"
#include "status/member_table.hpp"

namespace whitewater::cli {

// Columns as wide as their widest cell, two blanks between them; control characters are shown as \xNN. Widths count
// code points, which is right for everything but wide scripts.
[[nodiscard]] std::string format_table(const std::vector<std::string>& header,
                                       const std::vector<std::vector<std::string>>& rows);

// In UTC: 2026-01-31T12:00:00Z
[[nodiscard]] std::string time_text(std::int64_t unix_seconds);

// A key line and a value line for each pair, raw bytes; what is left out follows from the command.
[[nodiscard]] std::string format_range(const CliCommand& command, const CliRange& range);
[[nodiscard]] std::string format_members(CliOutput output, const std::vector<status::MemberRow>& members);

struct EndpointStatus {
  std::string endpoint;
  std::optional<CliStatus> status;
  std::string problem;  // why there is none
};
[[nodiscard]] std::string format_statuses(CliOutput output, const std::vector<EndpointStatus>& statuses);

}  // namespace whitewater::cli
