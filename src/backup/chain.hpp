// Chain: a full snapshot of a backup folder and the increments that continue it without a gap, up to a goal. Pure; reads
// through InputFolder, also while the backup goes on. It does not choose the snapshot: choice.hpp does. What cannot be
// read leaves as base::FatalError (corrupt).
#pragma once

#include <optional>
#include <string>

#include "backup/catalog.hpp"
#include "backup/snapshot_file.hpp"

namespace whitewater::backup {

// A place in the history of one cluster. With neither: its end.
struct Goal {
  std::optional<kv::Revision> revision{};  // the state just before the next revision
  std::optional<Cursor> cursor{};

  // A chain from this snapshot may lead there.
  [[nodiscard]] bool is_after(const BackupFile& full) const;
};

// How far the increments after a full snapshot lead towards a goal.
struct Reach {
  Cursor end;
  Time time;  // at which the backup had received `end`
  kv::Revision compacted = -1;
  std::uint64_t size_bytes = 0;
  std::string obstacle;  // the gap or the damage that ends it early; empty: none
};
[[nodiscard]] Reach reach_of(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Goal goal);

// `what` continues a sentence that begins with the folder's name.
[[noreturn]] void refuse_folder(const InputFolder& folder, const std::string& what);

// Visits the increments of a listed file until `visit` returns false. Returns the damage that ends it before that.
[[nodiscard]] std::string read_changes(const InputFolder& folder, const BackupFile& file,
                                       const std::function<bool(Time, const Increment&)>& visit);

struct UnusableSnapshot : base::FatalError {
  explicit UnusableSnapshot(const std::string& why) : FatalError(base::ExitCode::corrupt, why) {}
};
// Checks the SHA-256, and that the file is what its name says. Throws UnusableSnapshot, also where the disk fails.
[[nodiscard]] std::unique_ptr<SnapshotFile> open_full(const InputFolder& folder, const BackupFile& full,
                                                      const Progress& progress);

class Chain final : public History {
 public:
  // `folder` outlives it. `snapshot` is open_full() of `full`, and `reach` its reach_of().
  Chain(const InputFolder& folder, const Catalog& catalog, const BackupFile& full,
        std::unique_ptr<SnapshotFile> snapshot, Reach reach);

  [[nodiscard]] const BackupFile& full() const { return full_; }
  [[nodiscard]] const Reach& reach() const { return reach_; }

  [[nodiscard]] const std::string& name() const override { return folder_.name(); }
  [[nodiscard]] std::uint64_t size_bytes() const override { return snapshot_->size_bytes() + reach_.size_bytes; }
  [[nodiscard]] kv::Revision compacted() const override;
  [[nodiscard]] Tables tables() const override;
  kv::Revision read(const Visit& visit) const override;

 private:
  // Visits each increment with the cursor up to which its content is known already.
  void replay(const std::function<void(const Cursor& known, const Increment&)>& visit) const;

  const InputFolder& folder_;
  BackupFile full_;
  std::vector<BackupFile> changes_;
  Reach reach_;
  std::unique_ptr<SnapshotFile> snapshot_;
};

}  // namespace whitewater::backup
