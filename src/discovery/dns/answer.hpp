// This header decodes the DNS response to an SRV query into peer candidates. The bytes come from the network and are
// not trusted. Every length is checked, compression pointers may only point backwards, and the numbers of names,
// records and addresses are limited. The code sends no queries. CandidateBook decides how to treat a negative response.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/time.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::discovery {

inline constexpr std::size_t dns_message_bytes_max = 65535;
// The maximum number of records that are read from one DNS message. Further records are ignored, and
// SrvAnswer::is_partial is set.
inline constexpr std::size_t dns_records_max = 1024;

struct SrvAnswer {
  // The SRV targets, sorted by address and without duplicates. Each has its IP addresses from the additional section
  // (glue records).
  std::vector<Candidate> peers;
  base::Duration ttl{0};    // The smallest TTL among the SRV records.
  bool is_partial = false;  // True if the response was truncated, or if records were ignored because of a limit.
};

// Decodes the response to an SRV query, skipping records with the target "." or port 0. Fails with `not_found` for
// NXDOMAIN or if no SRV record remains. Fails with `malformed` if `message` is not a DNS response, and with
// `dns_refused` or `dns_failed` if the server reports an error.
[[nodiscard]] base::Result<SrvAnswer> decode_srv_answer(std::string_view message);

}  // namespace whitewater::discovery
