// Full logs (docs/decisions/0023). A leader appends no more than a majority has room for, and a follower whose log is full
// takes what is under way into its reserve. So every entry is committed, and no read waits for one that fits nowhere.
#include <algorithm>

#include "core/node.hpp"

namespace whitewater::core {
namespace {

// The log writes whole blocks.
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

// Only where some voter is short of room do the silent ones count as having none. So does a voter that lacks committed
// entries, because those come first.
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

// The last room of a full log is for terms, votes and no-ops: without them nothing commits, and no space is freed. The
// leader sends the dropped entries again.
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
