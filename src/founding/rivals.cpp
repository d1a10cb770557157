#include "founding/rivals.hpp"

namespace whitewater::founding {

ClusterFacts facts_of(const PeerInfo& member) {
  ClusterFacts facts = member.cluster;
  // `is_lone` marks a single-member cluster, but versions before 1.13 report it only for clusters restored from a
  // backup. For a normally bootstrapped cluster, derive it from the member list.
  if (facts.is_stated && !facts.is_rebuilt && member.members.size() == 1) facts.is_lone = true;
  return facts;
}

bool is_stray(const ClusterFacts& one, const ClusterFacts& beside) {
  return one.is_lone && is_majority(beside) && (beside.has_data || !one.has_data);
}

std::string reason_to_stay(const Contender& a, const Contender& b) {
  if (!a.facts.is_stated || !b.facts.is_stated) {
    const auto& stated = a.facts.is_stated ? a : b;
    if (stated.facts.has_data) return &stated == &a ? "holds data" : "";
    return &stated == &a ? "" : "may hold data, while the other one holds none";
  }
  if (a.facts.has_data != b.facts.has_data) return a.facts.has_data ? "holds data, while the other one holds none" : "";
  if (is_stray(a.facts, b.facts)) return "";
  if (is_stray(b.facts, a.facts)) {
    return std::string("goes on with its majority, while the other one is a single member") +
           (b.facts.is_rebuilt ? " that was restored" : "");
  }
  if (a.facts.is_rebuilt != b.facts.is_rebuilt) return a.facts.is_rebuilt ? "was rebuilt to replace the other one" : "";
  if (a.facts.is_rebuilt && a.facts.founded_at != b.facts.founded_at) {
    return a.facts.founded_at > b.facts.founded_at ? "was rebuilt last" : "";
  }
  if (is_majority(a.facts) != is_majority(b.facts)) {
    return is_majority(a.facts) ? "goes on with its majority, while the other one has no leader" : "";
  }
  if (a.facts.revision_bits != b.facts.revision_bits && a.facts.revision_bits != 0 && b.facts.revision_bits != 0) {
    return a.facts.revision_bits > b.facts.revision_bits ? "has taken more writes" : "";
  }
  if (a.facts.founded_at != b.facts.founded_at)
    return a.facts.founded_at < b.facts.founded_at ? "was founded first" : "";
  return a.id < b.id ? "has the smaller id, with all else equal" : "";
}

std::string how_to_end(const Contender& loser, const Contender& winner) {
  const std::string id = base::to_hex(loser.id);
  const std::string stays = base::to_hex(winner.id);
  const bool is_empty = loser.facts.is_stated && !loser.facts.has_data;
  std::string other_way;
  if (winner.facts.is_lone && !loser.facts.is_lone && !is_empty) {
    other_way = "If cluster " + id + " can get its majority back, start its other members: it then stays. Otherwise: ";
  } else if (!is_empty || !loser.facts.is_lone) {
    other_way = "If cluster " + id + " is the right one, stop the members of cluster " + stays + ". Otherwise: ";
  }
  return other_way + "Check that cluster " + stays + " has a ready majority (`whitewater members`)" +
         (is_empty ? "" : ", and save a snapshot of cluster " + id) +
         ". Only then empty the data directories of cluster " + id + ": its members join the other one";
}

}  // namespace whitewater::founding
