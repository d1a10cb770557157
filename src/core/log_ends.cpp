#include "core/log_ends.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::core {
namespace {

// The maximum number of peers in LogEnds::histories_, which records each peer's last log entry at its first handshake.
// Leaving a peer out is safe, because that record only relaxes the conditions for granting a vote (see binding_end()).
constexpr std::size_t histories_max = 1024;

}  // namespace

void LogEnds::on_handshake(base::Instant now, NodeId member, EntryId end) {
  if (histories_.size() < histories_max) histories_.try_emplace(member, History{end});
  if (end.index.is_zero() || (told_.size() >= configuration_members_max && !told_.contains(member))) return;
  told_.try_emplace(member, Told{end, now}).first->second.end = end;
}

void LogEnds::on_round(base::Instant now, const std::map<NodeId, EntryId>& answers, EntryId own) {
  for (auto& [member, told] : told_) {
    // Another member counts as silent only after it has missed two polling rounds. The first round may have started
    // before that member connected, in which case it was never asked.
    told.is_silent = std::exchange(told.has_missed_round, true) && now - told.heard_at >= patience_;
  }
  for (const auto& [member, end] : answers) told_.insert_or_assign(member, Told{end, now});
  std::erase_if(told_, [&](const auto& item) { return item.second.is_silent && !is_older(own, item.second.end); });
}

void LogEnds::on_candidate(NodeId member, Term term, EntryId end) {
  if (const auto history = histories_.find(member); history != histories_.end()) {
    history->second.campaign_term = term;
    history->second.campaign_end = end;
  }
}

void LogEnds::on_leader(NodeId leader, Term term) {
  if (leader == followed_.leader && term <= followed_.last.next()) {
    followed_.last = term;
    return;
  }
  followed_ = {leader, term, term, std::nullopt};
  const auto history = histories_.find(leader);
  if (history != histories_.end() && history->second.campaign_term == term) {
    followed_.elected_with = history->second.campaign_end;
  }
}

// Returns how much of the log of `member` a candidate must have to get this member's vote. `end` is the last entry of
// that log, and is normally the result. The purpose is to protect entries that this member may have acknowledged and
// then lost in a restart.
//
// If `member` is the leader, a candidate needs only these entries:
// 1. Those that the leader held at its first handshake with this process.
// 2. Those that the leader inherited from earlier leaders. This case is skipped if this member's last entry, `own`, is
//    from one of the leader's terms, because this member then has them.
// The leader created all other entries after this process started, so the restart cannot have lost them.
EntryId LogEnds::binding_end(NodeId member, EntryId end, EntryId own) const {
  const auto history = histories_.find(member);
  if (member != followed_.leader || history == histories_.end() || end.term > followed_.last) return end;
  const EntryId taken_over = own.term >= followed_.first ? EntryId{} : followed_.elected_with.value_or(end);
  return std::min(end, std::max(history->second.first_end, taken_over, is_older), is_older);
}

EntryId LogEnds::newest(EntryId own) const {
  EntryId newest;
  for (const auto& [member, told] : told_) {
    if (!told.is_silent) newest = std::max(newest, binding_end(member, told.end, own), is_older);
  }
  return newest;
}

}  // namespace whitewater::core
