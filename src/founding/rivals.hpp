// The pods behind one Kubernetes Service, or any other group of discovered peers, can accidentally form two clusters.
// These pure functions decide which cluster keeps serving clients (rule 8 of docs/decisions/0005). The members of both
// clusters compare the same facts, so they reach the same decision.
#pragma once

#include <string>

#include "founding/bootstrap_messages.hpp"

namespace whitewater::founding {

struct Contender {
  base::ClusterId id;
  ClusterFacts facts;
};

// Returns the facts that `member` has reported about its cluster, and fills in what earlier versions do not send.
[[nodiscard]] ClusterFacts facts_of(const PeerInfo& member);

// Returns true if the cluster has a leader, which shows that a majority of its members works. A cluster of one does not
// count, because a single member can always elect itself. The exception is a cluster that force-new-cluster created,
// because the operator has then chosen that member to carry on.
[[nodiscard]] inline bool is_majority(const ClusterFacts& facts) { return facts.has_leader && !facts.is_lone; }

// Returns true if the cluster `one` must stop serving clients because it has a single member, while the cluster
// `beside` has a working majority. The single member was probably started as a test, or restored from a backup by
// mistake. The result is always false if `one` holds data and `beside` is empty.
[[nodiscard]] bool is_stray(const ClusterFacts& one, const ClusterFacts& beside);

// Returns the reason why cluster `a` takes precedence over cluster `b`, worded as the end of a sentence about `a`.
// Returns an empty string if `b` takes precedence. If one cluster is too old to send ClusterFacts, the other takes
// precedence exactly if it holds data.
[[nodiscard]] std::string reason_to_stay(const Contender& a, const Contender& b);

// Returns advice for the operator on how to dissolve the cluster `loser` in favour of `winner`. The text also explains
// how to keep `loser` instead, because only the operator knows which cluster has the right data.
[[nodiscard]] std::string how_to_end(const Contender& loser, const Contender& winner);

}  // namespace whitewater::founding
