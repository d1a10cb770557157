// BusyClients tracks the recent load that each client puts on a member. It keeps only the clients with the most
// requests, bytes or watches, so its memory is bounded however many clients there are. It does no I/O. ClientMeter owns
// it and uses it on the replica's thread.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "status/activity.hpp"

namespace whitewater::status {

// The number of most recent samples over which the request rates of clients and of key prefixes are averaged.
inline constexpr std::size_t recent_samples = 5;

struct ClientName {
  static constexpr std::size_t text_bytes_max = 256;

  // The client's user name, or else the common name of its certificate. It is empty if the client has neither.
  std::string name{};
  std::string address{};  // The client's network address, or empty for a local process.
  // The client's port, if this entry describes a single connection. With 0, the entry covers all of the client's
  // connections from `address` that are not listed separately.
  std::uint16_t port = 0;
  auto operator<=>(const ClientName&) const = default;
};

struct ClientCounts {
  CallCounts calls;
  std::uint64_t refusals = 0;  // The number of requests that were refused for lack of memory or space, or by a quota.
  std::uint64_t received_bytes = 0;
  std::uint64_t sent_bytes = 0;
  // The numbers of the client's connections and watches that are open at the end of the measurement interval.
  std::uint64_t connections = 0;
  std::uint64_t watches = 0;

  [[nodiscard]] std::uint64_t all_calls() const { return calls.reads + calls.writes + calls.others; }
  [[nodiscard]] std::uint64_t all_bytes() const { return received_bytes + sent_bytes; }
  void operator+=(const ClientCounts& more);
};

struct ClientLoad {
  ClientName who;
  ClientCounts counts;  // The client's load as rates per minute. Only `connections` and `watches` are absolute numbers.
};

// Returns the `count` clients with the most requests, busiest first. They are followed by any other clients that are
// among the top `count` by bytes or by watches.
[[nodiscard]] std::vector<ClientLoad> busiest_of(const std::map<ClientName, ClientCounts>& clients, std::size_t count);

class BusyClients {
 public:
  // Once `counted_max` clients have been counted in one measurement interval, only the top `kept_max` by requests, by
  // bytes and by watches are kept.
  static constexpr std::size_t counted_max = 4096;
  static constexpr std::size_t kept_max = 128;

  // Adds `counts` to the client's totals in the current sample.
  void add(const ClientName& who, const ClientCounts& counts);
  // Ends the current sample, which lasted `length`, and begins the next. The owner calls this once per sample_interval.
  void end_sample(base::Duration length);

  // Returns the busiest clients, with their rates per minute averaged over the last `recent_samples` samples.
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
