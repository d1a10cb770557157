// Which of two clusters under one service stays (rule 8 of docs/decisions/0005). The members of both clusters compare the
// same facts, so they come to the same verdict. Pure.
#pragma once

#include <string>

#include "founding/bootstrap_messages.hpp"

namespace whitewater::founding {

struct Contender {
  base::ClusterId id;
  ClusterFacts facts;
};

// The facts that a member has sent about its cluster, completed by what earlier versions leave out.
[[nodiscard]] ClusterFacts facts_of(const PeerInfo& member);

// The cluster has a leader, and either has several members or was forced by an operator.
[[nodiscard]] inline bool is_majority(const ClusterFacts& facts) { return facts.has_leader && !facts.is_lone; }

// True if `one` is a single member, such as a trial or a backup that was restored by mistake, and `beside` is a working
// cluster. Such a member replaces nothing.
[[nodiscard]] bool is_stray(const ClusterFacts& one, const ClusterFacts& beside);

// Why `a` stays and `b` goes, as the end of a sentence about `a`; empty if `b` stays. Exactly one of the two stays, unless
// one runs a version that sends no facts. In that case a cluster that holds data never goes.
[[nodiscard]] std::string reason_to_stay(const Contender& a, const Contender& b);

// The operator's next step. The facts cannot tell which data the operator wants, so the text names the other choice too.
[[nodiscard]] std::string how_to_end(const Contender& loser, const Contender& winner);

}  // namespace whitewater::founding
