#include "undo/sources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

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
  // The members have gone back to older disks, and have given the revisions of that history anew.
  const std::filesystem::path path = std::filesystem::canonical(choice.path);
  if (backup::is_aside_name((is_folder ? path : path.parent_path()).filename().string())) kinship_ = Kinship::foreign;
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
  kinship_ = wanted == live ? Kinship::same : Kinship::foreign;
  backup_ = BackupSource::of_folder(std::move(folder), wanted, observer_);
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
    refuse_source(fmt::format("there is no revision {} yet: {} is at revision {}", *revision,
                              is_cluster_a_source() ? "the cluster" : backup_->name(), last_revision()));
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
  if (!doubt.empty()) refuse_source(doubt + ". Give a revision instead; `whitewater history` shows them");
  const bool is_shared = is_cluster_a_source() && revision <= cluster_->revision();
  const bool may_ask_cluster = is_shared && !std::holds_alternative<EndOfBackup>(point);
  if (may_ask_cluster && cluster_->reaches(revision))
    return {cluster_->state_at(revision), revision, "the cluster's history", true};
  const auto compacted = [&] {
    return fmt::format("a compaction has removed the cluster's history before revision {}", cluster_->history_start());
  };
  if (!backup_)
    refuse_source(compacted() + ". For an earlier point, name a backup folder or a snapshot file with --from");
  try {
    return {backup_->state_at(revision), revision, backup_->name(), is_shared && kinship_ == Kinship::same};
  } catch (const base::FatalError& error) {
    if (!may_ask_cluster || error.code() != base::ExitCode::corrupt) throw;
    refuse_source(compacted() + ", and " + error.what());
  }
}

std::vector<Span> Sources::read_changes(const Selection& selection, Span span, const VisitChange& visit) const {
  const VisitChange visit_selected = [&](const Change& change) {
    if (selection.matches(change.key)) visit(change);
  };
  std::vector<Span> gaps;
  const FillSpan note_gap = [&](Span gap) { gaps.push_back(gap); };
  const std::vector<KeyRange> ranges = selection.ranges();
  const FillSpan fill = [&](Span lacking) {
    const kv::Revision start = is_cluster_a_source() ? cluster_->history_start() : lacking.until;
    const Span early{lacking.after, std::min(start, lacking.until)};
    const Span late{std::max(start, lacking.after),
                    is_cluster_a_source() ? std::min(lacking.until, cluster_->revision()) : 0};
    if (!early.is_empty() && backup_) backup_->read_snapshots(early, visit_selected, note_gap);
    if (!early.is_empty() && !backup_) note_gap(early);
    if (!late.is_empty()) cluster_->read_changes({ranges.front().begin, ranges.back().end}, late, visit_selected);
  };
  if (span.is_empty()) return gaps;
  if (backup_) {
    backup_->read_increments(span, visit_selected, fill);
  } else {
    fill(span);
  }
  return gaps;
}

}  // namespace whitewater::undo
