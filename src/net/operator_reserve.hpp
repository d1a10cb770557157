// OperatorReserve: a few HTTP/2 connections beyond the clients' limits, for the calls that cure a full member. A gRPC client
// sends no call before the server has answered its connection, so etcdctl looks like any other client at first. Each
// connection is therefore let in on trial. An address that has used its trials for other calls has to wait for the next.
// That cannot hold for this machine, where the operator and kube-apiserver share an address. Instead, each trial that a local client
// wastes makes the next local connection fail, which is mostly that client's own. It then backs off, and leaves the places free.
// Pure: the time comes in. Any thread, but each Place on one at a time.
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
  // The other places are kept for this machine, which `kubectl exec` and `kubectl port-forward` reach.
  static constexpr std::size_t remote_places_max = 24;
  static constexpr int trials_max = 5;
  static constexpr base::Duration trial_interval = base::seconds(60);
  // A connection without a call keeps its place for so long; one of this machine that has made none yet, for the shorter time.
  static constexpr base::Duration idle_time_max = base::seconds(1);
  static constexpr base::Duration local_trial_time = base::milliseconds(250);
  // A client whose connection was ended connects again within this time.
  static constexpr base::Duration reconnect_time = base::milliseconds(100);

  using IsCure = std::function<bool(std::string_view path)>;

  class Place {
   public:
    Place(OperatorReserve& reserve, base::Instant* paid_until) : reserve_(reserve), paid_until_(paid_until) {}
    ~Place();
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;

    // False: the call is not served, and the connection has to end.
    [[nodiscard]] bool admits(std::string_view path, base::Instant now);
    // Call this for a connection that has had no call since that time. Returns true if the connection has to end.
    [[nodiscard]] bool expires(base::Instant idle_since, base::Instant now);

   private:
    void on_wasted(base::Instant now);

    OperatorReserve& reserve_;
    base::Instant* paid_until_;  // null for a client on this machine
    bool has_cured_ = false;
    bool has_strayed_ = false;
  };

  explicit OperatorReserve(IsCure is_cure) : is_cure_(std::move(is_cure)) {}

  // Null if there is no place for this address. The reserve outlives the place.
  [[nodiscard]] std::unique_ptr<Place> take(std::string_view address, bool is_local, base::Instant now);

 private:
  const IsCure is_cure_;
  std::mutex mutex_;
  std::size_t places_ = 0;
  std::size_t remote_places_ = 0;
  std::size_t local_refusals_ = 0;  // how many more local connections to refuse before `local_refusals_end_`
  base::Instant local_refusals_end_;
  // By the hash of an address: each trial moves the time on by trial_interval.
  std::array<base::Instant, 4096> paid_until_{};
};

}  // namespace whitewater::net
