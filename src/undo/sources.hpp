// Sources: where the past comes from. That is the backup, if one is named. The cluster's own history stands in for what the
// backup lacks, unless the two have diverged. Blocks the calling thread. A refusal leaves as base::FatalError, with the next step.
#pragma once

#include "undo/backup_source.hpp"
#include "undo/cluster.hpp"
#include "undo/difference.hpp"
#include "undo/point.hpp"

namespace whitewater::undo {

struct BackupChoice {
  std::string path;                        // of a folder or a snapshot file; empty: none
  std::optional<base::ClusterId> cluster;  // whose history is meant, if not the live one's
  bool is_of_any_cluster = false;
};

struct Past {
  std::unique_ptr<State> state;
  kv::Revision revision = 0;
  std::string origin;                  // for people
  Lineage lineage = Lineage::unknown;  // with the live cluster
};

class Sources {
 public:
  // Without a cluster there must be a backup. Refuses the backup of another cluster than `choice` means.
  Sources(Cluster* cluster, const BackupChoice& choice, const Observer& observer);

  // Of the history that points refer to.
  [[nodiscard]] kv::Revision last_revision() const {
    return is_cluster_a_source() ? cluster_->revision() : backup_->end();
  }
  [[nodiscard]] Dated revision_of(const Point& point) const;
  // Refuses a point whose revision is in doubt.
  [[nodiscard]] Past state_at(const Point& point) const;
  // Visits the changes in their order. Returns the parts of the span that no source holds.
  [[nodiscard]] std::vector<Span> read_changes(const Selection& selection, Span span, const VisitChange& visit) const;
  // Returns a sentence about each other cluster in the backup's folder that has reached `revision`, with the flag for it.
  [[nodiscard]] std::string describe_other_clusters(kv::Revision revision) const;

 private:
  // How the backup's revisions relate to those of the live cluster.
  enum class Kinship : std::uint8_t {
    same,
    alike,    // of an etcd with the same members, which may have been restored since
    foreign,  // another history
  };

  void open_folder(const BackupChoice& choice);
  void open_file(const BackupChoice& choice);
  [[nodiscard]] bool shares_a_member(const backup::SnapshotFile& file) const;
  void compare_histories();
  [[nodiscard]] bool is_cluster_a_source() const { return cluster_ != nullptr && kinship_ != Kinship::foreign; }

  Cluster* cluster_;
  const Observer& observer_;
  std::unique_ptr<BackupSource> backup_;
  Kinship kinship_ = Kinship::same;
  kv::Revision cluster_trusted_from_ = 0;  // earlier revisions are never read from the cluster
  base::ClusterId chosen_;                 // among the clusters in the folder
  // The other clusters in the backup's folder, each with its last revision. It is empty if --cluster was given.
  std::vector<std::pair<base::ClusterId, kv::Revision>> others_;
};

}  // namespace whitewater::undo
