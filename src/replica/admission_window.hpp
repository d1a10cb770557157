// AdmissionWindow: how much of its clients' work a member has under way at once. More would only wait in the log, where
// nothing can overtake. So the window is what the cluster finishes in a target time, as measured while requests waited.
//
//   wide    two round trips and some more: a flood gets all that the cluster can do
//   narrow  two round trips, while a modest client is there beside a flood: the disks get time to spare
//
// Costs are in bytes. See docs/decisions/0024. Pure; the replica's thread.
#pragma once

#include <cstddef>
#include <optional>

#include "base/time.hpp"

namespace whitewater::replica {

class AdmissionWindow {
 public:
  static constexpr std::size_t request_cost = 512;  // beside its bytes
  static constexpr std::size_t wide_cost_min = 1UL << 20;
  static constexpr std::size_t narrow_cost_min = 32UL << 10;
  static constexpr base::Duration narrow_time = base::seconds(2);  // after the last sign of a modest client

  [[nodiscard]] std::size_t size() const { return size_; }
  // A request waits because the window is full.
  void on_full(base::Instant now);
  // Requests of this cost have ended, the fastest after `latency`. `under_way` includes them.
  void on_done(base::Instant now, std::size_t cost, base::Duration latency, std::size_t under_way);
  // Beside a flood at this member: another client has called here.
  void on_modest_client(base::Instant now);
  // Beside a flood at this member: entries were applied. Few from other members show a modest client there.
  void on_applied(base::Instant now, std::size_t own_cost, std::size_t others_cost);

 private:
  struct Measurement {
    base::Instant began;
    std::size_t done_cost = 0;
    bool is_full = true;  // since the last request has ended
  };
  struct Applied {
    base::Instant began;
    std::size_t own_cost = 0;
    std::size_t others_cost = 0;
  };

  [[nodiscard]] std::size_t size_min() const { return narrow_until_ ? narrow_cost_min : wide_cost_min; }
  void note_latency(base::Instant now, base::Duration latency, std::size_t under_way);

  std::size_t size_ = wide_cost_min;
  std::optional<base::Instant> narrow_until_;
  std::optional<base::Duration> round_trip_;       // of a request that nothing holds up
  std::optional<base::Duration> next_round_trip_;  // the shortest since then that was seen with a short queue
  base::Instant round_trip_renewed_at_;
  std::optional<Measurement> measurement_;
  Applied applied_;
};

}  // namespace whitewater::replica
