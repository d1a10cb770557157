// Implements the leader's side of Raft: replication with a flow-control window per follower, commitment, ReadIndex
// rounds, CheckQuorum and leadership transfer. For commitment, the leader's disk counts like that of any other voter.
#include <algorithm>
#include <tuple>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {
namespace {

// Under load, the leader saves messages by sending the new commit index with the next entries instead of on its own. It
// does so only after this many writes in quick succession, so that a few writes from a test or a script are still
// applied on every member immediately.
constexpr std::size_t burst_writes_min = 32;
constexpr std::uint64_t entries_per_notice_delay = 8;
constexpr std::uint64_t notice_delays_max = 4;
// The limit on consecutive ReadIndex rounds that go only to the fastest majority. The next round goes to all members,
// to find out which are the fastest now.
constexpr std::size_t narrow_rounds_max = 32;
// After resigning, a leader does not campaign for this many election timeouts. That gives the other members time for
// several elections.
constexpr int resigned_election_timeouts = 5;

}  // namespace

void Node::become_leader() {
  WW_ASSERT(role_ == Role::candidate);
  WW_ASSERT(hard_state_.vote == options_.id);
  role_ = Role::leader;
  leader_ = options_.id;
  own_vote_pending_ = false;
  votes_.clear();
  transfer_target_.reset();
  progress_.clear();
  refresh_progress();
  heartbeat_deadline_ = now_;
  quorum_deadline_ = now_ + options_.election_timeout;
  lease_is_void_ = false;
  has_tried_to_hand_over_ = false;
  failed_successor_ = {};
  change_request_ = {};
  confirmed_by_.clear();
  // Append a no-op entry, whose commitment also commits the entries of earlier terms (thesis §6.4). Those entries are
  // never committed by counting their replicas (§3.6.2).
  append_to_log({hard_state_.term, log_.last_index().next(), EntryType::noop, {}, {}});
  awaited_by_all_ = log_.last_index();
  tick_leader();
}

// Updates `progress_` and `statuses_` to match the configuration. Replication to a new member starts at the end of the
// log, and removed members are forgotten.
void Node::refresh_progress() {
  for (const Member& member : configuration().members()) {
    if (member.id != options_.id) progress_.try_emplace(member.id, log_.last_index().next(), now_);
  }
  std::erase_if(progress_, [&](const auto& item) { return !configuration().contains(item.first); });
  std::erase_if(statuses_, [&](const auto& item) { return !configuration().contains(item.first); });
}

void Node::tick_leader() {
  if (now_ >= quorum_deadline_) {
    // CheckQuorum (thesis §6.2): step down if no quorum has responded recently, because such a leader cannot serve its
    // clients.
    if (!has_recent_quorum(configuration())) {
      become_follower(hard_state_.term, NodeId{});
      return;
    }
    quorum_deadline_ = now_ + options_.election_timeout;
  }
  if (transfer_target_ && now_ >= transfer_deadline_) failed_successor_ = *std::exchange(transfer_target_, {});
  if (is_store_damaged_) {
    leave_damaged_store();
  } else if (is_disk_stalled_ && !transfer_target_) {
    leave_stalled_disk();
  }
  if (role_ == Role::leader && now_ >= heartbeat_deadline_) send_heartbeats(true);
  if (role_ == Role::leader && is_round_narrow_ && reads_.is_running() && now_ >= patience_end_) send_heartbeats(false);
}

// Gives up the leadership because this member's disk is stalled: first by a leadership transfer, and then by stepping
// down. If there is no possible successor, the member stays leader, because the other members' disks can still commit
// entries.
void Node::leave_stalled_disk() {
  if (best_successor() == nullptr) return;
  if (std::exchange(has_tried_to_hand_over_, true)) {
    become_follower(hard_state_.term, NodeId{});
  } else {
    (void)transfer_leadership(now_);
  }
}

