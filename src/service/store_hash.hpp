// The hash of everything that a read at one revision can see, to be compared between members. Read in pieces that leave
// room for other work.
#pragma once

#include "api/errors.hpp"
#include "base/result.hpp"
#include "service/host.hpp"

namespace whitewater::service {

struct StoreHash {
  std::uint32_t hash = 0;
  kv::Revision revision = 0;  // that was read
  kv::Revision compact_revision = 0;
};

// Revision 0 is the present one. `replica` outlives the call.
net::Awaitable<boost::system::result<StoreHash, api::Status>> hash_store(ReplicaAccess* replica, kv::Revision revision);

}  // namespace whitewater::service
