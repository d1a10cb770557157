// Identity: who this member is and what it has promised, on disk: the data directory's meta record and, while a cluster
// is being founded, the set of founders beside it. Owned by the server for its whole life; reactor thread. Writes block
// for a sync: there are a handful of them in the life of a member, none while it serves.
#pragma once

#include <chrono>
#include <string>

#include "base/log_line.hpp"
#include "founding/meta_store.hpp"
#include "log/data_dir.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {

// When a member that was removed from its cluster begins anew.
struct Rejoin {
  bool is_allowed = false;  // rejoin_removed
  // Of the running pod, or empty. A container that restarts in the pod in which its member was removed stays out: a pod
  // that is about to be scaled away would otherwise join again in the moment that it has left.
  std::string pod_uid;
};

// Opens the data directory. One whose member was removed from its cluster is set aside when it may rejoin, and in any
// case one whose cluster ended before it was taken in (removed, of no cluster): what it holds goes to
// removed-<node id>/ or removed-empty/ in it, and the member begins anew. So it does after give_up_identity(). After
// plan_return() it is that of the removed member again. Throws FatalError as DataDir::open.
[[nodiscard]] log::DataDir open_data_dir(log::DataDirOptions options, const Rejoin& rejoin, base::LogSink& sink);

// The folder in the data directory that holds the data of a removed member; empty: there is none.
[[nodiscard]] std::string archive_of_removed(const std::string& data_dir);
// For a member that holds no data: from the next opening on, the directory is that of the member in this archive again. That
// member does not rejoin until end_return().
void plan_return(const std::string& data_dir, const std::string& archive);
[[nodiscard]] bool is_returning(const std::string& data_dir);
void end_return(const std::string& data_dir);

// For a member that has lost its vote or its identity: from the next opening on, the directory is that of a new member. The
// old data is set aside in it, or deleted.
void give_up_identity(const std::string& data_dir, const std::string& damage, bool keeps_old_data);
// The damage of the member whose place this one has taken, until forget_old_member(); else empty.
[[nodiscard]] std::string damage_of_old_member(const std::string& data_dir);
// Deletes what was set aside. Any thread.
void forget_old_member(const std::string& data_dir);
// The cluster that the notes of a directory name, for one without identity and log; zero: none.
[[nodiscard]] base::ClusterId noted_cluster(const std::string& data_dir);

class Identity final : public founding::MetaStore {
 public:
  // Throws FatalError(corrupt) when the promised set of founders is missing or is not the promised one.
  explicit Identity(log::DataDir directory);

  [[nodiscard]] const log::DataDir& directory() const { return directory_; }
  [[nodiscard]] base::NodeId node() const { return directory_.meta().node; }
  [[nodiscard]] base::Incarnation incarnation() const { return directory_.meta().incarnation; }
  [[nodiscard]] base::ClusterId cluster() const { return directory_.meta().cluster; }
  [[nodiscard]] const founding::BootstrapMeta& bootstrap() const { return bootstrap_; }
  // The lock and the record are the first two: recreate() writes them.
  [[nodiscard]] std::vector<SmallFile> files() const;
  void recreate() { directory_.recreate(); }

  // Other members know an earlier run of this member with this incarnation. An older copy of its disk has forgotten
  // that run, so the incarnations go on from there.
  void outgrow(base::Incarnation known);

  net::Awaitable<void> persist(founding::BootstrapMeta meta) override;
  void store(founding::BootstrapMeta meta);  // the same, at once
  // The same for a member that was removed, with the pod in which it was.
  void store_removed(const std::string& pod_uid);
  // The member is about to be removed in this pod, in which it must not join again. An empty uid: it stays after all.
  void store_leaving(const std::string& pod_uid) const;
  // This run takes part in the cluster, in this pod. Called repeatedly while that is so.
  void note_run(const std::string& pod_uid);
  // An earlier run took part in this pod, and ended less than `age_max` ago.
  [[nodiscard]] bool has_run_in(const std::string& pod_uid, std::chrono::seconds age_max) const;
  // The founding entry is in the log and the cluster has begun to commit: from here on an empty log is damage.
  void forget_founders();

 private:
  [[nodiscard]] std::string founders_path(std::uint64_t set_hash) const;

  log::DataDir directory_;
  founding::BootstrapMeta bootstrap_;
  struct Run {
    std::string pod_uid;
    std::chrono::seconds age{0};  // when this process began
  };
  Run last_run_;
  std::string noted_pod_;  // of this run
};

}  // namespace whitewater::runtime
