// OperatorReserve admits a few HTTP/2 connections beyond the client limits, so that an operator can still make recovery
// calls (such as Compact or Defragment) on a full member. A gRPC client sends no call before the server has accepted
// its connection, so etcdctl at first looks like any other client. Each connection is therefore admitted on trial. A
// remote address that has spent its trials on other calls must wait for its next trial.
//
// That rule cannot apply to local clients, because the operator and kube-apiserver share an address. Instead, each
// trial that a local client wastes makes the next local connection fail. That is usually the same client's reconnect,
// so the client backs off and leaves the reserved slots free.
//
// The class does no I/O, and the caller passes in the time. Any thread may use it, but only one thread at a time may
// use a given Place.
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
  // The maximum number of reserved connection slots that remote clients may use. The remaining slots are kept for local
  // clients, which include `kubectl exec` and `kubectl port-forward`.
  static constexpr std::size_t remote_places_max = 24;
  static constexpr int trials_max = 5;
  static constexpr base::Duration trial_interval = base::seconds(60);
  // An idle connection loses its reserved slot after `idle_time_max`. A local connection that has not made any call yet
  // loses it after the shorter `local_trial_time`.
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

    // Returns true if the gRPC method `path` is one of the operator's recovery calls and may use this reserved slot. If
    // it returns false, the caller must reject the call and close the connection.
    [[nodiscard]] bool admits(std::string_view path, base::Instant now);
    // Returns true if the connection, which has had no call since `idle_since`, has been idle for too long and must be
    // closed.
    [[nodiscard]] bool expires(base::Instant idle_since, base::Instant now);

   private:
    void on_wasted(base::Instant now);

    OperatorReserve& reserve_;
    // The rate limit entry of the client's address in the reserve, or null for a local client.
    base::Instant* paid_until_;
    bool has_cured_ = false;
    bool has_strayed_ = false;
  };

  explicit OperatorReserve(IsCure is_cure) : is_cure_(std::move(is_cure)) {}

  // Takes a reserved connection slot for a client. Returns null if none is available for this address. The reserve must
  // outlive the returned Place.
  [[nodiscard]] std::unique_ptr<Place> take(std::string_view address, bool is_local, base::Instant now);

 private:
  const IsCure is_cure_;
  std::mutex mutex_;
  std::size_t places_ = 0;
  std::size_t remote_places_ = 0;
  // The number of further local connections to refuse until `local_refusals_end_`.
  std::size_t local_refusals_ = 0;
  base::Instant local_refusals_end_;
  // The rate limit of remote clients, indexed by a hash of the address. Each trial connection advances the entry by
  // `trial_interval`, and an address is refused while its entry is too far in the future.
  std::array<base::Instant, 4096> paid_until_{};
};

}  // namespace whitewater::net
