#include "cli/fitted_table.hpp"

#include <algorithm>
#include <numeric>

#include "base/assert.hpp"
#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

constexpr std::size_t column_gap = 2;
constexpr std::size_t name_columns_min = 16;
constexpr std::string_view omission = "...";

// Shortens `text` to `columns` by replacing its middle with "...". The end of a key prefix is its most informative
// part, so more of the end is kept than of the start.
std::string shortened(std::string_view text, std::size_t columns) {
  if (width_of(text) <= columns) return std::string(text);
  const std::string_view head = cut_to_width(text, (columns - omission.size()) / 3);
  const std::size_t tail_columns = columns - omission.size() - width_of(head);
  std::string_view tail = text.substr(cut_to_width(text, width_of(text) - tail_columns).size());
  if (width_of(tail) > tail_columns)
    tail.remove_prefix(cut_to_width(tail, 2).size());  // The cut fell inside a double-width character, so drop it.
  return std::string(head).append(omission).append(tail);
}

}  // namespace

std::string format_fitted(const Table& table, Width width) {
  std::vector<std::size_t> widths;  // The width of each column, including its gap. 0 marks a dropped column.
  for (std::size_t i = 0; i < table.header.size(); ++i) {
    widths.push_back(width_of(table.header[i]) + column_gap);
    for (const Words& row : table.rows) widths[i] = std::max(widths[i], width_of(row.at(i)) + column_gap);
  }
  const auto excess = [&] {
    const std::size_t used = std::reduce(widths.begin(), widths.end()) - column_gap;
    return used - std::min(used, width.columns);
  };
  for (const std::string& spare : table.spare_columns) {
    const auto column = std::ranges::find(table.header, spare);
    WW_ASSERT(column != table.header.end());
    if (excess() > 0) widths[static_cast<std::size_t>(column - table.header.begin())] = 0;
  }
  const std::size_t whole_name = widths.front() - column_gap;
  const std::size_t name_columns = std::max(whole_name - std::min(whole_name, excess()), name_columns_min);
  const auto fitted = [&](const Words& row) {
    Words cells{width.may_shorten ? shortened(row.front(), name_columns) : row.front()};
    for (std::size_t i = 1; i < row.size(); ++i) {
      if (widths[i] != 0) cells.push_back(row[i]);
    }
    return cells;
  };
  std::vector<Words> rows;
  std::ranges::transform(table.rows, std::back_inserter(rows), fitted);
  return format_table(fitted(table.header), rows);
}

}  // namespace whitewater::cli
