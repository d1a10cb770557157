// DataDir is the member's data directory together with its identity record. Opening it checks that this process may use
// the directory: it takes the lock, and checks the permissions, the type of file system, O_DIRECT support and which
// member owns the directory. The subdirectory `log` may be the mount point of a second volume, which is then checked
// too.
//
// The server owns the DataDir for its entire lifetime and uses it on the replica's thread. Writing the record blocks
// until it is synced. DataDir does not read or write the log's segments (see raft_log.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "log/executor.hpp"
#include "log/filesystem.hpp"
#include "log/meta.hpp"

namespace whitewater::log {

struct DataDirOptions {
  std::string path;
  // This member's name, which is stored in a new identity record. A directory whose record has a different name is
  // refused.
  std::string pod_name;
  // Whether to accept network file systems, and file systems served by a program that may lose synced data.
  bool allow_unsafe_filesystem = false;
  bool allow_other_name = false;  // Whether to take over a directory whose identity record has a different pod name.
  // If true, open() does not throw for a missing or damaged identity record, and identity_damage() reports it.
  bool may_lack_identity = false;
  // Whether the directory holds a key-value store. A store shows that the directory is not new, even if it has no log.
  // A missing identity file is then reported as damage, and no new identity is created.
  bool holds_store = false;
};

// Returns whether overwriting the log's files allocates new disk space, as it does on a copy-on-write file system.
// Returns false if copy-on-write is disabled for the files (`chattr +C` on btrfs). Throws FatalError(data_directory) if
// `log_dir` does not exist.
[[nodiscard]] bool needs_space_to_overwrite(const std::string& log_dir);

class DataDir {
 public:
  // Opens and locks the data directory, and writes the identity record with the incarnation (start counter) of this
  // start. Creates the directory, and a record with a random node id, if they do not exist. Throws FatalError with the
  // code data_directory, newer_format, corrupt or disk.
  [[nodiscard]] static DataDir open(const DataDirOptions& options);

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::string log_dir() const { return path_ + "/log"; }
  [[nodiscard]] const MetaRecord& meta() const { return meta_; }
  // Returns a description of the damage if the identity file is missing or unreadable, and otherwise an empty string.
  // If there is damage, open() has left the file untouched, and meta() has no ids until assume_identity() is called.
  [[nodiscard]] const std::string& identity_damage() const { return identity_damage_; }
  [[nodiscard]] bool is_new() const { return is_new_; }
  // Returns the file system of path(), or the file system of log_dir() if only the latter is volatile (such as tmpfs).
  // filesystem_path() returns which of the two directories is meant.
  [[nodiscard]] const FilesystemKind& filesystem() const { return filesystem_; }
  [[nodiscard]] const std::string& filesystem_path() const { return filesystem_path_; }
  // Returns whether the log's files can be written with O_DIRECT.
  [[nodiscard]] bool has_direct_io() const { return has_direct_io_; }
  // Returns why synced data may still be lost: another program or a remote server stores it, rather than this machine's
  // kernel. Returns an empty string if there is no such risk.
  [[nodiscard]] const std::string& sync_risk() const { return sync_risk_; }
  // space_risk() describes how a copy-on-write file system can make log writes fail, and space_advice() how to prevent
  // that. Both are empty if there is no such risk.
  [[nodiscard]] const std::string& space_risk() const { return space_risk_; }
  [[nodiscard]] const std::string& space_advice() const { return space_advice_; }
  // Returns warnings about this directory, which the operator sees in the log output and in every report.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  // Writes the identity record durably: its two copies are written and synced one after the other. The function sets
  // the generation. The node id and the incarnation must be unchanged. Throws FatalError(disk), after which the process
  // must exit.
  void store(MetaRecord record);
  // Durably raises this member's start counter to `incarnation`. This is needed if other members have already seen a
  // higher value than the one on this disk.
  void raise_incarnation(base::Incarnation incarnation);
  // Stores a new node id and cluster id, which turns a copy of a member's disk into a different member of a different
  // cluster. The log must already carry the new ids.
  void become(base::NodeId node, base::ClusterId cluster);
  // Turns a member whose log holds no entries into a fresh member with the id `node`, and deletes the log's files. The
  // log must be closed.
  void begin_anew_as(base::NodeId node);
  // Replaces a lost identity record with the ids that were derived from the directory's other files. It changes only
  // the memory, not the disk.
  void assume_identity(base::NodeId node, base::ClusterId cluster, base::Incarnation incarnation);
  // Returns the bytes to write to the file `identity`. The file holds meta() twice, so that one copy survives a torn
  // write.
  [[nodiscard]] std::string record_file() const;
  // Recreates the directory, the lock file and the identity record from the state in memory. The result is durable on
  // return.
  void recreate();

 private:
  void lose_identity(const DataDirOptions& options, std::string damage, const std::string& advice);
  void write_new_record();
  void write_record(MetaRecord record);
  DataDir() = default;
  void make_directory();
  void check_filesystems(const DataDirOptions& options);
  void judge_filesystem(const std::string& path, const FilesystemKind& kind, bool allow_unsafe);
  void take_lock();
  void release_space();
  void probe_direct_io();
  void examine_overwriting();
  void load_or_create(const DataDirOptions& options);
  void create_record(const DataDirOptions& options);

  std::string path_;
  UniqueFd directory_;
  UniqueFd lock_;
  UniqueFd meta_file_;
  MetaRecord meta_;
  std::string identity_damage_;
  bool is_new_ = false;
  bool has_direct_io_ = false;
  FilesystemKind filesystem_;
  std::string filesystem_path_;
  std::string sync_risk_;
  std::string space_risk_;
  std::string space_advice_;
  std::vector<std::string> warnings_;
};

}  // namespace whitewater::log
