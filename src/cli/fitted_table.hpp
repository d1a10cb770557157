// Formats a table to fit the width of a terminal, without I/O. It first drops optional columns, and then shortens the
// names in the first column.
#pragma once

#include <cstddef>
#include <limits>
#include <string>
#include <vector>

#include "cli/command.hpp"

namespace whitewater::cli {

struct Table {
  Words header;
  std::vector<Words> rows{};
  Words spare_columns{};  // The headers of the columns that may be dropped, in the order in which they are dropped.
};

struct Width {
  std::size_t columns = std::numeric_limits<std::size_t>::max();
  bool may_shorten = false;  // Whether cells of the first column may be shortened by replacing their middle with "...".
};

[[nodiscard]] std::string format_fitted(const Table& table, Width width);

}  // namespace whitewater::cli
