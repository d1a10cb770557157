// BackupSource reads the history of one cluster from a backup folder or a snapshot file. All I/O goes through
// backup::Input, and a running backup may still be writing to the folder. A request for a revision that the backup
// lacks throws base::FatalError, whose message gives the nearest available revision.
#pragma once

#include <deque>
#include <memory>

#include "backup/snapshot_file.hpp"
#include "undo/state.hpp"

namespace whitewater::undo {

struct Dated {
  // The revision that corresponds to a wall-clock time given by the user: the newest one that a continuous backup had
  // recorded by then.
  kv::Revision revision = 1;
  // A warning that `revision` may be too old for the requested time, with the reason. For example, the backup may have
  // a gap at that time. The text is empty if `revision` is certain.
  std::string doubt{};
};

// A callback for a range of revisions that is missing from the backup. The callback must get that range's changes
// elsewhere, for example from the live cluster.
using FillSpan = std::function<void(Span)>;

class BackupSource {
 public:
  // `observer` must outlive the returned object.
  [[nodiscard]] static std::unique_ptr<BackupSource> of_folder(std::unique_ptr<backup::InputFolder> folder,
                                                               base::ClusterId cluster, const Observer& observer);
  [[nodiscard]] static std::unique_ptr<BackupSource> of_file(std::shared_ptr<backup::SnapshotFile> file,
                                                             const Observer& observer);
  virtual ~BackupSource() = default;

  [[nodiscard]] virtual const std::string& name() const = 0;
  // Returns the newest revision that the backup holds completely.
  [[nodiscard]] virtual kv::Revision end() const = 0;
  // Returns the revision that was current at `time`. `present` is the live cluster's revision, if it is known.
  [[nodiscard]] virtual Dated revision_at(backup::Time time, std::optional<kv::Revision> present) const = 0;
  // Returns the state of the keys at `revision`. The result must not outlive this object.
  [[nodiscard]] virtual std::unique_ptr<State> state_at(kv::Revision revision) const = 0;
  // Returns the last few changes in the backup, oldest first and only from complete revisions. The list may be empty.
  [[nodiscard]] const std::deque<KeptChange>& last_changes() const { return last_changes_; }

  // Both functions visit the changes of the revisions in `span` in order. For each range of revisions that is missing
  // from the backup, they call `fill` instead. read_increments() reads the incremental backups, whose changes have
  // timestamps. read_snapshots() reads each snapshot's history since its last compaction, which has no timestamps.
  virtual void read_increments(Span span, const VisitChange& visit, const FillSpan& fill) const = 0;
  virtual void read_snapshots(Span span, const VisitChange& visit, const FillSpan& fill) const = 0;

 protected:
  void keep_as_last(kv::RecordId id, const kv::RecordView& record);

  std::deque<KeptChange> last_changes_;
};

}  // namespace whitewater::undo
