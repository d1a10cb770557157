// What a member does about entries that other members hold and its own log lacks (docs/decisions/0011). If its disk was
// restored from a copy or has lost the end of its log, it has forgotten acknowledgements and votes that the cluster still
// counts on. It cannot know that, so every member keeps two rules:
//   1. It helps elect no log without an entry that is known to be committed. Each rightful leader holds that entry.
//   2. It helps elect no log that is older than that of a member which still answers it. That member may be unable to
//      lead, so a member without a leader fetches the newer log itself. LogEnds has the one exemption.
// New acknowledgements of this member count as usual: it acknowledges only what its disk holds now.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

// A member holds every entry that is committed here, also those that a snapshot has replaced.
bool Node::holds(const EntryId& committed) const {
  return committed.index <= committed_ || log_.matches(committed.index, committed.term);
}

void Node::on_told(base::Instant now, NodeId member, const Testimony& testimony) {
  WW_ASSERT(now >= now_);
  now_ = now;
  note_lineage(member, testimony);
  if (is_forked(member)) return;
  note_restored_disk(member, testimony.last);
  note_known_term(testimony.term);
  note_missing(testimony.committed, false);
  note_missing(testimony.acknowledged, true);
  if (testimony.is_log_empty || !testimony.last.index.is_zero()) log_ends_.on_handshake(now, member, testimony.last);
  give_way_to_newer_log();
}

void Node::on_log_ends(base::Instant now, const std::map<NodeId, EntryId>& ends) {
  WW_ASSERT(now >= now_);
  now_ = now;
  look_for_forks();
  if (!leader_.is_zero()) restored_disks_.clear();
  std::map<NodeId, EntryId> of_own_history = ends;
  std::erase_if(of_own_history, [this](const auto& end) { return is_forked(end.first); });
  log_ends_.on_round(now, of_own_history, last_entry());
  give_way_to_newer_log();
}

// It is stored, because the next start may hear no witness. It also replaces a vote that the disk names: on an old copy that
// may be one that a crash took from the original, which then voted for another candidate.
void Node::abstain(Term term) {
  if (term.is_zero() || term < hard_state_.term) return;
  set_term(term);
  hard_state_.vote = abstention;
}

// From a member that was too late for the introduction. Once this one has followed a leader, it is too late for that too.
void Node::note_known_term(Term term) {
  if (!matched_term_.is_zero() || role_ == Role::leader || term > term_max) return;
  if (term <= hard_state_.term) {
    if (role_ != Role::candidate) abstain(term);
    return;
  }
  // With lease_reads, the promise to vote for nobody may have gone to the leader of that term.
  const bool has_promised = heard_leader_ && options_.lease_reads;
  become_follower(term, NodeId{});
  heard_leader_ = has_promised;
  abstain(term);
}

void Node::give_way_to_newer_log() {
  const bool is_campaigning = role_ == Role::pre_candidate || role_ == Role::candidate;
  if (is_campaigning && awaits_newer_log()) become_follower(hard_state_.term, NodeId{});
}

void Node::note_missing(const EntryId& entry, bool was_acknowledged) {
  if (holds(entry)) return;
  // Votes for a log that lacks committed entries do not count: step back from a campaign or from leading.
  if (role_ != Role::follower) become_follower(hard_state_.term, NodeId{});
  MissingEntry& missing = missing_ ? *missing_ : missing_.emplace();
  if (entry.index > missing.entry.index) missing.entry = entry;
  missing.was_acknowledged = missing.was_acknowledged || was_acknowledged;
}

// A log that is newer than the own one holds every entry that this member has helped to commit (thesis §3.6.3). So does
// every log that holds later committed entries. What either replaces here is not needed any more.
void Node::on_fetched(base::Instant now, Fetched fetched) {
  WW_ASSERT(now >= now_);
  now_ = now;
  auto& [prev, entries, uncommitted_end] = fetched;
  if (role_ == Role::leader || !log_.matches(prev.index, prev.term)) return;
  if (uncommitted_end && (!leader_.is_zero() || !is_older(last_entry(), *uncommitted_end))) return;
  if (!uncommitted_end && has_unreadable_entry_ && prev.index == applied_ && !entries.empty()) {
    has_unreadable_entry_ = false;
    read_back_ = entries;
  }
  drop_what_does_not_fit(entries);
  const Index last = prev.index + entries.size();
  std::erase_if(entries, [&](const Entry& entry) { return log_.matches(entry.index, entry.term); });
  if (!entries.empty()) {
    if (entries.front().index <= committed_) return;  // that log has a newer end, but a later leader has replaced it
    const bool replaces = entries.front().index <= log_.last_index();
    // The leader of this term may still count the entries that are replaced.
    const Term own = replaces && uncommitted_end && matched_term_ == term() ? term().next() : term();
    const Term next = std::max(own, entries.back().term);
    if (role_ != Role::follower || next > term()) become_follower(next, NodeId{});
    if (replaces) truncate_log(entries.front().index);
    for (Entry& entry : entries) append_to_log(std::move(entry));
  }
  if (uncommitted_end) return;
  set_committed(last);
  fetched_commit_ = committed_;
}

// At the start. The own notes are a witness that is there when all others are down.
void Node::note_lost_entries() {
  for (const auto& [member, entry] : acknowledged_.all()) {
    // Notes from before the cluster was forced or copied name other ids, and entries that this cluster never has.
    if (member == options_.id || configuration().contains(member)) note_missing(entry, member == options_.id);
  }
  // The term may be lost with the entries. A leader of an earlier term must not get this member's acknowledgement.
  if (missing_) abstain(missing_->entry.term);
}

void Node::note_recovered_entries() {
  if (missing_ && holds(missing_->entry)) missing_.reset();
}

bool Node::may_hold_forgotten_entries(EntryId last) const {
  return !is_older(last, log_ends_.newest(last_entry())) && (!missing_ || !is_older(last, missing_->entry));
}

Testimony Node::testimony_for(NodeId member) {
  if (role_ == Role::leader) note_acknowledged();
  const Term committed_term = log_.term_at(committed_).value_or(Term(0));
  return {
      hard_state_.term, {committed_, committed_term}, acknowledged_.of(member).value_or(EntryId{}), last_entry(), false,
      lineage()};
}

std::vector<Acknowledged> Node::acknowledged_by_all() {
  if (role_ == Role::leader) note_acknowledged();
  return acknowledged_.all();
}

// Leader: notes what every member has acknowledged until now, itself included.
void Node::note_acknowledged() {
  const auto note = [this](NodeId member, Index held) {
    const Index index = std::min(held, committed_);
    if (const auto term = log_.term_at(index)) acknowledged_.note(member, {index, *term});
  };
  note(options_.id, log_.durable_index());
  for (const auto& [id, progress] : progress_) note(id, progress.match());
}

}  // namespace whitewater::core
