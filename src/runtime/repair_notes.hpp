// RepairNotes: what a member remembers of damage over a restart: its last repairs, a store that differs from the majority,
// and how far the scrub and the comparison have got, and whether auth is on. Small text files in the data directory, which earlier versions leave
// alone. The replica's thread. Decides nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/whole_file.hpp"

namespace whitewater::runtime {

inline constexpr std::size_t noted_repairs_max = 1000;

struct PassNote {
  std::int64_t ended_unix_s = 0;  // of the last whole pass; before the first one, when that began
  bool has_ever_ended = false;
  bool is_running = false;
  std::uint64_t done_bytes = 0;
  std::uint64_t major = 0;  // the place; its meaning is the reader's
  std::uint64_t minor = 0;
  bool operator==(const PassNote&) const = default;
};

struct PassNotes {
  PassNote scrub;
  PassNote comparison;
  bool operator==(const PassNotes&) const = default;
};

class RepairNotes {
 public:
  explicit RepairNotes(std::string directory);

  // A time in the future, after a clock was set back, does not count.
  [[nodiscard]] std::uint32_t repairs_in_a_day(std::int64_t unix_s) const;
  [[nodiscard]] const std::string& last_damage() const { return last_damage_; }
  // How the store in this folder differs; empty: it does not.
  [[nodiscard]] std::string difference_of(const std::string& store_folder) const;
  [[nodiscard]] const std::optional<PassNotes>& passes() const { return passes_; }
  // Auth was on when the store was last whole.
  [[nodiscard]] bool is_guarded() const { return is_guarded_; }
  // See repair::ComparisonFsm::doubts_majority().
  [[nodiscard]] bool doubts_majority() const { return doubts_majority_; }
  [[nodiscard]] std::vector<SmallFile> files() const;

  // A full volume may lose any of them. The next comparison finds a difference again.
  void note_repair(std::int64_t unix_s, const std::string& damage);
  void note_difference(const std::string& store_folder, const std::string& sentence);
  void forget_difference();
  void store(const PassNotes& passes);
  void note_guarded(bool is_guarded);
  void note_doubts_majority(bool doubts);

 private:
  [[nodiscard]] std::string repairs_text() const;
  // The flag is set while an empty file of this name exists.
  void note_flag(const char* name, bool& flag, bool is_set) const;

  std::string directory_;
  std::vector<std::int64_t> repaired_unix_s_;
  std::string last_damage_;
  std::string difference_;  // the file's text
  std::optional<PassNotes> passes_;
  bool is_guarded_ = false;
  bool doubts_majority_ = false;
};

}  // namespace whitewater::runtime
