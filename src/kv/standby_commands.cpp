#include "kv/standby_commands.hpp"

#include <algorithm>

#include "kv/auth_table.hpp"
#include "kv/leases.hpp"
#include "kv/overlay.hpp"
#include "kv/revision_mirror.hpp"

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

}  // namespace

// Returns the error for a command that is not allowed because this cluster is a standby, or because a standby has
// fenced it (blocked its writes). A fenced cluster allows the same commands as etcd under a CORRUPT alarm.
//
// Quota changes are refused while a standby copies its source cluster's data. Records must be added in id order, and a
// quota record sorts after all key records of its revision. So a quota record would block the remaining keys of a
// partly copied revision.
std::optional<ErrorCode> StandbyCommands::refusal_while_frozen(const Command& command) const {
  if (is_one_of<RaiseLevel, ClosePeers, StandbyCommand>(command)) return std::nullopt;
  if (is_one_of<ChangeQuota>(command) && !standby().is_loading) return std::nullopt;
  if (standby().is_standby()) return ErrorCode::standby;
  return is_one_of<RenewLeases, ChangeAuth>(command) ? std::nullopt : std::optional(ErrorCode::fenced);
}

bool StandbyCommands::is_blank() const {
  const bool has_users = !indexes_.auth->users().empty() || !indexes_.auth->roles().empty();
  return state_.current == 1 && indexes_.leases->all().empty() && !has_users && standby() == StandbyState();
}

RecordId StandbyCommands::position() const {
  return standby().is_loading && state_.lease_changes == 0 ? last_loaded_ : RecordId{state_.current, record_sub_lease};
}

void StandbyCommands::find_last_loaded(Backend& backend) {
  if (!standby().is_loading || state_.lease_changes != 0) return;
  backend.for_each_after({state_.current - 1, record_sub_meta}, [this](RecordId id, std::string_view) {
    last_loaded_ = id;
    return true;
  });
}

Execution StandbyCommands::execute(const StandbyCommand& command) {
  auto step = decode_step(command.step);
  if (!step || state_.level < level_standby) return ErrorCode::malformed_command;
  const bool needs_standby = !std::holds_alternative<ChangeFence>(*step) && !std::holds_alternative<BeginLoad>(*step) &&
                             !std::holds_alternative<ChangePhase>(*step);
  if (needs_standby && !standby().is_standby()) return ErrorCode::out_of_step;
  return std::visit([this](auto& one) -> Execution { return take_step(std::move(one)); }, *step);
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): a caller may pass the state that this replaces
void StandbyCommands::write_standby(StandbyState state) {
  StoreIndexes::Standby& entry = *indexes_.standby;
  entry.set(state, tables_.replace_record(entry.record, encode_standby(state)));
}

Execution StandbyCommands::take_step(MirrorRevision&& step) {
  if (standby().is_loading || step.revision != state_.current + 1) return ErrorCode::out_of_step;
  return RevisionMirror(std::move(step.changes));
}

CommandResponse StandbyCommands::take_step(const MirrorTables& step) {
  if (!takes_tables(standby(), step.cause)) return ErrorCode::out_of_step;
  for (const std::string& record : step.set) tables_.set_mirrored(record);
  for (const std::string& record : step.removed) tables_.remove_mirrored(record);
  // While a standby copies a snapshot, this command must close the current revision to further keys. Any non-key record
  // does that, because it sorts after the revision's keys and records are only appended. If the revision has no such
  // record yet, create one by rewriting the standby state.
  if (state_.lease_changes == 0 && standby().is_loading) write_standby(standby());
  return Done{state_.current};
}

CommandResponse StandbyCommands::take_step(const MirrorCompaction& step) {
  if (standby().is_loading) return ErrorCode::out_of_step;
  if (step.revision <= state_.compacted) return Done{state_.current};
  return keys_.compact(step.revision);
}

CommandResponse StandbyCommands::take_step(const BeginLoad& step) {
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
  return Done{state_.current};
}

CommandResponse StandbyCommands::take_step(const LoadRecords& step) {
  if (!standby().is_loading || step.after != position()) return ErrorCode::out_of_step;
  WriteTxn writer = keys_.begin_write();
  const auto has_lease = [&](const LoadedRecord& record) { return writer.is_lease_known(record.change.kv.lease); };
  if (!std::ranges::all_of(step.records, has_lease)) return ErrorCode::lease_not_found;
  for (const LoadedRecord& record : step.records) {
    writer.restore(record.id(), record_of(record.change));
    last_loaded_ = record.id();
    state_.advance_revision(last_loaded_.main);
  }
  overlay_.forbid_bulk_write();
  return Done{state_.current};
}

CommandResponse StandbyCommands::take_step(const EndLoad& step) {
  if (!standby().is_loading || step.after != position()) return ErrorCode::out_of_step;
  if (step.revision < state_.current || step.compacted > step.revision) return ErrorCode::out_of_step;
  state_.advance_revision(step.revision);
  keys_.skip_history_upto(step.compacted);
  StandbyState state = standby();
  state.is_loading = false;
  state.was_whole = true;
  write_standby(std::move(state));
  return Done{state_.current};
}

CommandResponse StandbyCommands::take_step(const ChangePhase& step) {
  StandbyState state = standby();
  if (!may_change_phase(state, step.phase)) return ErrorCode::out_of_step;
  const bool is_switch = step.phase == StandbyPhase::promoted && state.phase == StandbyPhase::fenced;
  const bool is_forced = step.phase == StandbyPhase::forced;
  if (is_switch && step.revision != state_.current) return ErrorCode::out_of_step;
  if (is_switch || is_forced) state.revision = state_.current;
  if (step.phase == StandbyPhase::holding || is_forced) ++state.attempts;
  if (step.phase == StandbyPhase::holding || !step.reason.empty()) state.reason = step.reason;
  // After a forced takeover, this cluster normally keeps trying to block writes in its old source cluster (phase
  // `forced`). Skip that phase if the source's history has diverged. The source may then have been restored from a
  // backup to serve unrelated clients.
  state.phase = is_forced && state.phase == StandbyPhase::diverged ? StandbyPhase::promoted : step.phase;
  if (is_forced) {
    state.is_loading = false;
    state_.advance_revision(state_.current + forced_revision_bump);
    keys_.skip_history_upto(state_.current);
  }
  write_standby(std::move(state));
  return Done{state_.current};
}

CommandResponse StandbyCommands::take_step(const AllowForwarding& step) {
  StandbyState state = standby();
  if (state.is_loading) return ErrorCode::out_of_step;
  state.forwards = step.is_allowed;
  write_standby(std::move(state));
  return Done{state_.current};
}

CommandResponse StandbyCommands::take_step(const ChangeFence& step) {
  StandbyState state = standby();
  if (state.is_standby()) return ErrorCode::standby;
  step.is_raised ? (void)state.fences.insert(step.id) : (void)state.fences.erase(step.id);
  if (state.fences.size() > StandbyState::fences_max) return ErrorCode::fenced;
  write_standby(std::move(state));
  return Done{state_.current};
}

}  // namespace whitewater::kv
