// `snapshot restore --into-members`: sends restored data to members that wait for it (server/restore_inbox.hpp). Blocks
// the calling thread. A failure leaves as base::FatalError: network for a member that does not answer, corrupt for a
// refusal.
#pragma once

#include <optional>
#include <string>

#include "backup/restore.hpp"
#include "cli/command.hpp"

namespace whitewater::cli {

// Waits until every endpoint answers, or until one belongs to a cluster already: then it returns that one.
[[nodiscard]] std::optional<std::string> find_member_with_cluster(const client::Target& client);

// Returns when every endpoint holds the data.
void push_restore(const client::Target& client, const backup::Restore& restore);
// After that. Zero if the member has a cluster, was told no number, or is of an earlier version.
[[nodiscard]] std::uint64_t founders_awaited_by(const client::Endpoint& member);

}  // namespace whitewater::cli
