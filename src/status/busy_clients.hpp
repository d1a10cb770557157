// BusyClients: what the clients of a member have done lately. Its memory is bounded however many clients there are: it keeps
// those with most calls, most bytes and most watches. Pure. Owned by the ClientMeter; the replica's thread.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "status/activity.hpp"

namespace whitewater::status {

// Rates of clients and of prefixes are taken over so many samples.
inline constexpr std::size_t recent_samples = 5;

struct ClientName {
  static constexpr std::size_t text_bytes_max = 256;

  std::string name{};      // of its user, else of its certificate; empty: it has none
  std::string address{};   // empty: a local process
  std::uint16_t port = 0;  // 0: all its connections from that address, but for those that are listed with their port
  auto operator<=>(const ClientName&) const = default;
};

struct ClientCounts {
  CallCounts calls;
  std::uint64_t refusals = 0;  // for want of room, or by a quota
  std::uint64_t received_bytes = 0;
  std::uint64_t sent_bytes = 0;
  // At the end of a sample.
  std::uint64_t connections = 0;
  std::uint64_t watches = 0;

  [[nodiscard]] std::uint64_t all_calls() const { return calls.reads + calls.writes + calls.others; }
  [[nodiscard]] std::uint64_t all_bytes() const { return received_bytes + sent_bytes; }
  void operator+=(const ClientCounts& more);
};

struct ClientLoad {
  ClientName who;
  ClientCounts counts;  // a minute, but for connections and watches
};

// The `count` clients with most calls, in that order. Then those that are among the first `count` by bytes or by watches.
[[nodiscard]] std::vector<ClientLoad> busiest_of(const std::map<ClientName, ClientCounts>& clients, std::size_t count);

class BusyClients {
 public:
  // With so many clients in one sample, only the busiest `kept_max` of each kind stay.
  static constexpr std::size_t counted_max = 4096;
  static constexpr std::size_t kept_max = 128;

  // To the open sample.
  void add(const ClientName& who, const ClientCounts& counts);
  // Once in each sample_interval.
  void end_sample(base::Duration length);

  // Over the recent_samples.
  [[nodiscard]] std::vector<ClientLoad> busiest(std::size_t count) const;

 private:
  struct Counted {
    base::Duration length{0};
    std::vector<ClientLoad> clients;
  };

  std::map<ClientName, ClientCounts> open_;
  std::deque<Counted> samples_;
};

}  // namespace whitewater::status
