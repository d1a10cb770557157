// The follower's side: appends, heartbeats, votes for others, and the answers to what it forwarded.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {
namespace {

// Entries must follow each other and decode: a leader of this version sends nothing else (hazard S20), and a frame of
// another version must not reach the log.
bool is_well_formed(const AppendRequest& request, Term term) {
  Index expected = request.prev_index.next();
  Term last_term = request.prev_term;
  for (const Entry& entry : request.entries) {
    if (entry.index != expected || entry.term < last_term || entry.term > term) return false;
    if (entry.type == EntryType::configuration && !decode_configuration(entry.payload.view())) return false;
    expected = expected.next();
    last_term = entry.term;
  }
  return true;
}

}  // namespace

// For each message of the leader of this term.
void Node::follow(NodeId leader) {
  if (role_ != Role::follower) become_follower(hard_state_.term, leader);
  leader_ = leader;
  leader_contact_ = now_;
  heard_leader_ = true;
  resigned_until_ = {};
  log_ends_.on_leader(leader, hard_state_.term);
  restart_election_timer();
}

bool Node::is_leader_recent() const {
  if (role_ == Role::leader) return true;  // a leader steps down by CheckQuorum, not because a candidate asks
  return heard_leader_ && now_ - leader_contact_ < options_.election_timeout;
}

// Entries that are not durable or not applied cannot be evicted from memory. A stalled disk or a long apply must not let
// them grow for ever.
// Durable, uncommitted entries do not count: the entry that commits them may be the next one.
bool Node::is_memory_full() const {
  return (log_.durable_index() < log_.last_index() || (is_apply_busy_ && applied_ < committed_)) &&
         log_.cached_bytes() >= options_.cache_bytes_max + options_.uncommitted_bytes_max;
}

// Thesis §3.5, receiver of AppendEntries.
void Node::on_append(const Message& message, AppendRequest request) {
  WW_ASSERT_MSG(role_ != Role::leader, "two leaders in one term");
  if (!is_well_formed(request, message.term)) return;
  if (note_contradiction(message.from, request.prev_index, request.prev_term)) return;
  for (const Entry& entry : request.entries) {
    if (entry.index > log_.last_index()) break;
    if (note_contradiction(message.from, entry.index, entry.term)) return;
  }
  follow(message.from);
  known_committed_ = std::max(known_committed_, request.commit);

  if (request.prev_index < committed_ && request.prev_index.next() < log_.first_index()) {
    // The follower has committed these entries and released some of them. Committed entries match the leader's.
    send_after_persist(message.from, hard_state_.term, AppendResponse{false, committed_, Index(0), Term(0)});
    return;
  }
  if (!log_.matches(request.prev_index, request.prev_term)) {
    const Index hint = log_.last_index_at_most(std::min(request.prev_index, log_.last_index()), request.prev_term);
    send_after_persist(message.from, hard_state_.term,
                       AppendResponse{true, request.prev_index, hint, log_.term_at(hint).value_or(Term(0))});
    return;
  }
  matched_term_ = hard_state_.term;
  drop_what_does_not_fit(request.entries);
  const Index last_new = request.prev_index + request.entries.size();
  for (Entry& entry : request.entries) {
    if (log_.matches(entry.index, entry.term)) continue;
    if (entry.index <= fetched_commit_) return;  // this leader was deposed, and has not heard of that yet
    if (entry.index <= log_.last_index()) truncate_log(entry.index);
    append_to_log(std::move(entry));
  }
  // A second answer for the same entries would only wake the leader. Should the first be lost, the leader asks again
  // after a heartbeat, and that request has no news.
  const bool is_notice =
      request.entries.empty() && last_new == accepted_ &&
      std::min(std::max(request.commit, request.promised), last_new) > std::max(committed_, promised_);
  // The commit index moves no further than the entries that this message proves to match (hazard S22).
  set_committed(std::min(std::max(request.commit, committed_), std::max(last_new, committed_)));
  promiser_ = message.from;
  promised_ = std::max(promised_, std::min(request.promised, last_new));
  commit_promised();
  if (is_notice) return;
  accepted_ = last_new;
  send_after_persist(message.from, hard_state_.term, AppendResponse{false, last_new, Index(0), Term(0)});
}

void Node::on_heartbeat(const Message& message, const Heartbeat& heartbeat) {
  WW_ASSERT_MSG(role_ != Role::leader, "two leaders in one term");
  follow(message.from);
  // The leader cuts the commit index to the entries that it knows to match here. It may know that from before a restart
  // of this member, which may run on an older disk now: believe it only after an append of this term has matched.
  if (matched_term_ == hard_state_.term && heartbeat.commit <= log_.last_index()) set_committed(heartbeat.commit);
  known_committed_ = std::max(known_committed_, heartbeat.leader_commit);
  releasable_ = std::max(releasable_, std::min(heartbeat.released, committed_));
  if (!heartbeat.acknowledged.empty()) acknowledged_.replace_members(heartbeat.acknowledged);
  // Leaves before any write: it says only that this member follows no newer leader, which need not be durable.
  send(message.from, HeartbeatResponse{heartbeat.read_round});
}

// Thesis §3.4 and §3.6.1; for a pre-vote §9.6.
void Node::on_vote_request(const Message& message, const VoteRequest& request) {
  if (!request.pre_vote) log_ends_.on_candidate(message.from, message.term, {request.last_index, request.last_term});
  const bool is_future_pre_vote = request.pre_vote && message.term > hard_state_.term;
  const bool is_free =
      hard_state_.vote == message.from || (hard_state_.vote.is_zero() && leader_.is_zero()) || is_future_pre_vote;
  bool granted = is_free && log_.is_up_to_date(request.last_index, request.last_term) &&
                 request.last_index >= known_committed_ &&
                 may_hold_forgotten_entries({request.last_index, request.last_term});
  if (is_future_pre_vote) granted = settle_turn(message.from, request, granted);
  if (!granted) {
    send_after_persist(message.from, hard_state_.term, VoteResponse{request.pre_vote, false});
    return;
  }
  if (request.pre_vote) {
    send_after_persist(message.from, message.term, VoteResponse{true, true});
    return;
  }
  hard_state_.vote = message.from;
  restart_election_timer();
  send_after_persist(message.from, hard_state_.term, VoteResponse{false, true});
}

void Node::on_timeout_now(const Message&) {
  if (role_ == Role::leader || !can_campaign() || is_disk_stalled_) return;
  campaign(false, true);
}

void Node::on_forward_rejected(const ForwardRejected& rejected) {
  for (const RequestId& request : rejected.requests) output_.rejected.push_back({request, rejected.reason});
}

void Node::on_read_index_response(const Message& message, const ReadIndexResponse& response) {
  output_.reads.push_back(
      {response.tag, response.refused ? std::nullopt : std::optional(response.index), message.term});
}

}  // namespace whitewater::core
