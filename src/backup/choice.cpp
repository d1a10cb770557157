#include "backup/choice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backup/timeline.hpp"

namespace whitewater::backup {
namespace {

[[noreturn]] void refuse_choice(const InputFolder& folder, const Catalog& catalog, std::string text) {
  for (const base::ClusterId cluster : catalog.all_clusters()) {
    const BackupFile& last = catalog.last(cluster);
    const std::vector<BackupFile> fulls = catalog.fulls(cluster);
    text += fmt::format("\n  cluster {} got to about revision {} at {}; {}", base::to_hex(cluster), last.at.revision(),
                        format_time(last.time),
                        fulls.empty() ? "it has no snapshot" : "its last snapshot is " + fulls.back().name());
  }
  refuse_folder(folder, text);
}

[[noreturn]] void refuse_clusters(const InputFolder& folder, const Catalog& catalog, const std::string& why) {
  refuse_choice(folder, catalog, "holds the backups of several clusters, and " + why + ". Choose with --cluster:");
}

[[noreturn]] void refuse_too_early(const InputFolder& folder, const Catalog& catalog,
                                   const std::vector<base::ClusterId>& clusters) {
  for (const base::ClusterId cluster : clusters) {
    const std::vector<BackupFile> fulls = catalog.fulls(cluster);
    if (fulls.empty()) continue;
    refuse_folder(folder,
                  fmt::format("does not go back that far: cluster {} begins with revision {} at {}",
                              base::to_hex(cluster), fulls.front().at.revision(), format_time(fulls.front().time)));
  }
  refuse_choice(folder, catalog, "holds no full snapshot of cluster " + base::to_hex(clusters.back()) + ":");
}

std::vector<BackupFile> fulls_before(const Catalog& catalog, base::ClusterId cluster, const Goal& goal) {
  std::vector<BackupFile> fulls = catalog.fulls(cluster);
  std::erase_if(fulls, [&](const BackupFile& full) { return !goal.is_after(full); });
  return fulls;
}

base::ClusterId cluster_with(const InputFolder& folder, const Catalog& catalog,
                             const std::vector<base::ClusterId>& clusters, kv::Revision revision) {
  std::vector<BackupFile> starts;
  for (const base::ClusterId cluster : clusters) {
    const std::vector<BackupFile> fulls = fulls_before(catalog, cluster, {revision});
    if (!fulls.empty()) starts.push_back(fulls.back());
  }
  if (starts.empty()) refuse_too_early(folder, catalog, clusters);
  if (starts.size() == 1) return starts.back().at.cluster;
  const BackupFile nearest = std::ranges::max(starts, {}, [](const BackupFile& full) { return full.at.revision(); });
  // The folder holds backups of several clusters. Narrow the choice by dropping the clusters that never reached
  // `revision`. A cluster whose backup merely has a gap at `revision` remains a candidate.
  std::erase_if(starts, [&](const BackupFile& full) {
    return catalog.last(full.at.cluster).at.revision() < revision &&
           reach_of(folder, catalog, full, {revision}).end.revision() < revision;
  });
  if (starts.size() > 1) refuse_clusters(folder, catalog, "more than one of them had that revision");
  return (starts.empty() ? nearest : starts.back()).at.cluster;
}

[[noreturn]] void refuse_clock(const InputFolder& folder, base::ClusterId cluster, const Moments& moments) {
  std::string text = fmt::format(
      "cannot tell that time: the backup's clock has gone back across it. Choose with --revision. In cluster {}:",
      base::to_hex(cluster));
  for (const Moment& moment : moments.found) {
    text += fmt::format("\n  revision {} came at {}, and {}", moment.at.revision(), format_time(moment.time),
                        moment.next_time ? "what follows at " + format_time(*moment.next_time) : "is the last");
  }
  refuse_folder(folder, text);
}

Moment moment_of(const InputFolder& folder, const Catalog& catalog, const std::vector<base::ClusterId>& clusters,
                 Time time, const Progress& progress) {
  std::vector<Moment> moments;
  for (const base::ClusterId cluster : clusters) {
    const Moments found = moments_at(folder, catalog, cluster, time, progress);
    if (found.is_ambiguous) refuse_clock(folder, cluster, found);
    moments.insert(moments.end(), found.found.begin(), found.found.end());
  }
  if (moments.empty()) refuse_too_early(folder, catalog, clusters);
  std::ranges::sort(moments, {}, &Moment::time);
  if (std::any_of(moments.begin(), moments.end() - 1, [](const Moment& one) { return one.next_time.has_value(); }))
    refuse_clusters(folder, catalog, "more than one of them ran at that time");
  const Moment& moment = moments.back();
  if (moment.obstacle.empty() || moment.time == time) return moment;
  refuse_folder(
      folder,
      fmt::format("has a gap at that time. Cluster {} leads only to revision {} of {}: {}. --revision {} restores that",
                  base::to_hex(moment.at.cluster), moment.at.revision(), format_time(moment.time), moment.obstacle,
                  moment.at.revision()));
}

// Returns a warning that writes from before `time` may be missing. Returns an empty string if the backup is known to
// have been up to date at `time`.
std::string doubt_about(const Moment& moment, Time time) {
  if (moment.is_current_at(time)) return {};
  if (moment.is_behind) {
    return "the backup was still catching up at that time, so writes from before it are missing: choose with --revision";
  }
  if (!moment.next_time) {
    return fmt::format(
        "the backup of this cluster ends at {}, before that time. Writes in between, if any, are missing",
        format_time(moment.time));
  }
  return fmt::format(
      "the backup received nothing between {} and {}, and then the changes up to revision {}. If it was away, writes "
      "from before that time are missing: choose with --revision",
      format_time(moment.time), format_time(*moment.next_time), moment.next_revision);
}

bool is_reached(const Goal& goal, const Reach& reach) {
  if (goal.cursor) return reach.end.revision() >= goal.cursor->revision() && reach.end.index >= goal.cursor->index;
  return goal.revision ? reach.end.revision() >= *goal.revision : reach.obstacle.empty();
}

Reach reach_or_refuse(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, const Goal& goal) {
  Reach reach = reach_of(folder, catalog, full, goal);
  if (is_reached(goal, reach)) return reach;
  const kv::Revision reached = reach.end.revision();
  refuse_folder(folder, fmt::format("leads in cluster {} only to revision {} of {}{}{}. --revision {} restores that",
                                    base::to_hex(full.at.cluster), reached, format_time(reach.time),
                                    reach.obstacle.empty() ? "" : ": ", reach.obstacle, reached));
}

std::unique_ptr<Chain> open_chain(const InputFolder& folder, const Catalog& catalog, std::vector<BackupFile> fulls,
                                  const Goal& goal, const Progress& progress, std::vector<std::string>& warnings) {
  std::string damage;
  for (; !fulls.empty(); fulls.pop_back()) {
    try {
      auto snapshot = open_full(folder, fulls.back(), progress);
      auto chain = std::make_unique<Chain>(folder, catalog, fulls.back(), std::move(snapshot),
                                           reach_or_refuse(folder, catalog, fulls.back(), goal));
      if (!damage.empty()) warnings.push_back(damage + "The restore begins with " + fulls.back().name() + " instead");
      return chain;
    } catch (const UnusableSnapshot& error) {
      damage += std::string(error.what()) + ". ";
    } catch (const base::FatalError& error) {
      throw base::FatalError(error.code(), damage + error.what());
    }
  }
  throw base::FatalError(base::ExitCode::corrupt, damage + "No other snapshot can stand in: fetch a copy of that file");
}

}  // namespace

std::string doubt_about_newest(const Catalog& catalog) {
  std::vector<base::ClusterId> others = catalog.all_clusters();
  if (others.size() < 2) return {};
  const base::ClusterId newest = others.back();
  others.pop_back();
  if (catalog.fulls(newest).empty()) return "the newest has no full snapshot";
  for (const base::ClusterId other : others) {
    const BackupFile& last = catalog.last(other);
    if (last.at.revision() > catalog.last(newest).at.revision())
      return "the newest has a lower revision than an earlier one";
    if (last.time > catalog.first(newest).time) return "they ran at the same time";
  }
  return {};
}

Choice choose_state(const InputFolder& folder, const Catalog& catalog, const Target& target, const Progress& progress) {
  std::vector<base::ClusterId> clusters = catalog.all_clusters();
  if (clusters.empty()) refuse_folder(folder, "holds no full snapshot of `whitewater backup`");
  if (target.full && target.cluster && target.full->at.cluster != target.cluster)
    refuse_folder(folder, "holds " + target.full->name() + " of another cluster than --cluster names");
  if (const auto named = target.full ? target.full->at.cluster : target.cluster) {
    if (std::ranges::count(clusters, *named) == 0)
      refuse_choice(folder, catalog, "holds no backup of cluster " + base::to_hex(*named) + ":");
    clusters = {*named};
  }

  Choice choice;
  Goal goal{target.revision};
  base::ClusterId cluster = clusters.back();
  if (target.time) {
    const Moment moment = moment_of(folder, catalog, clusters, *target.time, progress);
    goal.cursor = moment.at;
    cluster = moment.at.cluster;
    if (std::string doubt = doubt_about(moment, *target.time); !doubt.empty())
      choice.warnings.push_back(std::move(doubt));
  } else if (target.revision) {
    cluster = cluster_with(folder, catalog, clusters, *target.revision);
  } else if (const std::string doubt = doubt_about_newest(catalog); clusters.size() > 1 && !doubt.empty()) {
    refuse_clusters(folder, catalog, doubt);
  }

  if (target.full && !goal.is_after(*target.full))
    refuse_folder(folder, "cannot go back from " + target.full->name() + ": name an earlier snapshot, or the folder");
  std::vector<BackupFile> fulls = target.full ? std::vector{*target.full} : fulls_before(catalog, cluster, goal);
  if (fulls.empty()) refuse_too_early(folder, catalog, {cluster});
  choice.chain = open_chain(folder, catalog, std::move(fulls), goal, progress, choice.warnings);
  return choice;
}

}  // namespace whitewater::backup