bool Node::is_heard(NodeId id) const {
  if (id == options_.id) return true;
  const auto progress = progress_.find(id);
  return progress != progress_.end() && now_ - progress->second.last_contact() <= options_.election_timeout;
}

bool Node::is_there(NodeId id) const { return id == options_.id || (is_heard(id) && progress_.at(id).has_answered()); }

bool Node::has_whole_store(NodeId id) const {
  if (id == options_.id) return is_store_whole();
  const auto status = statuses_.find(id);
  return is_there(id) && status != statuses_.end() && !status->second.is_store_damaged;
}

bool Node::has_recent_quorum(const Configuration& of) const {
  return is_quorum(of, [&](NodeId id) { return is_heard(id); });
}

std::uint64_t Node::begin_round() {
  update_releasable();
  const std::uint64_t round = reads_.next_round();
  if (options_.lease_reads) {
    while (!round_times_.empty() && now_ - round_times_.front().second > options_.election_timeout)
      round_times_.pop_front();
    round_times_.emplace_back(round, now_);
  }
  return round;
}

void Node::send_heartbeat(NodeId id, const Progress& progress, std::uint64_t round,
                          std::vector<Acknowledged> acknowledged) {
  send(id, Heartbeat{std::min(committed_, progress.match()), round, releasable_, committed_, std::move(acknowledged)});
}

void Node::send_heartbeats(bool is_due) {
  heartbeat_deadline_ = now_ + options_.heartbeat_interval;
  // Release the new entries that were held back for batching. Normally a completed disk write or a follower's
  // acknowledgement releases them. The heartbeat is a fallback for a stalled disk or a lost message.
  is_gathering_ = false;
  is_round_narrow_ = false;
  narrow_rounds_ = 0;
  const std::uint64_t round = begin_round();
  std::vector<Acknowledged> acknowledged;
  if (is_due) {
    note_acknowledged();
    acknowledged = acknowledged_.list(configuration().members());
  }
  for (const auto& [id, progress] : progress_) send_heartbeat(id, progress, round, acknowledged);
}

// Returns true if the leader's read lease is valid at `now` (thesis §6.4.1). The lease is counted from when a heartbeat
// was sent, not from when its response arrived. That is safe because the follower refuses to vote for one election
// timeout after it receives the heartbeat, which is later than the send time.
bool Node::holds_lease(base::Instant now) const {
  if (role_ != Role::leader || !options_.lease_reads || lease_is_void_ || transfer_target_) return false;
  if (!has_committed_in_term()) return false;
  const base::Duration lease = options_.election_timeout / 1000 * (1000 - options_.lease_drift_permille);
  return is_quorum(configuration(), [&](NodeId id) {
    if (id == options_.id) return true;
    const auto progress = progress_.find(id);
    return progress != progress_.end() && progress->second.lease() && now < *progress->second.lease() + lease;
  });
}

base::Result<void> Node::append_proposal(Proposal proposal) {
  if (transfer_target_) return base::make_error_code(base::Errc::no_leader);
  if (refusal_) return base::make_error_code(*refusal_);
  if (uncommitted_bytes_ >= options_.uncommitted_bytes_max || is_memory_full() ||
      !has_majority_with_room(uncommitted_bytes_)) {
    return base::make_error_code(base::Errc::too_many_requests);
  }
  const EntryType type = type_of_command(proposal.payload.view());
  burst_writes_ = now_ < burst_end_ || committed_ < log_.last_index() ? burst_writes_ + 1 : 0;
  gathered_bytes_ += proposal.payload.size_bytes();
  note_awaited(proposal.request.node, log_.last_index().next());
  append_to_log({hard_state_.term, log_.last_index().next(), type, proposal.request, std::move(proposal.payload)});
  return {};
}

