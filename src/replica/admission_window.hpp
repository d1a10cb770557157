// AdmissionWindow limits how much work a member's clients may have in flight at once. Any more would only queue in the
// log, where no request can overtake another. So the window is the amount of work that the cluster completes in a
// target time, measured while requests were waiting. The target time depends on the mode:
//
// - In wide mode, it is two round trips plus a queueing delay. A client that floods the member gets the cluster's full
//   throughput.
// - In narrow mode, it is two round trips, which leaves the disks some idle time. This mode applies while a low-volume
//   ("modest") client is active during a flood.
//
// Costs are measured in bytes; see docs/decisions/0024. The class does no I/O and runs on the replica's thread.
#pragma once

#include <cstddef>
#include <optional>

#include "base/time.hpp"

namespace whitewater::replica {

class AdmissionWindow {
 public:
  // The fixed cost of each request, which is added to its size in bytes.
  static constexpr std::size_t request_cost = 512;
  static constexpr std::size_t wide_cost_min = 1UL << 20;
  static constexpr std::size_t narrow_cost_min = 32UL << 10;
  // How long the window stays narrow after the last activity of a low-volume client.
  static constexpr base::Duration narrow_time = base::seconds(2);

  [[nodiscard]] std::size_t size() const { return size_; }
  // Reports that a request has to wait because the window is full.
  void on_full(base::Instant now);
  // Reports that requests with a total of `cost` have completed, the fastest of them after `latency`. `under_way` is
  // the cost of all requests in flight, including the completed ones.
  void on_done(base::Instant now, std::size_t cost, base::Duration latency, std::size_t under_way);
  // Reports a request from a low-volume client while another client floods this member. The window then narrows for
  // `narrow_time`.
  void on_modest_client(base::Instant now);
  // Reports the cost of applied entries while a client floods this member, split into those proposed by this member and
  // by others. A small share from other members indicates a low-volume client there, which narrows the window.
  void on_applied(base::Instant now, std::size_t own_cost, std::size_t others_cost);

 private:
  struct Measurement {
    base::Instant began;
    std::size_t done_cost = 0;
    bool is_full = true;  // True if the window has been full at some point since the last request completed.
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
  std::optional<base::Duration> round_trip_;  // The estimated latency of a request that does not have to queue.
  // The lowest latency seen with a short queue since `round_trip_` was last renewed. It becomes the next estimate.
  std::optional<base::Duration> next_round_trip_;
  base::Instant round_trip_renewed_at_;
  std::optional<Measurement> measurement_;
  Applied applied_;
};

}  // namespace whitewater::replica
