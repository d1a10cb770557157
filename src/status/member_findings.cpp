#include "status/member_findings.hpp"

#include <algorithm>

namespace whitewater::status {
namespace {

constexpr std::size_t voters_to_survive_a_loss = 3;

// Describes a member's data after the point where the logs forked, for example "ww-2 holds 40 committed entries from
// there on, and has 60 keys at revision 61".
std::string describe_holdings(const std::string& name, const DoctorInput::Holdings& holdings,
                              std::uint64_t fork_index) {
  if (holdings.revision == 0) return name + " does not say what it holds";
  const std::uint64_t entries = holdings.commit_index + 1 - std::min(holdings.commit_index + 1, fork_index);
  return name + " holds " + std::to_string(entries) + " committed entries from there on, and has " +
         std::to_string(holdings.keys) + " keys at revision " + std::to_string(holdings.revision);
}

// Returns true if the member with `name` and `address` replaces `peer`, or is replaced by it. Two such members share
// their name or their address. The address is ignored for the discovery method "dns-name", because an unrelated member
// may then reuse an old address.
bool takes_same_place(const DoctorInput& input, const DoctorInput::Peer& peer, const std::string& name,
                      const std::string& address) {
  const bool are_addresses_reused = input.discovery.method == "dns-name";
  return name == peer.name || (address == peer.address && !are_addresses_reused);
}

}  // namespace

bool is_being_replaced(const DoctorInput& input, const DoctorInput::Peer& peer) {
  if (peer.is_reachable) return false;
  return takes_same_place(input, peer, input.name, input.address) ||
         std::ranges::any_of(input.peers, [&](const DoctorInput::Peer& other) {
           return other.is_reachable && takes_same_place(input, peer, other.name, other.address);
         });
}

std::vector<std::string> lasting_peer_names(const DoctorInput& input) {
  std::vector<std::string> names;
  std::vector<const DoctorInput::Peer*> counted;  // The unreachable members that are already included in `names`.
  for (const DoctorInput::Peer& peer : input.peers) {
    if (peer.is_reachable) {
      names.push_back(peer.name);
      continue;
    }
    // With the discovery method "dns-name", a scale-in leaves the stopped member in the Raft configuration for a while,
    // as a learner. So with that method, an unreachable learner is assumed to be scaled in, and does not count towards
    // the cluster's size.
    const bool is_scaled_in = input.discovery.method == "dns-name" && !peer.votes;
    // An old member and the new one that replaces it can both be unreachable, for example while the new one restarts.
    // The cluster will keep only one of them, so the pair counts as one member in the cluster's size.
    const bool is_counted = std::ranges::any_of(counted, [&](const DoctorInput::Peer* other) {
      return takes_same_place(input, peer, other->name, other->address);
    });
    if (is_being_replaced(input, peer) || is_scaled_in || is_counted) continue;
    counted.push_back(&peer);
    names.push_back(peer.name);
  }
  return names;
}

std::size_t lasting_members(const DoctorInput& input) {
  const std::size_t leaving = input.peers.size() - lasting_peer_names(input).size();
  return input.bootstrap.members - std::min(input.bootstrap.members, leaving);
}

void add_too_few_voters(const DoctorInput& input, std::vector<Finding>& findings) {
  const std::size_t voters = input.voters.size();
  const bool is_meant_to_be_single = input.bootstrap.members <= 1 && input.discovery.found <= 1;
  if (voters == 0 || voters >= voters_to_survive_a_loss || is_meant_to_be_single) return;
  findings.push_back({Severity::warning, "members",
                      "the cluster has " + std::to_string(voters) +
                          (voters == 1 ? " voting member" : " voting members") +
                          ", so the loss of one stops all writes",
                      "start more members until there are three: they get their votes once they have caught up"});
}

void add_outrun_members(const DoctorInput& input, std::vector<Finding>& findings) {
  std::vector<std::string> names = input.catch_up.outrun_members;
  if (input.catch_up.is_outrun) names.emplace_back("this member");
  for (const std::string& name : names) {
    findings.push_back(
        {Severity::problem, "members",
         name + " cannot catch up: it gets one snapshot after another, because the log moves on faster "
                "than it can receive and apply them",
         "enlarge the volumes or raise log_budget_bytes, so that the log is kept for longer. If that "
         "does not help, give that member a faster disk or network, or write less until it is ready. "
         "Raising snapshot_rate_bytes gains little, because a late snapshot is sent without that limit"});
  }
}

std::optional<Finding> judge_histories(const DoctorInput& input) {
  std::uint64_t fork_index = 0;
  for (const DoctorInput::Peer& peer : input.peers) {
    if (peer.fork_index != 0 && (fork_index == 0 || peer.fork_index < fork_index)) fork_index = peer.fork_index;
  }
  if (fork_index == 0) return std::nullopt;
  std::string own = input.name;
  std::string others;
  for (const DoctorInput::Peer& peer : input.peers) {
    if (peer.fork_index != 0) {
      others += (others.empty() ? "" : "; ") + describe_holdings(peer.name, peer.holdings, fork_index);
    } else if (peer.is_reachable && peer.holdings.revision != 0) {
      own += " (with " + peer.name + ")";
    }
  }
  return Finding{Severity::problem, "histories",
                 "the members hold two histories, which differ from entry " + std::to_string(fork_index) +
                     " on: a majority has gone back to older disks and taken writes. In one, " +
                     describe_holdings(own, input.holdings, fork_index) + ". In the other, " + others,
                 "keep every disk: neither history is changed until you choose one. Save a snapshot of each with "
                 "`whitewater snapshot save`, then follow docs/runbooks/two-histories.md"};
}

}  // namespace whitewater::status
