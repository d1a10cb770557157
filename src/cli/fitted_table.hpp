// A table that gives up columns, and then a part of each name, to fit a terminal. Pure.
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
  Words spare_columns{};  // by their headers, in the order in which they are left out
};

struct Width {
  std::size_t columns = std::numeric_limits<std::size_t>::max();
  bool may_shorten = false;  // the cells of the first column lose their middle
};

[[nodiscard]] std::string format_fitted(const Table& table, Width width);

}  // namespace whitewater::cli
