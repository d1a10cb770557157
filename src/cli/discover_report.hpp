// The parts of `whitewater discover` that do no I/O: parsing the command line and formatting the output. discover.cpp
// queries the peer sources and writes the output file.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/error.hpp"
#include "cli/parser.hpp"
#include "discovery/candidate.hpp"
#include "options/options.hpp"

namespace whitewater::cli {

struct DiscoverCommand {
  // The value of --method. If it is empty, the method is chosen from the environment.
  std::optional<options::DiscoveryMethod> method;
  std::optional<std::uint64_t> min;  // The value of --min, the number of peers to wait for.
  std::optional<std::chrono::milliseconds> timeout;
  std::string output;                  // The file that --output names. If it is empty, the result is only printed.
  std::vector<std::string> arguments;  // The remaining arguments, which are options of `serve`.

  // wanted() returns the number of peers that must be found for the command to succeed, and longest_wait() returns how
  // long to wait for them. Without --min, --timeout and --output, each discovery method is queried only once.
  [[nodiscard]] std::uint64_t wanted() const { return min.value_or(1); }
  [[nodiscard]] bool is_waiting() const { return min || timeout || !output.empty(); }
  [[nodiscard]] std::chrono::milliseconds longest_wait() const;
};
// Parses the arguments that follow "discover". Returns a CliText for --help or for a usage error.
[[nodiscard]] std::variant<DiscoverCommand, CliText> parse_discover(const std::vector<std::string>& arguments);
[[nodiscard]] Flags discover_flags();
[[nodiscard]] std::string discover_help();

// The result of looking for peers with one discovery method.
struct DiscoverView {
  options::DiscoveryMethod method = options::DiscoveryMethod::automatic;
  bool is_chosen = false;  // Whether a member would use this discovery method.
  std::string reason;      // Why a member would or would not use this method.
  std::string place;       // A description of where the discovery method looked for peers.
  discovery::PeerSet set;
  boost::system::error_code error;  // The error of the latest attempt, if no attempt has returned a result.
  // The messages that this discovery method logged while it was looking for peers.
  std::vector<std::string> notes;
};

// Returns the peers that were actually discovered, not guessed, and that are not terminating. Only these count for
// --min and are written to the output file.
[[nodiscard]] std::vector<discovery::Candidate> counted_peers(const discovery::PeerSet& set);
[[nodiscard]] std::string format_view(const DiscoverView& view);
// Returns advice for a discovery method that finds no peers, or an empty string if there is no advice.
[[nodiscard]] std::string next_step(options::DiscoveryMethod method, boost::system::error_code error);
// Returns the progress line to print while waiting, such as "dns sees 2 of 3 peers: whitewater-0, whitewater-1;
// <problem>".
[[nodiscard]] std::string format_progress(const DiscoverView& view, std::uint64_t wanted);

}  // namespace whitewater::cli
