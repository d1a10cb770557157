// Where the voters run: the leader warns when too many of them share a zone or a machine, and hands over to a member in
// the preferred zone.
#pragma once

#include <vector>

#include "net/reactor.hpp"
#include "status/member_table.hpp"
#include "status/placement.hpp"

namespace whitewater::server {

struct Peering;

// The rows' places, by the voters of the configuration.
[[nodiscard]] std::vector<status::VoterPlace> voter_places(const Peering& peering,
                                                           const std::vector<status::MemberRow>& rows);
// Until cancelled.
net::Awaitable<void> watch_placement(Peering* peering);

}  // namespace whitewater::server
