// Implements fast failover: an election starts as soon as there is evidence that the leader's process has exited,
// without waiting for the election timeout (docs/decisions/0023). It is an ordinary Raft election, so safety does not
// depend on the evidence. The rules in this file only arrange for one voter to campaign before the others.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {
namespace {

constexpr int turns_per_heartbeat = 20;
constexpr int election_timeouts_per_failover = 2;

}  // namespace

void Node::on_peer_gone(base::Instant now, NodeId peer) {
  WW_ASSERT(now >= now_);
  now_ = now;
  log_ends_.on_gone(peer);
  if (role_ != Role::follower || peer != leader_ || options_.lease_reads || now_ < next_failover_) return;
  next_failover_ = now_ + election_timeouts_per_failover * options_.election_timeout;
  failover_end_ = leader_contact_ + options_.election_timeout;
  leader_ = NodeId{};
  heard_leader_ = false;
  has_turn_ = can_campaign() && !is_disk_stalled_;
  if (has_turn_) {
    const auto goes_first = [&](const Member& voter) { return voter.id < options_.id && voter.id != peer; };
    const auto turn = std::ranges::count_if(configuration().voters, goes_first);
    election_deadline_ = std::min(election_deadline_, now_ + turn * options_.heartbeat_interval / turns_per_heartbeat);
  }
  for (auto& [voter, kept] : std::exchange(kept_pre_votes_, {})) {
    if (now_ - kept.at <= options_.heartbeat_interval) on_message(now_, std::move(kept.request));
  }
  on_tick(now_);
}

// Saves a pre-vote request that is ignored because this member still believes in its leader. The sender may just have
// noticed the leader's exit a moment earlier. If this member notices it soon too, on_peer_gone() answers the saved
// request.
void Node::keep_pre_vote(const Message& request) {
  if (role_ == Role::follower && configuration().is_voter(request.from)) {
    std::erase_if(kept_pre_votes_, [&](const auto& kept) { return !configuration().is_voter(kept.first); });
    kept_pre_votes_.insert_or_assign(request.from, KeptPreVote{now_, request});
  }
}

bool Node::settle_turn(NodeId asker, const VoteRequest& request, bool would_grant) {
  if (!has_turn_ || !is_failing_over() || role_ == Role::candidate) return would_grant;
  const bool is_as_long = request.last_index == log_.last_index() && request.last_term == log_.last_term();
  const bool wins_tie = is_as_long && role_ == Role::pre_candidate && options_.id < asker;
  if (would_grant && !wins_tie) {
    become_follower(hard_state_.term, NodeId{});
    return true;
  }
  if (role_ == Role::follower && can_campaign() && !is_disk_stalled_) campaign(true, false);
  return false;
}

}  // namespace whitewater::core
