// Peer discovery yields candidates, which are addresses at which a member may be running. A candidate does not identify
// a member. Only the node id that answers at its address does.
//
// `CandidateBook` remembers the candidates from the lookups of one discovery method, such as DNS. A failed, empty or
// negative lookup removes nothing. If successful lookups stop returning an address, the book drops it only after the
// time `candidate_keep`. The book performs no lookups itself. A PeerSource owns it and uses it on the replica's thread.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/host_port.hpp"
#include "base/time.hpp"

namespace whitewater::discovery {

// The maximum number of peer addresses that discovery keeps, or takes from one query to a source such as DNS. It is far
// above the limit of 64 members in a configuration, so that stale names fit too.
inline constexpr std::size_t candidates_max = 256;
// The maximum length of the bootstrap token. All members of a cluster get the same token, which keeps them apart from
// the members of other clusters that they can reach.
inline constexpr std::size_t token_bytes_max = 256;
inline constexpr std::size_t addresses_per_candidate_max = 16;
// How long discovery keeps a peer's address after its source, such as DNS, has stopped listing it. This is longer than
// the restart of one pod takes in a rolling update.
inline constexpr base::Duration candidate_keep = base::seconds(600);

// Returns the number after the last '-' in `name`, such as 2 for "whitewater-2". Returns nullopt unless that number has
// at most 6 digits and no leading zeros.
[[nodiscard]] std::optional<std::uint32_t> ordinal_of(std::string_view name);
// Returns `name` without its ordinal, such as "whitewater" for "whitewater-2". A name without an ordinal is returned
// unchanged.
[[nodiscard]] std::string_view stem_of(std::string_view name);
// Returns the first label of `host`, such as "whitewater-2" for
// "whitewater-2.whitewater-headless.default.svc.cluster.local". An IP address is returned unchanged.
[[nodiscard]] std::string pod_name_of(std::string_view host);

// The number of pods that this member's StatefulSet wants (spec.replicas), and the ordinal of its first pod
// (spec.ordinals.start).
struct Replicas {
  std::uint32_t count = 0;
  std::uint32_t first_ordinal = 0;
  bool operator==(const Replicas&) const = default;

  // Returns false if the StatefulSet was scaled down so that it no longer includes `ordinal`. With zero replicas it
  // returns true, because the cluster is only stopped and all its members will return.
  [[nodiscard]] bool has_place(std::uint32_t ordinal) const {
    return count == 0 || (ordinal >= first_ordinal && ordinal - first_ordinal < count);
  }
};

struct Candidate {
  // The pod name, such as "whitewater-0", or the name from the list of peers. It is only a label and does not identify
  // a member.
  std::string name;
  base::HostPort address;  // The peer's host and port. The host is resolved again for every connection attempt.
  std::vector<std::string> addresses;  // The peer's IP addresses, if the lookup returned any.
  std::optional<std::uint32_t> ordinal;
  // The pod's uid, which distinguishes pods of the same name. It is empty if the discovery source does not provide one.
  std::string uid;
  // True if the pod is being deleted. Such a pod is dialled last and does not count for the bootstrap.
  bool is_terminating = false;
  // True if the discovery source did not return this name, and it was derived from this member's name by changing the
  // ordinal (guesses.hpp).
  bool is_guess = false;
  // True if the latest successful discovery query, such as a DNS lookup, returned this peer address. False if the
  // address is only remembered from an earlier query.
  bool is_current = true;
  bool operator==(const Candidate&) const = default;
};
[[nodiscard]] Candidate make_candidate(std::string name, base::HostPort address,
                                       std::vector<std::string> addresses = {});

// The result of peer discovery: the known candidates, ordered by address, and the state of the last lookup.
struct PeerSet {
  std::string source;  // The name of the discovery source, such as "dns" or "static".
  // The text that explains to an operator why a name is missing from `peers`, such as "no SRV record" or "not in the
  // list".
  std::string absence;
  std::vector<Candidate> peers;
  base::Instant as_of;     // The time of the last successful lookup.
  bool is_known = false;   // True if at least one lookup has succeeded.
  bool is_stale = false;   // True if the latest lookup failed, or if some of `peers` come from an earlier lookup.
  std::string last_error;  // The error of the latest lookup. It is empty if that lookup succeeded.
  std::string next_step;   // Advice on how to fix `last_error`. It is empty if the cause is unknown.
  base::Duration ttl{0};   // The TTL of the latest successful lookup, or 0 if the source gave none.
  // The number of initial members that the discovery source specifies, or 0 if it specifies none.
  std::uint32_t expect = 0;
  std::string token{};  // The cluster's bootstrap token, if the discovery source specifies one.
  // True if `peers` is a hand-written list that is the same on all members. Such a list defines the initial members.
  bool is_list = false;
};

// Returns the pod names of all members that should exist, and the addresses of those that have no name. If `replicas`
// is known, it determines which ordinals of this member's StatefulSet are included. Otherwise every ordinal up to the
// highest one in `peers` is included, because a pod that waits for a node has no address and is missing from every
// lookup.
[[nodiscard]] std::set<std::string> wanted_places(const PeerSet& peers, const std::optional<Replicas>& replicas,
                                                  std::string_view own_name);

class CandidateBook {
 public:
  CandidateBook(std::string source, std::string absence);

  // Marks the discovered peers as a fixed list of the cluster's initial members. The length of the list is then the
  // expected number of members.
  void treat_as_list() { set_.is_list = true; }
  // Records the result of a successful lookup. An empty `peers` counts as a failure. Returns true if the set of
  // addresses has changed.
  bool on_answer(base::Instant now, std::vector<Candidate> peers, base::Duration ttl);
  // Records that a query for the peers' addresses has failed, for example with a timeout, NXDOMAIN or an unreadable
  // response. The addresses from earlier queries stay valid for as long as queries fail.
  void on_failure(std::string reason, std::string next_step = {});
  [[nodiscard]] const PeerSet& set() const { return set_; }
  // Returns the number of peer addresses in the latest successful discovery result, not counting those kept from
  // earlier results.
  [[nodiscard]] std::size_t newest_count() const { return newest_count_; }

 private:
  struct Known {
    Candidate candidate;
    base::Instant last_seen;
  };
  void rebuild(base::Instant now);

  std::map<base::HostPort, Known> known_;
  PeerSet set_;
  std::size_t newest_count_ = 0;
};

// Parses a list of the form "name=host:port,name=host:port". An entry without "name=" is named after the first label of
// its host. Fails with `malformed` for an invalid entry, a repeated name or an empty list. Fails with `limit_exceeded`
// for more than `candidates_max` entries.
[[nodiscard]] base::Result<std::vector<Candidate>> parse_peer_list(std::string_view text,
                                                                   std::uint16_t default_port = 0);

[[nodiscard]] std::string describe(const PeerSet& set);

}  // namespace whitewater::discovery
