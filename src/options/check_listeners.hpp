// Checks the addresses that a member listens on: their form, their overlaps, and that each can serve somebody. Pure.
#pragma once

#include <string>
#include <vector>

#include "options/options.hpp"

namespace whitewater::options {

// Writes ":8090" as "[::]:8090", every address of both families.
void complete_listen_addresses(Options& options);
void check_listeners(const Options& options, std::vector<std::string>& errors);

}  // namespace whitewater::options
