// Aligned tables, and the table of members. Pure; the JSON form is the server's own body and needs no printer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/utf8.hpp"
#include "cli/command.hpp"
#include "status/member_table.hpp"

namespace whitewater::cli {

using base::escape_controls;

// Columns as wide as their widest cell, two blanks between them; control characters are shown as \xNN. Widths count
// code points, which is right for everything but wide scripts.
[[nodiscard]] std::string format_table(const std::vector<std::string>& header,
                                       const std::vector<std::vector<std::string>>& rows);
// A table, or in the simple form a line with commas for each row.
[[nodiscard]] std::string format_rows(Output output, const Words& header, const std::vector<Words>& rows);

// "1.5 GiB"
[[nodiscard]] std::string describe_size(std::uint64_t bytes);
// The same, but "300 B" below 10 KiB.
[[nodiscard]] std::string describe_bytes(std::uint64_t bytes);

// In UTC: 2026-01-31T12:00:00Z
[[nodiscard]] std::string time_text(std::int64_t unix_seconds);

[[nodiscard]] std::string format_members(Output output, const std::vector<status::MemberRow>& members);

// In columns of a terminal.
[[nodiscard]] std::size_t width_of(std::string_view text);
// The longest beginning that fits.
[[nodiscard]] std::string_view cut_to_width(std::string_view text, std::size_t columns);

}  // namespace whitewater::cli