// A leader refuses a configuration change in these cases (thesis §4):
// 1. No entry of its term is committed yet. Two leaders could otherwise use configurations whose majorities do not
//    overlap (hazard S34).
// 2. The change promotes a learner that does not keep up with the log.
// 3. No majority of the new configuration is responding, so nothing could commit under it.
// 4. No voter of the new configuration has an intact store, so the last intact copy would leave the cluster.
// 5. The change adds a member while the cluster's only store is damaged, so the new member could not get a snapshot.
base::Result<Configuration> Node::check_change(const ConfigurationChange& change) const {
  if (role_ != Role::leader) return base::make_error_code(base::Errc::not_leader);
  if (transfer_target_) return base::make_error_code(base::Errc::no_leader);
  if (!has_committed_in_term() || has_uncommitted_change())
    return base::make_error_code(base::Errc::change_in_progress);
  auto next = next_configuration(configuration(), change);
  if (!next) return next.error();
  if (has_lone_damage() && has_kind(change, ChangeKind::add_learner)) {
    return base::make_error_code(base::Errc::only_copy_damaged);
  }
  for (const MemberChange& one : change.changes) {
    if (one.kind == ChangeKind::promote && !can_promote(one.member.id)) {
      return base::make_error_code(base::Errc::learner_not_ready);
    }
  }
  if (!is_quorum(*next, [&](NodeId id) { return is_there(id); })) {
    return base::make_error_code(base::Errc::quorum_at_risk);
  }
  if (std::ranges::none_of(next->voters, [&](const Member& voter) { return has_whole_store(voter.id); })) {
    return base::make_error_code(base::Errc::last_whole_store);
  }
  return next;
}

base::Result<void> Node::append_change(RequestId request, const ConfigurationChange& change) {
  const auto next = check_change(change);
  if (!next) return next.error();
  change_request_ = next->is_joint() ? request : RequestId{};
  append_configuration(next->is_joint() ? RequestId{} : request, *next);
  return {};
}

bool Node::can_promote(NodeId learner) const {
  const auto found = progress_.find(learner);
  if (found == progress_.end()) return false;
  return is_there(learner) && found->second.match() + options_.promotion_lag_entries_max >= log_.last_index();
}

void Node::append_configuration(RequestId request, const Configuration& configuration) {
  append_to_log({hard_state_.term, log_.last_index().next(), EntryType::configuration, request,
                 SharedBytes(encode(configuration))});
  awaited_by_all_ = log_.last_index();
  refresh_progress();
  // A pending read round may be waiting only for members that the new configuration no longer needs.
  maybe_finish_read_round();
}

// Leaves a joint configuration as soon as it is committed, even if an earlier leader started it (thesis §4.3). Nothing
// is appended during a leadership transfer, because the new entry would make the successor's log too short to win the
// election. The successor then leaves the joint configuration itself.
void Node::advance_configuration() {
  if (!configuration().is_joint() || has_uncommitted_change() || !has_committed_in_term() || transfer_target_) return;
  append_configuration(std::exchange(change_request_, {}), left_joint(configuration()));
}

// Steps down if this leader is not a voter in the committed configuration. It has stayed leader until now only to
// commit its own removal (thesis §4.2.2). If the best successor has the complete log, it is told to campaign
// immediately instead of waiting for its election timeout.
void Node::step_down_when_removed() {
  if (has_uncommitted_change() || configuration().is_voter(options_.id)) return;
  const auto* successor = best_successor();
  if (successor != nullptr && successor->second.match() == log_.last_index()) send(successor->first, TimeoutNow{});
  become_follower(hard_state_.term, NodeId{});
}

void Node::on_forwarded_change(const Message& message, const ForwardedChange& forwarded) {
  base::Result<void> appended = base::make_error_code(base::Errc::not_leader);
  if (role_ == Role::leader) appended = append_change(forwarded.request, forwarded.change);
  if (appended) return;
  send(message.from, ForwardRejected{{forwarded.request}, static_cast<base::Errc>(appended.error().value())});
}

