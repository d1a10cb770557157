#include "sim/access_model.hpp"

namespace whitewater::sim {

bool AccessModel::may_write(const std::string& key, bool also_reads) const {
  const auto found = permissions_.find(key);
  if (!has_role_ || found == permissions_.end()) return false;
  return found->second == kv::Access::read_write || (found->second == kv::Access::write && !also_reads);
}

bool AccessModel::allows(const kv::Actor& actor, const kv::Command& command) const {
  if (!is_enabled_ || actor.is_member || actor.user == "root") return true;
  if (actor.user != app_user) return false;
  if (const auto* put = std::get_if<kv::PutRequest>(&command)) return may_write(put->key, put->prev_kv);
  if (const auto* erase = std::get_if<kv::DeleteRangeRequest>(&command)) return may_write(erase->key, erase->prev_kv);
  // The clients' transactions compare and put one key.
  const auto* txn = std::get_if<kv::TxnRequest>(&command);
  return txn != nullptr && may_write(txn->compare.at(0).key, true);
}

void AccessModel::apply(const kv::ChangeAuth& change) {
  using Kind = kv::ChangeAuth::Kind;
  if (change.kind == Kind::enable || change.kind == Kind::disable) is_enabled_ = change.kind == Kind::enable;
  if (change.user == app_user && (change.kind == Kind::grant_role || change.kind == Kind::revoke_role)) {
    has_role_ = change.kind == Kind::grant_role;
  }
  if (change.kind == Kind::grant_permission) permissions_[change.permission.key] = change.permission.access;
  if (change.kind == Kind::revoke_permission) permissions_.erase(change.permission.key);
}

}  // namespace whitewater::sim
