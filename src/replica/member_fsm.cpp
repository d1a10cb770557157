#include "replica/member_fsm.hpp"

#include <utility>

#include "kv/command_codec.hpp"

namespace whitewater::replica {
namespace {

// When more than this many log segments are in use, the store is flushed so that the log can release entries.
constexpr std::uint32_t flush_above_segments = 3;
// The free disk space that is required to start a flush of the store. A flush writes at most a few write buffers, and
// the process exits if they do not fit.
constexpr std::uint64_t flush_bytes_min = 16UL << 20;
// A full log is expected to get space back from a flush of the store within this time. Writes wait for that long, and
// are refused afterwards.
constexpr base::Duration log_freeing_time_max = base::seconds(3);

void count(const kv::LeaseChange& change, bool is_leader, MemberCounters& counters) {
  using Kind = kv::LeaseChange::Kind;
  if (change.is_grant) ++counters.leases_granted;
  if (change.kind == Kind::ended) ++counters.leases_revoked;
  if (is_leader && change.kind == Kind::renewed && !change.is_grant) ++counters.leases_renewed;
  if (is_leader && change.is_expiry) ++counters.leases_expired;
}

}  // namespace

// Returns how urgently the Raft log must discard old entries that it keeps for lagging followers:
// - `high` once half of its budget of segments is in use.
// - `critical` at three quarters of the budget. For this threshold the budget includes `segments_overflow`, the extra
//   segments that are granted while a member catches up.
// - `critical` also if the log is full and cannot add a segment. A small log can be full below three quarters, because
//   it holds some space in reserve.
LogPressure pressure_of(const LogStatus& log) {
  const std::uint32_t used = log.segments - log.segments_free;
  const bool is_full_for_good = log.is_full && log.segments >= log.segments_max;
  const std::uint32_t budget = std::min(log.segments_budget, log.segments_max);
  const std::uint32_t allowed = std::min(budget + log.segments_overflow, log.segments_max);
  if (is_full_for_good || used * 4 >= allowed * 3) return LogPressure::critical;
  if (used * 2 >= budget) return LogPressure::high;
  return LogPressure::low;
}

MemberFsm::MemberFsm(MemberOptions options, core::NodeStart start, std::unique_ptr<kv::Store> store)
    : replica_(options.replica, std::move(start), std::move(store)),
      disk_stall_limit_(options.disk_stall_limit),
      log_end_at_start_(replica_.node().log().last_index()),
      sickness_(options.replica.node.id,
                std::max(options.replica.node.heartbeat_interval, options.sickness_heartbeat_min),
                std::max(options.replica.node.election_timeout, options.sickness_timeout_min)),
      replication_(std::max(options.replica.node.election_timeout, options.sickness_timeout_min)),
      lessor_({.election_timeout = options.replica.node.election_timeout,
               .checkpoint_interval = options.lease_checkpoint_interval},
              replica_.now()),
      auto_compactor_(options.auto_compaction, replica_.now(), replica_.store().current_revision()),
      compaction_pace_(replica_.now()),
      image_pace_(replica_.now()),
      seen_compaction_(replica_.store().compact_revision()),
      compacted_at_(replica_.now()),
      log_had_room_at_(replica_.now()),
      quota_bytes_(options.quota_bytes),
      index_bytes_max_(options.index_bytes_max) {
  seen_configuration_ = replica_.node().configuration();
  count_leases();
}

// Passes the lease changes that the store has applied since the last call to the lessor, and updates the lease
// counters.
void MemberFsm::count_leases() {
  if (replica_.node().is_store_damaged()) {
    counted_store_ = nullptr;
    return;
  }
  kv::Store& store = replica_.store();
  lessor_.on_time(replica_.now(), raft_state_of(replica_.node(), store.applied_index()));
  const std::vector<kv::LeaseChange> changes = store.take_lease_changes();
  for (const kv::LeaseChange& change : changes) count(change, replica_.is_leader(), counters_);
  // Clients cannot renew leases while this cluster is a standby, or while a standby has blocked its writes. When that
  // state ends, give every lease its full TTL again.
  const bool has_thawed = std::exchange(is_frozen_, store.standby().is_frozen()) && !is_frozen_;
  if (std::exchange(counted_store_, &store) == &store && !has_thawed) {
    lessor_.on_changes(store.leases(), changes);
  } else {
    lessor_.begin(store.leases());
  }
}

void MemberFsm::propose_for_leases(base::Instant now) {
  for (const kv::Command& command : lessor_.take_commands(replica_.store().leases())) {
    const auto ticket = replica_.on_propose(now, now, base::SharedBytes(kv::encode_command(command)));
    if (ticket) lessor_tickets_.insert(*ticket);
  }
}

void MemberFsm::propose_compaction(base::Instant now) {
  const auto upto = auto_compactor_.on_time(now, replica_.is_leader(), replica_.store().current_revision());
  if (!upto) return;
  const kv::CompactionRequest request{.revision = *upto, .physical = false};
  const kv::Actor self{.is_member = replica_.store().level() >= kv::level_users};
  const auto ticket = replica_.on_propose(now, now, base::SharedBytes(kv::encode_command(request, self)));
  if (ticket) {
    compaction_ticket_ = *ticket;
    tell(base::LogLevel::info, "store", "compacting the history automatically",
         {{"revision", static_cast<std::uint64_t>(*upto)}});
  } else {
    auto_compactor_.on_outcome(now, false);
  }
}

// Reports the result of an automatic compaction. The error `compacted` counts as success, because it means that a
// client has already compacted at least as far.
void MemberFsm::on_compaction_done(const ProposalDone& done) {
  compaction_ticket_.reset();
  const auto* refused = done.outcome ? std::get_if<kv::ErrorCode>(&*done.outcome) : nullptr;
  const bool is_compacted = done.outcome && (refused == nullptr || *refused == kv::ErrorCode::compacted);
  auto_compactor_.on_outcome(replica_.now(), is_compacted);
}

void MemberFsm::tell(base::LogLevel level, std::string_view component, std::string message,
                     std::vector<base::LogField> fields) {
  notices_.push_back({level, component, std::move(message), std::move(fields)});
}

void MemberFsm::on_message(base::Instant now, core::Message message) {
  if (!core::is_of_pulse(message.body)) return replica_.on_message(now, std::move(message));
  if (!replica_.node().is_forked(message.from)) sickness_.on_message(now, message);
}

void MemberFsm::on_peer_gone(base::Instant now, core::NodeId peer) {
  sickness_.on_peer_gone(peer);
  replica_.on_peer_gone(now, peer);
}

void MemberFsm::on_tick(base::Instant now, const LogStatus& log, ProcessStatus process) {
  watch_disk(log.oldest_write_age);
  replica_.on_tick(now);
  // Update `catch_up_`, which measures how long the store has lagged behind the commit index, before watch_sickness()
  // reads it. That lag grows with the time since the last update, so even an up-to-date store would otherwise appear to
  // lag by one tick.
  note_catch_up(now);
  watch_sickness(log.oldest_write_age, process);
  watch_forks();
  count_leases();
  if (replica_.is_store_damaged()) return;
  if (!is_frozen_) {
    propose_for_leases(now);
    propose_compaction(now);
  }
  compaction_pace_.on_time(now, replica_.store().counters().puts + replica_.store().counters().deletes);
  const kv::Revision compacted = replica_.store().compact_revision();
  if (compacted != std::exchange(seen_compaction_, compacted)) compacted_at_ = now;
}

void MemberFsm::note_catch_up(base::Instant now) {
  const core::Node& node = replica_.node();
  if (node.leader().is_zero() || replica_.is_store_damaged()) return;
  const core::Index applied = replica_.store().applied_index();
  // The member counts as caught up only once it has applied everything that its log held at startup. Reaching the
  // leader's commit index is not enough: before the restart, this member may have committed and applied entries that a
  // new leader does not yet know to be committed.
  const bool is_as_far_as_before = applied >= std::min(log_end_at_start_, node.log().last_index());
  catch_up_.observe(now, node.known_committed(), applied,
                    is_as_far_as_before && node.log().matches(applied, node.term()));
}

void MemberFsm::watch_forks() {
  const core::Node& node = replica_.node();
  std::erase_if(told_forks_, [&](core::NodeId member) { return !node.is_forked(member); });
  for (const auto& [id, fork] : node.forks()) {
    if (!told_forks_.insert(id).second) continue;
    const core::Member* member = node.configuration().find(id);
    tell(
        base::LogLevel::error, "raft",
        "two histories: " + (member != nullptr ? member->name : base::to_hex(id)) +
            " holds other entries than this member, as happens after a majority of the disks was restored from copies. "
            "Neither history is changed until you choose one: see `whitewater doctor`",
        {{"peer_id", base::to_hex(id)}, {"from_index", fork.index.value}});
  }
}

void MemberFsm::watch_disk(base::Duration write_age) {
  const bool is_stalled = write_age > disk_stall_limit_;
  if (is_stalled == std::exchange(is_disk_stalled_, is_stalled)) return;
  replica_.set_disk_stalled(is_stalled);
  if (!is_stalled) {
    tell(base::LogLevel::info, "log", "the disk answers again");
    return;
  }
  ++counters_.disk_stalls;
  tell(base::LogLevel::warn, "log", "the disk does not answer: not ready, and leadership goes to another member",
       {{"write_age_ms", base::whole_ms(write_age)}});
}

void MemberFsm::watch_sickness(base::Duration write_age, ProcessStatus process) {
  const core::Node& node = replica_.node();
  const base::Symptom before = sickness_.symptom();
  if (process.takes_pulses) {
    // Report no lag while there is no leader. Nothing is applied then, so the lag would not indicate a problem of this
    // member.
    const base::Duration lag = node.leader().is_zero() ? base::Duration(0) : catch_up_.lag(replica_.now());
    sickness_.on_tick(
        replica_.now(), node.configuration(),
        {node.leader(), catch_up_.has_caught_up(), write_age, lag, process.is_busy, process.is_in_preferred_zone});
  } else {
    sickness_.stop();
  }
  replica_.set_sick(sickness_.sick_peers());
  const base::SymptomRow& now = base::row_of(sickness_.symptom());
  if (now.symptom == base::Symptom::none && before != now.symptom) {
    tell(base::LogLevel::info, "raft", "this member is well again");
  } else if (before != now.symptom) {
    tell(base::LogLevel::warn, "raft", "this member is sick: it " + std::string(now.text), {{"symptom", now.name}});
  }
  hand_over_if_sick();
  resign_if_stuck();
}

void MemberFsm::resign_if_stuck() {
  if (!replication_.on_tick(replica_.now(), replica_.node(), sickness_)) return;
  tell(
      base::LogLevel::warn, "raft",
      "this leader steps down: the others answer its heartbeats, but do not get its entries. Look for a wrong MTU, or a congested link",
      {{"uncommitted_bytes", replica_.node().uncommitted_bytes()}});
  replica_.resign();
  sickness_.on_resigned(replica_.now());
}

void MemberFsm::hand_over_if_sick() {
  for (const std::set<core::NodeId>& successors : sickness_.successors(replica_.now())) {
    if (!replica_.transfer_leadership_to(replica_.now(), successors)) continue;
    sickness_.on_hand_over(replica_.now());
    ++counters_.sick_hand_overs;
    return tell(base::LogLevel::warn, "raft", "leadership goes to another member: a majority finds this leader slow");
  }
}

void MemberFsm::watch_volume(const VolumeStatus& volume) {
  volume_bytes_ = volume.total_bytes;
  const bool is_full = volume.free_bytes < volume.reserve_bytes;
  if (is_full == std::exchange(is_volume_full_, is_full)) return;
  if (is_full) {
    tell(base::LogLevel::warn, "store",
         "the volume is almost full: writes that need space are refused, reads and deletes go on",
         {{"free_mib", volume.free_bytes >> 20}, {"wanted_mib", volume.reserve_bytes >> 20}});
  } else {
    tell(base::LogLevel::info, "store", "the volume has space again", {{"free_mib", volume.free_bytes >> 20}});
  }
}

void MemberFsm::watch_quota() {
  const bool is_used_up = is_quota_used_up();
  if (is_used_up == std::exchange(is_quota_told_, is_used_up)) return;
  const std::vector<base::LogField> sizes{{"store_mib", replica_.store().record_bytes() >> 20},
                                          {"quota_mib", quota_bytes_ >> 20}};
  if (is_used_up) {
    tell(base::LogLevel::warn, "store",
         "the store has used up its quota: writes that need space are refused, reads, deletes and compactions go on",
         sizes);
  } else {
    tell(base::LogLevel::info, "store", "the store is below its quota again", sizes);
  }
}

void MemberFsm::watch_index() {
  const std::uint64_t bytes = replica_.store().index_bytes();
  // The warning starts at 80 % of the limit and clears at 70 %, so that a size near the threshold does not flood the
  // log.
  const std::uint64_t warning_bytes = index_bytes_max_ / 10 * (told_index_use_ == IndexUse::roomy ? 8 : 7);
  const IndexUse use = is_index_full() ? IndexUse::full : bytes >= warning_bytes ? IndexUse::filling : IndexUse::roomy;
  if (use == std::exchange(told_index_use_, use)) return;
  const std::vector<base::LogField> sizes{{"index_mib", bytes >> 20}, {"share_mib", index_bytes_max_ >> 20}};
  if (use == IndexUse::roomy) {
    tell(base::LogLevel::info, "store", "the index of the keys has room again", sizes);
    return;
  }
  const std::string state = use == IndexUse::full ? "has used up its memory, and writes that need space are refused"
                                                  : "will soon have used up its memory";
  tell(base::LogLevel::warn, "store",
       "the index of the keys " + state + ": compact the history, or give the members more memory", sizes);
}

std::optional<base::Duration> MemberFsm::compact_some(base::Instant now, bool is_awaited) {
  const bool is_quota_near = quota_bytes_ != 0 && replica_.store().record_bytes() >= quota_bytes_ / 10 * 8;
  const bool is_space_short = is_quota_near || is_volume_full_ || told_index_use_ != IndexUse::roomy;
  const CompactionPace::Step step =
      compaction_pace_.next_step(now, is_awaited || is_space_short, replica_.store().is_compaction_erasing());
  bool has_more = false;
  replica_.use_store([&] { has_more = replica_.store().compact_step(step.records); });
  return has_more ? std::optional(step.pause) : std::nullopt;
}

base::Duration MemberFsm::keep_image(base::Instant now) {
  kv::ImageStatus status;
  replica_.use_store([&] {
    kv::Store& store = replica_.store();
    const ImagePace::Step step = image_pace_.next_step(now, store.image_status());
    if (step.begins && store.begin_image()) image_pace_.on_begun(now);
    if (step.flushes && !is_volume_full_) store.flush_async();
    store.image_step(step.units);
    status = store.image_status();
  });
  return image_pace_.pause(status);
}

std::optional<core::Index> MemberFsm::keep_house(const LogStatus& log, const VolumeStatus& volume) {
  watch_volume(volume);
  watch_quota();
  watch_index();
  replica_.store().persisted_records()->fit_cache_to(replica_.store().record_bytes());
  if (!replica_.is_store_damaged()) quota_watch_.look(replica_.store().quotas(), notices_);
  const LogPressure pressure = pressure_of(log);
  const bool is_behind = replica_.store().durable_applied_index() < replica_.store().applied_index();
  const bool is_log_long = log.segments - log.segments_free > flush_above_segments || pressure != LogPressure::low;
  // Flush promptly after a kv::ClosePeers command, which sets whether members must use TLS. An older Whitewater version
  // checks this setting in the store on disk, and may start only if TLS is not required.
  const bool lacks_closure = replica_.store().durable_applied_index() < replica_.store().closure_index();
  const bool wants_flush = is_log_long || lacks_closure || log.damaged_upto > released_;
  if (is_behind && wants_flush && volume.free_bytes >= flush_bytes_min) {
    replica_.use_store([&] { (void)replica_.store().flush_async(); });
  }
  core::Index upto = replica_.releasable(pressure);
  // Release a damaged log segment as soon as the store has durably applied its entries. A member that still needs those
  // entries gets a snapshot instead.
  if (!replica_.node().is_store_damaged()) {
    upto = std::max(upto, std::min(log.damaged_upto, replica_.store().durable_applied_index()));
  }
  if (upto <= released_) return std::nullopt;
  released_ = upto;
  replica_.on_log_released(upto);
  return upto;
}

// Passes the log's free space to the replica and the lessor. If too many followers have full logs, the leader treats
// writes as if its own log were full.
void MemberFsm::watch_log_room(bool is_log_full, core::LogRoom room) {
  if (is_log_full) room.bytes = 0;
  replica_.set_log_room(room);
  const bool are_followers_full = replica_.node().are_followers_full();
  const bool is_full = is_log_full || are_followers_full;
  if (!is_full) log_had_room_at_ = replica_.now();
  const bool is_being_freed = !is_volume_full_ && replica_.now() - log_had_room_at_ < log_freeing_time_max;
  replica_.set_log_full(is_full, is_being_freed);
  lessor_.set_refuses_renewals(is_full || refuses_clients_);
  const bool is_lasting = are_followers_full && !is_being_freed;
  if (is_lasting && !are_full_followers_told_) {
    tell(base::LogLevel::warn, "log",
         "the logs of the followers are full: writes are refused until a majority has room, and reads go on");
  }
  are_full_followers_told_ = is_lasting;
}

MemberEffects MemberFsm::take_effects(bool is_log_full, core::LogRoom room) {
  watch_log_room(is_log_full, room);
  MemberEffects effects{replica_.take_effects(), {}, {}};
  for (core::Message& pulse : sickness_.take_messages()) effects.send.push_back(std::move(pulse));
  if (replica_.is_store_damaged()) catch_up_ = {};
  count_leases();
  std::erase_if(effects.proposals, [&](const ProposalDone& done) {
    if (done.ticket != compaction_ticket_) return lessor_tickets_.erase(done.ticket) > 0;
    on_compaction_done(done);
    return true;
  });
  if (effects.persist) counters_.entries_logged += effects.persist->entries.size();
  for (const ReadDone& read : effects.reads) {
    if (read.outcome) {
      catch_up_.on_read_confirmed();
    } else {
      ++counters_.reads_failed;
    }
  }
  if (replica_.stalls().stalls != std::exchange(told_stalls_, replica_.stalls().stalls)) {
    tell(base::LogLevel::warn, "server",
         "the process did not run for a while: CPU limit, suspended machine or a slow disk",
         {{"gap_ms", base::whole_ms(replica_.stalls().last_gap)}});
  }
  note_role(effects);
  effects.notices = std::exchange(notices_, {});
  return effects;
}

void MemberFsm::note_role(MemberEffects& effects) {
  const core::Node& node = replica_.node();
  if (node.configuration() != seen_configuration_) {
    seen_configuration_ = node.configuration();
    effects.configuration_in_force = seen_configuration_;
    tell(base::LogLevel::info, "raft", "configuration: " + core::describe(seen_configuration_));
  }
  if (node.role() != seen_role_) {
    const bool is_of_interest = node.role() == core::Role::leader || seen_role_ == core::Role::leader;
    seen_role_ = node.role();
    if (is_of_interest) {
      tell(base::LogLevel::info, "raft", "this member is now " + core::describe(node.role()),
           {{"term", node.term().value}});
    }
  }
  if (node.leader() == seen_leader_) return;
  seen_leader_ = node.leader();
  if (seen_leader_.is_zero()) {
    tell(base::LogLevel::warn, "raft",
         node.is_failing_over()
             ? "no leader is known: its connections have closed and it takes no new one; an election begins now"
             : "no leader is known; waiting for an election",
         {{"term", node.term().value}});
    return;
  }
  ++counters_.leader_changes;
  const core::Member* leader = node.configuration().find(seen_leader_);
  tell(base::LogLevel::info, "raft", "the leader is " + (leader != nullptr ? leader->name : base::to_hex(seen_leader_)),
       {{"leader_id", base::to_hex(seen_leader_)}, {"term", node.term().value}});
}

}  // namespace whitewater::replica
