// MemberFsm wraps a Replica with the policies of a member. It reacts to low log space, a stalled disk, a full volume
// and expiring leases, and to this member being slow or partitioned ("sick"). It also produces log lines for the
// operator. It does no I/O: the server's loop (runtime/replica_loop.hpp) and the simulator give it the same inputs and
// carry out the same effects. Client requests and I/O completions go directly to replica().
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "base/log_line.hpp"
#include "replica/auto_compactor.hpp"
#include "replica/catch_up.hpp"
#include "replica/compaction_pace.hpp"
#include "replica/image_pace.hpp"
#include "replica/lessor.hpp"
#include "replica/quota_watch.hpp"
#include "replica/replica.hpp"
#include "replica/replication_watch.hpp"
#include "replica/sickness_fsm.hpp"

namespace whitewater::replica {

// The space usage and write status of the on-disk Raft log.
struct LogStatus {
  // The number of segment files that exist. More may be added, up to the log's size budget.
  std::uint32_t segments = 0;
  std::uint32_t segments_free = 0;
  // The number of segment files that the log may have at present. Normally this follows from the log's size budget.
  // While the disk has no space for another file, it equals `segments`.
  std::uint32_t segments_max = 0;
  bool is_full = false;
  base::Duration oldest_write_age{0};  // The age of the oldest log write that is still in flight.
  // The index up to which the log must discard entries to get rid of all damaged segment files, or zero if none is
  // damaged.
  core::Index damaged_upto{};
  // The configured limit on the number of log segment files. A log that keeps entries for a lagging member may have
  // more.
  std::uint32_t segments_budget = UINT32_MAX;
  // The number of segments that the log may currently have beyond its budget, to keep entries for a member that is
  // catching up.
  std::uint32_t segments_overflow = 0;
};
[[nodiscard]] LogPressure pressure_of(const LogStatus& log);

// The space on the file system that holds the store.
struct VolumeStatus {
  std::uint64_t free_bytes = 0;
  // The part of `free_bytes` that is reserved for the writes that a member must still make when the volume is almost
  // full.
  std::uint64_t reserve_bytes = 0;
  std::uint64_t total_bytes = 0;
};

// The facts about this process that are needed to detect whether this member is slow or partitioned (SicknessFsm).
struct ProcessStatus {
  // True unless some member is known to run a version that does not support health reports (core::Pulse).
  bool takes_pulses = false;
  bool is_busy = false;  // True if the replica's thread is working for much of the time.
  bool is_in_preferred_zone = false;
};

struct MemberOptions {
  ReplicaOptions replica;
  // A log write that takes longer than this counts as a disk stall, and makes a leader transfer the leadership.
  base::Duration disk_stall_limit{0};
  base::Duration lease_checkpoint_interval = base::seconds(300);
  std::uint64_t quota_bytes = 0;  // The limit on the store's size. If it is 0, the store may fill its volume.
  AutoCompactorOptions auto_compaction = {};
  std::uint64_t index_bytes_max = UINT64_MAX;  // The limit on the memory that the key index may use.
  // The detection of slow or partitioned members (SicknessFsm) derives its thresholds from the heartbeat interval and
  // the election timeout. If those are configured shorter than these values, it uses these values instead.
  base::Duration sickness_heartbeat_min{0};
  base::Duration sickness_timeout_min{0};
};

struct MemberEffects : Effects {
  // The new Raft configuration, if it has changed since the last call of take_effects().
  std::optional<core::Configuration> configuration_in_force;
  std::vector<base::LogLine> notices;  // Log lines for the operator.
};

struct MemberCounters {
  std::uint64_t leader_changes = 0;
  std::uint64_t reads_failed = 0;
  std::uint64_t entries_logged = 0;
  std::uint64_t disk_stalls = 0;  // The number of times that a log write took longer than `disk_stall_limit`.
  // The number of leadership transfers that this member has started because a majority found it slow.
  std::uint64_t sick_hand_overs = 0;
  std::uint64_t leases_granted = 0;
  std::uint64_t leases_revoked = 0;
  // As in etcd, only the leader counts renewals and expiries, so their sum over all members is the cluster's total.
  std::uint64_t leases_renewed = 0;
  std::uint64_t leases_expired = 0;
};

class MemberFsm {
 public:
  MemberFsm(MemberOptions options, core::NodeStart start, std::unique_ptr<kv::Store> store);

  [[nodiscard]] Replica& replica() { return replica_; }
  [[nodiscard]] const Replica& replica() const { return replica_; }

  void on_tick(base::Instant now, const LogStatus& log, ProcessStatus process = {});
  void on_message(base::Instant now, core::Message message);
  // Reports evidence that the process of `peer` has exited. If it was the leader, an election starts early; see
  // Node::on_peer_gone().
  void on_peer_gone(base::Instant now, core::NodeId peer);
  // Does background maintenance, and should be called periodically. It flushes the store if that allows the log to
  // release entries. Returns the index up to which the log may now discard entries, if that has advanced since the last
  // call.
  [[nodiscard]] std::optional<core::Index> keep_house(const LogStatus& log, const VolumeStatus& volume);
  // Removes one batch of compacted records. If more are left, it returns how long to wait before the next call.
  // `is_awaited` is true if a client waits for the compaction to finish.
  [[nodiscard]] std::optional<base::Duration> compact_some(base::Instant now, bool is_awaited);
  // Does one step of writing the on-disk image of the key index. Returns how long to wait before the next call.
  [[nodiscard]] base::Duration keep_image(base::Instant now);

