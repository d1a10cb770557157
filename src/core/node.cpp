// Implements the parts of Node that all roles share: terms, the log, message dispatch, and building an Output.
#include "core/node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "core/invariants.hpp"

namespace whitewater::core {
namespace {

// A peer counts as unresponsive after this many election timeouts without a response. One would be too few, because a
// starting member waits up to one election timeout for its peers and answers no request meanwhile.
constexpr int election_timeouts_until_silent = 2;

template <class T>
bool is_body(const Message& m) {
  return std::holds_alternative<T>(m.body);
}

}  // namespace

std::string describe(Role role) {
  switch (role) {
    case Role::follower:
      return "follower";
    case Role::pre_candidate:
      return "pre-candidate";
    case Role::candidate:
      return "candidate";
    case Role::leader:
      return "leader";
  }
  return "unknown";
}

bool Output::empty() const {
  return !persist && messages.empty() && after_persist.empty() && committed.empty() && reads.empty() &&
         rejected.empty() && log_reads.empty() && snapshots.empty();
}

Node::Node(NodeOptions options, NodeStart start)
    : options_(options),
      rng_(start.rng_seed),
      now_(start.now),
      hard_state_(start.hard_state),
      persisted_hard_state_(start.hard_state),
      lineage_(lineage_of(start.log, start.lineage, start.applied)),
      log_(std::move(start.log)),
      committed_(start.applied),
      known_committed_(start.applied),
      applied_(start.applied),
      is_store_damaged_(start.damaged_at.has_value()),
      missing_(start.missing),
      acknowledged_(start.acknowledged),
      log_ends_(election_timeouts_until_silent * options.election_timeout),
      persist_from_(log_.last_index().next()) {
  WW_ASSERT(!options_.id.is_zero());
  WW_ASSERT(options_.heartbeat_interval < options_.election_timeout);
  WW_ASSERT_MSG(log_.last_index() >= start.applied, "the state machine is ahead of the durable log");
  WW_ASSERT_MSG(hard_state_.term >= log_.last_term(), "the log holds a term that was never begun");
  configurations_.push_back({start.damaged_at.value_or(start.applied), normalized(std::move(start.configuration))});
  for (Index i = start.applied.next(); i <= log_.last_index(); i = i.next()) {
    const Entry& entry = log_.at(i);
    uncommitted_bytes_ += cost_bytes(entry);
    if (entry.type == EntryType::configuration) push_configuration(i, entry.payload.view());
  }
  note_recovered_entries();
  note_lost_entries();
  abstain(start.known_term);
  if (options_.lease_reads) {
    // Before the restart, this member may have promised a leader not to vote for one election timeout. To keep that
    // promise, it behaves as if it had just heard from a leader.
    heard_leader_ = true;
    leader_contact_ = now_;
    start.first_election_delay.reset();
  }
  restart_election_timer();
  if (start.first_election_delay) {
    const bool is_alone = can_campaign() && configuration().members().size() == 1;
    election_deadline_ = is_alone ? now_ : now_ + *start.first_election_delay;
  }
}

void Node::on_tick(base::Instant now) {
  WW_ASSERT(now >= now_);
  now_ = now;
  if (role_ == Role::leader) {
    tick_leader();
  } else if (now_ >= election_deadline_) {
    if (can_campaign() && !is_disk_stalled_) {
      campaign(true, false);
    } else {
      leader_ = NodeId{};  // This member may not campaign, but it still forgets the leader that has gone silent.
      restart_election_timer();
    }
  }
}

void Node::on_message(base::Instant now, Message message) {
  WW_ASSERT(now >= now_);
  now_ = now;
  // Drop a misrouted message, so that it cannot be counted as its sender's vote (hazard S24).
  if (message.to != options_.id || message.from == options_.id || message.from.is_zero()) return;
  if (message.term > term_max || is_from_other_history(message)) return;
  if (!is_message_of_current_term(message)) return;
  if (carries_status(message.body) && configuration().contains(message.from)) statuses_[message.from] = message.status;
  std::visit(
      [&](auto& body) {
        using Body = std::decay_t<decltype(body)>;
        if constexpr (std::is_same_v<Body, AppendRequest>) on_append(message, std::move(body));
        if constexpr (std::is_same_v<Body, AppendResponse>) on_append_response(message, body);
        if constexpr (std::is_same_v<Body, Heartbeat>) on_heartbeat(message, body);
        if constexpr (std::is_same_v<Body, HeartbeatResponse>) on_heartbeat_response(message, body);
        if constexpr (std::is_same_v<Body, VoteRequest>) on_vote_request(message, body);
        if constexpr (std::is_same_v<Body, VoteResponse>) on_vote_response(message, body);
        if constexpr (std::is_same_v<Body, TimeoutNow>) on_timeout_now(message);
        if constexpr (std::is_same_v<Body, ForwardedProposals>) on_forwarded(message, std::move(body));
        if constexpr (std::is_same_v<Body, ForwardedChange>) on_forwarded_change(message, body);
        if constexpr (std::is_same_v<Body, ForwardRejected>) on_forward_rejected(body);
        if constexpr (std::is_same_v<Body, ReadIndexRequest>) on_read_index_request(message, body);
        if constexpr (std::is_same_v<Body, ReadIndexResponse>) on_read_index_response(message, body);
      },
      message.body);
}

// Applies Raft's rules for a message from a different term (thesis §3.3), as refined by PreVote and CheckQuorum.
// Returns true if the caller should go on to handle the message.
bool Node::is_message_of_current_term(const Message& message) {
  const auto* vote_request = std::get_if<VoteRequest>(&message.body);
  const auto* vote_response = std::get_if<VoteResponse>(&message.body);
  if (message.term < hard_state_.term) {
    // Accept these two responses even from an older term. A term change does not alter the fact that a proposal was
    // rejected, or that a read index was confirmed.
    if (is_body<ForwardRejected>(message) || is_body<ReadIndexResponse>(message)) return true;
    answer_stale(message);
    return false;
  }
  if (vote_request != nullptr && !vote_request->transfer && message.term > hard_state_.term && is_leader_recent()) {
    if (vote_request->pre_vote) keep_pre_vote(message);
    return false;  // A member that has recently heard from its leader ignores vote requests (thesis §4.2.3).
  }
  if (message.term > hard_state_.term) {
    // A pre-vote request carries a term that may never start, so this member does not adopt that term.
    if (vote_request != nullptr && vote_request->pre_vote) return true;
    if (vote_response != nullptr && vote_response->pre_vote && vote_response->granted) return true;
    const bool from_leader = is_body<AppendRequest>(message) || is_body<Heartbeat>(message);
    become_follower(message.term, from_leader ? message.from : NodeId{});
  }
  return true;
}

// Rejects a message from an older term with a response that carries the current term. It responds only to those
// messages whose sender would otherwise be stuck (hazards S26, S28).
void Node::answer_stale(const Message& message) {
  if (is_body<AppendRequest>(message) || is_body<Heartbeat>(message)) {
    send_after_persist(message.from, hard_state_.term, AppendResponse{true, Index(0), Index(0), Term(0)});
  } else if (const auto* request = std::get_if<VoteRequest>(&message.body); request != nullptr && request->pre_vote) {
    send_after_persist(message.from, hard_state_.term, VoteResponse{true, false});
  } else if (const auto* forwarded = std::get_if<ForwardedProposals>(&message.body)) {
    ForwardRejected rejected;
    for (const Proposal& p : forwarded->proposals) rejected.requests.push_back(p.request);
    send(message.from, std::move(rejected));
  } else if (const auto* change = std::get_if<ForwardedChange>(&message.body)) {
    send(message.from, ForwardRejected{{change->request}, base::Errc::not_leader});
  } else if (const auto* read = std::get_if<ReadIndexRequest>(&message.body)) {
    send(message.from, ReadIndexResponse{read->tag, true, Index(0)});
  }
}

void Node::on_persisted(base::Instant now, std::uint64_t token) {
  WW_ASSERT(now >= now_);
  now_ = now;
  while (!pending_persists_.empty() && pending_persists_.front().token <= token) {
    const PendingPersist done = pending_persists_.front();
    pending_persists_.pop_front();
    // Advance the durable index only if the written entries are still in the log. Other entries or a snapshot may have
    // replaced them during the write.
    if (log_.matches(done.last, done.term) && !done.last.is_zero()) log_.set_durable(done.last);
  }
  evict();
  if (own_vote_pending_ && own_vote_token_ != 0 && own_vote_token_ <= token) count_own_vote();
  is_gathering_ = false;
  if (role_ == Role::leader) {
    maybe_commit();
    maybe_finish_transfer();
  } else {
    commit_promised();
  }
}

base::Result<void> Node::on_propose(base::Instant now, Proposal proposal) {
  WW_ASSERT(now >= now_);
  now_ = now;
  if (proposal.payload.size_bytes() > entry_payload_bytes_max) {
    return base::make_error_code(base::Errc::request_too_large);
  }
  if (role_ == Role::leader) return append_proposal(std::move(proposal));
  if (leader_.is_zero()) return base::make_error_code(base::Errc::no_leader);
  forwards_.push_back(std::move(proposal));
  return {};
}

base::Result<void> Node::on_propose_change(base::Instant now, RequestId request, ConfigurationChange change) {
  WW_ASSERT(now >= now_);
  now_ = now;
  if (role_ == Role::leader) return append_change(request, change);
  // An address change is never forwarded to the leader, because earlier versions cannot decode it. Only the leader
  // itself proposes one.
  if (has_kind(change, ChangeKind::readdress)) return base::make_error_code(base::Errc::change_in_progress);
  if (leader_.is_zero()) return base::make_error_code(base::Errc::no_leader);
  send(leader_, ForwardedChange{request, std::move(change)});
  return {};
}

base::Result<void> Node::on_read(base::Instant now, std::uint64_t tag) {
  WW_ASSERT(now >= now_);
  now_ = now;
  if (role_ == Role::leader) {
    if (holds_lease(now)) {
      output_.reads.push_back({tag, read_index(), hard_state_.term});
    } else {
      reads_.add({options_.id, tag});
    }
    return {};
  }
  if (leader_.is_zero()) return base::make_error_code(base::Errc::no_leader);
  send(leader_, ReadIndexRequest{tag});
  return {};
}

void Node::set_term(Term term) {
  WW_ASSERT(term >= hard_state_.term);
  if (term == hard_state_.term) return;
  hard_state_ = {term, NodeId{}};
  heard_leader_ = false;
  promised_ = accepted_ = {};
}

void Node::become_follower(Term term, NodeId leader) {
  if (role_ == Role::leader) {
    note_acknowledged();
    // Clear `promised_`, the index up to which the leader has reported its log as durable. A follower counts that
    // report and its own disk as two copies of an entry. A former leader that kept its own report would count one disk
    // twice.
    promised_ = {};
    for (const ReadRequest& read : reads_.take_all()) {
      if (read.origin == options_.id) {
        output_.reads.push_back({read.tag, std::nullopt});
      } else {
        send(read.origin, ReadIndexResponse{read.tag, true, Index(0)});
      }
    }
  }
  set_term(term);
  role_ = Role::follower;
  leader_ = leader;
  votes_.clear();
  own_vote_pending_ = false;
  has_turn_ = false;
  progress_.clear();
  transfer_target_.reset();
  round_times_.clear();
  restart_election_timer();
}

// Makes the configuration in the entry at `index` the current one. A configuration takes effect as soon as it is in the
// log (thesis §4.1).
void Node::push_configuration(Index index, std::string_view encoded) {
  auto configuration = decode_configuration(encoded);
  WW_ASSERT_MSG(configuration.has_value(), "a configuration entry of the own log does not decode");
  configurations_.push_back({index, normalized(std::move(*configuration))});
}

void Node::append_to_log(Entry entry) {
  if (entry.type == EntryType::configuration) push_configuration(entry.index, entry.payload.view());
  uncommitted_bytes_ += cost_bytes(entry);
  // Subtract the entry from the free log space now. The response to this append reports that space, and is built before
  // the entry reaches the on-disk log.
  room_.bytes -= std::min<std::uint64_t>(room_.bytes, cost_bytes(entry));
  lineage_.append(entry);
  log_.append(std::move(entry));
}

void Node::truncate_log(Index from) {
  WW_ASSERT_MSG(from > committed_, "a committed entry would be truncated");
  for (Index i = from; i <= log_.last_index(); i = i.next()) uncommitted_bytes_ -= cost_bytes(log_.at(i));
  log_.truncate_from(from);
  lineage_.truncate_from(from);
  replace_pending_writes(from);
  persist_from_ = std::min(persist_from_, from);
  // If configuration entries were truncated, fall back to the configuration that preceded them (thesis §4.1, hazard
  // S35).
  while (configurations_.size() > 1 && configurations_.back().index >= from) configurations_.pop_back();
}

// Adjusts the log writes in flight after a truncation at `from`, so that their completion does not mark the truncated
// entries as durable (hazard S17). Comparing terms at completion is not enough. For example, writes of entry A, then B,
// then A again may be queued for one index. A is durable only after the third write, because the second one overwrites
// it.
void Node::replace_pending_writes(Index from) {
  for (PendingPersist& pending : pending_persists_) {
    if (pending.last < from) continue;
    pending.last = from.prev();
    pending.term = log_.term_at(from.prev()).value_or(Term(0));
  }
}

void Node::set_committed(Index index) {
  WW_ASSERT(index <= log_.last_index());
  if (index <= committed_) return;
  for (Index i = committed_.next(); i <= index; i = i.next()) uncommitted_bytes_ -= cost_bytes(log_.at(i));
  committed_ = index;
  known_committed_ = std::max(known_committed_, index);
  while (configurations_.size() > 1 && configurations_[1].index <= committed_) {
    configurations_.erase(configurations_.begin());
  }
}

bool Node::needs_snapshot(Index index, Term term) const { return index > committed_ && !log_.matches(index, term); }

void Node::install_snapshot(base::Instant now, SnapshotPoint point) {
  WW_ASSERT(now >= now_);
  now_ = now;
  WW_ASSERT(role_ != Role::leader);
  WW_ASSERT(needs_snapshot(point.index, point.term));
  WW_ASSERT(point.term <= hard_state_.term);
  log_.reset(point.index, point.term);
  lineage_.truncate_from(committed_.next());
  lineage_.extend(point.index, point.index, point.term);
  configurations_.clear();
  configurations_.push_back({point.index, normalized(std::move(point.configuration))});
  committed_ = point.index;
  resume_apply(point.index);
  known_committed_ = std::max(known_committed_, point.index);
  uncommitted_bytes_ = 0;
  persist_from_ = point.index.next();
  reset_to_persist_ = TermRun{point.index, point.term};
  if (!leader_.is_zero()) {
    send_after_persist(leader_, hard_state_.term, AppendResponse{false, point.index, Index(0), Term(0)});
  }
}

void Node::on_stall(base::Instant now) {
  WW_ASSERT(now >= now_);
  now_ = now;
  round_times_.clear();
  for (auto& [id, progress] : progress_) progress.forget_lease();
  if (role_ == Role::leader) return;
  if (options_.lease_reads) {
    // Lease reads require that a follower does not vote for one election timeout after it has heard from its leader. A
    // forward jump of the clock would cut that wait short, so restart it now.
    heard_leader_ = true;
    leader_contact_ = now_;
    restart_election_timer();
  } else if (now_ >= election_deadline_) {
    restart_election_timer();
  }
}

void Node::restart_election_timer() {
  const auto base_ns = static_cast<std::uint64_t>(options_.election_timeout.count());
  election_deadline_ = now_ + base::Duration(rng_.in_range(base_ns, base_ns + base_ns / 2 - 1));
}

// Returns true if this member may start an election. A voter may campaign even if an uncommitted entry removes or
// demotes it (thesis §4.2.2). This is necessary because it may have the newest log, and then no other member can win. A
// removed or demoted candidate does not count its own vote.
bool Node::can_campaign() const {
  if (missing_ || !is_store_whole() || awaits_newer_log() || now_ < resigned_until_) return false;
  return std::any_of(configurations_.begin(), configurations_.end(),
                     [&](const ConfigurationAt& at) { return at.configuration.is_voter(options_.id); });
}

Message Node::message_to(NodeId to, Term term, MessageBody body) const {
  MemberStatus status;
  if (carries_status(body)) {
    status = {static_cast<std::uint32_t>(std::min<std::uint64_t>(room_.bytes, ample_room_bytes)), !is_store_whole()};
  }
  return {options_.id, to, term, std::move(body), status};
}

void Node::send(NodeId to, MessageBody body) {
  output_.messages.push_back(message_to(to, hard_state_.term, std::move(body)));
}

void Node::send_after_persist(NodeId to, Term term, MessageBody body) {
  output_.after_persist.push_back(message_to(to, term, std::move(body)));
}

void Node::fill_persist(Output& output) {
  const bool hard_state_changed = hard_state_ != persisted_hard_state_;
  if (!hard_state_changed && !reset_to_persist_ && persist_from_ > log_.last_index()) return;
  Persist persist;
  persist.token = next_token_++;
  if (hard_state_changed) persist.hard_state = hard_state_;
  persisted_hard_state_ = hard_state_;
  persist.reset = std::exchange(reset_to_persist_, std::nullopt);
  persist.entries = log_.slice(persist_from_, SIZE_MAX, SIZE_MAX);
  persist_from_ = log_.last_index().next();
  pending_persists_.push_back({persist.token, log_.last_term(), log_.last_index()});
  if (own_vote_pending_ && own_vote_token_ == 0) own_vote_token_ = persist.token;
  output.persist = std::move(persist);
}

void Node::fill_committed(Output& output) {
  if (is_store_damaged_ || applied_ >= committed_) return;
  if (applied_.next() < log_.cached_from()) return fill_read_back(output);
  const std::uint64_t count = std::min<std::uint64_t>(committed_ - applied_, options_.apply_entries_max);
  output.committed.reserve(count);
  for (std::uint64_t i = 1; i <= count; ++i) output.committed.push_back(log_.at(applied_ + i));
  applied_ = applied_ + count;
  evict();
}

// Drops durable, applied entries when the cache is over its limit. If the store is damaged or is replaying entries from
// disk, committed entries are dropped without being applied. Otherwise the cache would fill up and this member would
// stop acknowledging appends.
void Node::evict() {
  const bool needs_cache = !is_store_damaged_ && applied_.next() >= log_.cached_from();
  log_.evict(std::min(needs_cache ? applied_ : committed_, log_.durable_index()), options_.cache_bytes_max);
}

// Sends a follower's queued proposals to its leader, in batches that fit the message limits. If this member has become
// leader meanwhile, it appends them itself.
void Node::flush_forwards() {
  ForwardedProposals batch;
  std::size_t batch_bytes = 0;
  for (Proposal& proposal : std::exchange(forwards_, {})) {
    const RequestId request = proposal.request;
    if (role_ == Role::leader) {
      const auto appended = append_proposal(std::move(proposal));
      if (!appended) output_.rejected.push_back({request, static_cast<base::Errc>(appended.error().value())});
      continue;
    }
    if (leader_.is_zero()) {
      output_.rejected.push_back({request, base::Errc::no_leader});
      continue;
    }
    const std::size_t bytes = proposal.payload.size_bytes();
    if (batch.proposals.size() == message_entries_max || batch_bytes + bytes > message_payload_bytes_max) {
      if (!batch.proposals.empty()) send(leader_, std::exchange(batch, {}));
      batch_bytes = 0;
    }
    batch.proposals.push_back(std::move(proposal));
    batch_bytes += bytes;
  }
  if (!batch.proposals.empty()) send(leader_, std::move(batch));
}

Output Node::take_output(bool can_apply) {
  if (!forwards_.empty()) flush_forwards();
  if (role_ == Role::leader) {
    advance_configuration();
    maybe_start_read_round();
    replicate();
    step_down_when_removed();
  }
  note_recovered_entries();
  Output output = std::exchange(output_, {});
  if (!forks_.empty()) {
    const auto is_for_forked = [this](const Message& message) { return is_forked(message.to); };
    std::erase_if(output.messages, is_for_forked);
    std::erase_if(output.after_persist, is_for_forked);
  }
  fill_persist(output);
  is_apply_busy_ = !can_apply;
  if (can_apply) fill_committed(output);
  Invariants::check_basic(*this);
  return output;
}

base::Instant Node::next_deadline() const {
  if (role_ != Role::leader) return election_deadline_;
  base::Instant deadline = std::min(heartbeat_deadline_, quorum_deadline_);
  if (transfer_target_) deadline = std::min(deadline, transfer_deadline_);
  // A ReadIndex round may be sent to only some voters. If they have not confirmed it by `patience_end_`, the leader
  // must wake up and send it to all voters. The wake-up stays scheduled after a confirmation, because that is cheaper
  // than resetting the timer for every round.
  if (is_round_narrow_ && (reads_.is_running() || now_ < patience_end_)) deadline = std::min(deadline, patience_end_);
  if (is_in_burst()) deadline = std::min(deadline, burst_end_);
  return deadline;
}

std::string Node::describe() const {
  return fmt::format("{} {} {} leader={} log=[{},{}] durable={} commit={} applied={} {}", options_.id.value,
                     core::describe(role_), core::describe(hard_state_), leader_.value, log_.first_index().value,
                     log_.last_index().value, log_.durable_index().value, committed_.value, applied_.value,
                     core::describe(configuration()));
}

}  // namespace whitewater::core
