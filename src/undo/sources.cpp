#include "undo/sources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "backup/choice.hpp"
#include "backup/files.hpp"

namespace whitewater::undo {
namespace {

[[noreturn]] void refuse_source(const std::string& why) { throw base::FatalError(base::ExitCode::corrupt, why); }

[[noreturn]] void refuse_other(const std::string& path, const std::vector<base::ClusterId>& held,
                               base::ClusterId wanted) {
  std::string names;
  for (const base::ClusterId cluster : held) names += (names.empty() ? "" : " and ") + base::to_hex(cluster);
  refuse_source(fmt::format(
      "{} is the backup of another cluster: of {}, and not of {}. To take keys from it all the same, add --cluster {}",
      path, names, base::to_hex(wanted), base::to_hex(held.back())));
}

}  // namespace

Sources::Sources(Cluster* cluster, const BackupChoice& choice, const Observer& observer)
    : cluster_(cluster), observer_(observer) {
  if (choice.path.empty()) return;
  std::error_code error;
  const bool is_folder = std::filesystem::is_directory(choice.path, error);
  if (is_folder) {
    open_folder(choice);
  } else {
    open_file(choice);
  }
  // If a cluster is rolled back to older disks, `whitewater backup` moves the abandoned history into an "aside" folder.
  // The live cluster has since reused those revision numbers, so treat such a folder as a different cluster's backup.
  const std::filesystem::path path = std::filesystem::canonical(choice.path);
  if (backup::is_aside_name((is_folder ? path : path.parent_path()).filename().string())) kinship_ = Kinship::foreign;
  if (is_cluster_a_source()) compare_histories();
}

// Checks that the live cluster and the backup share a history, by verifying that the cluster holds the backup's last
// changes. Equal cluster ids do not prove that. A restored etcd keeps its ids, as do members that are rolled back to
// older disks, and both then reuse revision numbers.
void Sources::compare_histories() {
  cluster_trusted_from_ = backup_->end();
  std::map<std::string_view, Change> newest;
  for (const KeptChange& kept : backup_->last_changes()) newest[kept.get().key] = kept.get();
  std::vector<Difference> keys;
  for (const auto& [key, change] : newest) {
    const Side side = change.kind == Kind::deleted ? Side() : Side::of(change.revision, change.value, change.lease);
    keys.push_back({std::string(key), side, {}});
  }
  try {
    if (!cluster_->reaches(backup_->end()) || keys.empty()) return;
    read_sides(*cluster_->state_at(backup_->last_changes().back().get().revision), keys, &Difference::to);
    const auto is_equal = [](const Difference& one) { return one.from.holds(one.to) && one.from.id == one.to.id; };
    cluster_trusted_from_ = 0;
    if (std::ranges::all_of(keys, is_equal)) return;
  } catch (const Refusal& refusal) {
    // Only the error "future revision" shows that the live cluster lacks the backup's last changes. Other errors, such
    // as a compacted revision or a missing permission, do not show that the two histories differ.
    if (!refusal.is(api::Error::future_revision)) return;
  }
  kinship_ = Kinship::foreign;
  observer_.on_note(
      fmt::format("the cluster's history differs from that in {0}, as after a restore. All revisions are those of {0}",
                  backup_->name()));
}

std::string Sources::describe_other_clusters(kv::Revision revision) const {
  std::string text;
  for (const auto& [cluster, end] : others_) {
    if (end < revision) continue;
    text += fmt::format(". {0} also holds cluster {1} up to revision {2}: --cluster {1} reads that history",
                        backup_->name(), base::to_hex(cluster), end);
  }
  return text;
}

void Sources::open_folder(const BackupChoice& choice) {
  auto folder = std::make_unique<backup::Directory>(choice.path);
  const backup::Catalog catalog(folder->list());
  const std::vector<base::ClusterId> held = catalog.all_clusters();
  if (held.empty())
    refuse_source(choice.path + " holds no backup of `whitewater backup`. Name its folder, or a snapshot file");
  const bool is_newest = !choice.cluster && (cluster_ == nullptr || choice.is_of_any_cluster);
  if (const std::string doubt = is_newest ? doubt_about_newest(catalog) : ""; !doubt.empty())
    refuse_source(choice.path + " holds several clusters, and " + doubt +
                  ". `snapshot status` lists them for --cluster");
  const base::ClusterId live = cluster_ != nullptr ? cluster_->id() : base::ClusterId();
  const base::ClusterId wanted = is_newest ? held.back() : choice.cluster.value_or(live);
  if (std::ranges::count(held, wanted) == 0) refuse_other(choice.path, held, wanted);
  chosen_ = wanted;
  kinship_ = wanted == live ? Kinship::same : Kinship::foreign;
  backup_ = BackupSource::of_folder(std::move(folder), wanted, observer_);
  for (const base::ClusterId other : held) {
    if (other == wanted || choice.cluster) continue;
    others_.emplace_back(
        other, BackupSource::of_folder(std::make_unique<backup::Directory>(choice.path), other, observer_)->end());
  }
}

void Sources::open_file(const BackupChoice& choice) {
  auto file = std::make_shared<backup::SnapshotFile>(backup::InputFile::open(choice.path), backup::Digest::optional,
                                                     observer_.on_bytes);
  if (!file->has_digest())
    observer_.on_note(choice.path + " has no SHA-256, so damage to its values would go unnoticed");
  const base::ClusterId live = cluster_ != nullptr ? cluster_->id() : base::ClusterId();
  const bool takes_any = choice.is_of_any_cluster || (cluster_ == nullptr && !choice.cluster);
  if (const auto& provenance = file->provenance()) {
    const base::ClusterId wanted = choice.cluster.value_or(live);
    if (provenance->cluster != wanted && !takes_any) refuse_other(choice.path, {provenance->cluster}, wanted);
    kinship_ = provenance->cluster == live ? Kinship::same : Kinship::foreign;
  } else {
    kinship_ = !takes_any && shares_a_member(*file) ? Kinship::alike : Kinship::foreign;
    if (kinship_ == Kinship::foreign && !takes_any) {
      refuse_source(choice.path + " may be the backup of another cluster: it names none, and no member of this one. " +
                    "To take keys from it all the same, add --cluster any");
    }
  }
  backup_ = BackupSource::of_file(std::move(file), observer_);
}

bool Sources::shares_a_member(const backup::SnapshotFile& file) const {
  if (cluster_ == nullptr) return false;
  const auto list = cluster_->ask<etcdserverpb::MemberListResponse>(client::reading("/etcdserverpb.Cluster/MemberList"),
                                                                    etcdserverpb::MemberListRequest());
  const std::vector<std::uint64_t> saved = file.members();
  return std::ranges::any_of(list.members(),
                             [&](const auto& member) { return std::ranges::count(saved, member.id()) != 0; });
}

Dated Sources::revision_of(const Point& point) const {
  if (const auto* revision = std::get_if<kv::Revision>(&point)) {
    if (*revision <= last_revision()) return {*revision};
    refuse_source(fmt::format("there is no revision {} yet: {} is at revision {}{}", *revision,
                              is_cluster_a_source() ? "the cluster" : backup_->name(), last_revision(),
                              describe_other_clusters(*revision)));
  }
  const auto* time = std::get_if<Time>(&point);
  if (!backup_) {
    throw base::FatalError(base::ExitCode::usage,
                           time == nullptr ? "the point `end` needs a backup: --from"
                                           : "a time needs the folder of `whitewater backup` as --from, because the "
                                             "cluster keeps no times. `whitewater history` shows the revisions");
  }
  if (time == nullptr) return {backup_->end()};
  return backup_->revision_at(*time, is_cluster_a_source() ? std::optional(cluster_->revision()) : std::nullopt);
}

Past Sources::state_at(const Point& point) const {
  const auto [revision, doubt] = revision_of(point);
  if (!doubt.empty())
    refuse_source(doubt + ". Give a revision instead; `whitewater history` shows them" + describe_other_clusters(0));
  // After a restore, the same revision number may exist in both the old and the new cluster.
  if (const std::string others = describe_other_clusters(revision); !others.empty() && point == Point(revision)) {
    refuse_source(
        fmt::format("it is not clear which cluster revision {} is of{}. For the current one, add --cluster {}",
                    revision, others, base::to_hex(chosen_)));
  }
  const bool may_ask_cluster = is_cluster_a_source() && revision <= cluster_->revision() &&
                               revision >= cluster_trusted_from_ && !std::holds_alternative<EndOfBackup>(point);
  std::string lack = ". For an earlier point, name a backup folder or a snapshot file with --from";
  try {
    const Lineage lineage = kinship_ == Kinship::same ? Lineage::presumed : Lineage::unknown;
    if (backup_ && revision <= backup_->end()) return {backup_->state_at(revision), revision, backup_->name(), lineage};
    if (backup_) lack = fmt::format(", and {} ends at revision {}", backup_->name(), backup_->end());
  } catch (const base::FatalError& error) {
    if (!may_ask_cluster || error.code() != base::ExitCode::corrupt) throw;
    lack = std::string(", and ") + error.what();
  }
  if (cluster_->reaches(revision))
    return {cluster_->state_at(revision), revision, "the cluster's history", Lineage::same};
  refuse_source(fmt::format("a compaction has removed the cluster's history before revision {}{}",
                            cluster_->history_start(), lack));
}

std::vector<Span> Sources::read_changes(const Selection& selection, Span span, const VisitChange& visit) const {
  const VisitChange visit_selected = [&](const Change& change) {
    if (selection.matches(change.key)) visit(change);
  };
  std::vector<Span> gaps;
  const FillSpan from_cluster = [&](Span lacking) {
    kv::Revision start = lacking.until;
    if (is_cluster_a_source()) {
      const kv::Revision trusted = std::max(lacking.after, cluster_trusted_from_);
      start = std::min(start, cluster_->reaches(trusted) ? trusted : cluster_->history_start());
    }
    if (start > lacking.after) gaps.push_back({lacking.after, start});
    if (start < lacking.until) cluster_->read_changes(selection.ranges(), {start, lacking.until}, visit_selected);
  };
  const FillSpan from_snapshots = [&](Span lacking) { backup_->read_snapshots(lacking, visit_selected, from_cluster); };
  if (span.is_empty()) return gaps;
  if (backup_) {
    backup_->read_increments(span, visit_selected, from_snapshots);
  } else {
    from_cluster(span);
  }
  return gaps;
}

}  // namespace whitewater::undo
