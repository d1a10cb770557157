// What the voters share: a zone or a machine whose loss would take the majority away. Pure, any thread. It knows only
// what members report; a voter without a reported place shares it with no other.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace whitewater::status {

struct VoterPlace {
  std::string zone;       // empty: not known
  std::string node_name;  // the machine; empty: not known
};

// A sentence for each such place; none with fewer than three voters. A zone is left out when one of its machines holds
// all those voters.
[[nodiscard]] std::vector<std::string> placement_risks(std::span<const VoterPlace> voters);

}  // namespace whitewater::status
