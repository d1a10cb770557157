// MemberFsm: a Replica and the rules of the member around it: what follows from the log's space, a disk that does not
// answer, a volume that is full, leases that run out and its own sickness, and what an operator is told. Pure: the server's
// loop (runtime/replica_loop.hpp) and the simulator hand it the same facts and carry out the same effects. Requests and
// completions go to replica().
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

// What the log says of itself.
struct LogStatus {
  std::uint32_t segments = 0;  // there are; more may be added up to the budget
  std::uint32_t segments_free = 0;
  std::uint32_t segments_max = 0;  // the budget, or what there is while the disk refuses more
  bool is_full = false;
  base::Duration oldest_write_age{0};  // of a write in flight
  core::Index damaged_upto{};          // a release up to here frees every damaged segment; zero: there is none
  // The configured budget, which `segments_max` exceeds once the log has grown beyond it.
  std::uint32_t segments_budget = UINT32_MAX;
  std::uint32_t segments_overflow = 0;  // that the log may have beyond its budget now, for a member that catches up
};
[[nodiscard]] LogPressure pressure_of(const LogStatus& log);

// The volume that the store is on.
struct VolumeStatus {
  std::uint64_t free_bytes = 0;
  std::uint64_t reserve_bytes = 0;  // of these, for what an almost full member still has to write
  std::uint64_t total_bytes = 0;
};

// What the SicknessFsm needs to know of the process.
struct ProcessStatus {
  bool takes_pulses = false;  // no member is known to run a version without them
  bool is_busy = false;       // these two as in OwnState
  bool is_in_preferred_zone = false;
};

struct MemberOptions {
  ReplicaOptions replica;
  base::Duration disk_stall_limit{0};  // a leader whose log does not answer for longer hands over
  base::Duration lease_checkpoint_interval = base::seconds(300);
  std::uint64_t quota_bytes = 0;  // of the store; 0: what its volume holds
  AutoCompactorOptions auto_compaction = {};
  std::uint64_t index_bytes_max = UINT64_MAX;  // the index's share of the memory
  // Sickness is measured in heartbeat intervals and election time-outs, but in none shorter than these.
  base::Duration sickness_heartbeat_min{0};
  base::Duration sickness_timeout_min{0};
};

struct MemberEffects : Effects {
  std::optional<core::Configuration> configuration_in_force;  // where it has changed
  std::vector<base::LogLine> notices;                         // for the operator
};

struct MemberCounters {
  std::uint64_t leader_changes = 0;
  std::uint64_t reads_failed = 0;
  std::uint64_t entries_logged = 0;
  std::uint64_t disk_stalls = 0;      // times that a write of the log took longer than the limit
  std::uint64_t sick_hand_overs = 0;  // that this member has begun
  std::uint64_t leases_granted = 0;
  std::uint64_t leases_revoked = 0;
  // As in etcd only the leader counts these two, so that their sum over the members is the cluster's.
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
  // See Node::on_peer_gone.
  void on_peer_gone(base::Instant now, core::NodeId peer);
  // Work that no request waits for; call it from time to time. Flushes the store if that lets the log release entries.
  // Returns the newest entry that the log need not keep any more, if that has changed since the last call.
  [[nodiscard]] std::optional<core::Index> keep_house(const LogStatus& log, const VolumeStatus& volume);
  // Removes some records that were compacted. While more are left, returns the pause before the next call.
  // `is_awaited`: a client waits for the end.
  [[nodiscard]] std::optional<base::Duration> compact_some(base::Instant now, bool is_awaited);
  // Does a little for the image of the index. Returns the pause before the next call.
  [[nodiscard]] base::Duration keep_image(base::Instant now);

  // What follows from all inputs since the last call, in the order of its fields. Call it again while has_more().
  [[nodiscard]] MemberEffects take_effects(bool is_log_full, core::LogRoom room = {});
  [[nodiscard]] bool has_more() const { return replica_.has_more(); }

  // While the whole cluster refuses its clients they cannot renew their leases, so no lease expires.
  void set_refuses_clients(bool refuses) { refuses_clients_ = refuses; }
  void set_may_end(MayEnd may_end) { lessor_.set_may_end(std::move(may_end)); }

  [[nodiscard]] const CatchUp& catch_up() const { return catch_up_; }
  [[nodiscard]] const SicknessFsm& sickness() const { return sickness_; }
  [[nodiscard]] const Lessor& lessor() const { return lessor_; }
  [[nodiscard]] bool compacts_automatically() const { return auto_compactor_.is_on(); }
  // Since the last compaction by anybody, or since this member began.
  [[nodiscard]] base::Duration uncompacted_time() const { return replica_.now() - compacted_at_; }
  [[nodiscard]] const MemberCounters& counters() const { return counters_; }
  // Hardly any space is left on the volume.
  [[nodiscard]] bool is_volume_full() const { return is_volume_full_; }
  // The store has grown to its quota. All members say so at the same time, also after a restart: see
  // docs/decisions/0013.
  [[nodiscard]] bool is_quota_used_up() const {
    return quota_bytes_ != 0 && replica_.store().record_bytes() >= quota_bytes_;
  }
  void set_index_bytes_max(std::uint64_t bytes) { index_bytes_max_ = bytes; }
  // The index of the keys has grown to its share of the memory.
  [[nodiscard]] bool is_index_full() const { return replica_.store().index_bytes() >= index_bytes_max_; }
  // What the store may take: its quota, or else its volume.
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
  const kv::Store* counted_store_ = nullptr;  // a snapshot brings another
  std::set<core::NodeId> told_forks_;
  bool refuses_clients_ = false;
  bool is_frozen_ = false;           // kv::StandbyState::is_frozen
  std::set<Ticket> lessor_tickets_;  // of the lessor's own proposals, which no client waits for
  AutoCompactor auto_compactor_;
  CompactionPace compaction_pace_;
  ImagePace image_pace_;
  std::optional<Ticket> compaction_ticket_;  // of its proposal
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
  bool is_quota_told_ = false;  // that it is used up
  std::uint64_t index_bytes_max_;
  enum class IndexUse : std::uint8_t { roomy, filling, full } told_index_use_ = IndexUse::roomy;
  core::Index released_;
  core::Configuration seen_configuration_;
  core::Role seen_role_ = core::Role::follower;
  core::NodeId seen_leader_;
  std::vector<base::LogLine> notices_;
};

}  // namespace whitewater::replica
