// Candidates: what discovery yields. A candidate is a place where a member may be, never a decision and never an
// identity: only the node id that answers there identifies a member. `CandidateBook` keeps the last known set: a
// failed, empty or negative answer removes nothing from it, and a name that a good answer no longer holds stays for
// `candidate_keep`. Pure values; owned by the peer source, used on the replica's thread. Does not look anything up.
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

// Candidates kept or taken from one answer. Far above the 64 members of a configuration, so that stale names fit too.
inline constexpr std::size_t candidates_max = 256;
// Keeps apart two clusters whose members could meet: all members of one are given the same token.
inline constexpr std::size_t token_bytes_max = 256;
inline constexpr std::size_t addresses_per_candidate_max = 16;
// How long a name is kept that is missing in good answers: longer than any rolling restart of one pod.
inline constexpr base::Duration candidate_keep = base::seconds(600);

// "whitewater-2" -> 2. The number after the last '-', without leading zeros, at most 6 digits.
[[nodiscard]] std::optional<std::uint32_t> ordinal_of(std::string_view name);
// "whitewater-2" -> "whitewater"; a name without an ordinal is its own stem.
[[nodiscard]] std::string_view stem_of(std::string_view name);
// "whitewater-2.whitewater-headless.default.svc.cluster.local" -> "whitewater-2"; an IP address stays whole.
[[nodiscard]] std::string pod_name_of(std::string_view host);

// How many pods the own StatefulSet wants, and the ordinal of the first (spec.replicas, spec.ordinals.start).
struct Replicas {
  std::uint32_t count = 0;
  std::uint32_t first_ordinal = 0;
  bool operator==(const Replicas&) const = default;

  // False for an ordinal that is scaled in. Zero replicas mean a stopped cluster, whose members all come back.
  [[nodiscard]] bool has_place(std::uint32_t ordinal) const {
    return count == 0 || (ordinal >= first_ordinal && ordinal - first_ordinal < count);
  }
};

struct Candidate {
  std::string name;                    // pod name ("whitewater-0") or what the list calls it; a label, not an identity
  base::HostPort address;              // resolved again at every dial
  std::vector<std::string> addresses;  // IP literals that came with the answer, if any
  std::optional<std::uint32_t> ordinal;
  std::string uid;  // the pod's uid, another one for each pod of the same name; empty where the source does not tell
  bool is_terminating = false;  // the pod is being deleted: dialled last, not counted for bootstrap
  bool is_guess = false;        // not from an answer: an ordinal's name derived from the own one (guesses.hpp)
  bool is_current = true;       // held by the newest good answer; else kept from an older one
  bool operator==(const Candidate&) const = default;
};
[[nodiscard]] Candidate make_candidate(std::string name, base::HostPort address,
                                       std::vector<std::string> addresses = {});

// The known candidates, ordered by address.
struct PeerSet {
  std::string source;   // "dns", "static", ...
  std::string absence;  // why a name is missing here, for people: "no SRV record", "not in the list"
  std::vector<Candidate> peers;
  base::Instant as_of;       // the last good answer
  bool is_known = false;     // there was a good answer
  bool is_stale = false;     // the newest attempt failed, or part of the set is from an older answer
  std::string last_error;    // of the newest attempt; empty when it was good
  std::string next_step;     // what to do about that error, where its cause is known; else empty
  base::Duration ttl{0};     // of the newest good answer; 0 = no statement
  std::uint32_t expect = 0;  // founders that the source itself states; 0: it states none
  std::string token{};       // of the cluster, as the source itself states it; may be empty
  bool is_list = false;      // written by hand, the same on all members: it names the founders
};

// The places of all members that should exist: pod names, and addresses of pods that have no name. If `replicas` are
// known they decide which ordinals of the own StatefulSet belong. If not, every ordinal up to the highest named one
// does, because a pod that waits for a node has no address and is in no answer.
[[nodiscard]] std::set<std::string> wanted_places(const PeerSet& peers, const std::optional<Replicas>& replicas,
                                                  std::string_view own_name);

class CandidateBook {
 public:
  CandidateBook(std::string source, std::string absence);

  // The set is the list of the founders, and states their number.
  void treat_as_list() { set_.is_list = true; }
  // A good answer. An empty list counts as a failure. Returns true when the set of addresses changed.
  bool on_answer(base::Instant now, std::vector<Candidate> peers, base::Duration ttl);
  // Time-out, NXDOMAIN, garbage: the last known set stays valid without limit.
  void on_failure(std::string reason, std::string next_step = {});
  [[nodiscard]] const PeerSet& set() const { return set_; }
  // Candidates of the newest good answer alone.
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

// "name=host:port,name=host:port"; "host:port" alone takes the host's first label as name. Errc::malformed for an entry
// that is none of these, for a repeated name, and for an empty list; limit_exceeded above `candidates_max`.
[[nodiscard]] base::Result<std::vector<Candidate>> parse_peer_list(std::string_view text,
                                                                   std::uint16_t default_port = 0);

[[nodiscard]] std::string describe(const PeerSet& set);

}  // namespace whitewater::discovery
