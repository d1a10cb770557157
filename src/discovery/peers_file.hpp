// These functions parse and format the peers file, {"peers": ["host:port", ...]}, which an init container writes.
// Whitewater adds two optional fields: "expect" is the number of initial members, and "cluster" is the bootstrap token.
// The functions do no I/O.
//
// The parser tolerates the mistakes of common init scripts (docs/decisions/0005), such as empty elements, an address
// without a host, or a word from a resolver's error message as a host. An invalid entry never hides the valid ones.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/candidate.hpp"

namespace whitewater::discovery {

inline constexpr std::size_t peers_file_bytes_max = 1UL << 20;
// The number of invalid entries that are reported individually. Any further ones are only counted.
inline constexpr std::size_t bad_entries_max = 16;

struct PeersFile {
  std::vector<Candidate> peers;  // The valid entries in the order of the file, without duplicate addresses.
  std::uint32_t expect = 0;
  std::string token;
  std::vector<std::string> bad;  // One message for each invalid entry, with the entry's text and what is wrong with it.
  std::string problem;           // The reason why the whole file is unusable. It is empty if the file can be used.
};
// Parses the text of a peers file. Each entry is "host:port", "host" or "name=host:port". If the file has no valid
// entry, the result's `problem` is set.
[[nodiscard]] PeersFile parse_peers_file(std::string_view file, std::uint16_t default_port);
// Returns the text of a peers file as a single line, {"peers":[...]}, which parse_peers_file() and other readers of the
// file accept.
[[nodiscard]] std::string format_peers_file(const std::vector<Candidate>& peers, std::uint32_t expect);

}  // namespace whitewater::discovery
