// The limits by prefix, for root alone: GET and POST /whitewater/quotas (status/quotas.hpp). The replica's thread.
#pragma once

#include <string>
#include <vector>

#include "kv/prefix_use.hpp"
#include "service/call/call.hpp"
#include "service/host.hpp"

namespace whitewater::service {

using QuotaList = boost::system::result<std::vector<kv::QuotaUse>, api::Status>;

// In the order of their prefixes.
[[nodiscard]] std::vector<kv::QuotaUse> quotas_of(const kv::Store& store);
// As new as a linearizable read.
net::Awaitable<QuotaList> list_quotas(Host* host, Caller* caller);
// The list after the change.
net::Awaitable<QuotaList> change_quota(Host* host, std::string body, Caller* caller);

}  // namespace whitewater::service
