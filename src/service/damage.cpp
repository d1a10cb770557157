#include "service/damage.hpp"

namespace whitewater::service {

api::Status refuse_for_damage() {
  api::Status refusal = api::to_status(api::Error::no_leader);
  refusal.reason =
      "this member's store is damaged; ask another member, if there is one. `whitewater doctor` tells its operator more";
  return refusal;
}

bool is_given_up(const kv::Store& store, const ReplicaAccess& replica) {
  if (replica.is_store_damaged()) return true;
  if (&store == &replica.store()) return false;
  const auto failure = store.failure();
  return failure && failure->is_damage;
}

}  // namespace whitewater::service
