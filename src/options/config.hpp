// Connects the option loader to the process. It gathers the arguments, environment, host name and options file for
// load_options(), and prints the output of `whitewater config`. It runs once at startup, before the reactor exists, and
// contains no rules about individual options.
#pragma once

#include <string>
#include <vector>

#include "options/options.hpp"

namespace whitewater::options {

// Collects the inputs of load_options() from this process. `arguments` are the command-line arguments after the
// subcommand.
[[nodiscard]] OptionInputs gather_option_inputs(std::vector<std::string> arguments);

// These functions format every option with its effective value and the source of that value, either as aligned text or
// as a JSON object that maps each name to {value, source}. They show only whether the bootstrap token is set, never its
// text.
[[nodiscard]] std::string config_as_text(const LoadedOptions& loaded);
[[nodiscard]] std::string config_as_json(const LoadedOptions& loaded);

// Runs `whitewater config [--output text|json] [options of serve]`, which prints the effective options. Returns the
// exit code.
int run_config_command(std::vector<std::string> arguments);

}  // namespace whitewater::options
