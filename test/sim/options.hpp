// SimOptions: every knob of one simulated run. Each run draws its own ("swarm": most runs leave most faults out, so
// that rare combinations get a run to themselves). Plain numbers with their unit in the name, so that one table serves
// drawing, printing and overriding on the command line. Zero turns a fault off.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace whitewater::sim {

// What a LeaseTrial does to the healed cluster.
enum class LeaseFaults : std::uint8_t { none, partition, crashes, repeated_transfers, repeated_outages };

struct SimOptions {
  std::uint64_t seed = 1;
  std::uint64_t members = 3;         // that found the cluster
  std::uint64_t spares = 0;          // more, with an empty disk, for changes of the members
  std::uint64_t duration_ms = 4000;  // of phase 1
  // How the cluster begins. 0: it exists; 1: empty members found it and are told their number; 2: they are not told.
  std::uint64_t bootstrap = 0;
  std::uint64_t bootstrap_settle_ms = 500;
  // The autopilot decides which members there are. Its stabilization time in election time-outs; 0: off.
  std::uint64_t autopilot = 0;
  // 1: the members are behind one DNS name. Each start has another address, and names follow from the disks.
  std::uint64_t anonymous = 0;

  std::uint64_t watchers = 3;  // clients that watch; they change nothing in a run

  // Raft
  std::uint64_t election_timeout_ms = 300;
  std::uint64_t heartbeat_ms = 40;
  std::uint64_t tick_us = 10'000;
  std::uint64_t window_messages = 8;
  std::uint64_t append_bytes = 64 << 10;
  std::uint64_t cache_bytes = 64 << 20;
  std::uint64_t apply_entries = 1024;
  std::uint64_t slice_units = 0;       // of an apply, with other events between two slices; 0: no events there
  std::uint64_t group_records = 8192;  // with slices: an entry with more records is a bulk write
  std::uint64_t uncommitted_bytes = 64 << 20;
  std::uint64_t request_timeout_ms = 2000;
  std::uint64_t read_retry_ms = 200;
  std::uint64_t pending_proposals = 16384;
  std::uint64_t pending_reads = 65536;
  std::uint64_t step_delay_us = 0;  // a member gathers input for up to this long before it takes its effects
  std::uint64_t clock_drift_ppm = 0;
  std::uint64_t lease_reads = 0;  // 1: on
  std::uint64_t gathered_bytes = 0;
  std::uint64_t commit_notice_ms = 0;
  std::uint64_t read_patience_ms = 0;
  std::uint64_t pipeline_us = 0;
  std::uint64_t promises = 0;  // 1: all members know them
  std::uint64_t pulses = 0;    // the same
  std::uint64_t store_delay_ms = 0;
  std::uint64_t promotion_lag_entries = 100;

  // Log and store
  std::uint64_t segment_kib = 64;
  std::uint64_t segments_max = 64;
  std::uint64_t group_bytes = 64 << 10;
  std::uint64_t writes_in_flight = 4;
  std::uint64_t flush_interval_ms = 300;
  std::uint64_t release_early_percent = 0;  // of the releases wait for no follower
  std::uint64_t snapshot_chunk_us_max = 2000;
  std::uint64_t image_slice_units = 0;   // of the index's image; 0: none is written
  std::uint64_t store_busy_percent = 0;  // of the time the store's backend refuses to be written in passing

  // Network
  std::uint64_t delay_us_min = 100;
  std::uint64_t delay_us_max = 1000;
  std::uint64_t delay_tail_percent = 0;  // of the messages take up to fifty times as long
  std::uint64_t is_reordering = 0;       // zero: each connection keeps its order
  std::uint64_t loss_per_mille = 0;
  std::uint64_t duplicate_per_mille = 0;
  // Messages outlive the restart of their receiver. A connection cannot do that, but an answer to a message that its
  // peer had received before the restart arrives just so.
  std::uint64_t is_outliving_restarts = 0;

  // Disk
  std::uint64_t write_us_min = 50;
  std::uint64_t write_us_max = 300;
  std::uint64_t write_tail_percent = 0;  // of the writes take up to fifty times as long

