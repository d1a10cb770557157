// Where in the history of a cluster its backup was at a time of day. The times in a folder are those of the backup's
// clock, which may have jumped, so only the order of the history is trusted. Pure; reads all increments of the cluster.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/catalog.hpp"

namespace whitewater::backup {

// A backup that keeps up records an increment at least this often, or notes afterwards that nothing has changed.
inline constexpr auto silence_max = std::chrono::seconds(2);

// The last state that the backup had received by a time, and what it received next.
struct Moment {
  Cursor at;
  Time time;
  std::optional<Time> next_time{};  // nothing: the backup ends here
  kv::Revision next_revision = 0;
  bool is_quiet = false;   // nothing has changed until next_time
  std::string obstacle{};  // the gap or the damage that follows; empty: none
  bool is_behind = false;  // the member had more changes to send

  // The backup is known to have been up to date at this time, which lies before next_time.
  [[nodiscard]] bool is_current_at(Time wanted) const {
    return !is_behind && (is_quiet || wanted - time <= silence_max);
  }
};

struct Moments {
  // Empty: the backup begins later. At most a few.
  std::vector<Moment> found;
  // The clock has gone back across the time, so it has shown that time more than once or has skipped it.
  bool is_ambiguous = false;
};
[[nodiscard]] Moments moments_at(const InputFolder& folder, const Catalog& catalog, base::ClusterId cluster, Time time,
                                 const Progress& progress);

}  // namespace whitewater::backup
