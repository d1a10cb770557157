// The table of all members: each member is asked for its own row; what it cannot say while it is away comes from the
// configuration, its history, the leader and the StatefulSet.
#pragma once

#include <vector>

#include "net/reactor.hpp"
#include "status/member_table.hpp"

namespace whitewater::server {

struct Peering;

// Sorted by name. Before this process belongs to a cluster: its own row alone.
net::Awaitable<std::vector<status::MemberRow>> ask_all_rows(Peering* peering);

}  // namespace whitewater::server
