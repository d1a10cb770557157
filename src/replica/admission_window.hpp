// AdmissionWindow limits how much work a member's clients may have in flight. Excess requests wait outside the Raft
// log, where they can still be reordered fairly. The limit is the cluster's measured throughput times a target latency.
// There are two modes:
//
// - In wide mode, the target is two round trips plus a queueing delay. A busy client gets the cluster's full
//   throughput.
// - In narrow mode, the target is only two round trips, so almost nothing queues in the log. This mode applies while
//   one client floods the member and another ("modest") client sends few requests. Throughput is lower, but the modest
//   client does not wait behind the flood.
//
// Work is measured in bytes; see docs/decisions/0024. The class does no I/O and runs on the replica's thread.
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
  // How long the limit on requests in flight stays low after the last activity of a low-volume client. The low limit
  // keeps that client's latency short while another client floods this member.
  static constexpr base::Duration narrow_time = base::seconds(2);

  [[nodiscard]] std::size_t size() const { return size_; }
  // Reports that a request has to wait because the requests in flight have reached their limit, size().
  void on_full(base::Instant now);
  // Reports that requests with a total size of `cost` bytes have completed, the fastest of them after `latency`.
  // `under_way` is the size of all requests in flight, including the completed ones. Both include `request_cost` for
  // each request.
  void on_done(base::Instant now, std::size_t cost, base::Duration latency, std::size_t under_way);
  // Reports a request from a low-volume client while another client floods this member. The limit on requests in flight
  // is then lowered for `narrow_time`, so that the low-volume client does not queue behind the flood.
  void on_modest_client(base::Instant now);
  // Reports the bytes of newly applied entries, split into this member's proposals (`own_cost`) and all others. If the
  // other members write comparatively little, the limit on this member's requests in flight is lowered. That keeps
  // their writes from queueing behind this member's in the shared log.
  void on_applied(base::Instant now, std::size_t own_cost, std::size_t others_cost);

 private:
  struct Measurement {
    base::Instant began;
    std::size_t done_cost = 0;
    bool is_full = true;  // True if a request has had to wait for admission since the last request completed.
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
  // The lowest request latency seen while few requests were in flight, so that it includes almost no queueing time. It
  // periodically replaces the estimate in `round_trip_`.
  std::optional<base::Duration> next_round_trip_;
  base::Instant round_trip_renewed_at_;
  std::optional<Measurement> measurement_;
  Applied applied_;
};

}  // namespace whitewater::replica
