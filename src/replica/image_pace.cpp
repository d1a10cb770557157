#include "replica/image_pace.hpp"

#include <algorithm>

namespace whitewater::replica {
namespace {

using Draft = kv::ImageStatus::Draft;

// The key index is saved to disk only if a restart would otherwise have to scan at least about this many records to
// rebuild it. A shorter scan takes less than 50 ms.
constexpr std::uint64_t backlog_min = 16'384;
// The key index is saved to disk again when the number of unsaved records reaches the index size divided by one of
// these. The threshold is low because a restart needs about 30 times as long for an unsaved record as for a saved one.
constexpr std::uint64_t busy_backlog_divisor = 16;
constexpr std::uint64_t quiet_backlog_divisor = 64;

constexpr base::Duration period = base::milliseconds(200);
// The store counts as quiet if it writes at most about this many records per `period`. A quiet store saves its key
// index to disk sooner and at full speed.
constexpr std::uint64_t quiet_units_max = 100;
constexpr base::Duration begin_interval = base::seconds(10);
// A newly saved copy of the key index is usable only once the store has flushed the records that it covers. This is how
// long to wait for that before forcing a flush. A busy store flushes regularly, and its own flushes produce
// better-sized tables.
constexpr base::Duration flush_patience = base::seconds(5);

// Roughly how many records of the key index are saved to disk in one step while clients are writing. Such a step takes
// about 0.1 ms.
constexpr std::size_t busy_slice_units = 1024;
constexpr std::size_t quiet_slice_units = 4096;
constexpr base::Duration slice_pause = base::milliseconds(5);
constexpr base::Duration file_pause = base::microseconds(250);

}  // namespace

void ImagePace::note_writes(base::Instant now, std::uint64_t written) {
  // Check whether the store has written only a little since its write counter was last sampled in `written_`. The
  // counter restarts at zero when the store is replaced. The subtraction then wraps around, which only makes the store
  // look busy until the next sample.
  const bool are_few = written - written_ <= quiet_units_max;
  if (are_few && now - period_began_ < period) return;
  is_quiet_ = are_few;
  period_began_ = now;
  written_ = written;
}

bool ImagePace::is_due(std::uint64_t backlog, const kv::ImageStatus& status) const {
  return backlog >=
         std::max(backlog_min, status.index_units / (is_quiet_ ? quiet_backlog_divisor : busy_backlog_divisor));
}

ImagePace::Step ImagePace::next_step(base::Instant now, const kv::ImageStatus& status) {
  note_writes(now, status.written);
  Step step{.units = is_quiet_ ? quiet_slice_units : busy_slice_units};
  // When writes die down after a busy time, saving the key index may start at once, without waiting for `next_begin_`.
  // If a save is still in progress but already out of date, it starts over.
  const bool has_become_quiet = is_quiet_ && !has_begun_in_quiet_;
  if (status.draft == Draft::none) {
    step.begins =
        (is_due(status.backlog, status) || status.is_compacted_since) && (now >= next_begin_ || has_become_quiet);
  } else {
    step.begins = has_become_quiet && is_due(status.draft_backlog, status);
  }
  if (status.draft != Draft::awaits_flush) {
    next_flush_ = now + flush_patience;
    has_flushed_ = false;
  } else if (now >= next_flush_ || (is_quiet_ && !has_flushed_)) {
    step.flushes = has_flushed_ = true;
    next_flush_ = now + flush_patience;
  }
  return step;
}

void ImagePace::on_begun(base::Instant now) {
  has_begun_in_quiet_ = is_quiet_;
  next_begin_ = now + begin_interval;
}

base::Duration ImagePace::pause(const kv::ImageStatus& status) const {
  if (status.draft == Draft::none) return period;
  if (!is_quiet_ || status.draft == Draft::awaits_flush) return slice_pause;
  return status.draft == Draft::awaits_file ? file_pause : base::Duration(0);
}

}  // namespace whitewater::replica
