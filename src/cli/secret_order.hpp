// The command line of `whitewater create-secret`. Pure.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "cli/arguments.hpp"

namespace whitewater::cli {

struct SecretOrder {
  std::string name;
  std::map<std::string, std::string> labels;
  std::vector<std::string> hosts;  // of a certificate; empty: a random secret
};

// `arguments`: those behind the command's name.
[[nodiscard]] std::variant<SecretOrder, CliText> parse_secret_order(const std::vector<std::string>& arguments);

}  // namespace whitewater::cli
