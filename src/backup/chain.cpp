#include "backup/chain.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace whitewater::backup {
namespace {

using Step = std::function<bool(const Cursor& known, Time, const Increment&)>;

// Opens a backup file, or returns null if it is missing. For a file ending in `.open`, it also tries the suffix
// `.changes`, because a running backup renames the file when it finishes writing it.
std::unique_ptr<Input> open_listed(const InputFolder& folder, BackupFile file) {
  auto input = folder.open(file.name());
  if (input || file.kind != BackupFile::Kind::open) return input;
  file.kind = BackupFile::Kind::changes;
  return folder.open(file.name());
}

// Calls `step` for each batch of changes in `files` that extends beyond the position `known`, until `step` returns
// false. Returns an error message if missing changes or a damaged file end the iteration earlier. A damaged file is
// ignored if other files contain the same changes.
std::string follow(const InputFolder& folder, const std::vector<BackupFile>& files, Cursor known, const Step& step) {
  std::string damage;
  std::string obstacle;
  bool is_over = false;
  for (auto file = files.begin(); file != files.end() && !is_over; ++file) {
    std::string torn = read_changes(folder, *file, [&](Time time, const Increment& increment) {
      const bool continues = known.covers(increment.from);
      if (continues) damage.clear();
      if (known.covers(increment.to)) return true;
      if (!continues) obstacle = "changes are missing before " + file->name();
      is_over = !continues || !step(known, time, increment);
      known.position = std::max(known.position, increment.to.position);
      known.index = std::max(known.index, increment.to.index);
      return !is_over;
    });
    if (damage.empty()) damage = std::move(torn);
  }
  return damage.empty() ? obstacle : damage;
}

}  // namespace

void refuse_folder(const InputFolder& folder, const std::string& what) {
  throw base::FatalError(base::ExitCode::corrupt, folder.name() + " " + what);
}

bool Goal::is_after(const BackupFile& full) const {
  return full.at.revision() <= revision.value_or(INT64_MAX) && (!cursor || cursor->covers(full.at));
}

std::string read_changes(const InputFolder& folder, const BackupFile& file,
                         const std::function<bool(Time, const Increment&)>& visit) {
  const auto input = open_listed(folder, file);
  if (!input) return file.kind == BackupFile::Kind::open ? "" : file.name() + " is gone";
  bool is_over = false;
  const std::uint64_t whole_bytes = for_each_increment(*input, [&](Time time, const Increment& increment) {
    is_over = !visit(time, increment);
    return !is_over;
  });
  const bool is_torn = whole_bytes < input->size_bytes() || input->size_bytes() == 0;
  if (is_over || !is_torn || file.kind == BackupFile::Kind::open) return {};
  return file.name() + " is cut short or damaged at byte " + std::to_string(whole_bytes);
}

Reach reach_of(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Goal goal) {
  Reach reach{full.at, full.time, -1, 0, {}};
  const kv::Revision revision_limit = goal.cursor ? goal.cursor->revision() : goal.revision.value_or(INT64_MAX);
  const base::Index index_limit = goal.cursor ? goal.cursor->index : base::Index(UINT64_MAX);
  const auto step = [&](const Cursor& known, Time time, const Increment& increment) {
    if (goal.cursor && known.covers(*goal.cursor)) return false;
    const kv::Revision revision = std::min(increment.to.revision(), revision_limit);
    if (revision > reach.end.revision() || revision == increment.to.revision()) reach.time = time;
    reach.end = Cursor::after(full.at.cluster, std::max(revision, reach.end.revision()),
                              std::max(std::min(increment.to.index, index_limit), reach.end.index));
    if (increment.compacted <= revision) reach.compacted = std::max(reach.compacted, increment.compacted);
    for (const kv::RecordWrite& record : increment.records) reach.size_bytes += record.bytes.size();
    return revision == increment.to.revision();
  };
  reach.obstacle = follow(folder, catalog.changes_after(full), full.at, step);
  // The backup's last file may be a full snapshot that is newer than the last change that could be replayed. In that
  // case the changes in between are missing from the backup.
  const BackupFile& last = catalog.last(full.at.cluster);
  const bool is_short = last.kind == BackupFile::Kind::full && goal.is_after(last) && !reach.end.covers(last.at);
  if (reach.obstacle.empty() && is_short) reach.obstacle = "changes are missing before " + last.name();
  return reach;
}

std::unique_ptr<SnapshotFile> open_full(const InputFolder& folder, const BackupFile& full, const Progress& progress) {
  try {
    auto input = folder.open(full.name());
    if (!input) refuse_folder(folder, "has lost " + full.name());
    auto snapshot = std::make_unique<SnapshotFile>(std::move(input), Digest::required, progress);
    const bool is_foreign = snapshot->provenance() && snapshot->provenance()->cluster != full.at.cluster;
    if (is_foreign || snapshot->applied_index() != full.at.index)
      refuse_folder(folder, "holds another snapshot under the name " + full.name());
    return snapshot;
  } catch (const base::FatalError& error) {
    if (error.code() != base::ExitCode::corrupt && error.code() != base::ExitCode::disk) throw;
    throw UnusableSnapshot(error.what());
  }
}

Chain::Chain(const InputFolder& folder, const Catalog& catalog, const BackupFile& full,
             std::unique_ptr<SnapshotFile> snapshot, Reach reach)
    : folder_(folder),
      full_(full),
      changes_(catalog.changes_after(full)),
      reach_(std::move(reach)),
      snapshot_(std::move(snapshot)) {}

kv::Revision Chain::compacted() const { return std::max(snapshot_->compacted(), reach_.compacted); }

void Chain::replay(const std::function<void(const Cursor&, const Increment&)>& visit) const {
  bool is_whole = full_.at.covers(reach_.end);
  if (is_whole) return;
  follow(folder_, changes_, full_.at, [&](const Cursor& known, Time, const Increment& increment) {
    visit(known, increment);
    is_whole = std::max(known.position, increment.to.position) >= reach_.end.position &&
               std::max(known.index, increment.to.index) >= reach_.end.index;
    return !is_whole;
  });
  if (!is_whole) refuse_folder(folder_, "has lost files while it was read: try again");
}

Tables Chain::tables() const {
  Tables tables = snapshot_->tables();
  replay([&](const Cursor& known, const Increment& increment) {
    for (const kv::TableChange& change : increment.table_changes) {
      if (change.index <= known.index) continue;
      if (change.index > reach_.end.index || change.revision > reach_.end.revision()) continue;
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
