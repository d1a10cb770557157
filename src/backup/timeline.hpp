// Finds the point in a cluster's history that its backup had reached at a given wall-clock time. The clock may have
// jumped while the backup ran, so the backup's timestamps are not necessarily ascending. The search therefore reads all
// of the cluster's changes in revision order. It does I/O only through InputFolder.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/catalog.hpp"

namespace whitewater::backup {

// The longest interval between two timestamps in a backup that is still considered up to date. If the cluster is idle
// for longer, the backup process writes an empty batch of changes to show that it was running.
inline constexpr auto silence_max = std::chrono::seconds(2);

// Describes how far a backup had got at a given wall-clock time, and which changes it received next.
struct Moment {
  Cursor at;
  Time time;
  // The time at which the backup received the first changes after the position `at`, or nullopt if the backup ends at
  // `at`.
  std::optional<Time> next_time{};
  kv::Revision next_revision = 0;
  // Whether the backup shows that the cluster made no changes between `time` and `next_time`.
  bool is_quiet = false;
  // An error message if the changes that follow the position `at` are missing from the backup or damaged. Empty
  // otherwise.
  std::string obstacle{};
  // Whether the backup was lagging behind, because the member had more changes to send.
  bool is_behind = false;

  // Returns whether the backup is known to have been up to date at `wanted`, which must be before `next_time`.
  [[nodiscard]] bool is_current_at(Time wanted) const {
    return !is_behind && (is_quiet || wanted - time <= silence_max);
  }
};

struct Moments {
  // How far the backup had got at the requested wall-clock time. This list normally has one element. It may have
  // several, up to a fixed limit, if the clock jumped backwards and passed that time again. It is empty if the backup
  // began after that time.
  std::vector<Moment> found;
  // Whether the clock of the backup process jumped backwards across the requested time. That time then occurred more
  // than once, so it does not identify a single point in the backup.
  bool is_ambiguous = false;
};
[[nodiscard]] Moments moments_at(const InputFolder& folder, const Catalog& catalog, base::ClusterId cluster, Time time,
                                 const Progress& progress);

}  // namespace whitewater::backup
