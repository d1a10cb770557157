// These pure functions explain a failed DNS lookup to an operator. They describe how each server failed and give advice
// on what to do.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace whitewater::discovery {

struct ServerFailure {
  std::string server;  // The DNS server's address, such as "10.96.0.10:53".
  // How the server failed: `dns_silent`, `dns_refused`, `dns_failed`, `dns_unreachable` or `malformed`.
  base::Errc reason = base::Errc::dns_silent;
  bool operator==(const ServerFailure&) const = default;
};
using ServerFailures = std::vector<ServerFailure>;

// Returns a single error that summarizes the failures of all DNS servers. Any response, even a refusal, takes
// precedence over a timeout.
[[nodiscard]] base::Errc reason_of(const ServerFailures& failures);

struct DnsTrouble {
  std::string text;
  // Advice for the operator on how to fix the failed DNS lookup. It is empty if the name does not exist. The right
  // advice then depends on the discovery method, so the caller supplies it.
  std::string next_step;
};
// Explains why a DNS lookup failed. `record` describes what was looked up, such as "SRV record for NAME". `error` is
// `not_found` or the error of the query. `missing_policy` is the result of missing_dns_policy().
[[nodiscard]] DnsTrouble explain_trouble(const std::string& record, boost::system::error_code error,
                                         const ServerFailures& failures, std::string_view missing_policy);

}  // namespace whitewater::discovery
