#include "replica/replication_watch.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace whitewater::replica {
namespace {

// The lower and upper bound, in election timeouts, on how long a leader waits for replication progress before it
// resigns. By the upper bound, the waiting writes have timed out.
constexpr std::size_t patience_min = 3;
constexpr std::size_t patience_max = 7;
// A leader whose entries do not reach a majority resigns after a timeout. That timeout grows by one election timeout
// for every this many uncommitted bytes, because the link may just be slow.
constexpr std::size_t bytes_per_timeout = 128UL << 10;

// Returns true if the other voters could make progress without this leader. They must form a majority whose disks
// accept entries, and one of them must be fit to lead. Otherwise resigning would only stop reads, and interrupt any
// snapshot that a follower is receiving.
bool can_others_go_on(const core::Node& node, const SicknessFsm& sickness) {
  const std::vector<core::Member>& voters = node.configuration().voters;
  // A follower that does not respond to this leader still counts if it responds to another voter. Its store is then not
  // known to be intact, so the rules below treat it like a follower with a damaged store.
  const auto is_running = [&](core::NodeId id) {
    return node.is_there(id) || std::ranges::any_of(voters, [&](const core::Member& witness) {
             return node.is_there(witness.id) && sickness.reaches(witness.id, id);
           });
  };
  // Determine which followers could accept entries from a new leader. is_writing() needs a follower's periodic health
  // reports. A follower with a damaged store may send none, although it can still vote and append entries, so it is
  // exempt from is_writing().
  const auto takes_entries = [&](core::NodeId id) {
    return id != node.id() && is_running(id) && !node.has_full_log(id) &&
           (sickness.is_writing(id) || !node.has_whole_store(id));
  };
  // The newest committed entries may have reached only a follower with a damaged store, so that every intact follower
  // lags. That follower can win an election, pass the entries on and hand over, but it cannot send a snapshot.
  const bool has_damaged_follower = std::ranges::any_of(
      voters, [&](const core::Member& voter) { return takes_entries(voter.id) && !node.has_whole_store(voter.id); });
  const auto can_catch_up = [&](core::NodeId id) {
    return has_damaged_follower && node.progress().at(id).state() != core::Progress::State::snapshot;
  };
  const auto can_lead = [&](const core::Member& voter) {
    return takes_entries(voter.id) && node.has_whole_store(voter.id) &&
           (sickness.is_up_to_date(voter.id) || can_catch_up(voter.id));
  };
  return core::is_quorum(node.configuration(), takes_entries) && std::ranges::any_of(voters, can_lead);
}

}  // namespace

base::Duration ReplicationWatch::patience(const core::Node& node) const {
  return election_timeout_ *
         static_cast<int>(std::min(patience_min + node.uncommitted_bytes() / bytes_per_timeout, patience_max));
}

bool ReplicationWatch::on_tick(base::Instant now, const core::Node& node, const SicknessFsm& sickness) {
  // Cap the elapsed time, so that a stall of this process does not count as a replication stall. The process could not
  // read acknowledgements during that time.
  const base::Duration passed = std::min(now - std::exchange(last_tick_, now), election_timeout_ / 2);
  if (node.role() != core::Role::leader) return false;
  const core::Index replicated = node.replicated_index();
  const bool has_progress = std::exchange(term_, node.term()) != node.term() || replicated > replicated_;
  if (has_progress) replicated_ = replicated;
  const bool is_stalled = !has_progress && replicated_ < node.log().last_index() && can_others_go_on(node, sickness);
  stalled_ = is_stalled ? stalled_ + passed : base::Duration(0);
  return stalled_ >= patience(node);
}

}  // namespace whitewater::replica
