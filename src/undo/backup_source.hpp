// BackupSource: the history of one cluster as a backup folder or a snapshot file holds it. Pure; reads through
// backup::Input, also while the backup goes on. What it does not hold is refused with base::FatalError, which names the
// nearest revision that it does.
#pragma once

#include <deque>
#include <memory>

#include "backup/snapshot_file.hpp"
#include "undo/state.hpp"

namespace whitewater::undo {

struct Dated {
  kv::Revision revision = 1;  // the newest that the backup had received by the time
  std::string doubt{};        // why a later one may have been current then; empty: none was
};

// Tells the changes of a span from elsewhere.
using FillSpan = std::function<void(Span)>;

class BackupSource {
 public:
  // `observer` outlives the result.
  [[nodiscard]] static std::unique_ptr<BackupSource> of_folder(std::unique_ptr<backup::InputFolder> folder,
                                                               base::ClusterId cluster, const Observer& observer);
  [[nodiscard]] static std::unique_ptr<BackupSource> of_file(std::shared_ptr<backup::SnapshotFile> file,
                                                             const Observer& observer);
  virtual ~BackupSource() = default;

  [[nodiscard]] virtual const std::string& name() const = 0;
  // The newest whole revision.
  [[nodiscard]] virtual kv::Revision end() const = 0;
  // `present` is the cluster's revision, if it is known.
  [[nodiscard]] virtual Dated revision_at(backup::Time time, std::optional<kv::Revision> present) const = 0;
  // The result is valid while this object lives.
  [[nodiscard]] virtual std::unique_ptr<State> state_at(kv::Revision revision) const = 0;
  // Returns its newest few records of whole revisions, the oldest first. There may be none.
  [[nodiscard]] const std::deque<KeptChange>& last_changes() const { return last_changes_; }

  // Both visit the changes of `span` in their order, and call `fill` for each part that they lack.
  // The increments have times. The snapshots have the history since their last compaction, without times.
  virtual void read_increments(Span span, const VisitChange& visit, const FillSpan& fill) const = 0;
  virtual void read_snapshots(Span span, const VisitChange& visit, const FillSpan& fill) const = 0;

 protected:
  void keep_as_last(kv::RecordId id, const kv::RecordView& record);

  std::deque<KeptChange> last_changes_;
};

}  // namespace whitewater::undo
