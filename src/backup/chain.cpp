#include "backup/chain.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace whitewater::backup {
namespace {

using Step = std::function<bool(const Cursor& known, Time, const Increment&)>;

[[noreturn]] void refuse_folder(const InputFolder& folder, const std::string& what) {
  throw base::FatalError(base::ExitCode::corrupt, folder.name() + " " + what);
}

// The backup may have closed a file since the folder was listed.
std::unique_ptr<Input> open_listed(const InputFolder& folder, BackupFile file) {
  auto input = folder.open(file.name());
  if (input || file.kind != BackupFile::Kind::open) return input;
  file.kind = BackupFile::Kind::changes;
  return folder.open(file.name());
}

// Visits the increments that add something to `known`, until `step` returns false or one is later than `until`. Returns
// the obstacle that ends it before that. A damaged file is none if other files hold the same changes.
std::string follow(const InputFolder& folder, const std::vector<BackupFile>& files, Cursor known,
                   std::optional<Time> until, const Step& step) {
  std::string damage;
  std::string obstacle;
  bool is_over = false;
  for (auto file = files.begin(); file != files.end() && !is_over; ++file) {
    const auto input = open_listed(folder, *file);
    if (!input) continue;
    const std::uint64_t whole_bytes = for_each_increment(*input, [&](Time time, const Increment& increment) {
      const bool continues = known.covers(increment.from);
      if (continues) damage.clear();
      if (known.covers(increment.to)) return true;
      const bool is_late = until && time > *until;
      if (!continues && !is_late) obstacle = "changes are missing before " + file->name();
      is_over = is_late || !continues || !step(known, time, increment);
      known.position = std::max(known.position, increment.to.position);
      known.index = std::max(known.index, increment.to.index);
      return !is_over;
    });
    const bool is_torn = whole_bytes < input->size_bytes() || input->size_bytes() == 0;
    if (!is_over && is_torn && file->kind != BackupFile::Kind::open && damage.empty()) {
      damage = file->name() + " is cut short or damaged at byte " + std::to_string(whole_bytes);
    }
  }
  return damage.empty() ? obstacle : damage;
}

std::string describe_cluster(const Catalog& catalog, base::ClusterId cluster) {
  const BackupFile& last = catalog.last(cluster);
  return fmt::format("\n  cluster {} got to about revision {} at {}; its last snapshot is {}", base::to_hex(cluster),
                     last.at.revision(), format_time(last.time), catalog.fulls(cluster).back().name());
}

[[noreturn]] void refuse_choice(const InputFolder& folder, const Catalog& catalog, const std::string& why) {
  std::string text = "holds the backups of several clusters, and " + why +
                     ". Choose with --time, or name a snapshot in that folder and add --revision:";
  for (const base::ClusterId cluster : catalog.clusters()) text += describe_cluster(catalog, cluster);
  refuse_folder(folder, text);
}

std::optional<BackupFile> last_full_before(const Catalog& catalog, base::ClusterId cluster, Target target) {
  std::optional<BackupFile> found;
  for (const BackupFile& full : catalog.fulls(cluster)) {
    if (full.at.revision() <= target.revision.value_or(INT64_MAX) && full.time <= target.time.value_or(Time::max()))
      found = full;
  }
  return found;
}

}  // namespace

Reach reach_of(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Target target) {
  Reach reach{full.at, full.time, -1, 0, {}};
  const auto step = [&](const Cursor&, Time time, const Increment& increment) {
    const kv::Revision revision = std::min(increment.to.revision(), target.revision.value_or(INT64_MAX));
    if (revision > reach.end.revision() || revision == increment.to.revision()) reach.time = time;
    reach.end = Cursor::after(full.at.cluster, std::max(revision, reach.end.revision()),
                              std::max(increment.to.index, reach.end.index));
    if (increment.compacted <= revision) reach.compacted = std::max(reach.compacted, increment.compacted);
    for (const kv::RecordWrite& record : increment.records) reach.size_bytes += record.bytes.size();
    return revision == increment.to.revision();
  };
  reach.obstacle = follow(folder, catalog.changes_after(full), full.at, target.time, step);
  return reach;
}

