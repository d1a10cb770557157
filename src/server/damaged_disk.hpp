// These functions open a store and a Raft log that may be damaged. They repair what the member can repair alone. Damage
// that needs other members is recorded in the Disk, for server/repair to handle. If there are no other members, the
// process exits with the matching exit code. The functions run at startup, before any listener is open. take_new_log()
// may also run later, as long as the member has no replica.
#pragma once

#include "repair/log_repair_fsm.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

// Reconstructs the ids of a data directory whose identity record is lost, from its log or its state files. The result
// is kept only in memory. Throws FatalError(corrupt) if neither source has the ids.
void assume_identity(log::DataDir& directory, const options::Options& options);

// Call open_store() before open_log(), because open_log() loads only the entries that the store has not applied yet.
void open_store(Disk& disk, kv::RocksdbOptions store_options, base::LogSink& sink);
void open_log(Disk& disk, const options::Options& options, const kv::RocksdbOptions& store_options,
              base::LogSink& sink);

// Says whether the member is about to leave its cluster and form a new one. That happens on force-new-cluster, or when
// it starts on a copy of another cluster's disk. Such a member cannot be repaired from its former peers.
struct Parting {
  bool is_forced = false;
  bool is_copy = false;
};
// Handles the damage that open_store() or open_log() has found. It repairs the log locally if possible, and otherwise
// records the damage for a repair from other members. Throws FatalError if no other member can help.
void mend_or_refuse(Disk& disk, Parting parting, const options::Options& options,
                    const kv::RocksdbOptions& store_options, base::LogSink& sink);

// Replaces the damaged log with `log`, and opens it. If the volume has no room for the new log, the damaged log stays
// in place and the function returns the error.
[[nodiscard]] std::optional<base::FatalError> take_new_log(Disk& disk, const repair::NewLog& log,
                                                           const options::Options& options,
                                                           const kv::RocksdbOptions& store_options,
                                                           base::LogSink& sink);

}  // namespace whitewater::server
