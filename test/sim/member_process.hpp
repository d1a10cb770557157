// The part of a simulated member that a crash takes: planner, store, replica and the requests that wait for an answer.
// Private to member*.cpp.
#pragma once

#include <list>

#include "sim/member.hpp"
#include "watch/hub.hpp"

namespace whitewater::sim {

// What a crash takes.
struct SimMember::Process {
  Process(const log::LogIdentity& identity, base::Incarnation run, const log::PlannerLimits& limits,
          log::RecoveredLog& recovered, log::Slot slots)
      : pool(limits.writes_in_flight_max, limits.group_bytes_max),
        planner(identity, run, limits, recovered, slots, pool) {}

  log::BufferPool pool;
  log::LogPlanner planner;
  log::PlannerOutput planner_output;
  std::map<std::uint64_t, base::Duration> writes_under_way;  // by their ids, since when
  std::uint64_t durable_token = 0;
  kv::Revision revision = 0;  // as the replica has told it
  // Small, so that watches find its pieces and limits.
  watch::Hub hub{{.recent_bytes_max = 4096, .piece = {.changes = 5, .bytes = 4096}}};
  bool has_growth_failed = false;
  kv::MemoryBackend* backend = nullptr;
  std::unique_ptr<replica::MemberFsm> fsm;
  replica::Replica* replica = nullptr;         // inside fsm
  cluster::AttributeTable attributes{{}, {}};  // stays empty: no place is kept by `member add` here
  std::map<core::NodeId, std::pair<std::uint64_t, std::string>>
      addresses;  // of each member's newest run that was heard
  std::unique_ptr<cluster::MembershipFsm> membership;
  std::vector<std::unique_ptr<kv::Store>> replaced_stores;  // a read may still hold them
  std::list<repair::StoreRead> store_reads;
  std::optional<repair::RepairFsm> repair;
  std::shared_ptr<kv::MemoryDisk> new_store_disk;  // of the copy that is under way
  bool was_damaged = false;                        // since the replica last told a revision
  bool is_comparing = false;
  bool awaits_surveys = false;      // the loop of the repair does
  base::Duration surveyed_at{0};    // when the last whole round began
  base::Duration copy_began_at{0};  // when the round began that the copy has started from
  std::vector<log::SegmentUse> unscrubbed;
  base::Duration scrub_began_at{0};
  bool is_slice_due = false;
  bool has_applied_removal = false;  // its log has told it, not another member
  bool is_leaving = false;
  std::vector<std::size_t> met;  // since the last step
  net::RunTable runs;
  std::map<std::size_t, base::Instant> heard;  // over connections that stand
  std::map<replica::Ticket, std::function<void(WriteAnswer)>> writes;
  std::map<replica::Ticket, std::function<void(ReadAnswer)>> reads;
};

struct SimMember::OpenedStore {
  std::unique_ptr<kv::Store> store;  // a stand-in beside `damaged`
  kv::MemoryBackend* backend = nullptr;
  std::optional<repair::DamagedStore> damaged;
  core::Index stored;
};

// A process whose log does not open.
struct SimMember::Mending {
  OpenedStore store;
  std::optional<repair::Salvage> salvage{};
  std::optional<repair::LogRepairFsm> fsm{};
  base::Duration surveyed_at{0};
};

// What recovery has found, while the others are asked about this member.
struct SimMember::Starting {
  OpenedStore opened;
  log::RecoveredLog recovered;
  core::NodeStart start;
  cluster::IntroductionFsm introduction;
};

// Everything that survives a crash, as it was at one moment.
struct SimMember::DiskCopy {
  RottingDisk disk;
  kv::MemoryDisk store_disk;
  std::optional<core::TermRun> installed;
  std::optional<core::MissingEntry> missing;
  std::vector<core::Acknowledged> acknowledged;
  ClusterChecker::DiskState known;
  SimGate::Disk gate;
  std::uint64_t log_id;
  std::string difference;
  bool is_edited;
  core::Lineage lineage;
};

}  // namespace whitewater::sim
