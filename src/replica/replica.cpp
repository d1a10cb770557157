#include "replica/replica.hpp"

#include <algorithm>
#include <boost/container/static_vector.hpp>
#include <iterator>
#include <utility>

#include "base/assert.hpp"
#include "kv/command_codec.hpp"
#include "kv/stand_in.hpp"
#include "replica/admission_window.hpp"

namespace whitewater::replica {
namespace {

constexpr std::uint64_t store_group_entries_min = 256;
constexpr std::size_t store_group_bytes_min = 256UL << 10;

// Returns the first request sequence number for this incarnation. Each incarnation gets its own range of 2^40 numbers,
// above those of all earlier ones.
std::uint64_t first_sequence(base::Incarnation incarnation) { return (incarnation.value << 40) + 1; }

bool is_accepted_append(const core::Message& message) {
  const auto* response = std::get_if<core::AppendResponse>(&message.body);
  return response != nullptr && !response->rejected;
}

// Appends `messages` to `out`. Of consecutive append acknowledgements to the same leader, only the last is kept,
// because it covers the others.
void append_collapsed(std::vector<core::Message>& out, std::vector<core::Message> messages) {
  for (core::Message& message : messages) {
    if (!out.empty() && is_accepted_append(out.back()) && is_accepted_append(message) && out.back().to == message.to &&
        out.back().term == message.term &&
        std::get<core::AppendResponse>(out.back().body).index <= std::get<core::AppendResponse>(message.body).index) {
      out.back() = std::move(message);
    } else {
      out.push_back(std::move(message));
    }
  }
}

}  // namespace

Replica::Replica(ReplicaOptions options, core::NodeStart start, std::unique_ptr<kv::Store> store)
    : options_(options),
      now_(start.now),
      last_tick_(start.now),
      node_(options.node, std::move(start)),
      store_(std::move(store)),
      pending_(first_sequence(options.incarnation) + options.sequence_offset),
      next_read_tag_(first_sequence(options.incarnation)) {
  WW_ASSERT(store_ != nullptr);
  WW_ASSERT(store_->applied_index() == node_.handed_to_apply());
}

void Replica::look_at_clock(base::Instant now) {
  now_ = now;
  const base::Duration gap = now - last_tick_;
  if (gap <= options_.node.election_timeout / 2) return;
  ++stalls_.stalls;
  stalls_.last_gap = gap;
  last_tick_ = now;
  node_.on_stall(now);
}

base::Result<Ticket> Replica::on_propose(base::Instant now, base::Instant accepted, base::SharedBytes command,
                                         core::Term leader_term) {
  look_at_clock(now);
  if (is_store_damaged() || is_read_only_) return base::make_error_code(base::Errc::no_leader);
  if (command.size_bytes() > kv::command_bytes_max_at(store_->level())) {
    return base::make_error_code(base::Errc::request_too_large);
  }
  const std::uint64_t backlog = node_.committed() - store_->applied_index();
  if (pending_.count() >= options_.pending_proposals_max || backlog > options_.apply_backlog_entries_max ||
      pending_.payload_bytes() + command.size_bytes() > options_.pending_bytes_max) {
    return base::make_error_code(base::Errc::too_many_requests);
  }
  PendingProposal proposal;
  proposal.payload = std::move(command);
  proposal.times.accepted = accepted;
  proposal.leader_term = leader_term;
  return add_proposal(now, std::move(proposal));
}

bool Replica::has_room_for_client(std::size_t command_bytes) const {
  // A replica with a damaged or read-only store refuses every write in on_propose(). Return true, so that the write
  // goes there and fails at once instead of waiting in the admission queue.
  if (is_store_damaged() || is_read_only_) return true;
  if (node_.committed() - store_->applied_index() > options_.apply_backlog_entries_max / 2) return false;
  return pending_.count() == 0 || (pending_.count() < options_.pending_proposals_max / 8 * 7 &&
                                   pending_.payload_bytes() + command_bytes <= options_.pending_bytes_max / 8 * 7);
}

base::Result<Ticket> Replica::on_propose_change(base::Instant now, core::ConfigurationChange change) {
  look_at_clock(now);
  if (is_store_damaged() || is_read_only_) return base::make_error_code(base::Errc::no_leader);
  if (pending_.count() >= options_.pending_proposals_max) {
    return base::make_error_code(base::Errc::too_many_requests);
  }
  PendingProposal proposal;
  proposal.change = std::move(change);
  proposal.times.accepted = now;
  return add_proposal(now, std::move(proposal));
}

base::Result<Ticket> Replica::add_proposal(base::Instant now, PendingProposal proposal) {
  proposal.times.proposed = now;
  proposal.deadline = now + options_.request_timeout;
  const Ticket ticket = pending_.add(std::move(proposal));
  pending_.find(ticket)->client = ticket;
  if (held_.empty()) {
    try_propose(ticket, *pending_.find(ticket));
  } else {
    held_.push_back(ticket);
  }
  return ticket;
}

// Marks the writes with these tickets as cancelled. Most are in `pending_` under their ticket. A retried write is
// stored under a new key, so finding it takes a scan of `pending_`.
void Replica::on_cancelled(std::vector<Ticket> tickets) {
  std::erase_if(tickets, [this](Ticket ticket) {
    PendingProposal* proposal = pending_.find(ticket);
    if (proposal != nullptr) proposal->is_cancelled = true;
    return proposal != nullptr;
  });
  if (tickets.empty()) return;
  std::ranges::sort(tickets);
  pending_.for_each([&](Ticket, PendingProposal& proposal) {
    if (std::ranges::binary_search(tickets, proposal.client)) proposal.is_cancelled = true;
  });
}

base::Result<Ticket> Replica::on_read(base::Instant now) {
  look_at_clock(now);
  if (is_store_damaged()) return base::make_error_code(base::Errc::no_leader);
  if (pending_reads_ >= options_.pending_reads_max) return base::make_error_code(base::Errc::too_many_requests);
  ++pending_reads_;
  waiting_reads_.push_back({next_read_ticket_, now + options_.request_timeout});
  return next_read_ticket_++;
}

void Replica::on_message(base::Instant now, core::Message message) {
  look_at_clock(now);
  node_.on_message(now, std::move(message));
  if (!awaiting_quorum_.empty()) note_stage(awaiting_quorum_, node_.replicated_index(), &StageTimes::replicated);
}

void Replica::note_stage(std::deque<AwaitedEntry>& awaiting, core::Index reached, StageTime stage) {
  while (!awaiting.empty() && awaiting.front().index <= reached) {
    if (PendingProposal* proposal = pending_.find(awaiting.front().ticket)) proposal->times.*stage = now_;
    awaiting.pop_front();
  }
}

void Replica::on_tick(base::Instant now) {
  look_at_clock(now);
  last_tick_ = now;
  // Poll the store for damage that was found outside this class: by reader threads, the scrub, or the comparison with
  // other members' stores.
  const auto failure = node_.is_store_damaged() ? std::nullopt : store_->failure();
  if (failure && failure->is_damage) on_damage_found(now, failure->text);
  node_.on_tick(now);
  held_.insert(held_.begin(), put_off_.begin(), put_off_.end());
  put_off_.clear();
  expire(now);
  propose_held();
  // Retry writing changes that the store's backend refused while it was busy. Normally the next commit triggers that,
  // but nothing commits while the log is full.
  maybe_persist_store();
}

void Replica::on_persisted(base::Instant now, std::uint64_t token) {
  WW_ASSERT(token <= issued_token_);
  WW_ASSERT(token >= durable_token_);
  look_at_clock(now);
  durable_token_ = token;
  node_.on_persisted(now, token);
  release_deferred(token);
  note_stage(awaiting_disk_, node_.log().durable_index(), &StageTimes::log_written);
  // on_message() normally records the `replicated` time. Record it here too, because a leader without followers
  // receives no messages.
  note_stage(awaiting_quorum_, node_.replicated_index(), &StageTimes::replicated);
  maybe_persist_store();
}

void Replica::maybe_persist_store() {
  if (node_.is_store_damaged()) return;
  const bool is_due = is_persisting_ || now_ - persisted_at_ >= options_.store_delay;
  if (is_due || store_->has_unpersisted(store_group_entries_min, store_group_bytes_min)) persist_store();
}

// Writes applied changes to the store's backend, but never past the durable end of this member's log (hazard S12).
void Replica::persist_store() {
  const core::Index upto = std::min(node_.log().durable_index(), store_->applied_index());
  use_store([&] { is_persisting_ = store_->persist_some(upto, options_.overlay_bytes_max, options_.store_group); });
  persisted_at_ = now_;
}

void Replica::on_log_read(base::Instant now, core::NodeId peer, std::vector<core::Entry> entries) {
  look_at_clock(now);
  node_.on_log_read(now, peer, std::move(entries));
}

void Replica::on_peer_connected(core::NodeId peer) { node_.on_peer_connected(peer); }

// Proposals forwarded to the leader may have been lost with the old connection. To find out, this proposes an empty
// transaction over the new one. Any proposal that did arrive precedes that transaction in the log, so those still
// pending when it is applied were lost, and answer_applied() retries them.
void Replica::on_link_up(base::Instant now, core::NodeId peer) {
  look_at_clock(now);
  if (peer == node_.leader()) take_reads_back();
  if (peer != forwarded_to_) return;
  ++connection_;
  bool is_in_doubt = false;
  pending_.for_each([&](Ticket, const PendingProposal& proposal) {
    is_in_doubt |= proposal.client != 0 && proposal.state == PendingProposal::State::proposed;
  });
  if (!is_in_doubt) return;
  PendingProposal fence;
  fence.payload = base::SharedBytes(kv::encode_command(kv::TxnRequest{}));
  fence.deadline = now + options_.request_timeout;
  held_.push_back(pending_.add(std::move(fence)));
}

void Replica::on_peer_gone(base::Instant now, core::NodeId peer) {
  look_at_clock(now);
  node_.on_peer_gone(now, peer);
}

void Replica::on_snapshot_sent(base::Instant now, core::NodeId peer, core::Index index) {
  look_at_clock(now);
  node_.on_snapshot_sent(now, peer, index);
}

void Replica::on_damage_found(base::Instant now, const std::string& sentence) {
  look_at_clock(now);
  store_->give_up_images();
  if (node_.is_store_damaged()) return;
  if (is_alone()) return node_.set_lone_damage(true);
  store_->note_damage(sentence);
  node_.on_store_damaged(now_);
  end_requests(base::Errc::no_leader, base::Errc::dropped);
  unapplied_.clear();
  is_persisting_ = false;
  told_revision_ = 0;
}

// Switches to serving only reads, because the cluster's only store is damaged and cannot apply further entries.
//
// Linearizable reads stay possible if the store contains every write that was acknowledged to a client. That is certain
// once it has applied the latest configuration and an entry of the current term. Only this process can have
// acknowledged later entries, and it does so only after applying them.
void Replica::become_read_only(const std::string& damage) {
  store_->note_damage(damage);
  is_read_only_ = true;
  holds_all_answered_ = applied_term_ == node_.term() && store_->applied_index() >= node_.configuration_index();
  end_requests(base::Errc::no_leader, base::Errc::dropped);
}

bool Replica::can_install(core::Index index, core::Term term) const {
  if (is_leader()) return false;
  const bool is_stuck = node_.has_unreadable_entry() && index > node_.handed_to_apply();
  return node_.needs_snapshot(index, term) ||
         ((node_.is_store_damaged() || is_stuck) && node_.can_apply_behind(index, term));
}

std::unique_ptr<kv::Store> Replica::take_damaged_store() {
  WW_ASSERT(node_.is_store_damaged());
  auto stand_in = kv::make_stand_in(store_->applied_index(), store_->configuration());
  if (const auto failure = store_->failure()) stand_in->note_damage(failure->text);
  return std::exchange(store_, std::move(stand_in));
}

void Replica::on_fetched(base::Instant now, core::Fetched fetched) {
  look_at_clock(now);
  node_.on_fetched(now, std::move(fetched));
}

std::unique_ptr<kv::Store> Replica::install_snapshot(base::Instant now, core::SnapshotPoint point,
                                                     std::unique_ptr<kv::Store> store) {
  WW_ASSERT(store != nullptr);
  WW_ASSERT(store->applied_index() == point.index);
  WW_ASSERT(store->durable_applied_index() == point.index);
  WW_ASSERT(can_install(point.index, point.term));
  look_at_clock(now);
  // A proposal in flight may already be included in the snapshot, whose individual entries this member never sees. Its
  // outcome is therefore unknown, and it must not be proposed again.
  pending_.for_each([](Ticket, PendingProposal& proposal) { proposal.proposed_term = core::term_max; });
  just_proposed_.clear();
  unapplied_.clear();
  is_read_only_ = holds_all_answered_ = false;
  node_.on_store_mended(now, std::move(point));
  return std::exchange(store_, std::move(store));
}

void Replica::on_told(base::Instant now, core::NodeId member, const core::Testimony& testimony) {
  look_at_clock(now);
  node_.on_told(now, member, testimony);
}

void Replica::on_log_ends(base::Instant now, const std::map<core::NodeId, core::EntryId>& ends) {
  look_at_clock(now);
  node_.on_log_ends(now, ends);
}

void Replica::set_log_full(bool full, bool is_being_freed) {
  const base::Errc refusal = is_being_freed ? base::Errc::too_many_requests : base::Errc::no_space;
  node_.set_refusal(full ? std::optional(refusal) : std::nullopt);
}

bool Replica::transfer_leadership(base::Instant now) {
  look_at_clock(now);
  return node_.transfer_leadership(now);
}

bool Replica::transfer_leadership_to(base::Instant now, const std::set<core::NodeId>& members) {
  look_at_clock(now);
  return node_.transfer_leadership_to(now, members);
}

void Replica::stop() {
  end_requests(base::Errc::stopped, base::Errc::stopped);
  use_store([&] { store_->persist_upto(node_.log().durable_index()); });
}

void Replica::end_requests(base::Errc refusal, base::Errc unknown) {
  pending_.expire(base::Instant{base::Duration::max()}, [&](Ticket, const PendingProposal& proposal) {
    end_proposal(proposal, proposal.state == PendingProposal::State::held ? refusal : unknown);
  });
  held_.clear();
  put_off_.clear();
  for (ConfirmedReads& confirmed : confirmed_) fail_reads(confirmed.reads, refusal);
  confirmed_.clear();
  take_reads_back();
  fail_reads(waiting_reads_, refusal);
}

void Replica::end_proposal(const PendingProposal& proposal, base::Errc reason) {
  if (proposal.client != 0)
    effects_.proposals.push_back({proposal.client, base::make_error_code(reason), proposal.times});
}

void Replica::try_propose(Ticket ticket, PendingProposal& proposal) {
  if (proposal.is_cancelled) return fail(ticket, base::Errc::cancelled);
  if (!proposal.leader_term.is_zero() && (!is_leader() || node_.term() != proposal.leader_term)) {
    return fail(ticket, base::Errc::not_leader);
  }
  if (!has_leader()) {
    held_.push_back(ticket);
    return;
  }
  const core::RequestId request{node_.id(), ticket};
  const auto proposed = proposal.change ? node_.on_propose_change(now_, request, *proposal.change)
                                        : node_.on_propose(now_, {request, proposal.payload});
  if (proposed) {
    proposal.state = PendingProposal::State::proposed;
    proposal.proposed_term = core::term_max;
    just_proposed_.push_back(ticket);
    if (is_leader()) {
      awaiting_disk_.push_back({node_.log().last_index(), ticket});
      awaiting_quorum_.push_back({node_.log().last_index(), ticket});
    }
  } else {
    on_refused(ticket, proposal, static_cast<base::Errc>(proposed.error().value()));
  }
}

// Handles a proposal that was refused, and so was not appended by any leader. If the reason is temporary, the proposal
// is queued for a retry instead of failing, because etcd's clients do not retry writes.
void Replica::on_refused(Ticket ticket, PendingProposal& proposal, base::Errc reason) {
  const bool is_leadership = reason == base::Errc::not_leader || reason == base::Errc::no_leader;
  if (!is_leadership && reason != base::Errc::too_many_requests) return fail(ticket, reason);
  proposal.state = PendingProposal::State::held;
  proposal.held_for = is_leadership ? base::Errc::no_leader : reason;
  is_leadership ? held_.push_back(ticket) : put_off_.push_back(ticket);
}

// Proposes the requests in `held_` once a leader is known. These requests found no leader or were refused by a former
// one. `held_` contains only requests that are certain not to be in the log, so none can be applied twice (hazard S53).
void Replica::propose_held() {
  if (held_.empty() || !has_leader()) return;
  std::deque<Ticket> tickets = std::exchange(held_, {});
  for (const Ticket ticket : tickets) {
    if (PendingProposal* proposal = pending_.find(ticket)) try_propose(ticket, *proposal);
  }
}

void Replica::fail(Ticket ticket, base::Errc reason) {
  PendingProposal* proposal = pending_.find(ticket);
  if (proposal == nullptr) return;
  proposals_failed_ += proposal->client != 0 ? 1 : 0;
  end_proposal(*proposal, reason);
  pending_.finish(ticket);
}

void Replica::on_rejected(const core::RejectedProposal& rejected) {
  PendingProposal* proposal = pending_.find(rejected.request.sequence);
  if (proposal == nullptr || proposal->state != PendingProposal::State::proposed) return;
  on_refused(rejected.request.sequence, *proposal, rejected.reason);
}

void Replica::on_unsent(const std::vector<core::RequestId>& forwarded) {
  for (const core::RequestId& request : forwarded) on_rejected({request, base::Errc::no_leader});
}

// Retries the proposals for which `is_lost` returns true. A lost proposal is in no log that can still commit it, so the
// retry cannot apply it twice. The retry gets a new sequence number, so that a late refusal of the first attempt is not
// mistaken for a refusal of the second.
void Replica::propose_lost_again(const std::function<bool(const PendingProposal&)>& is_lost) {
  std::vector<Ticket> lost;
  pending_.for_each([&](Ticket ticket, PendingProposal& proposal) {
    if (proposal.state == PendingProposal::State::proposed && is_lost(proposal)) lost.push_back(ticket);
  });
  for (const Ticket ticket : lost) {
    PendingProposal proposal = *pending_.find(ticket);
    pending_.finish(ticket);
    if (proposal.client == 0) continue;
    proposal.state = PendingProposal::State::held;
    held_.push_back(pending_.add(std::move(proposal)));
    are_requests_due_ = true;
  }
}

void Replica::expire(base::Instant now) {
  const std::size_t pending_before = pending_.count();
  pending_.expire(now, [&](Ticket, const PendingProposal& proposal) {
    proposals_failed_ += proposal.client != 0 ? 1 : 0;
    const bool is_known = proposal.state == PendingProposal::State::held;
    const base::Errc refusal = has_leader() ? proposal.held_for : base::Errc::no_leader;
    end_proposal(proposal, is_known ? refusal : base::Errc::timed_out);
  });
  // Remove the expired proposals from `held_`. Nothing else does that while there is no leader.
  if (pending_.count() < pending_before) {
    std::erase_if(held_, [&](Ticket ticket) { return pending_.find(ticket) == nullptr; });
  }
  const auto expire_reads = [&](std::vector<WaitingRead>& reads) {
    std::vector<WaitingRead> expired;
    std::erase_if(reads, [&](const WaitingRead& read) {
      if (read.deadline > now) return false;
      expired.push_back(read);
      return true;
    });
    fail_reads(expired, node_.leader().is_zero() ? base::Errc::no_leader : base::Errc::timed_out);
  };
  expire_reads(waiting_reads_);
  for (ConfirmedReads& confirmed : confirmed_) expire_reads(confirmed.reads);
  // Retry the reads if the oldest batch has waited too long, because its ReadIndex request or the response was probably
  // lost.
  if (!batches_.empty() && now - batches_.front().started >= options_.read_retry_interval) take_reads_back();
}

// Moves the reads of all batches in flight back to `waiting_reads_`. They are retried in the next batch, which has a
// new tag (hazard S50).
void Replica::take_reads_back() {
  for (; !batches_.empty(); batches_.pop_back()) {
    waiting_reads_.insert(waiting_reads_.begin(), batches_.back().reads.begin(), batches_.back().reads.end());
  }
}

std::optional<base::Instant> Replica::next_pipelined_batch() const {
  const base::Duration interval = options_.node.pipeline_interval;
  if (interval == base::Duration(0) || batches_.size() >= core::pipelined_max) return std::nullopt;
  return batches_.back().started + interval;
}

void Replica::start_read_batch() {
  if (node_.leader().is_zero()) return;
  if (!batches_.empty() && batches_.front().term != node_.term()) take_reads_back();
  if (waiting_reads_.empty()) return;
  if (!batches_.empty()) {
    const auto next = next_pipelined_batch();
    if (!next || now_ < *next) return;
  }
  const std::uint64_t tag = next_read_tag_++;
  if (!node_.on_read(now_, tag)) return;
  batches_.push_back({tag, now_, node_.term(), std::exchange(waiting_reads_, {})});
}

// Handles the response to a ReadIndex request, which serves a whole batch of linearizable reads. A successful response
// also confirms the reads of all earlier requests. After a refusal, the reads are retried only after
// `read_retry_interval`, because a member that still believes in a deposed leader would otherwise retry in a tight
// loop.
void Replica::on_read_result(const core::ReadResult& result) {
  if (!result.index || batches_.empty() || result.tag > batches_.back().tag) return;
  for (; !batches_.empty() && batches_.front().tag <= result.tag; batches_.pop_front()) {
    last_batch_time_ = now_ - batches_.front().started;
    confirmed_.push_back({*result.index, result.term, std::move(batches_.front().reads)});
    if (!waiting_reads_.empty()) are_requests_due_ = true;
  }
}

void Replica::finish_reads() {
  const core::Index applied = holds_all_answered_ ? node_.committed() : store_->applied_index();
  std::erase_if(confirmed_, [&](ConfirmedReads& confirmed) {
    if (confirmed.index > applied && confirmed.term >= applied_term_) return false;
    for (const WaitingRead& read : confirmed.reads) {
      --pending_reads_;
      effects_.reads.push_back({read.ticket, {}});
    }
    return true;
  });
}

void Replica::fail_reads(std::vector<WaitingRead>& reads, base::Errc reason) {
  for (const WaitingRead& read : reads) {
    WW_ASSERT(pending_reads_ > 0);
    --pending_reads_;
    effects_.reads.push_back({read.ticket, base::make_error_code(reason)});
  }
  reads.clear();
}

bool Replica::has_store_work() const {
  if (node_.is_store_damaged() || is_read_only_) return false;
  if (is_persisting_) return true;
  if (unapplied_.empty() && node_.waits_for_own_log()) return false;
  return store_->applied_index() < node_.committed() && !store_->is_backlogged(options_.overlay_bytes_max);
}

void Replica::prefetch_unapplied() const {
  boost::container::static_vector<std::string_view, kv::prefetched_max> commands;
  for (auto entry = unapplied_.rbegin(); entry != unapplied_.rend() && commands.size() < kv::prefetched_max; ++entry) {
    commands.push_back(entry->payload.view());
  }
  store_->prefetch_commands({commands.data(), commands.size()});
}

void Replica::apply_slice() {
  if (unapplied_.empty() && !is_persisting_) return;
  kv::WorkBudget budget(store_->is_backlogged(options_.overlay_bytes_max) ? 0 : options_.slice_units);
  effects_.proposals.reserve(std::min(unapplied_.size(), pending_.count()));
  for (std::size_t count = 0; !unapplied_.empty() && !budget.is_spent(); ++count) {
    if (count % kv::prefetched_max == 0 && unapplied_.size() > 1) prefetch_unapplied();
    const core::Entry& entry = unapplied_.back();
    if (!apply(entry, budget)) break;
    WW_ASSERT(store_->applied_index() == entry.index);
    if (entry.term > applied_term_) {
      applied_term_ = entry.term;
      // Terms never decrease along the log (thesis §3.6.3). So pending proposals from earlier terms can no longer be
      // applied, and are safe to retry.
      propose_lost_again([&](const PendingProposal& proposal) { return proposal.proposed_term < entry.term; });
    }
    unapplied_.pop_back();
  }
  maybe_persist_store();
}

bool Replica::apply(const core::Entry& entry, kv::WorkBudget& budget) {
  switch (entry.type) {
    case core::EntryType::noop:
      store_->advance(entry.index);
      break;
    case core::EntryType::configuration:
      store_->set_configuration(entry.index, entry.payload.view());
      note_configuration(entry);
      answer_applied(entry, {});
      break;
    default:
      WW_ASSERT(core::is_command(entry.type));
      auto applied = store_->apply_some(entry.index, entry.payload.view(), budget);
      if (!applied) return false;
      answer_applied(entry, std::move(*applied));
      break;
  }
  return true;
}

void Replica::note_configuration(const core::Entry& entry) {
  auto configuration = core::decode_configuration(entry.payload.view());
  // Decoding cannot fail, because the Raft core decoded this entry when it entered the log.
  WW_ASSERT(configuration.has_value());
  effects_.configurations.push_back({entry.index, entry.term, std::move(*configuration)});
}

void Replica::answer_applied(const core::Entry& entry, kv::Applied applied) {
  if (entry.request.node != node_.id()) {
    applied_cost_of_others_ += entry.payload.size_bytes() + AdmissionWindow::request_cost;
    return;
  }
  PendingProposal* proposal = pending_.find(entry.request.sequence);
  // Nobody waits for this entry if it was proposed before a restart, or if its request has timed out.
  if (proposal == nullptr) return;
  proposal->times.committed = now_;
  if (proposal->client != 0) {
    effects_.proposals.push_back(
        {proposal->client, std::move(applied.response), proposal->times, std::move(applied.unread)});
  }
  const std::uint64_t connection = proposal->connection;
  pending_.finish(entry.request.sequence);
  if (connection <= settled_connection_) return;
  settled_connection_ = connection;
  // This is the first proposal to be applied since the connection to the leader was re-established. The leader appends
  // proposals in order, so all that it received before the reconnect are applied by now. Any that are still pending
  // were lost, and can be retried.
  propose_lost_again([&](const PendingProposal& earlier) {
    return earlier.proposed_term == entry.term && earlier.connection < connection;
  });
}

void Replica::release_deferred(std::uint64_t token) {
  while (!deferred_.empty() && deferred_.front().token <= token) {
    append_collapsed(effects_.send, std::move(deferred_.front().messages));
    deferred_.pop_front();
  }
}

Effects Replica::take_effects() {
  are_requests_due_ = false;
  propose_held();
  start_read_batch();
  core::Output output = node_.take_output(unapplied_.empty());
  for (const Ticket ticket : std::exchange(just_proposed_, {})) {
    PendingProposal* proposal = pending_.find(ticket);
    if (proposal == nullptr) continue;
    proposal->proposed_term = node_.term();
    proposal->connection = connection_;
    forwarded_to_ = node_.leader();
  }
  // Step 1: hand the write to the log. Messages that depend on it are held back below until it is durable.
  if (output.persist) {
    issued_token_ = output.persist->token;
    effects_.persist = std::move(output.persist);
  }
  // Step 2: send the messages that need not wait for the log write, and defer the others until it is durable.
  for (core::Message& message : output.messages) effects_.send.push_back(std::move(message));
  if (!output.after_persist.empty()) {
    if (issued_token_ <= durable_token_) {
      append_collapsed(effects_.send, std::move(output.after_persist));
    } else if (!deferred_.empty() && deferred_.back().token == issued_token_) {
      append_collapsed(deferred_.back().messages, std::move(output.after_persist));
    } else {
      deferred_.push_back({issued_token_, {}});
      append_collapsed(deferred_.back().messages, std::move(output.after_persist));
    }
  }
  // Steps 3 and 4: apply the committed entries, and then reply to the clients.
  unapplied_.insert(unapplied_.begin(), std::move_iterator(output.committed.rbegin()),
                    std::move_iterator(output.committed.rend()));
  const bool has_output = effects_.persist || !effects_.send.empty();
  is_apply_put_off_ = has_output && !unapplied_.empty() && !is_apply_put_off_;
  if (!is_apply_put_off_) use_store([this] { apply_slice(); });
  for (const core::ReadResult& read : output.reads) on_read_result(read);
  finish_reads();
  for (const core::RejectedProposal& rejected : output.rejected) on_rejected(rejected);
  effects_.log_reads = std::move(output.log_reads);
  effects_.snapshots = std::move(output.snapshots);
  const bool has_news = store_->current_revision() != told_revision_ || store_->standby_version() != told_standby_;
  if (has_news && !is_store_damaged()) {
    told_standby_ = store_->standby_version();
    told_revision_ = store_->current_revision();
    effects_.revision = told_revision_;
  }
  return std::exchange(effects_, {});
}

core::Index Replica::releasable(LogPressure pressure) const {
  // No log entry is released while the store is damaged, because the repair may need all of them.
  if (node_.is_store_damaged()) return {};
  core::Index bound = store_->durable_applied_index();
  if (pressure == LogPressure::low) bound = std::min(bound, node_.releasable());
  if (pressure == LogPressure::high) bound = std::min(bound, node_.releasable_behind_healthy());
  return bound.is_zero() ? bound : bound.prev();
}

bool Replica::is_log_kept_for_follower() const {
  return node_.role() == core::Role::leader && node_.releasable_behind_healthy() < store_->durable_applied_index();
}

// Returns the latest time at which the replica needs its next tick. That is normally the Raft core's deadline. It is
// earlier if reads are waiting and the leader is slow to answer, so that their ReadIndex request can be sent while an
// earlier one is still in flight.
base::Instant Replica::next_deadline() const {
  constexpr int intervals_min = 4;
  const bool is_far = last_batch_time_ > intervals_min * options_.node.pipeline_interval;
  const bool is_waiting = !waiting_reads_.empty() && !batches_.empty() && !node_.leader().is_zero();
  const auto batch = is_far && is_waiting ? next_pipelined_batch() : std::nullopt;
  return batch ? std::min(*batch, node_.next_deadline()) : node_.next_deadline();
}

}  // namespace whitewater::replica
