// DataDir: the member's data directory and its identity record. Opening it answers whether this process may use it: the
// lock, permissions, the kind of file system, O_DIRECT, whose directory it is. `log` in it may be the mount point of a
// second volume, and is then examined too. Owned by the server for its whole life, used from the loop's thread; writing
// the record blocks for a sync. It does not touch the log's segments (raft_log.hpp).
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
  std::string pod_name;                  // written into a new record; a directory of another name is refused
  bool allow_unsafe_filesystem = false;  // network file systems, and programs that may not keep synced data
  bool allow_other_name = false;         // take over a directory whose record has another pod name
  bool may_lack_identity = false;        // a lost record is no error: see identity_damage()
  bool holds_store = false;              // of a member, so that a missing record is lost even without a log
};

// Whether overwriting the log's files needs new space: a copy-on-write file system, unless they are exempt from it (on
// btrfs `chattr +C`, which only a snapshot overrules). Throws FatalError(data_directory) where there is no such folder.
[[nodiscard]] bool needs_space_to_overwrite(const std::string& log_dir);

class DataDir {
 public:
  // Makes the directory and a record with a random node id where there is none, takes the lock, and writes the record
  // with the incarnation of this start. Throws FatalError: data_directory, newer_format, corrupt, disk.
  [[nodiscard]] static DataDir open(const DataDirOptions& options);

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::string log_dir() const { return path_ + "/log"; }
  [[nodiscard]] const MetaRecord& meta() const { return meta_; }
  // What has become of the record, if it is lost. Nothing is written then, and meta() is empty until assume_identity().
  [[nodiscard]] const std::string& identity_damage() const { return identity_damage_; }
  [[nodiscard]] bool is_new() const { return is_new_; }
  // The file system of path(); that of log_dir() where only that one loses its data. filesystem_path() says which.
  [[nodiscard]] const FilesystemKind& filesystem() const { return filesystem_; }
  [[nodiscard]] const std::string& filesystem_path() const { return filesystem_path_; }
  [[nodiscard]] bool has_direct_io() const { return has_direct_io_; }  // for the log
  // Why synced data may still be lost: another program or a server keeps it, not this machine's kernel. Empty: no such
  // risk.
  [[nodiscard]] const std::string& sync_risk() const { return sync_risk_; }
  // What may happen to the log on a copy-on-write file system, and what prevents it. Empty: no such risk.
  [[nodiscard]] const std::string& space_risk() const { return space_risk_; }
  [[nodiscard]] const std::string& space_advice() const { return space_advice_; }
  // For the operator, in the log and in every report.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  // Durable when it returns: both copies are written and synced, one after the other. The generation is set here; node
  // id and incarnation never change. Throws FatalError(disk), after which the process must end.
  void store(MetaRecord record);
  // Other members remember a later start than this disk does: the next start counts on from `incarnation`.
  void raise_incarnation(base::Incarnation incarnation);
  // Turns the copy of a member's disk into another member, of another cluster. The log must have the new identity
  // already.
  void become(base::NodeId node, base::ClusterId cluster);
  // Makes a fresh member with this id of one whose log holds no entry. The log must be closed.
  void begin_anew_as(base::NodeId node);
  // In memory only: the member whose record is lost, as the other files show it.
  void assume_identity(base::NodeId node, base::ClusterId cluster, base::Incarnation incarnation);
  // What the file `identity` holds.
  [[nodiscard]] std::string record_file() const;
  // Makes the directory, the lock and the record anew, from memory. Durable when it returns.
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
