// DnsTrouble: why DNS gave no address or record, for people: what each server did, and the next step. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace whitewater::discovery {

struct ServerFailure {
  std::string server;                          // "10.96.0.10:53"
  base::Errc reason = base::Errc::dns_silent;  // dns_silent, dns_refused, dns_failed, dns_unreachable or malformed
  bool operator==(const ServerFailure&) const = default;
};
using ServerFailures = std::vector<ServerFailure>;

// One reason for all servers: an answer, even a refusal, counts more than silence.
[[nodiscard]] base::Errc reason_of(const ServerFailures& failures);

struct DnsTrouble {
  std::string text;
  std::string next_step;  // empty: it depends on what was asked for
};
// `record`: "SRV record for NAME". `error`: not_found, or what the question ended with. `missing_policy`: see
// missing_dns_policy().
[[nodiscard]] DnsTrouble explain_trouble(const std::string& record, boost::system::error_code error,
                                         const ServerFailures& failures, std::string_view missing_policy);

}  // namespace whitewater::discovery
