// DNS questions as every other program of the pod asks them: the hosts file, the search list, and each server in its
// turn within the time of the question. The system's files are read anew for each question, and nothing is cached.
// Reactor thread. Does not interpret SRV answers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "discovery/dns/lookup.hpp"
#include "discovery/dns/resolv_conf.hpp"
#include "discovery/dns/trouble.hpp"
#include "net/reactor.hpp"

namespace whitewater::discovery {

struct ResolverOptions {
  // "host:port" of DNS servers, IP literals; empty: those of resolv.conf.
  std::vector<std::string> servers;
  std::string resolv_conf_path = "/etc/resolv.conf";
  std::string hosts_path = "/etc/hosts";                  // asked before the system's, where it is another one
  base::Duration try_timeout = base::milliseconds(1000);  // of one packet to one server
  std::uint32_t tries = 2;                                // packets to one server
  // For one question, with all servers, both families and the whole search list. Clearly shorter than a dial waits for
  // addresses, so that the last known ones can still be used when no server answers.
  base::Duration total_timeout = base::milliseconds(1500);
  base::Duration second_family_grace = base::milliseconds(200);  // AAAA after A answered, or the reverse
};

// Errors of all questions: dns_silent, dns_refused, dns_failed, dns_unreachable, malformed (no usable server, or an
// unreadable answer). They throw operation_aborted when cancelled. `failures`, if given, must outlive the question; it
// gets what each server did when none gave an answer.

// The whole response message to an SRV question for an absolute name, with the code NOERROR or NXDOMAIN.
net::Awaitable<base::Result<std::string>> query_srv(net::Executor executor, ResolverOptions options, std::string name,
                                                    DnsTransport transport, ServerFailures* failures = nullptr);

// Both families at once. At most addresses_per_candidate_max. Also not_found: every name that `host` may mean is
// denied.
net::Awaitable<base::Result<std::vector<std::string>>> query_addresses(net::Executor executor, ResolverOptions options,
                                                                       std::string host,
                                                                       ServerFailures* failures = nullptr);

// For a name that stands for many members: at most candidates_max addresses, all of one family, so that no member counts
// twice. The other family is taken only if DNS denies `family`. The hosts file is not read, because it has a
// container's own address alone. Also not_found, as above.
net::Awaitable<base::Result<std::vector<std::string>>> query_one_family(net::Executor executor, ResolverOptions options,
                                                                        std::string host, DnsType family,
                                                                        ServerFailures* failures = nullptr);

// Whether DNS knows the absolute name at all, with whatever records. Errors as above: silence is not a "no".
net::Awaitable<base::Result<bool>> does_name_exist(net::Executor executor, ResolverOptions options, std::string name);

// What the system's files say about names now.
[[nodiscard]] ResolvConf read_resolv_conf(const ResolverOptions& options);
// explain_trouble() with what the pod's own files tell about the cause.
[[nodiscard]] DnsTrouble explain_trouble(const ResolverOptions& options, const std::string& record,
                                         boost::system::error_code error, const ServerFailures& failures);

}  // namespace whitewater::discovery
