// Pass schedules and throttles a background check that repeatedly reads a member's log or store from start to end. One
// such read is a pass. The scrub, which verifies checksums, and the comparison of the store with other members both use
// this class. It does no I/O: the caller does the reading and keeps the read position.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "repair/report.hpp"

namespace whitewater::repair {

struct PaceOptions {
  // The rate at which a background check reads the member's data, in bytes per second. If it is 0, the check runs only
  // on request (Pass::hurry()).
  std::uint64_t rate_bytes = 1UL << 20;
  // The background check reads all of the data at least once in this interval, even if it must exceed `rate_bytes`.
  base::Duration interval = base::seconds(86400);
  // The minimum time between the starts of two complete background checks of the data. It is capped at half of
  // `interval`.
  base::Duration rest_min = base::seconds(3600);
  // Limits the average disk load of a background check. If reading all data once takes the time T at `rate_bytes`,
  // checks start at least `rest_factor` * T apart. That spacing is capped at half of `interval`.
  std::uint64_t rest_factor = 128;
};

// The progress of a periodic background check of the data, as saved before the member restarted.
struct PassStart {
  base::Duration age{0};
  bool has_ever_ended = false;
  // Set if the member stopped in the middle of a background read of its data (a scrub or a store comparison). It is the
  // number of bytes that had been read by then.
  std::optional<std::uint64_t> done_bytes{};
};

class Pass {
 public:
  Pass(PaceOptions options, base::Instant now, const PassStart& start);

  void set_options(PaceOptions options) { options_ = options; }
  [[nodiscard]] bool is_on() const { return options_.rate_bytes != 0; }
  // Returns the time at which the background check may do its next read. Returns nullopt if periodic checks are
  // disabled and no check has been requested with hurry().
  [[nodiscard]] std::optional<base::Instant> due_at() const;
  // Starts a throttled check of all data. Returns true if it resumes a check that a restart interrupted, so that the
  // caller continues at its saved position. Otherwise the caller must read from the beginning.
  [[nodiscard]] bool begin(base::Instant now, std::uint64_t total_bytes);
  // Starts a new pass over all `total_bytes` of the member's data without a rate limit, and abandons any pass in
  // progress. The caller must reset its read position to the start of the data.
  void hurry(base::Instant now, std::uint64_t total_bytes);
  void on_read(base::Instant now, std::uint64_t bytes);
  void end(base::Instant now);
  void abandon() { report_.is_running = is_hurried_ = false; }

  [[nodiscard]] bool is_running() const { return report_.is_running; }
  [[nodiscard]] bool is_hurried() const { return is_hurried_; }
  [[nodiscard]] bool is_resumed() const { return is_resumed_; }
  [[nodiscard]] base::Instant began_at() const { return began_at_; }
  [[nodiscard]] PassReport report(base::Instant now) const;

 private:
  void start_over(base::Instant now, std::uint64_t total_bytes);
  [[nodiscard]] base::Duration rest() const;

  PaceOptions options_;
  PassReport report_;
  std::optional<std::uint64_t> resumed_bytes_;
  bool is_hurried_ = false;
  bool is_resumed_ = false;
  bool is_resting_ = false;
  base::Instant began_at_;
  base::Instant ended_at_;
  base::Instant due_at_;
};

}  // namespace whitewater::repair
