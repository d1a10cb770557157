#include "server/peering/placement.hpp"

#include <algorithm>

#include "base/backoff.hpp"
#include "server/peering/member_rows.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration watch_placement_interval = base::seconds(10);
constexpr base::Duration patience_max = base::seconds(600);

const status::MemberRow* row_of(const std::vector<status::MemberRow>& rows, base::NodeId id) {
  const auto row = std::find_if(rows.begin(), rows.end(), [id](const auto& one) { return one.id == id.value; });
  return row == rows.end() ? nullptr : &*row;
}

// The voters of the preferred zone that prefer it themselves. A new preference reaches the members one after the other,
// and a leader that does not have it yet would hand the leadership back.
std::set<base::NodeId> preferred_leaders(const Peering& peering, const std::vector<status::MemberRow>& rows) {
  const std::string& zone = peering.context.options.preferred_leader_zone;
  std::set<base::NodeId> preferred;
  for (const core::Member& voter : peering.member->replica.node().configuration().voters) {
    const status::MemberRow* row = row_of(rows, voter.id);
    const bool is_there = row != nullptr && row->zone == zone && row->symptom == base::Symptom::none;
    if (is_there && row->healthy && row->preferred_leader_zone == zone) preferred.insert(voter.id);
  }
  return preferred;
}

}  // namespace

std::vector<status::VoterPlace> voter_places(const Peering& peering, const std::vector<status::MemberRow>& rows) {
  std::vector<status::VoterPlace> places;
  if (!peering.member) return places;
  for (const core::Member& voter : peering.member->replica.node().configuration().voters) {
    const status::MemberRow* row = row_of(rows, voter.id);
    places.push_back(row == nullptr ? status::VoterPlace{} : status::VoterPlace{row->zone, row->node_name});
  }
  return places;
}

net::Awaitable<void> watch_placement(Peering* peering) {
  std::vector<std::string> told;
  // Each time that the leadership comes back, for whatever reason, the next move waits longer.
  base::Backoff patience(watch_placement_interval, patience_max, base::Rng(peering->context.rng.next()));
  base::Instant next_move;
  while (true) {
    co_await net::sleep_for(watch_placement_interval);
    const bool knows_places = !peering->context.options.zone.empty() || !peering->context.options.node_name.empty();
    if (!peering->member->replica.replica().is_leader() ||
        (!knows_places && peering->context.options.preferred_leader_zone.empty()))
      continue;
    const std::vector<status::MemberRow> rows = co_await ask_all_rows(peering);
    // Judge the placement only when all members answer: the zone of a silent one is not known here.
    const bool all_answer = std::all_of(rows.begin(), rows.end(), [](const auto& row) { return row.unix_ms != 0; });
    if (all_answer) {
      std::vector<std::string> risks = status::placement_risks(voter_places(*peering, rows));
      if (risks != told) {
        for (const std::string& risk : risks) peering->context.sink.warn("server", risk);
      }
      told = std::move(risks);
    }
    const std::string& zone = peering->context.options.preferred_leader_zone;
    const base::Instant now = net::now();
    if (zone.empty() || peering->context.options.zone == zone || peering->context.condition.is_draining ||
        now < next_move)
      continue;
    if (!peering->member->replica.hand_over_to(preferred_leaders(*peering, rows))) continue;
    peering->context.sink.info("server", "leadership goes to a member in the preferred zone", {{"zone", zone}});
    if (now > next_move + patience_max) patience.reset();
    next_move = now + patience.take_wait();
  }
}

}  // namespace whitewater::server
