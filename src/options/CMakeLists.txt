# Options, where they come from and what they mean: pure or blocking, so that they need no reactor.
ww_library(ww_memory_budget SOURCES limits.cpp memory_budget.cpp)
ww_library(ww_option_values SOURCES value.cpp)
ww_library(ww_options COLD
  SOURCES as_etcd.cpp auth_token.cpp check.cpp check_listeners.cpp config.cpp config_watch.cpp load.cpp retention.cpp secret_files.cpp
          source.cpp table.cpp
  LINK ww_base ww_discovery ww_json ww_memory_budget ww_option_values CLI11::CLI11)

# Options turned into discovery, for a member and for `whitewater discover`.
ww_library(ww_discovery_setup ASIO COLD SOURCES discovery_setup.cpp LINK ww_options ww_discovery_io)
