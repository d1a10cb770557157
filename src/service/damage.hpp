// These functions decide what a client sees when this member's store is damaged. Only the request that hits the damage
// fails: the services and the gateways catch kv::StoreDamage where they read records, and the store has recorded the
// damage by then. While the replica reports is_store_damaged(), the Guard admits no caller. refuse_for_damage() may be
// called on any thread, and is_given_up() only on the replica's thread.
#pragma once

#include "api/errors.hpp"
#include "kv/damage.hpp"
#include "service/host.hpp"

namespace whitewater::service {

// Returns the error for a request that hits a damaged store. It is etcd's "no leader" error, which tells clients that
// nothing has happened and that they should try another member. The error does not contain the name of the damaged
// file.
[[nodiscard]] api::Status refuse_for_damage();

// Returns true if a request that is reading from `store` must stop because of damage. That is the case if the replica's
// current store is damaged. It is also the case if `store` is an older, damaged store that a repair has replaced since
// the request began.
[[nodiscard]] bool is_given_up(const kv::Store& store, const ReplicaAccess& replica);

}  // namespace whitewater::service
