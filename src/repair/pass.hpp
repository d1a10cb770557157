// Pass paces a repeated read of all data and tracks its progress. The scrub and the comparison of stores both use it.
// It does no I/O: its owner knows what is read, and keeps the read position.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "repair/report.hpp"

namespace whitewater::repair {

struct PaceOptions {
  // The read rate in bytes per second. If it is 0, only the passes started by Pass::hurry() run.
  std::uint64_t rate_bytes = 1UL << 20;
  base::Duration interval = base::seconds(86400);  // A pass completes at least this often.
  // The minimum time from the start of one pass to the start of the next, unless `interval` requires a shorter one.
  base::Duration rest_min = base::seconds(3600);
  // Passes also start at least this many times as far apart as one pass takes at `rate_bytes`, unless `interval`
  // requires less.
  std::uint64_t rest_factor = 128;
};

// The progress of the passes that an earlier process has saved.
struct PassStart {
  base::Duration age{0};
  bool has_ever_ended = false;
  std::optional<std::uint64_t> done_bytes{};  // The number of bytes that an unfinished pass had read, if there was one.
};

class Pass {
 public:
  Pass(PaceOptions options, base::Instant now, const PassStart& start);

  void set_options(PaceOptions options) { options_ = options; }
  [[nodiscard]] bool is_on() const { return options_.rate_bytes != 0; }
  // Returns when the next pass may start, or when the running pass may read more. Returns nullopt if periodic passes
  // are turned off and hurry() has not started one.
  [[nodiscard]] std::optional<base::Instant> due_at() const;
  // Starts a pass. Returns true if it resumes the pass of an earlier process. Otherwise the owner must read from the
  // beginning.
  [[nodiscard]] bool begin(base::Instant now, std::uint64_t total_bytes);
  // Starts a pass without a rate limit, which replaces any running pass. The owner must read from the beginning.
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