void Node::on_forwarded(const Message& message, ForwardedProposals forwarded) {
  ForwardRejected rejected;
  for (Proposal& proposal : forwarded.proposals) {
    const RequestId request = proposal.request;
    base::Errc reason = base::Errc::not_leader;
    if (role_ == Role::leader && proposal.payload.size_bytes() <= entry_payload_bytes_max) {
      const auto appended = append_proposal(std::move(proposal));
      if (appended) continue;
      reason = static_cast<base::Errc>(appended.error().value());
    }
    rejected.requests.push_back(request);
    rejected.reason = reason;
  }
  if (!rejected.requests.empty()) send(message.from, std::move(rejected));
}

void Node::note_awaited(NodeId member, Index index) {
  if (member == options_.id) return;
  if (const auto found = progress_.find(member); found != progress_.end()) found->second.set_awaited(index);
}

bool Node::gathers_for(const Progress& progress) const {
  return is_gathering_ && gathered_bytes_ < options_.gathered_bytes_max && !transfer_target_ &&
         progress.state() == Progress::State::replicate && progress.in_flight_messages() > 0;
}

bool Node::is_in_burst() const { return burst_writes_ >= burst_writes_min && now_ < burst_end_; }

bool Node::is_commit_notice_due(const Progress& progress) const {
  if (progress.commit_sent() >= committed_) return false;
  return !is_in_burst() || progress.commit_sent() < std::max(progress.awaited(), awaited_by_all_);
}

bool Node::can_pipeline(std::size_t under_way, base::Instant last) const {
  const base::Duration interval = options_.pipeline_interval;
  return interval > base::Duration(0) && under_way < pipelined_max && now_ - last >= interval;
}

WindowLimits Node::window_for(const Progress& progress) const {
  WindowLimits window = options_.window;
  if (can_pipeline(progress.in_flight_messages(), progress.last_entries())) window.messages_max = pipelined_max;
  return window;
}

// Sends the follower as much as its flow-control window allows: new entries, a probe, or just the commit index.
void Node::send_window(NodeId id, Progress& progress) {
  while (progress.can_send(window_for(progress))) {
    const Index next = progress.next();
    if (next < log_.first_index() || !log_.term_at(next.prev())) {
      progress.become_snapshot();
      output_.snapshots.push_back({id, progress.match()});
      break;
    }
    if (next > log_.last_index()) {
      const bool is_probe = progress.state() == Progress::State::probe;
      if (is_probe || is_commit_notice_due(progress)) send_append(id, progress, {});
      break;
    }
    if (next < log_.cached_from()) {
      progress.set_reading_log(true);
      output_.log_reads.push_back({id, next, options_.append_bytes_max});
      break;
    }
    send_append(id, progress, log_.slice(next, message_entries_max, options_.append_bytes_max));
  }
}

void Node::replicate() {
  WW_ASSERT(role_ == Role::leader);
  for (auto& [id, progress] : progress_) {
    if (is_forked(id)) continue;
    // New entries may be held back to form a larger batch. Do not hold them back if this follower needs the new commit
    // index to answer its own clients, because the same append carries that index.
    const bool waits = progress.commit_sent() < std::min(progress.awaited(), committed_);
    if (waits || !gathers_for(progress)) send_window(id, progress);
    // A follower that forms a majority with the leader can commit an entry as soon as both disks have it. So send an
    // empty append that reports how far the leader's log is durable. An empty append needs no room in the flow-control
    // window.
    if (!due_promise(id, progress).is_zero()) send_append(id, progress, {});
  }
  if (!is_gathering_ || gathered_bytes_ >= options_.gathered_bytes_max) gathered_bytes_ = 0;
  is_gathering_ = log_.durable_index() < log_.last_index();
}

