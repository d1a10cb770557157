// Formats aligned tables, including the table of members, without I/O. JSON output needs no formatting, because it is
// the server's response body.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/utf8.hpp"
#include "cli/command.hpp"
#include "status/member_table.hpp"

namespace whitewater::cli {

using base::escape_controls;

// Formats a table. Each column is as wide as its widest cell, as measured by width_of(), and two spaces separate the
// columns. Control characters are shown as \xNN.
[[nodiscard]] std::string format_table(const std::vector<std::string>& header,
                                       const std::vector<std::vector<std::string>>& rows);
// Formats `rows` as a table for Output::table, and otherwise as one comma-separated line per row.
[[nodiscard]] std::string format_rows(Output output, const Words& header, const std::vector<Words>& rows);

// Formats a size in KiB, MiB or GiB, such as "1.50 GiB".
[[nodiscard]] std::string describe_size(std::uint64_t bytes);
// Formats a size like describe_size(), but shows sizes below 10 KiB in bytes, such as "300 B".
[[nodiscard]] std::string describe_bytes(std::uint64_t bytes);

// Formats a Unix time in UTC, such as "2026-01-31T12:00:00Z".
[[nodiscard]] std::string time_text(std::int64_t unix_seconds);

[[nodiscard]] std::string format_members(Output output, const std::vector<status::MemberRow>& members);

// Returns the number of terminal columns that `text` occupies.
[[nodiscard]] std::size_t width_of(std::string_view text);
// Returns the longest prefix of `text` that fits into `columns` terminal columns.
[[nodiscard]] std::string_view cut_to_width(std::string_view text, std::size_t columns);

}  // namespace whitewater::cli
