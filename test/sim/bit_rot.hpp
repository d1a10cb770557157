// Bit rot in the log: what was synced and acknowledged comes back with other bits, or not at all. The log notices that in
// the header blocks and batches that some later batch or header vouches for, and in files that are not in use. In the last
// batch it does not (docs/internals/log-format.md, "What cannot be noticed"). Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/rng.hpp"
#include "log/crash_disk.hpp"

namespace whitewater::sim {

struct VouchedRegion {
  log::Slot slot = 0;
  std::uint32_t offset_bytes = 0;
  std::uint32_t size_bytes = 0;  // without the padding
  std::uint64_t sequence = 0;    // of the batch; of the first one behind a segment's header
};

// In the order of the log; `recovered` is what recovery makes of the disk as it is.
[[nodiscard]] std::vector<VouchedRegion> vouched_regions(log::CrashDisk& disk, const log::RecoveredLog& recovered);

// Flips bits, zeroes a sector, loses the write or misdirects another one there. Says what was done.
[[nodiscard]] std::string rot(log::CrashDisk& disk, const VouchedRegion& region, base::Rng& rng);

// A CrashDisk that remembers what it would hold without rot, so that it can rot again.
class RottingDisk {
 public:
  RottingDisk(base::NodeId node, log::Slot slots, std::uint32_t segment_bytes)
      : node_(node), actual_(slots, segment_bytes) {}

  void submit(const log::WriteOp& op);
  void complete(std::uint64_t id);
  void make_slot(log::Slot slot);
  void crash_random(base::Rng& rng);
  [[nodiscard]] log::CrashDisk& actual() { return actual_; }
  [[nodiscard]] bool has_rotted() const { return intended_.has_value(); }

  // Each says what it has done; nothing if the log is too young for it. `per_mille` is the place within the log.
  [[nodiscard]] std::optional<std::string> rot_in_use(std::uint64_t per_mille, base::Rng& rng);
  // Only while nothing writes.
  [[nodiscard]] std::optional<std::string> rot_last_batch(base::Rng& rng);
  [[nodiscard]] std::optional<std::string> rot_unused(base::Rng& rng);
  // Anywhere, also at the end of the log.
  [[nodiscard]] std::optional<std::string> make_bad_sectors(base::Rng& rng);
  // Only while nothing writes.
  [[nodiscard]] std::optional<std::string> erase();

  // What a start would find without the damage that it can notice.
  [[nodiscard]] log::RecoveredLog recover_intended(core::Index keep_from);
  // The same without its entries. Nothing if the log has no entry yet.
  [[nodiscard]] std::optional<log::RecoveredLog> intended_log();

 private:
  // Notes the fault, unless it would be the second one at the end of the log. One of those could hide the other.
  [[nodiscard]] bool may_damage(const log::RecoveredLog& log, log::Slot slot);

  base::NodeId node_;
  log::CrashDisk actual_;
  std::optional<log::CrashDisk> intended_;
  std::set<log::Slot> damaged_;
};

}  // namespace whitewater::sim