BackupFile choose_full(const InputFolder& folder, const Catalog& catalog, Target target) {
  const std::vector<base::ClusterId> clusters = catalog.clusters();
  if (clusters.empty()) refuse_folder(folder, "holds no full snapshot of `whitewater backup`");
  std::vector<BackupFile> candidates;
  for (const base::ClusterId cluster : clusters) {
    if (const auto full = last_full_before(catalog, cluster, target)) candidates.push_back(*full);
  }
  if (candidates.empty()) {
    const BackupFile first = catalog.fulls(clusters.front()).front();
    refuse_folder(folder, fmt::format("does not go back that far: it begins with revision {} at {}",
                                      first.at.revision(), format_time(first.time)));
  }
  if (target.time) return std::ranges::max(candidates, {}, &BackupFile::time);
  if (!target.revision) {
    const auto revision_of = [&](base::ClusterId cluster) { return catalog.last(cluster).at.revision(); };
    if (revision_of(std::ranges::max(clusters, {}, revision_of)) > revision_of(clusters.back())) {
      refuse_choice(folder, catalog, "the newest has a lower revision than an earlier one");
    }
    return candidates.back();
  }
  if (candidates.size() == 1) return candidates.back();
  const BackupFile nearest =
      std::ranges::max(candidates, {}, [](const BackupFile& full) { return full.at.revision(); });
  std::erase_if(candidates, [&](const BackupFile& full) {
    return reach_of(folder, catalog, full, target).end.revision() < *target.revision;
  });
  if (candidates.size() > 1) refuse_choice(folder, catalog, "more than one of them had that revision");
  return candidates.empty() ? nearest : candidates.back();
}

Chain::Chain(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Target target,
             const Progress& progress)
    : folder_(folder),
      full_(full),
      changes_(catalog.changes_after(full)),
      reach_(reach_of(folder, catalog, full, target)) {
  if (full.at.revision() > target.revision.value_or(INT64_MAX) || full.time > target.time.value_or(Time::max())) {
    refuse_folder(folder, "cannot go back from " + full.name() + ": name an earlier snapshot, or the folder");
  }
  const kv::Revision reached = reach_.end.revision();
  if (target.revision ? reached < *target.revision : !reach_.obstacle.empty()) {
    refuse_folder(
        folder,
        fmt::format("leads from its snapshot only to revision {} of {}{}{}. --revision {} restores that", reached,
                    format_time(reach_.time), reach_.obstacle.empty() ? "" : ": ", reach_.obstacle, reached));
  }
  auto input = folder.open(full.name());
  if (!input) refuse_folder(folder, "has lost " + full.name());
  snapshot_ = std::make_unique<SnapshotFile>(std::move(input), Digest::required, progress);
  if (snapshot_->applied_index() != full.at.index)
    refuse_folder(folder, "holds another snapshot under the name " + full.name());
}

kv::Revision Chain::compacted() const { return std::max(snapshot_->compacted(), reach_.compacted); }

void Chain::replay(const std::function<void(const Cursor&, const Increment&)>& visit) const {
  bool is_whole = full_.at.covers(reach_.end);
  if (is_whole) return;
  follow(folder_, changes_, full_.at, std::nullopt, [&](const Cursor& known, Time, const Increment& increment) {
    visit(known, increment);
    is_whole = std::max(known.position, increment.to.position) >= reach_.end.position &&
               std::max(known.index, increment.to.index) >= reach_.end.index;
    return !is_whole;
  });
  if (!is_whole) refuse_folder(folder_, "has lost files while it was read: try again");
}

Tables Chain::tables() const {
  Tables tables = snapshot_->tables();
  // Increments do not tell of renewals. A lease must not end early, so it gets its whole time.
  for (auto& [id, lease] : tables.leases) lease.remaining_seconds = 0;
  replay([&](const Cursor& known, const Increment& increment) {
    for (const kv::TableChange& change : increment.table_changes) {
      if (change.index <= known.index || change.revision > reach_.end.revision()) continue;
      if (!tables.apply(change.record, change.is_removal))
        refuse_folder(folder_, "holds a change that does not decode");
    }
  });
  return tables;
}

kv::Revision Chain::read(const Visit& visit) const {
  if (snapshot_->read(visit) != full_.at.revision()) {
    refuse_folder(folder_, "holds another snapshot under the name " + full_.name());
  }
  replay([&](const Cursor& known, const Increment& increment) {
    for (const auto& [id, bytes] : increment.records) {
      if (id <= known.position || id > reach_.end.position) continue;
      const auto record = kv::decode_record(bytes);
      if (!record || record->create_revision > id.main) refuse_folder(folder_, "holds a record that does not decode");
      visit(id, *record);
    }
  });
  return reach_.end.revision();
}

}  // namespace whitewater::backup
