// Finds a zone or a machine that hosts so many voters that its failure would cost the cluster its majority. It relies
// on the locations that members report, and assumes that a voter without a reported location shares it with no other
// voter. The code does no I/O and may run on any thread.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace whitewater::status {

struct VoterPlace {
  std::string zone;       // The voter's zone, or empty if it is unknown.
  std::string node_name;  // The voter's machine, or empty if it is unknown.
};

// Returns a warning for a machine, and one for a zone, whose failure would leave the cluster without a majority. The
// zone is left out if its voters all run on the machine that is already reported. Returns no warnings if there are
// fewer than three voters.
[[nodiscard]] std::vector<std::string> placement_risks(std::span<const VoterPlace> voters);

}  // namespace whitewater::status
