#include "status/absent_members.hpp"

#include <algorithm>

namespace whitewater::status {
namespace {

using Peer = DoctorInput::Peer;

bool has_no_pod(const Peer& peer) { return peer.is_scaled_in || peer.absent_ms.has_value(); }

// Returns a phrase such as "2 of 3 members".
std::string share(std::size_t count, std::size_t all, bool is_of_voters) {
  return std::to_string(count) + " of " + std::to_string(all) + (is_of_voters ? " voting members" : " members");
}

std::string scale_back(const DoctorInput& in) {
  const std::string set = in.stateful_set.empty() ? "" : " statefulset/" + in.stateful_set;
  return "`kubectl scale --replicas=" + std::to_string(in.peers.size() + 1) + set + "`";
}

// Checks whether a cluster without a leader has lost its majority because voters were stopped or have no pod. Returns
// an empty result if that is not the explanation.
AbsentMembers judge_lost_majority(const DoctorInput& in) {
  std::size_t voters = in.health.member == Standing::voter ? 1 : 0;
  std::size_t there = voters;
  AbsentMembers absent;
  for (const Peer& peer : in.peers) {
    if (!peer.votes) continue;
    ++voters;
    if (peer.is_reachable) {
      ++there;
    } else if (has_no_pod(peer) || peer.stopped_ms) {
      absent.members.push_back(&peer);
    }
  }
  const bool is_majority_there = 2 * there > voters;
  const bool would_be_majority = 2 * (there + absent.members.size()) > voters;
  if (is_majority_there || !would_be_majority) return {};
  absent.explains_no_leader = true;
  const std::string who = share(absent.members.size(), voters, voters != in.peers.size() + 1);
  const bool are_without_pod =
      std::all_of(absent.members.begin(), absent.members.end(), [](const Peer* peer) { return has_no_pod(*peer); });
  if (are_without_pod) {
    absent.finding = {Severity::problem, "members", who + " have no pod; a majority is needed",
                      scale_back(in) + " starts them again, with what they hold"};
  } else {
    absent.finding = {Severity::problem, "members", who + " were stopped and are not back; a majority is needed",
                      "start them again; if their StatefulSet was scaled in, " + scale_back(in) + " does it"};
  }
  absent.finding->next_step += std::string(". ") + lost_volumes_step;
  return absent;
}

// Returns true if the members in `gone` have higher pod ordinals than all other members. A StatefulSet that is scaled
// in removes its highest ordinals, so a missing pod below a running one has another cause.
bool are_highest_ordinals(const DoctorInput& in, const std::vector<const Peer*>& gone) {
  std::optional<std::uint32_t> lowest;
  for (const Peer* peer : gone) {
    if (!peer->ordinal) return false;
    lowest = std::min(lowest.value_or(*peer->ordinal), *peer->ordinal);
  }
  const auto is_below = [&](const std::optional<std::uint32_t>& ordinal) { return ordinal && *ordinal < *lowest; };
  return lowest && is_below(in.ordinal) && std::all_of(in.peers.begin(), in.peers.end(), [&](const Peer& peer) {
           return is_below(peer.ordinal) || std::find(gone.begin(), gone.end(), &peer) != gone.end();
         });
}

AbsentMembers judge_scaled_in(const DoctorInput& in) {
  AbsentMembers absent;
  std::size_t voting = 0;
  for (const Peer& peer : in.peers) {
    const bool is_gone = peer.is_scaled_in || peer.absent_ms.value_or(0) >= absent_ms_min;
    if (peer.is_reachable || !is_gone) continue;
    absent.members.push_back(&peer);
    if (peer.votes) ++voting;
  }
  if (absent.members.empty() || !are_highest_ordinals(in, absent.members)) return {};
  const std::size_t all = in.peers.size() + 1;
  const std::string scale =
      "`whitewater scale --to " + std::to_string(all - absent.members.size()) + "` takes them out";
  const std::string who = share(absent.members.size(), all, false);
  if (voting == 0) {
    absent.finding = {Severity::ok, "members", who + " have no pod, and no vote",
                      "nothing has to be done: they are removed by themselves. " + scale + " now"};
  } else {
    absent.finding = {Severity::warning, "members",
                      who + " have no pod and " + (voting == absent.members.size() ? "" : "some of them ") +
                          "still vote: every further loss counts against the majority",
                      scale + "; " + scale_back(in) + " starts them again"};
  }
  return absent;
}

}  // namespace

AbsentMembers judge_absent_members(const DoctorInput& input) {
  if (input.health.phase != StartupPhase::serving) return {};
  return input.health.is_leader_known ? judge_scaled_in(input) : judge_lost_majority(input);
}

}  // namespace whitewater::status
