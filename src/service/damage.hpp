// What a client is told about damage in this member's store. A call that meets damage fails alone: kv::StoreDamage is caught
// where the services and the gateways read records, and the store has noted it by then. While the replica
// is_store_damaged(), the Guard admits nobody. The refusal is for any thread, is_given_up() for the replica's.
#pragma once

#include "api/errors.hpp"
#include "kv/damage.hpp"
#include "service/host.hpp"

namespace whitewater::service {

// "no leader", which clients know as an error after which nothing has happened, and at which they try another member. It
// does not name the file.
[[nodiscard]] api::Status refuse_for_damage();

// For a call that has begun at `store` and holds it: it must not go on, also if a repair has ended meanwhile.
[[nodiscard]] bool is_given_up(const kv::Store& store, const ReplicaAccess& replica);

}  // namespace whitewater::service
