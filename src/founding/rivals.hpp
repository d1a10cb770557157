// These pure functions decide which of two clusters under one service keeps serving clients (rule 8 of
// docs/decisions/0005). The members of both clusters compare the same facts, so they reach the same decision.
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
// `beside` has a working majority. The single member was probably started as a test, or from a backup that was restored
// by mistake. Returns false if only `one` holds data.
[[nodiscard]] bool is_stray(const ClusterFacts& one, const ClusterFacts& beside);

// Returns the reason why cluster `a` takes precedence over cluster `b`, worded as the end of a sentence about `a`.
// Returns an empty string if `b` takes precedence. Exactly one of the two wins, unless one of them runs a version that
// sends no ClusterFacts. In that case a cluster that holds data never loses.
[[nodiscard]] std::string reason_to_stay(const Contender& a, const Contender& b);

// Returns advice for the operator on how to dissolve the cluster `loser` in favour of `winner`. The text also explains
// how to keep `loser` instead, because only the operator knows which cluster has the right data.
[[nodiscard]] std::string how_to_end(const Contender& loser, const Contender& winner);

}  // namespace whitewater::founding
