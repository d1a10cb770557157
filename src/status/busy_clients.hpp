// BusyClients: which addresses call a member most often. Its memory is bounded however many clients there are. Pure.
// Owned by ServerMetrics; the replica's thread.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "status/activity.hpp"

namespace whitewater::status {

struct ClientRate {
  std::string address;
  CallCounts per_minute;
};

class BusyClients {
 public:
  // Further addresses are not counted until the next sample.
  static constexpr std::size_t counted_max = 4096;
  // A sample keeps so many of the busiest. That leaves room for a new client in a crowd.
  static constexpr std::size_t kept_max = 256;

  void on_call(const std::string& address, CallKind kind);
  // Once in each sample_interval. A rate follows a change within about ten seconds.
  void take_sample();

  // The busiest first.
  [[nodiscard]] std::vector<ClientRate> busiest(std::size_t count) const;

 private:
  struct Client {
    CallCounts since_sample;
    CallCounts per_minute;
  };

  std::unordered_map<std::string, Client> clients_;
};

}  // namespace whitewater::status
