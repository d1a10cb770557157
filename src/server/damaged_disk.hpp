// The opening of a store and a log that may be damaged. What only other members can mend is left in the Disk, for
// server/repair. What the member can mend alone is mended here. A member that has no others ends with its exit code.
// At the start, before anything listens; take_new_log() also later, while the member has no replica.
#pragma once

#include "repair/log_repair_fsm.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

// For a directory whose identity record is lost: in memory, as its log or its notes show it. Throws FatalError(corrupt) if
// they do not.
void assume_identity(log::DataDir& directory, const options::Options& options);

// In this order, because the log hands over the entries that the store has not applied.
void open_store(Disk& disk, kv::RocksdbOptions store_options, base::LogSink& sink);
void open_log(Disk& disk, const options::Options& options, const kv::RocksdbOptions& store_options,
              base::LogSink& sink);

// A member that leaves its cluster for one of its own gets no help from the others.
struct Parting {
  bool is_forced = false;
  bool is_copy = false;
};
// After these have found damage.
void mend_or_refuse(Disk& disk, Parting parting, const options::Options& options,
                    const kv::RocksdbOptions& store_options, base::LogSink& sink);

// Writes the new log in the place of the damaged one, and opens it. If the volume has no room for it, the disk keeps
// its damaged log, and this returns the error.
[[nodiscard]] std::optional<base::FatalError> take_new_log(Disk& disk, const repair::NewLog& log,
                                                           const options::Options& options,
                                                           const kv::RocksdbOptions& store_options,
                                                           base::LogSink& sink);

}  // namespace whitewater::server
