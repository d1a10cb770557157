#include "cli/print.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

#include "base/ids.hpp"
#include "base/utf8.hpp"

namespace whitewater::cli {

namespace {

struct Character {
  std::size_t bytes;
  std::size_t columns;
};

// Returns the length in bytes and the display width of the first character of `text`. East Asian characters and emoji
// occupy two terminal columns.
Character first_character(std::string_view text) {
  static constexpr std::pair<std::uint32_t, std::uint32_t> wide[] = {
      {0x1100, 0x115F}, {0x2E80, 0xA4CF}, {0xAC00, 0xD7A3}, {0xF900, 0xFAFF}, {0xFF00, 0xFF60}, {0x1F300, 0x3FFFD}};
  const std::size_t bytes = static_cast<unsigned char>(text.front()) < 0x80 ? 0 : base::utf8_sequence_length(text);
  if (bytes == 0) return {1, 1};
  const std::uint32_t point = base::code_point_of(text.substr(0, bytes));
  const auto holds = [point](const auto& range) { return point >= range.first && point <= range.second; };
  return {bytes, std::ranges::any_of(wide, holds) ? 2U : 1U};
}

void append_row(std::string& out, const std::vector<std::string>& cells, const std::vector<std::size_t>& widths) {
  std::string line;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    line.append(cells[i]);
    if (i + 1 < cells.size()) line.append(widths[i] - width_of(cells[i]) + 2, ' ');
  }
  while (line.ends_with(' ')) line.pop_back();
  out.append(line).append("\n");
}

std::string joined(const std::vector<std::string>& cells) {
  std::string line;
  for (const auto& cell : cells) line.append(line.empty() ? "" : ", ").append(escape_controls(cell));
  return line + "\n";
}

// For an unreachable member, returns a text that says since when it has had no vote and when it will be removed.
std::string standing_text(const status::MemberRow& member) {
  std::string text;
  if (member.without_vote_since != 0) text += "; without a vote since " + time_text(member.without_vote_since);
  if (member.removed_at != 0) text += "; removed at " + time_text(member.removed_at) + " if it stays silent";
  return text;
}

std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

}  // namespace

std::size_t width_of(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    const Character next = first_character(text);
    columns += next.columns;
    text.remove_prefix(next.bytes);
  }
  return columns;
}

std::string_view cut_to_width(std::string_view text, std::size_t columns) {
  std::size_t size = 0;
  while (size < text.size()) {
    const Character next = first_character(text.substr(size));
    if (next.columns > columns) break;
    columns -= next.columns;
    size += next.bytes;
  }
  return text.substr(0, size);
}

std::string format_table(const std::vector<std::string>& header, const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths;
  for (const auto& cell : header) widths.push_back(width_of(cell));
  std::vector<std::vector<std::string>> printable;
  for (const auto& row : rows) {
    auto& cells = printable.emplace_back();
    for (std::size_t i = 0; i < header.size(); ++i) {
      cells.push_back(i < row.size() ? escape_controls(row[i]) : std::string{});
      widths[i] = std::max(widths[i], width_of(cells.back()));
    }
  }
  std::string out;
  append_row(out, header, widths);
  for (const auto& cells : printable) append_row(out, cells, widths);
  return out;
}

std::string format_rows(Output output, const Words& header, const std::vector<Words>& rows) {
  if (output == Output::table) return format_table(header, rows);
  std::string lines;
  for (const auto& row : rows) lines.append(joined(row));
  return lines;
}

std::string describe_size(std::uint64_t bytes) {
  const auto in = [&](unsigned shift) { return static_cast<double>(bytes) / static_cast<double>(1ULL << shift); };
  if (in(30) >= 1) return fmt::format("{:.2f} GiB", in(30));
  return in(20) >= 1 ? fmt::format("{:.1f} MiB", in(20)) : fmt::format("{:.0f} KiB", in(10));
}

std::string describe_bytes(std::uint64_t bytes) {
  return bytes < 10UL << 10 ? fmt::format("{} B", bytes) : describe_size(bytes);
}

std::string time_text(std::int64_t unix_seconds) {
  const std::time_t time = unix_seconds;
  std::tm parts{};
  ::gmtime_r(&time, &parts);
  char text[32];
  const std::size_t length = std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &parts);
  return {text, length};
}

std::string format_members(Output output, const std::vector<status::MemberRow>& members) {
  const bool has_reason = std::any_of(members.begin(), members.end(), [](const auto& m) { return !m.reason.empty(); });
  std::vector<std::string> header{"NAME",    "ID",      "ROLE",         "TERM",    "COMMIT",
                                  "APPLIED", "ADDRESS", "LOG STRATEGY", "REACTOR", "HEALTHY"};
  const bool has_zone = std::any_of(members.begin(), members.end(), [](const auto& m) { return !m.zone.empty(); });
  if (has_zone) header.emplace_back("ZONE");
  const bool has_sick = std::ranges::any_of(members, [](const auto& m) { return m.symptom != base::Symptom::none; });
  if (has_sick) header.emplace_back("SICK");
  if (has_reason) header.emplace_back("REASON");
  std::vector<std::vector<std::string>> rows;
  for (const auto& m : members) {
    rows.push_back({or_dash(m.name), base::to_hex(m.id), std::string(describe(m.role)), std::to_string(m.term),
                    std::to_string(m.commit_index), std::to_string(m.applied_index), m.address, or_dash(m.log_strategy),
                    or_dash(m.reactor), m.healthy ? "yes" : "no"});
    if (has_zone) rows.back().push_back(or_dash(m.zone));
    if (has_sick) rows.back().push_back(or_dash(std::string(base::row_of(m.symptom).name)));
    if (has_reason) rows.back().push_back(m.reason + standing_text(m));
  }
  return format_rows(output, header, rows);
}

}  // namespace whitewater::cli
