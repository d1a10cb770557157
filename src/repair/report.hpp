// Report: what a member says of damage in its data, of the repair, and of the checks that look for damage. Plain values.
// Members tell it each other; probes, metrics, `doctor`, `check` and the cluster page show it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.hpp"
#include "repair/remedy.hpp"

namespace whitewater::repair {

// The numbers travel between members.
enum class Condition : std::uint8_t {
  whole = 0,
  mending = 1,    // damaged, and the repair is under way or waits for its turn
  stuck = 2,      // damaged, and no member that answers has what is missing
  disputed = 3,   // members differ, and no majority agrees: no member is repaired
  worn = 4,       // damaged once more than repairs_per_day_max allows: the disk is to be replaced
  left_alone = 5  // damaged, and auto_repair is off or there is no other member
};

// Where damage was found. `difference`: the checksums are right, and the records are not those of the majority.
enum class Part : std::uint8_t { store = 0, log = 1, small_file = 2, difference = 3 };
inline constexpr std::size_t part_count = 4;

inline constexpr std::size_t report_text_bytes_max = 1024;

// Of the scrub, or of the comparison with other members.
struct PassReport {
  std::uint64_t number = 0;  // of the pass that runs or ran last, counted from 1 in this process; 0: none has begun
  bool is_running = false;
  std::uint64_t done_bytes = 0;
  std::uint64_t total_bytes = 0;  // an estimate
  // Since the last whole pass ended, also in an earlier process. Before the first one: since the first began.
  std::uint64_t age_seconds = 0;
  bool has_ever_ended = false;
  std::uint64_t read_bytes_total = 0;  // by all passes of this process
  bool operator==(const PassReport&) const = default;
};

struct Report {
  Condition condition = Condition::whole;
  std::string damage;  // what and where, a sentence without a full stop; while whole: the last one that was mended
  std::string remedy;  // What the repair is doing now, or what it is waiting for. Only people read this text.
  RemedyKind remedy_kind = RemedyKind::other;
  std::uint64_t copied_bytes = 0;  // of a store that is being copied
  std::uint64_t store_bytes = 0;   // what that copy will take; 0: none is under way
  std::uint32_t repairs_in_a_day = 0;
  std::array<std::uint64_t, part_count> found_total{};  // by Part, in this process
  std::uint64_t repairs_total = 0;                      // in this process
  PassReport scrub;
  PassReport comparison;
  bool is_last_comparison_partial = false;  // no other member could answer for some of the records
  bool operator==(const Report&) const = default;
};

struct MemberReport {
  base::NodeId id;
  std::string name;              // as the configuration has it
  std::optional<Report> report;  // nothing: it does not answer, or `is_earlier_version`
  bool is_earlier_version = false;
};

}  // namespace whitewater::repair
