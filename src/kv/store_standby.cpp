// The Store's rules for a standby and for a fenced source (standby_steps.hpp).
#include <algorithm>

#include "base/assert.hpp"
#include "kv/auth_table.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"
#include "kv/overlay.hpp"
#include "kv/quota_record.hpp"
#include "kv/quota_table.hpp"
#include "kv/standby_steps.hpp"
#include "kv/store.hpp"
#include "kv/write_txn.hpp"

namespace whitewater::kv {
namespace {

template <class... Commands>
bool is_one_of(const Command& command) {
  return (std::holds_alternative<Commands>(command) || ...);
}

bool may_change_phase(const StandbyState& state, StandbyPhase to) {
  using enum StandbyPhase;
  if (to == forced) return state.is_standby() && state.was_whole;
  if (to == diverged) return state.is_standby();
  if (state.is_loading) return false;
  if (to == holding) return state.phase == following;
  if (to == fenced) return state.phase == holding;
  if (to == undoing) return state.is_promoting();
  if (to == following) return state.phase == undoing;
  return to == promoted && (state.phase == fenced || state.phase == forced);
}

bool takes_tables(const StandbyState& state, MirrorTables::Cause cause) {
  if (state.is_loading != (cause == MirrorTables::Cause::load)) return false;
  return cause != MirrorTables::Cause::client || state.phase == StandbyPhase::following;
}

// A token stays valid while auth stays enabled and its user's password is the same.
void keep_tokens_valid(AuthRecord& record, const AuthTable& table) {
  auto* settings = std::get_if<AuthSettings>(&record);
  if (settings != nullptr && table.is_enabled()) settings->token_key = table.settings().token_key;
  auto* user = std::get_if<User>(&record);
  const User* before = user != nullptr ? table.find_user(user->name) : nullptr;
  if (before != nullptr && before->password_hash == user->password_hash)
    user->password_revision = before->password_revision;
}

}  // namespace

// A fence lets through what etcd's alarm CORRUPT does. A record of the tables would end a revision that is loaded in part.
std::optional<ErrorCode> Store::refusal_while_frozen(const Command& command) const {
  if (is_one_of<RaiseLevel, ClosePeers, StandbyCommand>(command)) return std::nullopt;
  if (is_one_of<ChangeQuota>(command) && !standby().is_loading) return std::nullopt;
  if (standby().is_standby()) return ErrorCode::standby;
  return is_one_of<RenewLeases, ChangeAuth>(command) ? std::nullopt : std::optional(ErrorCode::fenced);
}

bool Store::is_blank() const {
  const bool has_users = !auth().users().empty() || !auth().roles().empty();
  return current_ == 1 && leases().all().empty() && !has_users && standby() == StandbyState();
}

RecordId Store::position() const {
  return standby().is_loading && lease_records_ == 0 ? last_loaded_ : RecordId{current_, record_sub_lease};
}

void Store::find_last_loaded() {
  if (!standby().is_loading || lease_records_ != 0) return;
  backend_->for_each_after({current_ - 1, record_sub_meta}, [this](RecordId id, std::string_view) {
    last_loaded_ = id;
    return true;
  });
}

std::optional<CommandResponse> Store::execute_standby(const StandbyCommand& command) {
  auto step = decode_step(command.step);
  if (!step || level_ < level_standby) return ErrorCode::malformed_command;
  const bool needs_standby = !std::holds_alternative<ChangeFence>(*step) && !std::holds_alternative<BeginLoad>(*step) &&
                             !std::holds_alternative<ChangePhase>(*step);
  if (needs_standby && !standby().is_standby()) return ErrorCode::out_of_step;
  return std::visit([this](auto& one) -> std::optional<CommandResponse> { return take_step(std::move(one)); }, *step);
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): a caller may pass the state that this replaces
void Store::write_standby(StandbyState state) {
  StoreIndexes::Standby& entry = *indexes_.standby;
  entry.set(state, replace_record(entry.record, encode_standby(state)));
}

std::optional<CommandResponse> Store::take_step(MirrorRevision&& step) {
  if (standby().is_loading || step.revision != current_ + 1) return ErrorCode::out_of_step;
  begin_mirror(std::move(step.changes));
  return std::nullopt;
}

CommandResponse Store::take_step(const MirrorTables& step) {
  if (!takes_tables(standby(), step.cause)) return ErrorCode::out_of_step;
  for (const std::string& record : step.set) set_mirrored(record);
  for (const std::string& record : step.removed) remove_mirrored(record);
  if (lease_records_ == 0 && standby().is_loading) write_standby(standby());  // so it always ends its revision
  return Done{current_};
}

void Store::set_mirrored(const std::string& record) {
  if (const auto lease = decode_lease(record)) {
    if (lacks_ttl(*lease) && leases().find(lease->id) != nullptr) return;
    write_lease(*lease);
    note_in_journal(record);
    lease_changes_.push_back({lease->id, LeaseChange::Kind::renewed});
  } else if (auto changed = decode_auth_record(record)) {
    keep_tokens_valid(*changed, auth());
    indexes_.auth->write(*changed, std::bind_front(&Store::replace_auth_record, this));
  } else if (const auto quota = decode_quota(record)) {
    if (indexes_.keys->keys_alive() == 0 && quotas().all().size() < Quota::count_max) write_quota(*quota, {});
  }
}

void Store::remove_mirrored(const std::string& record) {
  if (const auto lease = decode_lease(record)) {
    const LeaseTable::Entry* entry = leases().find(lease->id);
    if (entry == nullptr || !entry->keys.empty()) return;
    replace_record(entry->record, {});
    indexes_.leases->remove(lease->id);
    lease_changes_.push_back({lease->id, LeaseChange::Kind::ended});
  } else {
    const auto auth = decode_auth_record(record);
    if (!auth || !indexes_.auth->remove(*auth, std::bind_front(&Store::replace_auth_record, this))) return;
  }
  note_in_journal(record, true);
}

CommandResponse Store::take_step(const MirrorCompaction& step) {
  if (standby().is_loading) return ErrorCode::out_of_step;
  if (step.revision <= compacted_) return Done{current_};
  return execute_compaction({.revision = step.revision});
}

CommandResponse Store::take_step(const BeginLoad& step) {
  StandbyState state = standby();
  const bool is_same_source = state.is_standby() && step.source.cluster == state.source.cluster;
  if (state.is_loading || !(is_same_source || is_blank())) return ErrorCode::out_of_step;
  if (!is_same_source) state.phase = StandbyPhase::following;
  state.is_loading = true;
  state.source = step.source;
  state.load_revision = step.revision;
  if (!step.reason.empty()) {
    ++state.restarts;
    state.load_reason = step.reason;
  }
  write_standby(std::move(state));
  return Done{current_};
}

CommandResponse Store::take_step(const LoadRecords& step) {
  if (!standby().is_loading || step.after != position()) return ErrorCode::out_of_step;
  WriteTxn writer = begin_write();
  const auto has_lease = [&](const LoadedRecord& record) { return writer.is_lease_known(record.change.kv.lease); };
  if (!std::ranges::all_of(step.records, has_lease)) return ErrorCode::lease_not_found;
  for (const LoadedRecord& record : step.records) {
    writer.restore(record.id(), record_of(record.change));
    last_loaded_ = record.id();
    advance_revision(last_loaded_.main);
  }
  overlay_->forbid_bulk_write();
  return Done{current_};
}

CommandResponse Store::take_step(const EndLoad& step) {
  if (!standby().is_loading || step.after != position()) return ErrorCode::out_of_step;
  if (step.revision < current_ || step.compacted > step.revision) return ErrorCode::out_of_step;
  advance_revision(step.revision);
  skip_history_upto(step.compacted);
  StandbyState state = standby();
  state.is_loading = false;
  state.was_whole = true;
  write_standby(std::move(state));
  return Done{current_};
}

CommandResponse Store::take_step(const ChangePhase& step) {
  StandbyState state = standby();
  if (!may_change_phase(state, step.phase)) return ErrorCode::out_of_step;
  const bool is_switch = step.phase == StandbyPhase::promoted && state.phase == StandbyPhase::fenced;
  const bool is_forced = step.phase == StandbyPhase::forced;
  if (is_switch && step.revision != current_) return ErrorCode::out_of_step;
  if (is_switch || is_forced) state.revision = current_;
  if (step.phase == StandbyPhase::holding || is_forced) ++state.attempts;
  if (step.phase == StandbyPhase::holding || !step.reason.empty()) state.reason = step.reason;
  // A source with another history may serve other clients by now, so it is never fenced.
  state.phase = is_forced && state.phase == StandbyPhase::diverged ? StandbyPhase::promoted : step.phase;
  if (is_forced) {
    state.is_loading = false;
    advance_revision(current_ + forced_revision_bump);
    skip_history_upto(current_);
  }
  write_standby(std::move(state));
  return Done{current_};
}

CommandResponse Store::take_step(const AllowForwarding& step) {
  StandbyState state = standby();
  if (state.is_loading) return ErrorCode::out_of_step;
  state.forwards = step.is_allowed;
  write_standby(std::move(state));
  return Done{current_};
}

CommandResponse Store::take_step(const ChangeFence& step) {
  StandbyState state = standby();
  if (state.is_standby()) return ErrorCode::standby;
  step.is_raised ? (void)state.fences.insert(step.id) : (void)state.fences.erase(step.id);
  if (state.fences.size() > StandbyState::fences_max) return ErrorCode::fenced;
  write_standby(std::move(state));
  return Done{current_};
}

// Unlike after a compaction, the records before that revision are no whole history. So watches must not read them meanwhile.
void Store::skip_history_upto(Revision revision) {
  if (revision <= compacted_) return;
  (void)execute_compaction({.revision = revision});
  history_start_ = revision;
}

}  // namespace whitewater::kv
