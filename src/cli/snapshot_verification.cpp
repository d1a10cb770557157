#include "cli/snapshot_verification.hpp"

#include "backup/chain.hpp"

namespace whitewater::cli {
namespace {

backup::Cursor read_all(const backup::SnapshotFile& file, base::ClusterId cluster, const backup::Progress& progress) {
  (void)file.tables();
  const kv::Revision revision = file.read([&](kv::RecordId, const kv::RecordView&) { progress("verifying", 0, 0); });
  return backup::Cursor::after(cluster, revision, file.applied_index());
}

std::vector<backup::BackupFile> fulls_to_verify(const backup::Catalog& catalog, base::ClusterId followed) {
  const std::vector<base::ClusterId> clusters = catalog.clusters();
  return catalog.fulls(clusters.empty() || !catalog.fulls(followed).empty() ? followed : clusters.back());
}

}  // namespace

backup::Cursor verify_snapshot(const std::string& path, base::ClusterId cluster, const backup::Progress& progress) {
  backup::drop_from_cache(path);
  return read_all(backup::SnapshotFile(backup::InputFile::open(path), backup::Digest::required, progress), cluster,
                  progress);
}

FolderVerdict verify_folder(const backup::Directory& folder, const backup::Catalog& catalog, backup::Cursor end,
                            const backup::Progress& progress) {
  const auto uncache = [&](const backup::BackupFile& file) {
    backup::drop_from_cache(folder.name() + "/" + file.name());
  };
  FolderVerdict verdict;
  for (auto fulls = fulls_to_verify(catalog, end.cluster); !verdict.whole && !fulls.empty(); fulls.pop_back()) {
    const backup::BackupFile& full = fulls.back();
    try {
      uncache(full);
      if (read_all(*open_full(folder, full, progress), full.at.cluster, progress) != full.at)
        throw backup::UnusableSnapshot(full.name() + " is another snapshot than its name says");
      verdict.whole = full;
    } catch (const backup::UnusableSnapshot& error) {
      verdict.problems.emplace_back(error.what());
    }
  }
  if (!verdict.whole || verdict.whole->at.cluster != end.cluster) return verdict;
  for (const backup::BackupFile& file : catalog.changes_after(*verdict.whole)) uncache(file);
  std::string obstacle;
  try {
    const backup::Reach reach = reach_of(folder, catalog, *verdict.whole, {});
    const bool is_short = !reach.end.covers(backup::Cursor::after(end.cluster, end.revision(), end.index));
    obstacle = reach.obstacle.empty() && is_short ? "the last changes are missing" : reach.obstacle;
  } catch (const base::FatalError& error) {
    obstacle = error.what();
  }
  verdict.leads_to_end = obstacle.empty();
  if (!verdict.leads_to_end) verdict.problems.push_back("gap: " + obstacle);
  return verdict;
}

}  // namespace whitewater::cli
