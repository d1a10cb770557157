// What a member asks the leader about leases: one question and its answer on the discovery channel, between members that
// speak peer protocol 3. Values and a bounded codec. Does not decide anything.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace whitewater::cluster {

enum class LeaseStep : std::uint8_t {
  enable = 1,     // let this cluster use leases, if every member knows them
  remaining = 2,  // how many seconds does this lease have left?
};

struct LeaseQuestion {
  LeaseStep step = LeaseStep::enable;
  std::int64_t lease = 0;  // for `remaining`
  bool operator==(const LeaseQuestion&) const = default;
};

struct LeaseAnswer {
  base::Errc refusal{};  // 0: yes, or done
  std::int64_t seconds = 0;
  std::string missing{};  // members that do not know leases yet, for people; at most missing_bytes_max
  bool operator==(const LeaseAnswer&) const = default;
};

inline constexpr std::size_t missing_bytes_max = 2048;

// Since peer protocol 14, a member that cannot apply entries in time has the leader renew its clients' leases.
struct Renewal {
  std::vector<std::int64_t> leases;  // at most renewal_leases_max
  bool operator==(const Renewal&) const = default;
};

struct RenewalAnswer {
  base::Errc refusal{};                     // 0: done
  std::vector<std::int64_t> ttl_seconds{};  // of each lease; 0 where there is none
  bool operator==(const RenewalAnswer&) const = default;
};

inline constexpr std::size_t renewal_leases_max = 4096;

[[nodiscard]] std::string encode(const LeaseQuestion& question);
[[nodiscard]] std::string encode(const LeaseAnswer& answer);
[[nodiscard]] std::string encode(const Renewal& renewal);
[[nodiscard]] std::string encode(const RenewalAnswer& answer);
// malformed for whatever is no such message, other messages of the channel included.
[[nodiscard]] base::Result<LeaseQuestion> decode_lease_question(std::string_view bytes);
[[nodiscard]] base::Result<LeaseAnswer> decode_lease_answer(std::string_view bytes);
[[nodiscard]] base::Result<Renewal> decode_renewal(std::string_view bytes);
[[nodiscard]] base::Result<RenewalAnswer> decode_renewal_answer(std::string_view bytes);

}  // namespace whitewater::cluster
