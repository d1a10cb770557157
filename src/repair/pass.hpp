// Pass: the pace and the progress of reading everything again and again, for the scrub and for the comparison. Pure; its
// owner knows what is read, and where it has got to.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "repair/report.hpp"

namespace whitewater::repair {

struct PaceOptions {
  std::uint64_t rate_bytes = 1UL << 20;            // a second; 0: only hurried passes run
  base::Duration interval = base::seconds(86400);  // a pass ends at least this often
  // From the beginning of one pass to that of the next, unless `interval` allows less.
  base::Duration rest_min = base::seconds(3600);
  std::uint64_t rest_factor = 128;  // and so many times what the pass takes at its rate
};

// What an earlier process has left.
struct PassStart {
  base::Duration age{0};
  bool has_ever_ended = false;
  std::optional<std::uint64_t> done_bytes{};  // of a pass that it has not finished
};

class Pass {
 public:
  Pass(PaceOptions options, base::Instant now, const PassStart& start);

  void set_options(PaceOptions options) { options_ = options; }
  [[nodiscard]] bool is_on() const { return options_.rate_bytes != 0; }
  // When the next pass may begin, or the running one may read on; nothing: not by itself.
  [[nodiscard]] std::optional<base::Instant> due_at() const;
  // True if it goes on where an earlier process has stopped; else the owner starts over.
  [[nodiscard]] bool begin(base::Instant now, std::uint64_t total_bytes);
  // Begins one that is not paced, in place of the running one. The owner starts over.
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
