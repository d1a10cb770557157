// What a client is told about damage in this member's store. A call that meets damage fails alone: kv::StoreDamage is caught
// where the services and the gateways read records, and the store has noted it by then. While the replica
// is_store_damaged(), the Guard admits nobody. The refusals are for any thread, is_given_up() for the replica's.
#pragma once

#include "api/errors.hpp"
#include "kv/damage.hpp"
#include "service/host.hpp"

namespace whitewater::service {

// "no leader", which clients know as an error after which nothing has happened, and at which they try another member. It
// does not name the file.
[[nodiscard]] api::Status refuse_for_damage();
// These two are Host::refusal_of_writes(): for a write, a grant, a compaction or a backup.
// This member differs from another one, and no majority says which is right.
[[nodiscard]] api::Status refuse_in_dispute();
// This member is alone, and damage has stopped its store's writes.
[[nodiscard]] api::Status refuse_as_read_only();

// For a call that has begun at `store` and holds it: it must not go on, also if a repair has ended meanwhile.
[[nodiscard]] bool is_given_up(const kv::Store& store, const ReplicaAccess& replica);

}  // namespace whitewater::service
