// Chain: a full snapshot of a backup folder and the increments that continue it without a gap, up to a revision or a
// time. Pure; reads through InputFolder, also while the backup goes on. What cannot be restored leaves as
// base::FatalError (corrupt) with what can.
#pragma once

#include <optional>
#include <string>

#include "backup/catalog.hpp"
#include "backup/snapshot_file.hpp"

namespace whitewater::backup {

// With neither: the newest state.
struct Target {
  std::optional<kv::Revision> revision{};  // the state just before the next revision
  std::optional<Time> time{};              // the newest state that the backup had received by then
};

// How far the increments after a full snapshot lead towards a target.
struct Reach {
  Cursor end;
  Time time;  // at which the backup had received `end`
  kv::Revision compacted = -1;
  std::uint64_t size_bytes = 0;
  std::string obstacle;  // the gap or the damage that ends it early; empty: none
};
[[nodiscard]] Reach reach_of(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Target target);

// The full snapshot that a restore begins with. Refuses where several clusters could be meant.
[[nodiscard]] BackupFile choose_full(const InputFolder& folder, const Catalog& catalog, Target target);

class Chain final : public History {
 public:
  // `folder` outlives it.
  Chain(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Target target,
        const Progress& progress);

  [[nodiscard]] Time time() const { return reach_.time; }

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
