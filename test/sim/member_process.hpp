// The part of a simulated member that a crash takes: planner, store, replica and the requests that wait for an answer.
// Private to member.cpp and member_log.cpp.
#pragma once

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
  std::unique_ptr<cluster::MembershipFsm> membership;
  bool is_slice_due = false;
  bool has_applied_removal = false;  // its log has told it, not another member
  bool is_leaving = false;
  net::RunTable runs;
  std::map<std::size_t, base::Instant> heard;  // over connections that stand
  std::map<replica::Ticket, std::function<void(WriteAnswer)>> writes;
  std::map<replica::Ticket, std::function<void(ReadAnswer)>> reads;
};

// What recovery has found, while the others are asked about this member.
struct SimMember::Starting {
  std::unique_ptr<kv::Store> store;
  kv::MemoryBackend* backend = nullptr;
  log::RecoveredLog recovered;
  cluster::IntroductionFsm introduction;
};

// Everything that survives a crash, as it was at one moment.
struct SimMember::DiskCopy {
  log::CrashDisk disk;
  kv::MemoryDisk store_disk;
  std::optional<core::TermRun> installed;
  std::optional<core::MissingEntry> missing;
  std::vector<core::Acknowledged> acknowledged;
  ClusterChecker::DiskState known;
  SimGate::Disk gate;
};

}  // namespace whitewater::sim
