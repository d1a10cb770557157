// Report describes the damage in a member's data, its repair, and the checks that look for damage. It consists of plain
// values. Members send it to each other, and the probes, the metrics, `doctor`, `check` and the cluster page show it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.hpp"
#include "repair/remedy.hpp"

namespace whitewater::repair {

// The state of a member's data, where `whole` means intact. The numeric values are part of the peer protocol.
enum class Condition : std::uint8_t {
  whole = 0,
  mending = 1,    // The data is damaged, and the repair is in progress or waits for its turn.
  stuck = 2,      // The data is damaged, and no reachable member has the missing part.
  disputed = 3,   // The members' stores differ and no majority agrees, so no member is repaired.
  worn = 4,       // The data was damaged more often than repairs_per_day_max allows, so the disk should be replaced.
  left_alone = 5  // The data is damaged, and auto_repair is off or there is no other member.
};

// The part of a member's data in which damage was found. `difference` means that the checksums are correct, but the
// records differ from the majority's.
enum class Part : std::uint8_t { store = 0, log = 1, small_file = 2, difference = 3 };
inline constexpr std::size_t part_count = 4;

inline constexpr std::size_t report_text_bytes_max = 1024;

// The progress of a periodic background check: either the scrub, which verifies the checksums on disk, or the
// comparison of the store with other members. A pass is one run over all the data.
struct PassReport {
  // How many runs of this background check the process has started, including the current one.
  std::uint64_t number = 0;
  bool is_running = false;
  std::uint64_t done_bytes = 0;
  std::uint64_t total_bytes = 0;  // An estimate of the bytes that one complete run of this background check reads.
  // The time since this background check last ran to completion, even if that was before a restart. If it has never
  // completed, this is the time since it first began.
  std::uint64_t age_seconds = 0;
  bool has_ever_ended = false;
  // The bytes that this background check has read since the process started, over all its runs.
  std::uint64_t read_bytes_total = 0;
  bool operator==(const PassReport&) const = default;
};

struct Report {
  Condition condition = Condition::whole;
  // What is damaged and where, as a sentence without a full stop. If the member's data is intact now
  // (Condition::whole), it describes the last damage that was repaired.
  std::string damage;
  std::string remedy;  // What the repair is doing now, or what it is waiting for. See also `remedy_kind`.
  RemedyKind remedy_kind = RemedyKind::other;
  std::uint64_t copied_bytes = 0;  // The bytes copied so far, while a store is being copied.
  // The expected size of the store that is being copied, or 0 if no copy is in progress.
  std::uint64_t store_bytes = 0;
  std::uint32_t repairs_in_a_day = 0;
  std::array<std::uint64_t, part_count> found_total{};  // How often this process has found damage, indexed by Part.
  std::uint64_t repairs_total = 0;                      // The number of repairs that this process has made.
  PassReport scrub;
  PassReport comparison;
  // True if the last comparison of this member's whole store with other members left some records unconfirmed.
  bool is_last_comparison_partial = false;
  bool operator==(const Report&) const = default;
};

struct MemberReport {
  base::NodeId id;
  std::string name;  // The member's name in the cluster configuration.
  // The member's report, or nullopt if the member does not answer or runs an earlier version.
  std::optional<Report> report;
  bool is_earlier_version = false;
};

}  // namespace whitewater::repair
