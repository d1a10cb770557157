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

// Returns a warning if the failure of one machine would leave the cluster without a majority. Returns another warning
// if the same is true of one zone, unless that zone's voters all run on the reported machine. Clusters with fewer than
// three voters get no warnings.
[[nodiscard]] std::vector<std::string> placement_risks(std::span<const VoterPlace> voters);

}  // namespace whitewater::status