  // Faults: mean time between two
  std::uint64_t crash_interval_ms = 0;
  std::uint64_t crash_leader_interval_ms = 0;
  std::uint64_t crash_all_interval_ms = 0;
  std::uint64_t crash_voting_percent =
      0;  // of the writes of a term or vote, a crash follows before or soon after the end
  std::uint64_t restart_ms_max = 300;
  std::uint64_t partition_interval_ms = 0;
  std::uint64_t one_way_percent = 0;  // of the partitions
  std::uint64_t partition_ms_max = 1000;
  std::uint64_t pause_interval_ms = 0;
  std::uint64_t pause_ms_max = 500;
  std::uint64_t slow_disk_interval_ms = 0;
  std::uint64_t slow_disk_ms_max = 1000;
  std::uint64_t slow_links_interval_ms = 0;    // all messages of one member take some heartbeat intervals longer
  std::uint64_t narrow_links_interval_ms = 0;  // the links of one member drop large messages and pass small ones
  std::uint64_t clock_jump_interval_ms = 0;
  std::uint64_t clock_jump_ms_max = 1000;  // forward, beyond half an election time-out
  std::uint64_t disconnect_interval_ms = 0;
  std::uint64_t evidence_percent = 0;  // of the crashes, partitions and broken connections fail a peer's next handshake
  std::uint64_t transfer_interval_ms = 0;
  std::uint64_t change_interval_ms = 0;       // of the members
  std::uint64_t rollout_interval_ms = 0;      // every place restarts, one after the other; only with the autopilot
  std::uint64_t rollout_wipe_percent = 0;     // of the rollouts bring each place a new disk
  std::uint64_t growth_failure_percent = 0;   // of the new log segments, the disk refuses
  std::uint64_t disk_return_interval_ms = 0;  // a member starts from an earlier copy of its disk
  std::uint64_t copy_call_interval_ms = 0;    // a process with a copy of a disk calls one of the members
  std::uint64_t damage_interval_ms = 0;       // logs and stores rot, of one member or of several at once
  std::uint64_t cut_interval_ms = 0;          // all members crash, and the last batch of one log is damaged
  std::uint64_t edit_interval_ms = 0;         // a stopped member gets a wrong value with right checksums

  // Repair
  std::uint64_t compares = 0;       // 1: the members scrub and compare also in a run without damage
  std::uint64_t lacks_room = 0;     // 1: no volume has room for two stores
  std::uint64_t is_left_alone = 0;  // 1: no store is mended until all members are healed

  // After the faults (sim/majority_trial.hpp). 1: on
  std::uint64_t minority_trial = 0;
  std::uint64_t volume_trial = 0;
  std::uint64_t narrow_trial = 0;  // it needs pulses

  // Clients
  std::uint64_t clients = 5;
  std::uint64_t keys = 5;
  std::uint64_t think_ms_max = 20;
  std::uint64_t client_timeout_ms = 1500;
  std::uint64_t value_bytes_max = 64;
  std::uint64_t get_weight = 40;
  std::uint64_t past_get_percent = 10;  // of the gets ask for an older revision
  std::uint64_t put_weight = 40;
  std::uint64_t remove_weight = 8;
  std::uint64_t cas_weight = 10;
  std::uint64_t compact_weight = 1;
  std::uint64_t lease_holders = 0;           // clients that get leases and renew them
  std::uint64_t lease_checkpoint_ms = 1000;  // the interval; the server's is too long for a run
  std::uint64_t lease_trial = 0;             // a value of LeaseFaults
  std::uint64_t access_interval_ms = 0;      // between two changes of users, permissions or the need for peer TLS
  std::uint64_t quota_interval_ms = 0;       // between two changes of the limits by prefix
};

[[nodiscard]] inline bool has_damage(const SimOptions& o) {
  return o.damage_interval_ms != 0 || o.edit_interval_ms != 0 || o.cut_interval_ms != 0;
}
[[nodiscard]] inline bool has_repair(const SimOptions& o) {
  return has_damage(o) || o.disk_return_interval_ms != 0 || o.compares != 0;
}

// The number of places. A member has a place as a pod of a StatefulSet has its ordinal.
[[nodiscard]] inline std::size_t place_count(const SimOptions& o) { return o.members + o.spares; }
// At the beginning. A new disk makes another member: where disks are wiped there is a second one for each place.
[[nodiscard]] inline std::size_t member_count(const SimOptions& o) {
  return place_count(o) * (o.rollout_wipe_percent == 0 ? 1 : 2);
}
// A member that was removed joins again as another one. At some point it does not any more.
inline constexpr std::size_t members_max = 32;

// Draws every knob from the seed. `members` zero: drawn too (mostly three).
[[nodiscard]] SimOptions draw_options(std::uint64_t seed, std::uint64_t members = 0);
// "name=value" for every knob, in the order of the struct.
[[nodiscard]] std::string describe(const SimOptions& options);
// "name=value" for every knob in which `to` differs.
[[nodiscard]] std::vector<std::string> differences(const SimOptions& from, const SimOptions& to);
// "name=value": not_found for a name that does not exist, malformed for what is no number.
[[nodiscard]] base::Result<void> set_option(SimOptions& options, std::string_view assignment);

}  // namespace whitewater::sim