void Node::send_append(NodeId peer, Progress& progress, std::vector<Entry> entries) {
  const Index prev = progress.next().prev();
  const auto prev_term = log_.term_at(prev);
  WW_ASSERT(prev_term.has_value());
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += entry.payload.size_bytes();
  const Index last = prev + entries.size();
  progress.on_sent(last, bytes, std::min(committed_, last), reads_.round());
  if (last > prev) progress.set_last_entries(now_);
  const Index promised = make_promise(peer, progress);
  send(peer, AppendRequest{prev, *prev_term, committed_, std::move(entries), promised});
}

void Node::on_log_read(base::Instant now, NodeId peer, std::vector<Entry> entries) {
  WW_ASSERT(now >= now_);
  now_ = now;
  if (peer == options_.id) return on_read_back(std::move(entries));
  const auto found = progress_.find(peer);
  if (role_ != Role::leader || found == progress_.end()) return;
  Progress& progress = found->second;
  // Ignore a read that was started before the follower's progress was reset, for example by a reconnect.
  if (!progress.is_reading_log()) return;
  progress.set_reading_log(false);
  if (entries.empty()) {
    progress.on_log_read_failed(reads_.round());
    return;
  }
  // Drop the entries if a response from the follower has changed what it needs during the read. The next replicate()
  // starts a new read.
  if (entries.front().index != progress.next() || !progress.can_send(window_for(progress))) return;
  // The log limits a read only by bytes. Limit the number of entries too, because the peer rejects a message with too
  // many.
  if (entries.size() > message_entries_max) entries.resize(message_entries_max);
  if (!log_.matches(entries.back().index, entries.back().term) || !log_.term_at(progress.next().prev())) return;
  send_append(peer, progress, std::move(entries));
}

void Node::on_snapshot_started(NodeId peer, Index index) {
  const auto found = progress_.find(peer);
  if (role_ == Role::leader && found != progress_.end()) found->second.set_snapshot_index(index);
}

void Node::on_snapshot_sent(base::Instant now, NodeId peer, Index index) {
  WW_ASSERT(now >= now_);
  now_ = now;
  const auto found = progress_.find(peer);
  if (role_ != Role::leader || found == progress_.end()) return;
  found->second.on_snapshot(std::min(index, log_.last_index()));
}

void Node::on_peer_connected(NodeId peer) {
  forget_promise_of(peer);
  if (peer == promiser_) accepted_ = {};
  const auto found = progress_.find(peer);
  if (role_ != Role::leader || found == progress_.end()) return;
  note_acknowledged();
  found->second.on_connected();
}

void Node::on_append_response(const Message& message, const AppendResponse& response) {
  const auto found = progress_.find(message.from);
  if (role_ != Role::leader || found == progress_.end()) return;
  Progress& progress = found->second;
  progress.on_contact(now_);
  if (response.rejected) {
    const Index retry = log_.last_index_at_most(response.hint_index, response.hint_term).next();
    progress.on_rejected(response.index, retry);
    return;
  }
  if (response.index > log_.last_index()) return;
  if (progress.on_accepted(response.index)) {
    maybe_commit();
    maybe_finish_transfer();
  }
}

void Node::on_heartbeat_response(const Message& message, const HeartbeatResponse& response) {
  const auto found = progress_.find(message.from);
  if (role_ != Role::leader || found == progress_.end()) return;
  Progress& progress = found->second;
  progress.on_contact(now_);
  progress.on_heartbeat_response(options_.window, response.read_round);
  const auto sent = std::find_if(round_times_.begin(), round_times_.end(),
                                 [&](const auto& item) { return item.first == response.read_round; });
  if (sent != round_times_.end()) progress.on_lease(sent->second);
  // The follower has not acknowledged everything that was sent, and there may be no new entry to reveal a lost message.
  // Send an empty append to find out where its log ends.
  const bool is_tail_unanswered = progress.match() < log_.last_index() && progress.next() > log_.last_index();
  if (progress.state() == Progress::State::replicate && is_tail_unanswered) send_append(message.from, progress, {});
  if (reads_.on_ack(message.from, response.read_round)) maybe_finish_read_round();
}

