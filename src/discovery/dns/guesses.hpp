// GuessFsm guesses the DNS names of this member's peers from its own name. This helps when every entry of a peers file
// is invalid. A pod of a StatefulSet knows its full name, such as
// "whitewater-1.whitewater-headless.default.svc.cluster.local" (docs/decisions/0005), and its siblings' names differ
// only in the ordinal.
//
// The guesses cover the ordinals from 0 to the highest one seen. While discovery knows at most one address, they
// include the next ordinal too. A guessed name is reported as a peer only while DNS has an address for it. GuessFsm
// does no I/O. GuessingSource resolves the names for it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::discovery {

inline constexpr std::size_t hosts_file_bytes_max = 64UL << 10;
// Discovery guesses the DNS names of a StatefulSet's other pods only for the ordinals 0 to 63, which covers the largest
// possible cluster.
inline constexpr std::uint32_t guesses_max = 64;

// A line of /etc/hosts, which the kubelet writes as "10.244.0.7 <full name> <pod name>". find_in_hosts() returns the
// line that contains `name`. If several lines do (dual stack), it returns the one with `preferred_address`, or else the
// first. If no line does, `host` is empty.
struct HostsEntry {
  std::string address;
  std::string host;  // The first name on the line, which is the canonical name.
};
[[nodiscard]] HostsEntry find_in_hosts(std::string_view hosts_file, std::string_view name,
                                       std::string_view preferred_address);

struct GuessBasis {
  std::string stem;  // The pod name without its ordinal, such as "whitewater".
  std::uint32_t ordinal = 0;
  // The part of the full name after the pod name, such as "whitewater-headless.default.svc.cluster.local".
  std::string domain;
};
// Splits the full DNS name of a StatefulSet's pod into its parts. Returns nullopt unless the name has the form
// <stem>-<n>.<service>.<namespace>.svc[.<domain>], because outside Kubernetes a host "web-1.example" does not imply a
// "web-0.example".
[[nodiscard]] std::optional<GuessBasis> guess_basis_of(std::string_view full_name);

struct GuessOptions {
  // `settle` is the delay before the first DNS lookup of a sibling pod's name, and the other two durations bound the
  // backoff between retries. Waiting gives the pod time to appear in DNS. If its name is queried too early, DNS caches
  // keep the negative answer for up to 30 s.
  base::Duration settle = base::seconds(2);
  base::Duration retry_min = base::seconds(1);
  base::Duration retry_max = base::seconds(300);
  // The interval at which the DNS name of a sibling pod is resolved again once it has an address.
  base::Duration confirm_every = base::seconds(30);
};

class GuessFsm {
 public:
  GuessFsm(std::optional<GuessBasis> basis, std::uint16_t port, GuessOptions options = {});

  // Returns the ordinals of the sibling pods whose DNS names should be resolved now, lowest first. It omits this pod
  // and the pods in `known`.
  //
  // The ordinal after the highest pod seen so far is a last resort, tried only while `known` has at most one entry.
  // That pod usually does not exist, so each query puts an NXDOMAIN into the DNS caches. After a scale-up, the cached
  // NXDOMAIN would make the new pod unreachable for a while.
  [[nodiscard]] std::vector<std::uint32_t> due(base::Instant now, const std::vector<Candidate>& known);
  void on_addresses(base::Instant now, std::uint32_t ordinal, std::vector<std::string> addresses);
  // Records an NXDOMAIN response for the name of the sibling pod with this ordinal.
  void on_denied(base::Instant now, std::uint32_t ordinal);
  // Records that no DNS server answered the lookup of the sibling pod with this ordinal. Any addresses that are already
  // known for the pod are kept.
  void on_failed(base::Instant now, std::uint32_t ordinal);
  // Call this when discovery has reported a different set of peers. The DNS names of sibling pods that have not
  // resolved so far are then retried at once.
  void on_news(base::Instant now);

  // Returns the sibling pods whose DNS names, derived from this pod's name, have resolved to an address. Pods in
  // `known` are omitted. Each result has `is_guess` set.
  [[nodiscard]] std::vector<Candidate> candidates(const std::vector<Candidate>& known) const;
  [[nodiscard]] std::string host_of(std::uint32_t ordinal) const;

 private:
  struct Guess {
    // The backoff between lookups of this name. It has no jitter, because RefreshFsm already adds jitter to the times
    // at which due() is called.
    base::Backoff backoff;
    // The IP addresses of the name. The list is empty if DNS has not answered yet, or has reported that the name does
    // not exist.
    std::vector<std::string> addresses;
    base::Instant ask_at;
  };
  [[nodiscard]] std::uint32_t highest(const std::vector<Candidate>& known) const;
  [[nodiscard]] bool is_known(std::uint32_t ordinal, const std::vector<Candidate>& known) const;
  Guess& guess_of(std::uint32_t ordinal);

  std::optional<GuessBasis> basis_;
  std::uint16_t port_;
  GuessOptions options_;
  std::optional<base::Instant> since_;
  // The DNS lookup state of each possible sibling pod, keyed by the pod's ordinal. There are at most guesses_max.
  std::map<std::uint32_t, Guess> guesses_;
};

}  // namespace whitewater::discovery
