// What a member finds out before it takes part: whether its data runs where it belongs, and what the other members know
// of it (docs/decisions/0011).
#pragma once

#include "core/node.hpp"
#include "net/peer/handshake.hpp"
#include "net/reactor.hpp"

namespace whitewater::server {

struct Disk;
struct Peering;

// Returns when this data may talk to other members. Asks DNS alone: if this data is a copy, a message to the old
// addresses could reach its original.
net::Awaitable<void> wait_until_at_home(Peering* peering);
// Asks the other members what they know of this one; their testimony is in parts->introduction.
net::Awaitable<void> introduce(Peering* peering, const core::NodeStart* start);
// After a handshake in either direction: takes what the peer has told of this member's log.
void on_met(Peering& peering, const net::PeerInfo& peer);
// What this member tells another one about its log.
[[nodiscard]] core::Testimony testimony_for(Peering& peering, base::NodeId peer);
// Records on the disk which entry this member lacks, and reports an older disk once.
void note_missing(Peering& peering, const std::optional<core::MissingEntry>& missing);
// Another process runs as this member. Both throw the FatalError that ends this one, after they have written down what
// its next start has to know.
[[noreturn]] void end_superseded(Disk& disk, const net::Refusal& refusal);
[[noreturn]] void end_copied(Disk& disk, const std::string& how);

}  // namespace whitewater::server
