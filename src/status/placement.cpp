#include "status/placement.hpp"

#include <algorithm>
#include <map>

namespace whitewater::status {
namespace {

struct Shared {
  std::string place;
  std::size_t voters = 0;
};

// Returns the zone or machine that hosts the most voters. `place` selects which of the two is counted.
Shared fullest(std::span<const VoterPlace> voters, std::string VoterPlace::* place) {
  std::map<std::string, std::size_t> counts;
  for (const VoterPlace& voter : voters) {
    if (!(voter.*place).empty()) ++counts[voter.*place];
  }
  Shared most;
  for (const auto& [name, count] : counts) {
    if (count > most.voters) most = {name, count};
  }
  return most;
}

}  // namespace

std::vector<std::string> placement_risks(std::span<const VoterPlace> voters) {
  const std::size_t majority = voters.size() / 2 + 1;
  const auto is_fatal = [&](const Shared& shared) {
    return voters.size() > 2 && voters.size() - shared.voters < majority;
  };
  const auto sentence = [&](const char* kind, const Shared& shared) {
    return std::to_string(shared.voters) + " of " + std::to_string(voters.size()) + " voters are " + kind + " " +
           shared.place + ": without it there is no majority, and writes stand still";
  };
  const Shared machine = fullest(voters, &VoterPlace::node_name);
  const Shared zone = fullest(voters, &VoterPlace::zone);
  std::vector<std::string> risks;
  if (is_fatal(machine)) risks.push_back(sentence("on the machine", machine));
  if (is_fatal(zone) && (risks.empty() || zone.voters > machine.voters)) risks.push_back(sentence("in the zone", zone));
  return risks;
}

}  // namespace whitewater::status
