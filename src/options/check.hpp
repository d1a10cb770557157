// The second phase of loading the options. It derives the defaults that depend on other options or on the machine, and
// checks the rules that involve several options. load_options() calls it once every individual value is in range. It
// does no I/O.
#pragma once

#include "options/options.hpp"

namespace whitewater::options {

// Computes defaults for the options that were not set, such as name, listen, bootstrap_expect and the timeouts, and
// marks them as derived.
void derive_defaults(const OptionInputs& inputs, LoadedOptions& loaded);

// Checks the rules that involve several options. Appends one sentence to `loaded.errors` for each violated rule, and
// one to `loaded.warnings` for each questionable setting.
void check_options(LoadedOptions& loaded);

// Returns the discovery method in use. With `discovery = auto`, this is the first method that the options configure, or
// `automatic` if they configure none.
[[nodiscard]] DiscoveryMethod effective_discovery(const Options& options);
// Returns the discovery methods whose required options are set, in the order in which `discovery = auto` prefers them.
[[nodiscard]] std::vector<DiscoveryMethod> usable_methods(const Options& options);
// Returns a message that explains why effective_discovery() chose its method, and lists the other usable methods. An
// example is "PEERS_FILE is set; not used: dns (--discovery chooses)".
[[nodiscard]] std::string reason_of_method(const Options& options);

}  // namespace whitewater::options
