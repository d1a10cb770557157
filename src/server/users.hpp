// What the options say about users: the keys of tokens, and the first password of root. Reactor thread.
#pragma once

#include <string>

#include "options/options.hpp"
#include "service/guard.hpp"

namespace whitewater::server {

struct Parts;

// Both throw FatalError(usage) for a file that is not usable.
[[nodiscard]] service::GuardOptions guard_options(const options::Options& options);
// Empty when the options name none.
[[nodiscard]] std::string read_root_password(const options::Options& options);

// Once there is a replica. Ends when auth has been enabled, by this member or before.
net::Awaitable<void> enable_auth(Parts* parts, std::string password);

}  // namespace whitewater::server
