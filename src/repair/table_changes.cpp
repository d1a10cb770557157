#include "repair/table_changes.hpp"

#include <algorithm>

#include "kv/auth_table.hpp"
#include "kv/command_codec.hpp"
#include "kv/leases.hpp"
#include "kv/quota_record.hpp"

namespace whitewater::repair {

void TableChanges::add(const core::Entry& entry) {
  if (!core::is_command(entry.type)) return;
  std::string_view bytes = entry.payload.view();
  const kv::Actor actor = kv::take_actor(bytes);
  const auto command = kv::decode_command(bytes);
  if (!command) return;
  // Remember each command that could change or remove an existing lease, for use by fate_of(). A grant cannot do that,
  // because it fails if the lease already exists.
  if (const auto* revoke = std::get_if<kv::RevokeLease>(&*command)) {
    add_revoke(*revoke, actor);
  } else if (const auto* renew = std::get_if<kv::RenewLeases>(&*command)) {
    for (const kv::LeaseId id : renew->ids) leases_[id].is_renewed = true;
  } else if (const auto* mark = std::get_if<kv::MarkLeases>(&*command)) {
    for (const kv::LeaseId id : mark->ids) leases_[id].is_marked = true;
  } else if (const auto* checkpoint = std::get_if<kv::CheckpointLeases>(&*command)) {
    for (const kv::Lease& lease : checkpoint->leases) leases_[lease.id].checkpoints.push_back(lease);
  }
  has_auth_change_ |= std::holds_alternative<kv::ChangeAuth>(*command);
  has_quota_change_ |= std::holds_alternative<kv::ChangeQuota>(*command);
  has_standby_step_ |= std::holds_alternative<kv::StandbyCommand>(*command);
}

void TableChanges::add_revoke(const kv::RevokeLease& revoke, const kv::Actor& actor) {
  OfLease& lease = leases_[revoke.id];
  if (revoke.mark != 0) {
    lease.expiry_marks.push_back(revoke.mark);
  } else {
    (actor.is_member ? lease.is_revoked : lease.is_revoked_by_client) = true;
  }
}

// Checks whether applying the log entries passed to add() would erase or replace `record`. The lease rules below must
// match those in kv::TableCommands. The order of the entries is irrelevant, because any one that affects `record`
// erases it.
TableChanges::Fate TableChanges::fate_of(std::string_view record) {
  if (has_standby_step_) return Fate::unknown;
  if (kv::is_standby_record(record)) return Fate::kept;
  if (kv::is_quota_record(record)) return has_quota_change_ ? Fate::unknown : Fate::kept;
  const auto lease = kv::decode_lease(record);
  if (!lease) return has_auth_change_ ? Fate::unknown : Fate::kept;
  const auto found = leases_.find(lease->id);
  if (found == leases_.end()) return Fate::kept;
  const OfLease& changes = found->second;
  const auto takes_effect = [&](const kv::Lease& checkpoint) {
    return checkpoint.mark == lease->mark && checkpoint.remaining_seconds > 0 &&
           checkpoint.remaining_seconds <= lease->ttl_seconds;
  };
  const bool is_marked = lease->mark != 0;
  if (changes.is_revoked || (changes.is_renewed && (is_marked || lease->remaining_seconds != 0))) return Fate::erased;
  if (!is_marked && changes.is_marked) return Fate::erased;
  if (is_marked && std::ranges::count(changes.expiry_marks, lease->mark) > 0) return Fate::erased;
  if (is_marked && std::ranges::any_of(changes.checkpoints, takes_effect)) return Fate::erased;
  if (!changes.is_revoked_by_client) return Fate::kept;
  assumes_no_auth_ = true;
  return Fate::erased;
}

bool TableChanges::fits_later(const kv::Store& store) const {
  // A cluster refuses lease changes while it is a standby, or while a standby has blocked its writes. It is unknown
  // when that began, so the lease commands passed to add() may or may not have taken effect.
  if (store.standby().is_frozen() && !leases_.empty()) return false;
  return !assumes_no_auth_ || !(store.auth().is_enabled() || has_auth_change_);
}

bool TableChanges::fits_earlier(const kv::Store& store) const {
  return !has_auth_change_ && !has_quota_change_ && !has_standby_step_ &&
         std::ranges::all_of(leases_, [&](const auto& item) { return store.leases().find(item.first) != nullptr; });
}

}  // namespace whitewater::repair
