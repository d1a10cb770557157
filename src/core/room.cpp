// Handles Raft logs that run out of disk space (docs/decisions/0023). A leader appends only as much as a majority has
// room for. Each follower also keeps some space in reserve, for entries that are already in flight when its log becomes
// full. So every appended entry can be committed, and no read waits for an entry that no majority can store.
#include <algorithm>

#include "core/node.hpp"

namespace whitewater::core {
namespace {

// The extra log space that an append may use, because the log writes in whole blocks.
constexpr std::size_t append_overhead_bytes = 4096;

}  // namespace

void Node::set_room(LogRoom room) {
  std::uint64_t unseen_bytes = 0;
  for (Index i = persist_from_; i <= log_.last_index(); i = i.next()) unseen_bytes += cost_bytes(log_.at(i));
  room_ = {room.bytes - std::min(room.bytes, unseen_bytes),
           room.reserve_bytes - std::min(room.reserve_bytes, unseen_bytes)};
}

bool Node::do_all_voters_have_room() const {
  return std::ranges::all_of(statuses_, [this](const auto& item) {
    return item.second.room_bytes > uncommitted_bytes_ || !configuration().is_voter(item.first);
  });
}

// Returns true if no voter has reported a shortage of log space. Otherwise returns true only if a majority has more
// than `bytes` free. That majority excludes unresponsive voters. It also excludes voters that lag behind the commit
// index, because they need their space to catch up.
bool Node::has_majority_with_room(std::size_t bytes) const {
  return do_all_voters_have_room() || is_quorum(configuration(), [&](NodeId id) {
           if (id == options_.id) return true;
           const auto status = statuses_.find(id);
           return status != statuses_.end() && status->second.room_bytes > bytes && is_heard(id) &&
                  progress_.at(id).match() >= committed_;
         });
}

bool Node::are_followers_full() const { return role_ == Role::leader && !has_majority_with_room(0); }

bool Node::has_full_log(NodeId id) const {
  const auto status = statuses_.find(id);
  return status != statuses_.end() && status->second.room_bytes == 0;
}

// Truncates `entries` at the first new command for which this follower has no log space or no memory. The leader sends
// the dropped entries again later. Commands may not use up the very last bytes of the log. Those are kept for terms,
// votes and no-ops, without which nothing commits and no space is ever freed.
void Node::drop_what_does_not_fit(std::vector<Entry>& entries) {
  const bool is_memory_short = is_memory_full();
  if (!refusal_ && !is_memory_short) return;
  std::size_t overhead_bytes = append_overhead_bytes;
  for (auto entry = entries.begin(); entry != entries.end(); ++entry) {
    if (!is_command(entry->type) || log_.matches(entry->index, entry->term)) continue;
    const std::size_t bytes = cost_bytes(*entry) + std::exchange(overhead_bytes, 0);
    if (is_memory_short || bytes > room_.reserve_bytes) {
      entries.erase(entry, entries.end());
      return;
    }
    room_.reserve_bytes -= bytes;
  }
}

}  // namespace whitewater::core
