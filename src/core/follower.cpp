// Implements the follower's side of Raft. It handles appends, heartbeats, vote requests, and the leader's responses to
// forwarded requests.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {
namespace {

// Returns true if the request's entries have consecutive indexes and valid terms, and if its configuration entries
// decode. A leader of this version always sends such entries (hazard S20). The check keeps a malformed frame from
// another version out of the log.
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

// Records contact with the leader and restarts the election timer. It is called for each append and heartbeat from the
// leader of the current term.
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
  // A leader steps down through CheckQuorum, never because a candidate requests its vote.
  if (role_ == Role::leader) return true;
  return heard_leader_ && now_ - leader_contact_ < options_.election_timeout;
}

// Returns true if the in-memory log cache is over its limit and is waiting for the disk or the store. An entry cannot
// be evicted until it is durable and applied, so the cache would otherwise grow without bound. Waiting only for a
// commit does not count, because that commit may require appending one more entry.
bool Node::is_memory_full() const {
  return (log_.durable_index() < log_.last_index() || (is_apply_busy_ && applied_ < committed_)) &&
         log_.cached_bytes() >= options_.cache_bytes_max + options_.uncommitted_bytes_max;
}

// Handles an AppendEntries request from the leader (thesis §3.5).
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
    // The request starts at entries that this follower has committed and already dropped from its log. Committed
    // entries always match the leader's, so acknowledge everything up to the commit index.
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
    // The entry conflicts with a committed entry that was fetched from another member. So the sender is a deposed
    // leader that does not know it yet.
    if (entry.index <= fetched_commit_) return;
    if (entry.index <= log_.last_index()) truncate_log(entry.index);
    append_to_log(std::move(entry));
  }
  // Do not respond to an empty append that only advances the commit index. This follower has already acknowledged those
  // entries, so a response would only wake the leader. If the earlier acknowledgement was lost, the leader sends
  // another empty append after its next heartbeat. That append carries no new commit index, so it does get a response.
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
  // The leader caps `heartbeat.commit` at the last entry that it believes this follower has. That belief is wrong if
  // this follower has restarted from an older copy of its disk. So use `heartbeat.commit` only once an append of this
  // term has matched since the restart.
  if (matched_term_ == hard_state_.term && heartbeat.commit <= log_.last_index()) set_committed(heartbeat.commit);
  known_committed_ = std::max(known_committed_, heartbeat.leader_commit);
  releasable_ = std::max(releasable_, std::min(heartbeat.released, committed_));
  if (!heartbeat.acknowledged.empty()) acknowledged_.replace_members(heartbeat.acknowledged);
  // The response does not wait for any disk write. It only states that this member follows no newer leader, and that
  // fact need not be durable.
  send(message.from, HeartbeatResponse{heartbeat.read_round});
}

// Grants or refuses a vote (thesis §3.4 and §3.6.1) or a pre-vote (§9.6).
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
