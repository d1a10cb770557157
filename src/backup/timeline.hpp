// Finds the point in a cluster's history that its backup had reached at a given wall-clock time. The times in a backup
// folder come from the backup's clock, which may have jumped, so only the order of the history is trusted. The search
// reads all increments of the cluster, and does I/O only through InputFolder.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/catalog.hpp"

namespace whitewater::backup {

// A backup that is keeping up records an increment at least this often, or records afterwards that nothing changed in
// the meantime.
inline constexpr auto silence_max = std::chrono::seconds(2);

// The last state that the backup had received by a given time, and what it received next.
struct Moment {
  Cursor at;
  Time time;
  // The time at which the backup received the next state, or nullopt if the backup ends here.
  std::optional<Time> next_time{};
  kv::Revision next_revision = 0;
  // Whether it is known that nothing changed between `time` and `next_time`.
  bool is_quiet = false;
  // A description of the gap or damage that follows this state, or empty if none does.
  std::string obstacle{};
  // Whether the backup was lagging behind, because the member had more changes to send.
  bool is_behind = false;

  // Returns whether the backup is known to have been up to date at `wanted`, which must be before `next_time`.
  [[nodiscard]] bool is_current_at(Time wanted) const {
    return !is_behind && (is_quiet || wanted - time <= silence_max);
  }
};

struct Moments {
  // The states that match the requested time, up to a small limit. The list is empty if the backup begins after that
  // time.
  std::vector<Moment> found;
  // Whether the backup's clock jumped back across the requested time, so that it showed that time more than once or
  // skipped it.
  bool is_ambiguous = false;
};
[[nodiscard]] Moments moments_at(const InputFolder& folder, const Catalog& catalog, base::ClusterId cluster, Time time,
                                 const Progress& progress);

}  // namespace whitewater::backup
