// Sources decides where past states and changes are read from. It prefers the backup, if one is given. The live
// cluster's history fills in what the backup lacks, unless the two histories have diverged. The methods block the
// calling thread, and throw base::FatalError with advice for the user if they cannot serve a request.
#pragma once

#include "undo/backup_source.hpp"
#include "undo/cluster.hpp"
#include "undo/difference.hpp"
#include "undo/point.hpp"

namespace whitewater::undo {

struct BackupChoice {
  std::string path;                        // The path of a backup folder or snapshot file, or empty for no backup.
  std::optional<base::ClusterId> cluster;  // The cluster whose history to read, if it is not the live cluster.
  bool is_of_any_cluster = false;
};

struct Past {
  std::unique_ptr<State> state;
  kv::Revision revision = 0;
  // Where `state` was read from, for messages to the user: the name of a backup, or "the cluster's history".
  std::string origin;
  // Whether `state`, a past version of the keys, comes from the same history as the live cluster.
  Lineage lineage = Lineage::unknown;
};

class Sources {
 public:
  // If `cluster` is null, `choice` must name a backup. Throws if the backup belongs to a cluster other than the one
  // that `choice` selects.
  Sources(Cluster* cluster, const BackupChoice& choice, const Observer& observer);

  // Returns the newest revision that a user can refer to. This is normally the live cluster's revision. It is the
  // backup's last revision if there is no live cluster, or if the backup comes from a different history.
  [[nodiscard]] kv::Revision last_revision() const {
    return is_cluster_a_source() ? cluster_->revision() : backup_->end();
  }
  [[nodiscard]] Dated revision_of(const Point& point) const;
  // Returns the state of the keys at `point`. Throws if it is uncertain which revision the point means.
  [[nodiscard]] Past state_at(const Point& point) const;
  // Visits the changes to the selected keys within `span`, in revision order. Returns the parts of the span that
  // neither the backup nor the cluster holds.
  [[nodiscard]] std::vector<Span> read_changes(const Selection& selection, Span span, const VisitChange& visit) const;
  // Returns text to append to an error message. It has one sentence for each other cluster in the backup folder that
  // has reached `revision`, with the --cluster flag that selects it.
  [[nodiscard]] std::string describe_other_clusters(kv::Revision revision) const;

 private:
  // How the backup's revisions relate to those of the live cluster.
  enum class Kinship : std::uint8_t {
    same,
    // The backup has no cluster id, but shares a member id with the live cluster. The histories may still differ,
    // because etcd keeps its member ids when it is restored.
    alike,
    foreign,  // The backup has a different history than the live cluster.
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
  kv::Revision cluster_trusted_from_ = 0;  // Revisions before this one are never read from the live cluster.
  base::ClusterId chosen_;                 // The cluster that was selected from those in the backup folder.
  // The clusters in the backup folder other than `chosen_`, each with its last revision. The list is empty if --cluster
  // was given.
  std::vector<std::pair<base::ClusterId, kv::Revision>> others_;
};

}  // namespace whitewater::undo
