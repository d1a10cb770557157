// OperatorReserve provides a few extra HTTP/2 connection slots beyond the client limit. They let an operator make
// recovery calls, such as Compact or Defragment, on a member that accepts no more clients.
//
// The server cannot recognize an operator before the first call. So any client may get an extra slot, but loses it on
// making an ordinary call or staying idle.
//
// Two rules keep ordinary clients from occupying the slots by reconnecting:
// - Remote clients are rate-limited by address.
// - Local clients all share one address, so a rate limit would also hit the operator. Instead, closing a local
//   connection makes the server refuse the next local one. The refusal usually hits the same client and makes it back
//   off.
//
// The class does no I/O, and the caller passes in the time. Any thread may use it. Each admitted connection holds a
// Place, which only one thread at a time may use.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>

#include "base/time.hpp"

namespace whitewater::net {

class OperatorReserve {
 public:
  static constexpr std::size_t places_max = 64;
  // How many of the `places_max` extra connections for an operator's recovery calls may come from remote clients. The
  // rest are kept for local clients, which include `kubectl exec` and `kubectl port-forward`.
  static constexpr std::size_t remote_places_max = 24;
  static constexpr int trials_max = 5;
  static constexpr base::Duration trial_interval = base::seconds(60);
  // A connection that was admitted beyond the client limit is closed once it has been idle for `idle_time_max`. A local
  // connection that has not made any call yet is closed after the shorter `local_trial_time`.
  static constexpr base::Duration idle_time_max = base::seconds(1);
  static constexpr base::Duration local_trial_time = base::milliseconds(250);
  // The time within which a client is expected to reconnect after the server has closed its connection.
  static constexpr base::Duration reconnect_time = base::milliseconds(100);

  using IsCure = std::function<bool(std::string_view path)>;

  class Place {
   public:
    Place(OperatorReserve& reserve, base::Instant* paid_until) : reserve_(reserve), paid_until_(paid_until) {}
    ~Place();
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;

    // Returns whether this connection may call the gRPC method `path`. The connection exceeds the client limit, so it
    // may only make recovery calls such as Compact. On false, the caller must reject the call and close the connection.
    [[nodiscard]] bool admits(std::string_view path, base::Instant now);
    // Returns true if the connection, which has had no call since `idle_since`, has been idle for too long and must be
    // closed.
    [[nodiscard]] bool expires(base::Instant idle_since, base::Instant now);

   private:
    void on_wasted(base::Instant now);

    OperatorReserve& reserve_;
    // Points to the element of `OperatorReserve::paid_until_` that rate-limits connections from this client's address.
    // It is null for a local client, which has no rate limit.
    base::Instant* paid_until_;
    bool has_cured_ = false;
    bool has_strayed_ = false;
  };

  explicit OperatorReserve(IsCure is_cure) : is_cure_(std::move(is_cure)) {}

  // Takes one of the connection slots that are kept beyond the client limit for an operator's recovery calls. Returns
  // null if none is available for this address. This object must outlive the returned Place.
  [[nodiscard]] std::unique_ptr<Place> take(std::string_view address, bool is_local, base::Instant now);

 private:
  const IsCure is_cure_;
  std::mutex mutex_;
  std::size_t places_ = 0;
  std::size_t remote_places_ = 0;
  // The number of new local connections to refuse before `local_refusals_end_`. A local client that misuses a slot
  // reserved for operators is disconnected, which adds one to this count. Its immediate reconnect is then refused, so
  // it backs off.
  std::size_t local_refusals_ = 0;
  base::Instant local_refusals_end_;
  // A leaky-bucket rate limiter for remote connections, indexed by a hash of the client's address. Each element is the
  // time at which its bucket will be empty. An address gets `trials_max` connections at once, and then one per
  // `trial_interval`.
  std::array<base::Instant, 4096> paid_until_{};
};

}  // namespace whitewater::net
