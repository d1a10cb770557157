// Generates the man page whitewater(1) in roff from the tables of commands and options. Does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "cli/parser.hpp"

namespace whitewater::cli {

[[nodiscard]] std::string man_page(const CommandTable& table, std::string_view version);

}  // namespace whitewater::cli
