// Overview: all that the cluster page shows, as one JSON object, GET /whitewater/overview. It holds no key and no value.
// Filled by the server; pure, any thread.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "status/doctor.hpp"
#include "status/member_table.hpp"
#include "status/membership_event.hpp"

namespace whitewater::status {

inline constexpr std::size_t overview_events_max = 30;

struct Overview {
  std::uint64_t id = 0;            // of the member that answers
  std::vector<MemberRow> members;  // with their stats
  std::vector<repair::MemberReport> reports;
  DoctorInput doctor;
  std::vector<MembershipEvent> events;  // the newest of the membership's history, oldest first
};

struct Quorum {
  std::size_t voters = 0;
  std::size_t answering = 0;  // voters
  // How many more voters may fail. One that is not ready counts as failed: it may be behind, or about to stop.
  std::size_t failure_tolerance = 0;
};
[[nodiscard]] Quorum quorum_of(std::span<const MemberRow> members);

[[nodiscard]] std::string encode_overview(const Overview& overview);

}  // namespace whitewater::status
