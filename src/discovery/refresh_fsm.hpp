// RefreshFsm decides when to repeat the discovery of peers (docs/decisions/0005). While the member is looking for
// peers, the delay doubles from 0.25 s to 2 s, and never exceeds 5 s. Once the cluster is formed, the delay is max(5 s,
// TTL) plus jitter, so that the members do not all query at the same time. The class does no I/O, and PeerRefresher
// owns it.
#pragma once

#include <cstdint>
#include <string>

#include "base/backoff.hpp"
#include "base/rng.hpp"
#include "base/time.hpp"

namespace whitewater::discovery {

struct RefreshOptions {
  // The delay before the first lookup. A pod that has just started may not be in DNS yet. A lookup that comes too early
  // gets an NXDOMAIN, which is cached for up to 30 s.
  base::Duration first_delay{0};
  base::Duration looking_min = base::milliseconds(250);
  base::Duration looking_max = base::seconds(2);
  // The upper bound on any delay while the member is looking for peers, regardless of the other options.
  base::Duration looking_cap = base::seconds(5);
  base::Duration formed_min = base::seconds(5);
  // Once the cluster is formed, the TTL of the last discovery result sets the delay until the next lookup. A longer TTL
  // is reduced to this value.
  base::Duration formed_max = base::seconds(300);
  // The maximum percentage by which jitter randomly lengthens or shortens a delay. `looking_cap` still applies
  // afterwards.
  std::uint32_t jitter_percent = 20;
};

class RefreshFsm {
 public:
  RefreshFsm(RefreshOptions options, base::Rng rng);

  // Call this with true when the member belongs to a cluster, and with false when it is looking for peers again.
  void on_formed(bool is_formed);
  // Records a successful lookup. If `is_changed` is true, the backoff that applies while looking for peers is reset.
  void on_answer(base::Duration ttl, bool is_changed);
  void on_failure();
  // Returns how long to wait before the next lookup, including random jitter.
  [[nodiscard]] base::Duration next_delay();

 private:
  [[nodiscard]] base::Duration with_jitter(base::Duration delay);

  RefreshOptions options_;
  base::Rng rng_;
  bool is_formed_ = false;
  bool is_first_ = true;
  bool has_failed_ = false;
  // The backoff between lookups while the member is looking for peers. It has no jitter of its own, because
  // next_delay() adds that.
  base::Backoff backoff_;
  base::Duration ttl_{0};
};

}  // namespace whitewater::discovery
