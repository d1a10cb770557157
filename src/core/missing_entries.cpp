// Handles entries that other members hold and this member's log lacks (docs/decisions/0011). If a member's disk was
// restored from a copy or lost the end of its log, the member has forgotten acknowledgements and votes that the cluster
// still relies on. A member cannot tell whether that has happened, so every member follows two rules:
// 1. It does not help to elect a candidate that lacks an entry known to be committed. Every legitimate leader holds
//    that entry.
// 2. It does not help to elect a candidate whose log is older than that of a reachable member. LogEnds describes the
//    only exemption. This rule would block all elections if the member with the newest log could not lead. To prevent
//    that, members without a leader fetch the newer entries from that member.
// The member's new acknowledgements count as usual, because it acknowledges only what its disk holds now.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

// Returns true if this member has the given committed entry. Every entry up to its commit index counts, even if a
// snapshot has replaced it.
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

// Gives up this member's vote in `term`, because it may have voted in that term and forgotten. The abstention is
// persisted, because no peer may be reachable to report the term after the next restart.
//
// Even a stored vote is overwritten, because it may not be the vote that the member last cast. For example, the disk is
// copied while a vote for A is written but not yet synced. A crash loses that vote, and the member then votes for B. If
// the copy is restored later, it shows the vote for A.
void Node::abstain(Term term) {
  if (term.is_zero() || term < hard_state_.term) return;
  set_term(term);
  hard_state_.vote = abstention;
}

// Handles the term that a peer reports in its handshake. This member may have restarted on an older copy of its disk,
// and so may have forgotten a vote in that term. It therefore abstains for the rest of that term. The report is ignored
// if this member is the leader, or has accepted an append from a leader since it started.
void Node::note_known_term(Term term) {
  if (!matched_term_.is_zero() || role_ == Role::leader || term > term_max) return;
  if (term <= hard_state_.term) {
    if (role_ != Role::candidate) abstain(term);
    return;
  }
  // With lease_reads, a member must not vote for one election timeout after it has heard from a leader. `heard_leader_`
  // enforces that wait. become_follower() clears the flag in a new term, so save and restore it.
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
  // This member's log lacks a committed entry, so any votes that it has won are invalid. It stops campaigning or
  // leading.
  if (role_ != Role::follower) become_follower(hard_state_.term, NodeId{});
  MissingEntry& missing = missing_ ? *missing_ : missing_.emplace();
  if (entry.index > missing.entry.index) missing.entry = entry;
  missing.was_acknowledged = missing.was_acknowledged || was_acknowledged;
}

// Appends entries that were fetched from another member, and replaces the local entries that conflict with them. The
// other member's log is either more up to date than this one, or holds later committed entries. In both cases it
// contains every entry that this member has helped to commit, so the replacement is safe (thesis §3.6.3).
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
    // Ignore fetched entries that would replace committed ones. They come from a stale log, whose entries a later
    // leader has already overwritten.
    if (entries.front().index <= committed_) return;
    const bool replaces = entries.front().index <= log_.last_index();
    // The entries came from another member, not from the leader, and may be about to overwrite local entries. This
    // member may have acknowledged those local entries to the leader of the current term. Unless the new entries are
    // known to be committed, move to the next term first. Otherwise that leader could still count this member as
    // holding the overwritten entries.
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

// Checks at startup whether the log has lost committed entries. `acknowledged_` is saved separately from the log, and
// lists recently committed entries. If the log lacks one of them, that entry is recorded as missing. This check works
// even while all other members are down.
void Node::note_lost_entries() {
  for (const auto& [member, entry] : acknowledged_.all()) {
    // Skip the acknowledgements of nodes that are not in the configuration. They may date from before a
    // force-new-cluster, or from the cluster that this data was copied from. This member would wait forever for such an
    // entry.
    if (member == options_.id || configuration().contains(member)) note_missing(entry, member == options_.id);
  }
  // If the disk has lost a committed entry, it may have lost the current term as well. Move up to that entry's term, so
  // that this member does not acknowledge appends from a leader of an earlier term.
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

// Records the newest committed entry that each member, including this one, has acknowledged so far. Only a leader calls
// it.
void Node::note_acknowledged() {
  const auto note = [this](NodeId member, Index held) {
    const Index index = std::min(held, committed_);
    if (const auto term = log_.term_at(index)) acknowledged_.note(member, {index, *term});
  };
  note(options_.id, log_.durable_index());
  for (const auto& [id, progress] : progress_) note(id, progress.match());
}

}  // namespace whitewater::core
