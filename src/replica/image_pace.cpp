#include "replica/image_pace.hpp"

#include <algorithm>

namespace whitewater::replica {
namespace {

using Draft = kv::ImageStatus::Draft;

// A start reads so many units in less than 50 ms, so a small store has no image.
constexpr std::uint64_t backlog_min = 16'384;
// Reading a record costs a start some thirty times as much as taking it from the image.
constexpr std::uint64_t busy_backlog_divisor = 16;
constexpr std::uint64_t quiet_backlog_divisor = 64;

constexpr base::Duration period = base::milliseconds(200);
constexpr std::uint64_t quiet_units_max = 100;  // written in a period
constexpr base::Duration begin_interval = base::seconds(10);
// A busy store flushes by itself, and its tables fit together better then.
constexpr base::Duration flush_patience = base::seconds(5);

constexpr std::size_t busy_slice_units = 1024;  // about 0.1 ms
constexpr std::size_t quiet_slice_units = 4096;
constexpr base::Duration slice_pause = base::milliseconds(5);
constexpr base::Duration file_pause = base::microseconds(250);

}  // namespace

void ImagePace::note_writes(base::Instant now, std::uint64_t written) {
  const bool are_few = written - written_ <= quiet_units_max;  // a new store counts from zero, and is busy for a period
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
  // The first quiet moment after a load need not wait for its turn, nor for a slow draft that is out of date already.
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
