#include "kv/table_commands.hpp"

#include "kv/auth_table.hpp"
#include "kv/command_codec.hpp"
#include "kv/overlay.hpp"
#include "kv/quota_record.hpp"
#include "kv/standby_steps.hpp"
#include "kv/write_txn.hpp"

namespace whitewater::kv {
namespace {

// The limit on the lease, auth and quota records at one revision. Each record takes a sub revision from the range
// [record_sub_lease, record_sub_meta). The limit is checked only between commands, so it leaves room for the
// lease_list_max records that one command may write.
constexpr std::uint32_t lease_records_max = record_sub_meta - record_sub_lease - lease_list_max - 1;
static_assert(auth_names_max < lease_list_max, "deleting a role may change every user");

// Adjusts an auth record that a standby has copied from its source cluster, so that existing tokens stay valid. It
// keeps the standby's signing key while auth is enabled, and keeps a user's password revision if the password is
// unchanged.
void keep_tokens_valid(AuthRecord& record, const AuthTable& table) {
  auto* settings = std::get_if<AuthSettings>(&record);
  if (settings != nullptr && table.is_enabled()) settings->token_key = table.settings().token_key;
  auto* user = std::get_if<User>(&record);
  const User* before = user != nullptr ? table.find_user(user->name) : nullptr;
  if (before != nullptr && before->password_hash == user->password_hash)
    user->password_revision = before->password_revision;
}

}  // namespace

Execution TableCommands::execute(const Command& command) {
  // Lease, user, role and quota changes do not advance the revision. They are numbered within the current revision
  // instead. If about two billion such changes have used up those numbers, start a new revision that changes no key.
  if (state_.lease_changes > lease_records_max) state_.advance_revision(state_.current + 1);
  if (const auto* change = std::get_if<ChangeAuth>(&command)) return execute_auth(*change);
  if (const auto* change = std::get_if<ChangeQuota>(&command)) return execute_quota(*change);
  if (const auto* grant = std::get_if<GrantLease>(&command)) return execute_grant(*grant);
  if (const auto* revoke = std::get_if<RevokeLease>(&command)) return execute_revoke(*revoke);
  if (const auto* renew = std::get_if<RenewLeases>(&command)) return execute_renew(*renew);
  if (const auto* mark = std::get_if<MarkLeases>(&command)) execute_mark(*mark);
  if (const auto* checkpoint = std::get_if<CheckpointLeases>(&command)) execute_checkpoint(*checkpoint);
  return LeaseResponse{.header_revision = state_.current, .ttl_seconds = {}};
}

RecordId TableCommands::replace_record(RecordId old, std::string bytes) {
  if (old != RecordId()) overlay_.erase(old);
  if (bytes.empty()) return {};
  const RecordId id{state_.current, record_sub_lease + state_.lease_changes++};
  overlay_.add(id, std::move(bytes));
  return id;
}

void TableCommands::note_in_journal(std::string_view record, bool is_removal) {
  journal_.add({state_.applied.next(), state_.current, is_removal, record});
}

void TableCommands::write_lease(const Lease& lease) {
  const LeaseTable::Entry* old = indexes_.leases->find(lease.id);
  indexes_.leases->set(lease, replace_record(old == nullptr ? RecordId() : old->record, encode_record(lease)));
}

void TableCommands::grant_lease(const Lease& lease) {
  write_lease(lease);
  note_in_journal(encode_record(lease));
  lease_changes_.push_back({.id = lease.id, .kind = LeaseChange::Kind::renewed, .is_grant = true});
}

void TableCommands::remove_lease(LeaseId id, bool is_expiry) {
  overlay_.erase(indexes_.leases->find(id)->record);
  indexes_.leases->remove(id);
  lease_changes_.push_back({.id = id, .kind = LeaseChange::Kind::ended, .is_expiry = is_expiry});
}

CommandResponse TableCommands::execute_grant(const GrantLease& request) {
  if (request.id == 0 || request.ttl_seconds <= 0) return ErrorCode::malformed_command;
  if (indexes_.leases->find(request.id) != nullptr) return ErrorCode::lease_exists;
  grant_lease({.id = request.id, .ttl_seconds = request.ttl_seconds});
  return LeaseResponse{.header_revision = state_.current, .ttl_seconds = {request.ttl_seconds}};
}

Execution TableCommands::execute_revoke(const RevokeLease& request) {
  const LeaseTable::Entry* entry = indexes_.leases->find(request.id);
  if (entry == nullptr) return ErrorCode::lease_not_found;
  const bool was_renewed = request.mark != 0 && request.mark != entry->lease.mark;
  if (was_renewed) return LeaseResponse{.header_revision = state_.current, .ttl_seconds = {}};
  return [this, id = request.id, is_expiry = request.mark != 0](WriteTxn& writer,
                                                                WorkBudget& budget) -> std::optional<CommandResponse> {
    if (!writer.delete_some(*indexes_.leases->find(id), budget)) return std::nullopt;
    // Advance the revision first, so that note_in_journal() records the lease's removal at the revision in which its
    // keys were deleted.
    state_.advance_revision(writer.revision());
    remove_lease(id, is_expiry);
    note_in_journal(encode_record(Lease{.id = id, .ttl_seconds = 1}), true);
    return LeaseResponse{.header_revision = state_.current, .ttl_seconds = {}};
  };
}

LeaseResponse TableCommands::execute_renew(const RenewLeases& request) {
  LeaseResponse response;
  response.ttl_seconds.reserve(request.ids.size());
  indexes_.leases->prefetch(request.ids);
  for (const LeaseId id : request.ids) {
    const LeaseTable::Entry* entry = indexes_.leases->find(id);
    response.ttl_seconds.push_back(entry == nullptr ? 0 : entry->lease.ttl_seconds);
    if (entry == nullptr) continue;
    const Lease renewed{.id = id, .ttl_seconds = entry->lease.ttl_seconds};
    if (entry->lease != renewed) write_lease(renewed);
    lease_changes_.push_back({id, LeaseChange::Kind::renewed});
  }
  response.header_revision = state_.current;
  return response;
}

void TableCommands::execute_mark(const MarkLeases& request) {
  for (const LeaseId id : request.ids) {
    const LeaseTable::Entry* entry = indexes_.leases->find(id);
    if (entry == nullptr) continue;
    Lease marked = entry->lease;
    marked.mark = state_.applied.next().value;
    if (entry->lease.mark == 0) write_lease(marked);
    lease_changes_.push_back({id, LeaseChange::Kind::marked});
  }
}

void TableCommands::execute_checkpoint(const CheckpointLeases& request) {
  for (const Lease& checkpoint : request.leases) {
    const LeaseTable::Entry* entry = indexes_.leases->find(checkpoint.id);
    if (entry == nullptr || entry->lease.mark == 0 || entry->lease.mark != checkpoint.mark) continue;
    if (checkpoint.remaining_seconds <= 0 || checkpoint.remaining_seconds > entry->lease.ttl_seconds) continue;
    Lease changed = entry->lease;
    changed.remaining_seconds = checkpoint.remaining_seconds;
    write_lease(changed);
    lease_changes_.push_back({checkpoint.id, LeaseChange::Kind::checkpointed});
  }
}

RecordId TableCommands::replace_auth_record(RecordId old, std::string bytes) {
  if (const auto record = decode_auth_record(bytes)) {
    const auto* settings = std::get_if<AuthSettings>(&*record);
    note_in_journal(settings ? encode_auth_record(AuthSettings{settings->is_enabled, settings->revision, {}}) : bytes);
  }
  return replace_record(old, std::move(bytes));
}

CommandResponse TableCommands::execute_auth(const ChangeAuth& change) {
  const auto refused = indexes_.auth->apply(change, std::bind_front(&TableCommands::replace_auth_record, this));
  if (refused) return *refused;
  if (change.kind == ChangeAuth::Kind::delete_user) note_in_journal(encode_auth_record(User{change.user}), true);
  if (change.kind == ChangeAuth::Kind::delete_role) note_in_journal(encode_auth_record(Role{change.role}), true);
  return Done{state_.current};
}

Execution TableCommands::execute_quota(const ChangeQuota& change) {
  if (state_.level < level_quotas) return ErrorCode::malformed_command;
  const QuotaTable::Entry* old = indexes_.quotas->find(change.quota.prefix);
  if (old == nullptr) {
    if (change.is_removal) return ErrorCode::quota_not_found;
    if (indexes_.quotas->all().size() == Quota::count_max) return ErrorCode::too_many_quotas;
    return [this, quota = change.quota, count = UsageCount(change.quota.prefix)](
               WriteTxn&, WorkBudget& budget) mutable -> std::optional<CommandResponse> {
      if (!count.count_some(*indexes_.keys, budget)) return std::nullopt;
      write_quota(quota, count.used());
      return Done{state_.current};
    };
  }
  if (change.is_removal) {
    replace_record(old->record, {});
    indexes_.quotas->remove(change.quota.prefix);
    note_in_journal(encode_quota(change.quota), true);
  } else {
    write_quota(change.quota, old->used);
  }
  return Done{state_.current};
}

void TableCommands::write_quota(const Quota& quota, KeyUsage used) {
  const QuotaTable::Entry* old = indexes_.quotas->find(quota.prefix);
  const std::string record = encode_quota(quota);
  indexes_.quotas->set(quota, used, replace_record(old == nullptr ? RecordId() : old->record, record));
  note_in_journal(record);
}

void TableCommands::set_mirrored(const std::string& record) {
  if (const auto lease = decode_lease(record)) {
    if (lacks_ttl(*lease) && indexes_.leases->find(lease->id) != nullptr) return;
    grant_lease(*lease);
  } else if (auto changed = decode_auth_record(record)) {
    keep_tokens_valid(*changed, *indexes_.auth);
    indexes_.auth->write(*changed, std::bind_front(&TableCommands::replace_auth_record, this));
  } else if (const auto quota = decode_quota(record)) {
    if (indexes_.keys->keys_alive() == 0 && indexes_.quotas->all().size() < Quota::count_max) write_quota(*quota, {});
  }
}

void TableCommands::remove_mirrored(const std::string& record) {
  if (const auto lease = decode_lease(record)) {
    const LeaseTable::Entry* entry = indexes_.leases->find(lease->id);
    if (entry == nullptr || !entry->keys.empty()) return;
    remove_lease(lease->id);
  } else {
    const auto auth = decode_auth_record(record);
    if (!auth || !indexes_.auth->remove(*auth, std::bind_front(&TableCommands::replace_auth_record, this))) return;
  }
  note_in_journal(record, true);
}

}  // namespace whitewater::kv
