#include "discovery/dns/trouble.hpp"

#include <algorithm>

namespace whitewater::discovery {

using base::Errc;

namespace {

std::string_view text_of(Errc reason) {
  switch (reason) {
    case Errc::dns_refused:
      return "refuses the question (REFUSED)";
    case Errc::dns_failed:
      return "cannot answer the question (SERVFAIL)";
    case Errc::dns_unreachable:
      return "is not reachable (nothing listens there)";
    case Errc::malformed:
      return "gives an answer that is not readable";
    default:
      return "gives no answer in time";
  }
}

std::string step_of(Errc reason) {
  switch (reason) {
    case Errc::dns_refused:
      return "let the DNS server take questions for this name from this address, or name another one with "
             "--dns-servers";
    case Errc::dns_failed:
      return "the DNS server's log says why: in Kubernetes `kubectl logs -n kube-system -l k8s-app=kube-dns`";
    case Errc::malformed:
      return "is that a DNS server? They come from /etc/resolv.conf or --dns-servers";
    default:
      return "do the DNS servers run, and does a network policy allow this pod their port, UDP and TCP? The DNS pods' "
             "port counts, not the service's: 5353 on OpenShift (networkPolicy.dnsPorts in the chart)";
  }
}

}  // namespace

Errc reason_of(const ServerFailures& failures) {
  for (const Errc reason : {Errc::dns_failed, Errc::dns_refused, Errc::malformed, Errc::dns_unreachable}) {
    const bool is_there = std::any_of(failures.begin(), failures.end(),
                                      [reason](const ServerFailure& failure) { return failure.reason == reason; });
    if (is_there) return reason;
  }
  return Errc::dns_silent;
}

DnsTrouble explain_trouble(const std::string& record, boost::system::error_code error, const ServerFailures& failures,
                           std::string_view missing_policy) {
  DnsTrouble trouble;
  trouble.text = "no " + record;
  if (error != Errc::not_found) {
    const Errc reason = failures.empty() ? static_cast<Errc>(error.value()) : reason_of(failures);
    trouble.next_step = step_of(reason);
    if (failures.empty()) trouble.text += ": the DNS server " + std::string(text_of(reason));
    for (std::size_t i = 0; i < failures.size(); ++i) {
      trouble.text += (i == 0 ? ": the DNS server " : ", ") + failures[i].server + " ";
      trouble.text += text_of(failures[i].reason);
    }
  }
  if (missing_policy.empty()) return trouble;
  trouble.text += "; this pod has the DNS settings of its node, which name no Kubernetes cluster";
  trouble.next_step = "set dnsPolicy: " + std::string(missing_policy) + " in the pod's spec";
  return trouble;
}

}  // namespace whitewater::discovery