Index Node::quorum_match(Index own) const {
  return quorum_index(configuration(), [&](NodeId id) {
    if (id == options_.id) return own;
    const auto progress = progress_.find(id);
    return progress == progress_.end() ? Index(0) : progress->second.match();
  });
}

Index Node::replicated_index() const { return role_ == Role::leader ? quorum_match(log_.last_index()) : Index(0); }

// Advances the commit index to the newest entry that a quorum has on stable storage, provided that the entry is of the
// current term (thesis §3.6.2).
void Node::maybe_commit() {
  const Index index = quorum_match(log_.durable_index());
  if (index <= committed_ || !log_.matches(index, hard_state_.term)) return;
  // During a burst of writes, the leader delays sending the commit index until `burst_end_`, hoping to send it with new
  // entries. Extend that delay after a large commit. Responding to many clients takes longer, so those clients send
  // their next writes later.
  const auto delays = std::clamp<std::uint64_t>((index - committed_) / entries_per_notice_delay, 1, notice_delays_max);
  burst_end_ = now_ + options_.commit_notice_delay * static_cast<int>(delays);
  set_committed(index);
}

void Node::on_read_index_request(const Message& message, const ReadIndexRequest& request) {
  if (role_ != Role::leader) {
    send(message.from, ReadIndexResponse{request.tag, true, Index(0)});
    return;
  }
  // The follower can serve its read only once it knows that the read index is committed. Record that it needs this
  // index, so that the leader does not delay sending it the commit index.
  note_awaited(message.from, read_index());
  // The request proves that its sender was still in this term after the read began. So no heartbeat round is needed if
  // the sender and this leader form a majority.
  if (holds_lease(now_) || is_majority_with(message.from)) {
    send(message.from, ReadIndexResponse{request.tag, false, read_index()});
  } else {
    reads_.add({message.from, request.tag});
  }
}

void Node::maybe_start_read_round() {
  // Reads wait for the first commit of this term. Until then, the commit index may be lower than that of writes that an
  // earlier leader has acknowledged (hazard S49).
  if (reads_.waiting_count() == 0 || !has_committed_in_term()) return;
  const bool is_pipelined = reads_.is_running();
  if (is_pipelined && !can_pipeline(reads_.running_count(), last_read_round_)) return;
  reads_.start(read_index());
  last_read_round_ = now_;
  maybe_finish_read_round();
  if (!reads_.is_running()) return;
  const bool follows_last = now_ < std::exchange(patience_end_, now_ + options_.read_round_patience);
  if (!follows_last || is_pipelined || confirmed_by_.empty() || narrow_rounds_ == narrow_rounds_max) {
    return send_heartbeats(false);
  }
  // Send the heartbeats of this ReadIndex round only to the voters whose responses completed the previous round. A
  // majority must still respond, so this is as safe as sending them to all members.
  is_round_narrow_ = true;
  ++narrow_rounds_;
  const std::uint64_t round = begin_round();
  for (const NodeId id : confirmed_by_) {
    if (const auto found = progress_.find(id); found != progress_.end()) send_heartbeat(id, found->second, round);
  }
}

void Node::maybe_finish_read_round() {
  const auto has_confirmed = [&](NodeId id) { return id == options_.id || reads_.has_ack(id); };
  while (reads_.is_running() && is_quorum(configuration(), has_confirmed)) {
    confirmed_by_.clear();
    for (const auto& [id, progress] : progress_) {
      if (reads_.has_ack(id) && configuration().is_voter(id)) confirmed_by_.push_back(id);
    }
    answer_reads(reads_.finish());
  }
}

