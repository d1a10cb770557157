// RepairNotes persists what a member must remember about damage across restarts: its recent repairs, whether its store
// differs from the majority's, the progress of the scrub and of the comparison with other members, and whether auth is
// enabled. These are small text files in the data directory, which earlier versions ignore. The class runs on the
// replica's thread. It only stores data and makes no decisions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/whole_file.hpp"

namespace whitewater::runtime {

inline constexpr std::size_t noted_repairs_max = 1000;

struct PassNote {
  // The time at which a background check (the scrub, or the comparison with other members' stores) last finished
  // reading all data. While `has_ever_ended` is false, this is the time at which the check first began.
  std::int64_t ended_unix_s = 0;
  bool has_ever_ended = false;
  bool is_running = false;
  std::uint64_t done_bytes = 0;
  // `major` and `minor` hold the position at which an interrupted check of the data resumes after a restart. For the
  // scrub, they are a file and an offset. For the comparison with other members' stores, they are the two parts of a
  // record id.
  std::uint64_t major = 0;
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

  // Returns the number of repairs in the 24 hours before `unix_s`. Repairs with a later timestamp, which occur after
  // the clock was set back, do not count.
  [[nodiscard]] std::uint32_t repairs_in_a_day(std::int64_t unix_s) const;
  [[nodiscard]] const std::string& last_damage() const { return last_damage_; }
  // Returns a description of how the store in `store_folder` differs from the majority's, or an empty string if no
  // difference is recorded.
  [[nodiscard]] std::string difference_of(const std::string& store_folder) const;
  [[nodiscard]] const std::optional<PassNotes>& passes() const { return passes_; }
  // Returns true if auth was enabled when the store was last intact.
  [[nodiscard]] bool is_guarded() const { return is_guarded_; }
  // Returns true if this member has found that most members were restored from old backups of their disks. Their data
  // may then be out of date, so this member must not replace its store with theirs. See
  // repair::ComparisonFsm::doubts_majority().
  [[nodiscard]] bool doubts_majority() const { return doubts_majority_; }
  [[nodiscard]] std::vector<SmallFile> files() const;

  // The following functions save their arguments in state files. They ignore write errors, so an update may be lost on
  // a full volume. That is safe even for note_difference(), because the members compare their stores regularly and
  // would find the difference again.
  void note_repair(std::int64_t unix_s, const std::string& damage);
  void note_difference(const std::string& store_folder, const std::string& sentence);
  void forget_difference();
  void store(const PassNotes& passes);
  void note_guarded(bool is_guarded);
  void note_doubts_majority(bool doubts);

 private:
  [[nodiscard]] std::string repairs_text() const;
  // Sets `flag` to `is_set` and persists it. On disk, the flag is set if an empty file called `name` exists.
  void note_flag(const char* name, bool& flag, bool is_set) const;

  std::string directory_;
  std::vector<std::int64_t> repaired_unix_s_;
  std::string last_damage_;
  // The text of the `differs` file: the name of the store's directory, and how that store differs from the majority's.
  std::string difference_;
  std::optional<PassNotes> passes_;
  bool is_guarded_ = false;
  bool doubts_majority_ = false;
};

}  // namespace whitewater::runtime
