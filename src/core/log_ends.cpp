#include "core/log_ends.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::core {

void LogEnds::on_handshake(base::Instant now, NodeId member, EntryId end) {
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

EntryId LogEnds::newest() const {
  EntryId newest;
  for (const auto& [member, told] : told_) {
    if (!told.is_silent) newest = std::max(newest, told.end, is_older);
  }
  return newest;
}

}  // namespace whitewater::core
