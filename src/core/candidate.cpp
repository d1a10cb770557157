// Implements the candidate's side of an election: the pre-vote (thesis §9.6), the real vote (§3.4), and the forced
// campaign of a leadership transfer (§3.10).
#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

void Node::campaign(bool pre_vote, bool transfer) {
  WW_ASSERT(role_ != Role::leader);
  WW_ASSERT(can_campaign());
  if (!pre_vote && log_.last_index() < known_committed_) {
    // This member's log lacks committed entries, so it must not become leader. It could still win votes from members
    // that have lost the same entries because their disks went back to an older state.
    become_follower(hard_state_.term, NodeId{});
    return;
  }
  votes_.clear();
  statuses_.clear();
  own_vote_pending_ = false;
  leader_ = NodeId{};
  heard_leader_ = false;
  campaign_is_transfer_ = transfer;
  Term asked_term = hard_state_.term.next();
  if (pre_vote) {
    role_ = Role::pre_candidate;
    votes_[options_.id] = true;  // A pre-vote does not bind the voter, so it counts without being durable.
  } else {
    role_ = Role::candidate;
    set_term(asked_term);
    hard_state_.vote = options_.id;
    // The vote requests may be sent while this member's vote for itself is still being written. That vote counts only
    // once it is durable (hazard S1).
    own_vote_pending_ = true;
    own_vote_token_ = 0;
  }
  restart_election_timer();
  // Send real vote requests only once the log is durable, because voters judge the candidate by its last entry. If a
  // crash lost that entry, this member could campaign for the same term with a shorter log. It might then count a
  // delayed vote that was granted for the longer log.
  const bool is_log_durable = pending_persists_.empty() && persist_from_ > log_.last_index();
  auto& requests = pre_vote || is_log_durable ? output_.messages : output_.after_persist;
  for (const Member& member : configuration().members()) {
    if (member.id == options_.id || !configuration().is_voter(member.id)) continue;
    requests.push_back(
        {options_.id, member.id, asked_term, VoteRequest{pre_vote, transfer, log_.last_index(), log_.last_term()}});
  }
  if (pre_vote && count_votes(configuration(), votes_) == VoteResult::won) campaign(false, transfer);
}

void Node::count_own_vote() {
  WW_ASSERT(role_ == Role::candidate);
  WW_ASSERT(hard_state_.vote == options_.id);
  own_vote_pending_ = false;
  votes_[options_.id] = true;
  if (count_votes(configuration(), votes_) == VoteResult::won) become_leader();
}

void Node::on_vote_response(const Message& message, const VoteResponse& response) {
  const bool expected_role = role_ == (response.pre_vote ? Role::pre_candidate : Role::candidate);
  if (!expected_role) return;
  // A granted pre-vote carries the term for which it was requested. Ignore it if it belongs to an earlier campaign.
  if (response.pre_vote && response.granted && message.term != hard_state_.term.next()) return;
  votes_.try_emplace(message.from, response.granted);
  switch (count_votes(configuration(), votes_)) {
    case VoteResult::pending:
      return;
    case VoteResult::lost:
      become_follower(hard_state_.term, NodeId{});
      return;
    case VoteResult::won:
      if (role_ == Role::pre_candidate) {
        campaign(false, campaign_is_transfer_);
      } else if (!own_vote_pending_) {
        become_leader();
      }
      // Even with a majority, a candidate does not become leader until its vote for itself is durable. Otherwise a
      // crash could make it forget the term, and it could lead the same term a second time.
      return;
  }
}

}  // namespace whitewater::core
