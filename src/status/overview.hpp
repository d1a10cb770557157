// Overview holds the data that the cluster's web page shows. GET /whitewater/overview returns it as one JSON object,
// which contains no keys or values of the store. The server fills it in. The code does no I/O and may run on any
// thread.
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
  std::uint64_t id = 0;            // The id of the member that responds.
  std::vector<MemberRow> members;  // The row of each member, including its MemberStats.
  std::vector<repair::MemberReport> reports;
  DoctorInput doctor;
  std::vector<MembershipEvent> events;  // The most recent membership changes, oldest first.
};

struct Quorum {
  std::size_t voters = 0;
  std::size_t answering = 0;  // The number of voters that respond.
  // The number of further voters that may fail before the cluster loses its majority. An unready voter is counted as
  // failed, because it may lag behind or be about to stop.
  std::size_t failure_tolerance = 0;
};
[[nodiscard]] Quorum quorum_of(std::span<const MemberRow> members);

[[nodiscard]] std::string encode_overview(const Overview& overview);

}  // namespace whitewater::status