  // Returns the effects of all inputs since the last call. The caller carries them out in the order of the struct's
  // fields, and calls again while has_more() is true.
  [[nodiscard]] MemberEffects take_effects(bool is_log_full, core::LogRoom room = {});
  [[nodiscard]] bool has_more() const { return replica_.has_more(); }

  // Sets whether the whole cluster refuses client requests. Clients cannot renew their leases during that time, so no
  // lease expires.
  void set_refuses_clients(bool refuses) { refuses_clients_ = refuses; }
  void set_may_end(MayEnd may_end) { lessor_.set_may_end(std::move(may_end)); }

  [[nodiscard]] const CatchUp& catch_up() const { return catch_up_; }
  [[nodiscard]] const SicknessFsm& sickness() const { return sickness_; }
  [[nodiscard]] const Lessor& lessor() const { return lessor_; }
  [[nodiscard]] bool compacts_automatically() const { return auto_compactor_.is_on(); }
  // Returns the time since the last compaction, whether automatic or manual. If there was none, it returns the time
  // since this member started.
  [[nodiscard]] base::Duration uncompacted_time() const { return replica_.now() - compacted_at_; }
  [[nodiscard]] const MemberCounters& counters() const { return counters_; }
  // Returns true if the free space on the store's volume has fallen below the reserve.
  [[nodiscard]] bool is_volume_full() const { return is_volume_full_; }
  // Returns true if the store has reached its size quota. All members reach the same result at the same point in the
  // log, even after a restart; see docs/decisions/0013.
  [[nodiscard]] bool is_quota_used_up() const {
    return quota_bytes_ != 0 && replica_.store().record_bytes() >= quota_bytes_;
  }
  void set_index_bytes_max(std::uint64_t bytes) { index_bytes_max_ = bytes; }
  // Returns true if the key index has reached its memory limit.
  [[nodiscard]] bool is_index_full() const { return replica_.store().index_bytes() >= index_bytes_max_; }
  // Returns the size that the store may reach: its quota, or the size of its volume if it has no quota.
  [[nodiscard]] std::uint64_t quota_bytes() const { return quota_bytes_ != 0 ? quota_bytes_ : volume_bytes_; }

 private:
  void count_leases();
  void propose_for_leases(base::Instant now);
  void propose_compaction(base::Instant now);
  void on_compaction_done(const ProposalDone& done);
  void watch_forks();
  void watch_disk(base::Duration write_age);
  void note_catch_up(base::Instant now);
  void watch_sickness(base::Duration write_age, ProcessStatus process);
  void hand_over_if_sick();
  void resign_if_stuck();
  void watch_volume(const VolumeStatus& volume);
  void watch_log_room(bool is_log_full, core::LogRoom room);
  void watch_quota();
  void watch_index();
  void note_role(MemberEffects& effects);
  void tell(base::LogLevel level, std::string_view component, std::string message,
            std::vector<base::LogField> fields = {});

  Replica replica_;
  base::Duration disk_stall_limit_;
  core::Index log_end_at_start_;
  CatchUp catch_up_;
  SicknessFsm sickness_;
  ReplicationWatch replication_;
  Lessor lessor_;
  // The store whose leases `lessor_` tracks. It is used to detect that a snapshot has replaced the store.
  const kv::Store* counted_store_ = nullptr;
  std::set<core::NodeId> told_forks_;
  bool refuses_clients_ = false;
  // True if this cluster was a standby of another cluster at the last check, or was fenced (closed to clients so that
  // its standby can take over). In both states it must not expire leases or compact.
  bool is_frozen_ = false;
  // The tickets of the lessor's pending proposals. No client waits for their results.
  std::set<Ticket> lessor_tickets_;
  AutoCompactor auto_compactor_;
  CompactionPace compaction_pace_;
  ImagePace image_pace_;
  // The ticket of the automatic compaction that is in flight, if there is one.
  std::optional<Ticket> compaction_ticket_;
  kv::Revision seen_compaction_;
  base::Instant compacted_at_;
  base::Instant log_had_room_at_;
  QuotaWatch quota_watch_;
  MemberCounters counters_;
  std::uint64_t told_stalls_ = 0;
  bool is_disk_stalled_ = false;
  bool is_volume_full_ = false;
  bool are_full_followers_told_ = false;
  std::uint64_t volume_bytes_ = 0;
  std::uint64_t quota_bytes_;
  bool is_quota_told_ = false;  // True if the last log line about the quota said that it is used up.
  std::uint64_t index_bytes_max_;
  enum class IndexUse : std::uint8_t { roomy, filling, full } told_index_use_ = IndexUse::roomy;
  core::Index released_;
  core::Configuration seen_configuration_;
  core::Role seen_role_ = core::Role::follower;
  core::NodeId seen_leader_;
  std::vector<base::LogLine> notices_;
};

}  // namespace whitewater::replica
