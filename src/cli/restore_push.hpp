// `snapshot restore --into-members` sends restored data to members that are waiting for it (server/restore_inbox.hpp).
// The functions block the calling thread. They throw base::FatalError, with the code `network` if a member does not
// answer and `corrupt` if a member refuses the request.
#pragma once

#include <optional>
#include <string>

#include "backup/restore.hpp"
#include "cli/command.hpp"

namespace whitewater::cli {

// Waits until every endpoint is ready to receive restored data, and then returns nullopt. If an endpoint already
// belongs to a cluster, returns its address instead.
[[nodiscard]] std::optional<std::string> find_member_with_cluster(const client::Target& client);

// Sends the restored data to the endpoints, and returns once all of them have it.
void push_restore(const client::Target& client, const backup::Restore& restore);
// Returns the number of initial members that `member` waits for. Call it after push_restore(). Returns 0 if the member
// already has a cluster, was not given a number, or runs an earlier version.
[[nodiscard]] std::uint64_t founders_awaited_by(const client::Endpoint& member);

}  // namespace whitewater::cli
