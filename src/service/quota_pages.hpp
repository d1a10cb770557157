// Handlers of GET and POST /whitewater/quotas (status/quotas.hpp), which list and change the quotas on key prefixes.
// Only root may use them. They run on the replica's thread.
#pragma once

#include <string>
#include <vector>

#include "kv/prefix_use.hpp"
#include "service/call/call.hpp"
#include "service/host.hpp"

namespace whitewater::service {

using QuotaList = boost::system::result<std::vector<kv::QuotaUse>, api::Status>;

// Returns all prefix quotas of `store` with their usage, sorted by prefix.
[[nodiscard]] std::vector<kv::QuotaUse> quotas_of(const kv::Store& store);
// Returns all prefix quotas. The list is as up to date as a linearizable read.
net::Awaitable<QuotaList> list_quotas(Host* host, Caller* caller);
// Sets or removes the quota that `body` describes, and returns the list of quotas after the change.
net::Awaitable<QuotaList> change_quota(Host* host, std::string body, Caller* caller);

}  // namespace whitewater::service
