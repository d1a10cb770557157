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

// Returns true if the cluster has a working majority, as shown by its having a leader. A single member is trivially its
// own majority, so it counts only if force-new-cluster created it.
[[nodiscard]] inline bool is_majority(const ClusterFacts& facts) { return facts.has_leader && !facts.is_lone; }

// Returns true if `one` is a single-member cluster that must give way to the working cluster `beside`. Such a member is
// probably a trial, or a backup that was restored by mistake. Returns false if `one` holds data and `beside` does not.
[[nodiscard]] bool is_stray(const ClusterFacts& one, const ClusterFacts& beside);

// Returns the reason why cluster `a` takes precedence over cluster `b`, worded as the end of a sentence about `a`.
// Returns an empty string if `b` takes precedence. Exactly one of the two wins, unless one of them runs a version that
// sends no ClusterFacts. In that case a cluster that holds data never loses.
[[nodiscard]] std::string reason_to_stay(const Contender& a, const Contender& b);

// Returns advice for the operator on how to dissolve the cluster `loser` in favour of `winner`. The text also explains
// how to keep `loser` instead, because only the operator knows which cluster has the right data.
[[nodiscard]] std::string how_to_end(const Contender& loser, const Contender& winner);

}  // namespace whitewater::founding
