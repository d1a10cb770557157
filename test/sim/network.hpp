// Network: the simulator's wires between members. Delay, loss, duplication, reordering, one-way and two-way partitions,
// broken connections. Owned by the cluster. It knows members by position and messages as values; it decides nothing but
// whether and when one arrives. What must not be delivered twice (forwarded proposals and their refusals: the transport
// writes a frame once) never is.
#pragma once

#include <functional>
#include <vector>

#include "base/rng.hpp"
#include "core/messages.hpp"
#include "sim/options.hpp"
#include "sim/scheduler.hpp"

namespace whitewater::sim {

class Network {
 public:
  using Deliver = std::function<void(std::size_t to, core::Message message)>;

  Network(const SimOptions& options, Scheduler& scheduler, base::Rng rng, Deliver deliver);

  void send(std::size_t from, std::size_t to, const core::Message& message);
  // What is no Raft message: written once, and otherwise under the same faults.
  void call(std::size_t from, std::size_t to, std::function<void()> on_arrival, std::size_t bytes = 0);
  void set_blocked(std::size_t from, std::size_t to, bool blocked) { link(from, to).is_blocked = blocked; }
  // Until heal(), also beyond the end of a partition.
  void sever(std::size_t from, std::size_t to) { link(from, to).is_severed = true; }
  // Until then, or until heal(), what the member sends and receives takes so much longer. One member at a time.
  void slow_down(std::size_t member, base::Duration delay, base::Duration until) { slow_ = {member, delay, until}; }
  // Until then, or until the next heal(), the member's links drop what carries more than so many bytes of commands or data, as a
  // path with a wrong MTU does. One member at a time.
  void narrow(std::size_t member, std::size_t bytes_max, base::Duration until) { narrow_ = {member, bytes_max, until}; }
  // Everything under way between the two is lost.
  void break_connection(std::size_t a, std::size_t b);
  // `from` has introduced itself to `to` over a new connection: what it sent before does not count any more.
  void begin_connection(std::size_t from, std::size_t to) { ++link(from, to).connection; }
  // The receiver ended. What is under way to it is lost, unless messages outlive restarts in this run.
  void on_member_down(std::size_t member);
  // No partition, no loss, no duplication from now on.
  void heal();
  [[nodiscard]] bool is_blocked(std::size_t from, std::size_t to) const {
    const Link& one = links_[from * members_max + to];
    return one.is_blocked || one.is_severed;
  }

 private:
  struct Link {
    bool is_blocked = false;
    bool is_severed = false;
    std::uint64_t connection = 0;    // grows when it breaks
    base::Duration last_arrival{0};  // for links that keep their order
  };
  struct Slow {
    std::size_t member = 0;
    base::Duration delay{0};
    base::Duration until{0};
  };
  struct Narrow {
    std::size_t member = 0;
    std::size_t bytes_max = 0;
    base::Duration until{0};
  };
  Link& link(std::size_t from, std::size_t to) { return links_[from * members_max + to]; }
  [[nodiscard]] base::Duration draw_delay();
  [[nodiscard]] bool draw_drop(std::size_t from, std::size_t to, std::size_t bytes);
  template <class Arrival>
  void schedule(std::size_t from, std::size_t to, Arrival on_arrival);

  const SimOptions& options_;
  Scheduler& scheduler_;
  base::Rng rng_;
  Deliver deliver_;
  std::vector<Link> links_;
  Slow slow_;
  Narrow narrow_;
  bool is_healed_ = false;
};

}  // namespace whitewater::sim
