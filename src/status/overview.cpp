#include "status/overview.hpp"

#include "base/ids.hpp"
#include "status/damage_reports.hpp"
#include "status/fields.hpp"

namespace whitewater::status {

Quorum quorum_of(std::span<const MemberRow> members) {
  Quorum quorum;
  std::size_t ready = 0;
  for (const MemberRow& member : members) {
    if (!member.votes) continue;
    ++quorum.voters;
    if (member.role != MemberRole::unreachable) ++quorum.answering;
    if (member.healthy) ++ready;
  }
  const std::size_t majority = quorum.voters / 2 + 1;
  if (ready > majority) quorum.failure_tolerance = ready - majority;
  return quorum;
}

std::string encode_overview(const Overview& overview) {
  const auto all = [&, quorum = quorum_of(overview.members)](Fields& io) {
    io("id", base::to_hex(overview.id));
    io("unix_s", overview.doctor.unix_s);
    io("voters", quorum.voters);
    io("voters_answering", quorum.answering);
    io("failure_tolerance", quorum.failure_tolerance);
    io("has_auth", overview.doctor.security.has_auth);
    io.raw("members", encode_member_table(overview.members));
    io.raw("damage", encode_reports(overview.reports));
    io.raw("doctor", encode_doctor(overview.doctor, diagnose(overview.doctor)));
    io.raw("standby", encode_standby(overview.doctor.standby));
    io("membership", overview.events);
  };
  return to_json(all) + '\n';
}

}  // namespace whitewater::status
