// This header defines the lease requests that a member sends to the leader, their replies, and a codec with size
// limits. The messages travel on the discovery channel, between members that speak at least peer protocol 3.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace whitewater::cluster {

enum class LeaseStep : std::uint8_t {
  enable = 1,     // Asks the leader to enable leases for the cluster, if every member supports them.
  remaining = 2,  // Asks the leader how many seconds a lease has left.
};

struct LeaseQuestion {
  LeaseStep step = LeaseStep::enable;
  // The id of the lease whose remaining TTL is requested. It is used only with LeaseStep::remaining.
  std::int64_t lease = 0;
  bool operator==(const LeaseQuestion&) const = default;
};

struct LeaseAnswer {
  base::Errc refusal{};  // The reason why the leader refused the request, or 0 on success.
  std::int64_t seconds = 0;
  // If the leader refuses to enable leases, the names of the members whose version is too old to support them. The text
  // is for the client's error message, and has at most missing_bytes_max bytes.
  std::string missing{};
  bool operator==(const LeaseAnswer&) const = default;
};

inline constexpr std::size_t missing_bytes_max = 2048;

// Asks the leader to renew leases. A member that lags behind in applying the log sends this request for its clients, so
// that their leases do not expire. The request requires peer protocol 14.
struct Renewal {
  std::vector<std::int64_t> leases;  // The ids of the leases to renew, at most renewal_leases_max.
  bool operator==(const Renewal&) const = default;
};

struct RenewalAnswer {
  base::Errc refusal{};                     // The reason why the leader refused the renewal, or 0 on success.
  std::vector<std::int64_t> ttl_seconds{};  // The TTL of each requested lease, or 0 for a lease that does not exist.
  bool operator==(const RenewalAnswer&) const = default;
};

inline constexpr std::size_t renewal_leases_max = 4096;

[[nodiscard]] std::string encode(const LeaseQuestion& question);
[[nodiscard]] std::string encode(const LeaseAnswer& answer);
[[nodiscard]] std::string encode(const Renewal& renewal);
[[nodiscard]] std::string encode(const RenewalAnswer& answer);
// Each decoder fails with `malformed` unless the bytes are a valid message of its own type. It also rejects the other
// message types of the same channel.
[[nodiscard]] base::Result<LeaseQuestion> decode_lease_question(std::string_view bytes);
[[nodiscard]] base::Result<LeaseAnswer> decode_lease_answer(std::string_view bytes);
[[nodiscard]] base::Result<Renewal> decode_renewal(std::string_view bytes);
[[nodiscard]] base::Result<RenewalAnswer> decode_renewal_answer(std::string_view bytes);

}  // namespace whitewater::cluster
