// What other members tell this one about itself when it connects, and what it had noted itself. If its disk was
// restored from a copy or has lost the end of its log, it lacks committed entries that it has acknowledged, and votes
// that it has given, although the cluster still counts on those acknowledgements.
// So a member that knows of a committed entry that its log lacks does not campaign, and votes only for logs that may
// hold the entry, until it holds the entry itself. This keeps no rightful leader from being elected, because each holds
// the entry. New acknowledgements of this member count as usual: it acknowledges only what its disk holds now.
#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

// A member holds every entry that is committed here, also those that a snapshot has replaced.
bool Node::holds(const EntryId& committed) const {
  return committed.index <= committed_ || log_.matches(committed.index, committed.term);
}

// A commit of a later term decides about all entries of earlier ones.
bool Node::is_decided(const EntryId& entry) const {
  return entry.index <= committed_ || log_.term_at(committed_) > entry.term;
}

void Node::on_told(base::Instant now, const Testimony& testimony) {
  WW_ASSERT(now >= now_);
  now_ = now;
  note_missing(testimony.committed, false);
  note_missing(testimony.acknowledged, true);
  // An earlier run may have answered the promised entry. This run has forgotten nothing since it first matched that leader.
  // A log with a later term holds the entry if it was committed.
  const EntryId& promised = testimony.promised;
  if (matched_term_ >= promised.term || log_.last_term() > promised.term || holds(promised)) return;
  MissingEntry& missing = begin_missing();
  if (is_older(missing.promised, promised)) missing.promised = promised;
}

void Node::note_missing(const EntryId& entry, bool was_acknowledged) {
  if (holds(entry)) return;
  MissingEntry& missing = begin_missing();
  if (entry.index > missing.entry.index) missing.entry = entry;
  missing.was_acknowledged = missing.was_acknowledged || was_acknowledged;
}

MissingEntry& Node::begin_missing() {
  // Votes for a log that lacks committed entries do not count: step back from a campaign or from leading.
  if (role_ != Role::follower) become_follower(hard_state_.term, NodeId{});
  return missing_ ? *missing_ : missing_.emplace();
}

// At the start. The own notes are a witness that is there when all others are down.
void Node::note_lost_entries() {
  for (const auto& [member, entry] : acknowledged_.all()) {
    // Notes from before the cluster was forced or copied name other ids, and entries that this cluster never has.
    if (member == options_.id || configuration().contains(member)) note_missing(entry, member == options_.id);
  }
  // The term may be lost with the entries. A leader of an earlier term must not get this member's acknowledgement.
  if (missing_) known_term_ = std::max(known_term_, missing_->newest().term);
}

void Node::note_recovered_entries() {
  if (!missing_ || !holds(missing_->entry)) return;
  const EntryId promised = missing_->promised;
  missing_.reset();
  if (!holds(promised) && !is_decided(promised)) missing_.emplace().promised = promised;
}

bool Node::may_hold_missing_entry(const VoteRequest& request) const {
  return !missing_ || !is_older({request.last_index, request.last_term}, missing_->newest());
}

Testimony Node::testimony_for(NodeId member) {
  if (role_ == Role::leader) note_acknowledged();
  const Term committed_term = log_.term_at(committed_).value_or(Term(0));
  const auto promise = promises_.find(member);
  const bool is_open = promise != promises_.end() && !is_decided(promise->second);
  return {hard_state_.term,
          {committed_, committed_term},
          acknowledged_.of(member).value_or(EntryId{}),
          is_open ? promise->second : EntryId{}};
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
