// LoadCommands: the commands of whitewater-load that put a load on servers, with their options and help.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "load/options.hpp"

namespace whitewater::bench {

struct LoadLine {
  LoadOptions options;
  std::uint64_t timeout_ms = 3000;
  bool uses_tls = false;
  std::string certificate_file;
  std::string key_file;
  std::string json;
  bool is_quiet = false;
  CLI::App* command = nullptr;
};

void add_endpoints(CLI::App& app, std::vector<std::string>& endpoints);

class LoadCommands {
 public:
  explicit LoadCommands(CLI::App& app);  // adds them; the app writes into this object while it parses
  LoadCommands(const LoadCommands&) = delete;
  LoadCommands& operator=(const LoadCommands&) = delete;

  // After one of them was parsed. Throws std::runtime_error when its options contradict each other.
  [[nodiscard]] LoadLine parsed_line() const;

 private:
  LoadLine& add(CLI::App& app, Operation operation, const char* name, const char* text);

  std::deque<LoadLine> lines_;
};

}  // namespace whitewater::bench
