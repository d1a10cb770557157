#include "core/log_ends.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::core {
namespace {

// Members come and go. A member beyond this bound only gets no exemption.
constexpr std::size_t histories_max = 1024;

}  // namespace

void LogEnds::on_handshake(base::Instant now, NodeId member, EntryId end) {
  if (histories_.size() < histories_max) histories_.try_emplace(member, History{end});
  if (end.index.is_zero() || (told_.size() >= configuration_members_max && !told_.contains(member))) return;
  told_.try_emplace(member, Told{end, now}).first->second.end = end;
}

void LogEnds::on_round(base::Instant now, const std::map<NodeId, EntryId>& answers, EntryId own) {
  for (auto& [member, told] : told_) {
    // The first round may have begun before the handshake.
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

// Two parts of the leader's log may hold what an earlier run of this member has acknowledged: what it held at its first handshake, and
// what it has taken over from other leaders. Every later entry is the leader's own, and younger than this run. If the own log ends in one
// of that leader's terms, it holds the second part already.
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
