#include "repair/pass.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::repair {
namespace {

// After a member starts, its background checks read the first `first_bytes` of its data at `first_factor` times the
// configured rate, because files are most often altered while their member is stopped.
constexpr std::uint64_t first_bytes = 64UL << 20;
constexpr double first_factor = 8;
// A background check of all data is paced to finish within this fraction of PaceOptions::interval. The rest is a
// margin, because the store grows meanwhile, and the check waits for disks and for other members.
constexpr double interval_share = 0.5;

double seconds_of(base::Duration duration) { return std::chrono::duration<double>(duration).count(); }

}  // namespace

Pass::Pass(PaceOptions options, base::Instant now, const PassStart& start)
    : options_(options), resumed_bytes_(start.done_bytes), ended_at_(now - start.age), due_at_(now) {
  report_.has_ever_ended = start.has_ever_ended;
}

std::optional<base::Instant> Pass::due_at() const {
  if (!is_on() && !is_hurried_) return std::nullopt;
  return is_resting_ ? std::max(due_at_, began_at_ + rest()) : due_at_;
}

base::Duration Pass::rest() const {
  const double paid_seconds =
      static_cast<double>(report_.done_bytes * options_.rest_factor) / static_cast<double>(options_.rate_bytes);
  const double seconds =
      std::min(std::max(paid_seconds, seconds_of(options_.rest_min)), seconds_of(options_.interval) * interval_share);
  return std::chrono::duration_cast<base::Duration>(std::chrono::duration<double>(seconds));
}

void Pass::start_over(base::Instant now, std::uint64_t total_bytes) {
  ++report_.number;
  report_.is_running = true;
  report_.done_bytes = 0;
  report_.total_bytes = total_bytes;
  began_at_ = due_at_ = now;
  is_resumed_ = is_resting_ = false;
}

bool Pass::begin(base::Instant now, std::uint64_t total_bytes) {
  WW_ASSERT(!is_running());
  start_over(now, total_bytes);
  is_resumed_ = resumed_bytes_.has_value();
  report_.done_bytes = std::exchange(resumed_bytes_, std::nullopt).value_or(0);
  return is_resumed_;
}

void Pass::hurry(base::Instant now, std::uint64_t total_bytes) {
  start_over(now, total_bytes);
  resumed_bytes_.reset();
  is_hurried_ = true;
}

void Pass::on_read(base::Instant now, std::uint64_t bytes) {
  report_.done_bytes += bytes;
  report_.total_bytes = std::max(report_.total_bytes, report_.done_bytes);
  report_.read_bytes_total += bytes;
  if (is_hurried_ || !is_on()) return;
  const double needed = static_cast<double>(report_.total_bytes) / (seconds_of(options_.interval) * interval_share);
  const double factor = report_.read_bytes_total <= first_bytes && report_.number <= 2 ? first_factor : 1;
  const double rate = std::max(static_cast<double>(options_.rate_bytes) * factor, needed);
  const auto share = std::chrono::duration<double>(static_cast<double>(bytes) / rate);
  // Schedule the next read from the previous due time and not from now, so that the time spent reading does not lower
  // the rate. After a delay, the reads make up for at most one second.
  due_at_ = std::max(due_at_, now - base::seconds(1)) + std::chrono::duration_cast<base::Duration>(share);
}

void Pass::end(base::Instant now) {
  WW_ASSERT(is_running());
  abandon();
  report_.has_ever_ended = true;
  report_.total_bytes = report_.done_bytes;
  ended_at_ = now;
  // Normally a pause follows each complete read of the data. Skip the pause if a restart interrupted this read. The
  // part that was read before the restart may have been damaged while the member was down.
  is_resting_ = !is_resumed_;
}

PassReport Pass::report(base::Instant now) const {
  PassReport report = report_;
  report.age_seconds = static_cast<std::uint64_t>((now - ended_at_) / base::seconds(1));
  return report;
}

}  // namespace whitewater::repair