void Node::answer_reads(const std::vector<ConfirmedRead>& reads) {
  for (const ConfirmedRead& read : reads) {
    if (read.request.origin == options_.id) {
      output_.reads.push_back({read.request.tag, read.index, hard_state_.term});
    } else {
      note_awaited(read.request.origin, read.index);
      send(read.request.origin, ReadIndexResponse{read.request.tag, false, read.index});
    }
  }
}

bool Node::transfer_leadership(base::Instant now) {
  WW_ASSERT(now >= now_);
  now_ = now;
  return role_ == Role::leader && begin_transfer(best_successor());
}

bool Node::transfer_leadership_to(base::Instant now, const std::set<NodeId>& members) {
  WW_ASSERT(now >= now_);
  now_ = now;
  if (role_ != Role::leader || transfer_target_) return false;
  const auto* best = best_successor(&members);
  const bool keeps_up =
      best != nullptr && best->second.match() + options_.promotion_lag_entries_max >= log_.last_index();
  return keeps_up && begin_transfer(best);
}

void Node::resign(base::Instant now) {
  WW_ASSERT(now >= now_);
  WW_ASSERT(role_ == Role::leader);
  now_ = now;
  if (const auto* successor = best_successor()) send(successor->first, TimeoutNow{});
  become_follower(hard_state_.term, NodeId{});
  resigned_until_ = now_ + resigned_election_timeouts * options_.election_timeout;
}

bool Node::begin_transfer(const std::pair<const NodeId, Progress>* successor) {
  if (successor == nullptr) return false;
  transfer_target_ = successor->first;
  transfer_deadline_ = now_ + options_.election_timeout;
  transfer_sent_ = false;
  maybe_finish_transfer();
  return true;
}

// Returns the best target for a leadership transfer, or null if there is none. A target must be a responsive voter of
// the new configuration that is not shutting down and whose store is not damaged. The target of a transfer that has
// just timed out ranks last, and sick members rank below healthy ones. Otherwise the voter with the longest matching
// log wins.
const std::pair<const NodeId, Progress>* Node::best_successor(const std::set<NodeId>* among) const {
  const std::pair<const NodeId, Progress>* best = nullptr;
  const auto& voters = configuration().voters;
  const auto rank = [this](const auto& item) {
    return std::tuple(item.first != failed_successor_, !sick_.contains(item.first), item.second.match());
  };
  for (const auto& item : progress_) {
    const bool is_voter =
        std::any_of(voters.begin(), voters.end(), [&](const Member& member) { return member.id == item.first; });
    if (!is_voter || !is_heard(item.first) || leaving_.contains(item.first)) continue;
    if (const auto status = statuses_.find(item.first); status != statuses_.end() && status->second.is_store_damaged)
      continue;
    if (among != nullptr && !among->contains(item.first)) continue;
    if (best == nullptr || rank(item) > rank(*best)) best = &item;
  }
  return best;
}

void Node::maybe_finish_transfer() {
  if (!transfer_target_ || transfer_sent_) return;
  const auto target = progress_.find(*transfer_target_);
  if (target == progress_.end()) {
    transfer_target_.reset();
  } else if (target->second.match() == log_.last_index()) {
    transfer_sent_ = true;
    lease_is_void_ = true;
    send(target->first, TimeoutNow{});
  }
}

void Node::update_releasable() {
  Index smallest = std::min(committed_, log_.durable_index());
  for (const auto& [id, progress] : progress_) smallest = std::min(smallest, progress.match());
  releasable_ = std::max(releasable_, smallest);
}

Index Node::releasable_behind_healthy() const {
  if (role_ != Role::leader) return releasable_;
  Index smallest = std::min(committed_, log_.durable_index());
  for (const auto& [id, progress] : progress_) {
    if (!is_heard(id)) continue;
    if (progress.state() == Progress::State::snapshot) {
      smallest = std::min(smallest, progress.snapshot_index().value_or(smallest));
    } else {
      smallest = std::min(smallest, progress.match());
    }
  }
  return std::max(releasable_, smallest);
}

}  // namespace whitewater::core
