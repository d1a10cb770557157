// Disk: what a member finds in its data directory, opened: who it is, what it has noted, its store and its log. Opened
// at the start, before anything listens; nothing here talks to another process.
#pragma once

#include <memory>
#include <string>

#include "kv/rocksdb/backend.hpp"
#include "kv/store.hpp"
#include "log/raft_log.hpp"
#include "options/options.hpp"
#include "repair/damaged_start.hpp"
#include "repair/salvage.hpp"
#include "runtime/identity.hpp"
#include "runtime/member_notes.hpp"
#include "runtime/repair_notes.hpp"
#include "runtime/store_slots.hpp"

namespace whitewater::server {

// Damage that the opening has met.
struct Finding {
  repair::Part part;
  std::string sentence;
  bool is_mended = false;
};

// A log that does not open, or whose member has lost its identity.
struct DamagedLog {
  std::string sentence;
  base::ExitCode code;  // for a member that cannot be mended
  std::unique_ptr<log::SegmentFiles> files;
  repair::Salvage salvage;
  bool has_leader = false;  // among the other members, when they were last asked
};

struct Disk {
  std::unique_ptr<runtime::Identity> identity;
  std::unique_ptr<runtime::MemberNotes> notes;
  std::unique_ptr<runtime::StoreSlots> slots;
  std::unique_ptr<runtime::RepairNotes> repairs;
  std::unique_ptr<kv::Store> store;                   // until the replica takes it; a stand-in beside `damaged_store`
  std::optional<repair::DamagedStore> damaged_store;  // until the repair takes it
  core::Index stored;                                 // how far the store on the disk is, damaged or not
  std::unique_ptr<log::RaftLog> log;                  // null beside `damaged_log`
  std::unique_ptr<DamagedLog> damaged_log;
  std::vector<Finding> findings;  // until they are counted
  log::RecoveredLog recovered;
  std::string origin;  // of a restored store that has not founded its cluster yet
};

// Data that copy_as or force_new_cluster turns into a cluster of its own is renamed first. `store_options` state
// everything but the folder; `about` is added to the line that says who this member is. Throws FatalError with the exit
// code for data that cannot be used. Damage is no such case where other members can mend it (damaged_disk.hpp).
[[nodiscard]] Disk open_disk(const options::Options& given, const kv::RocksdbOptions& store_options,
                             const std::vector<base::LogField>& about, base::LogSink& sink);

// With dns-name, completes the options by what follows from the disk: the member's name, and its guessed address.
void take_name_and_address(const Disk& disk, options::Options& options);

// Thrown to end a run whose disk has to be opened anew: the process goes on with what it holds then.
struct DiskChanged {};

// Thrown to end a run that holds no entry yet: the process goes on under the id that `member add` has given its place.
struct IdAssigned {
  base::NodeId id;
};
// Between the two runs, while the disk is closed.
void take_assigned_id(const options::Options& options, base::NodeId id, base::LogSink& sink);

[[nodiscard]] log::LogOptions log_options(const Disk& disk, const options::Options& options);
// A write of the log is overdue, so that any use of the disk might block.
[[nodiscard]] bool is_disk_late(const Disk& disk);
// In its log or in its store. Only until the replica takes the store.
[[nodiscard]] bool holds_entries(const Disk& disk);
// A stop interrupted the installation of a snapshot: the store is newer than everything in the log.
[[nodiscard]] bool is_log_behind_snapshot(const Disk& disk);

}  // namespace whitewater::server
