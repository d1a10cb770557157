#include "status/overview.hpp"

#include "api/json/writer.hpp"
#include "base/ids.hpp"
#include "status/damage_reports.hpp"

namespace whitewater::status {

Quorum quorum_of(std::span<const MemberRow> members) {
  Quorum quorum;
  std::size_t ready = 0;
  for (const MemberRow& member : members) {
    if (!member.votes) continue;
    ++quorum.voters;
    if (member.role != "unreachable") ++quorum.answering;
    if (member.healthy) ++ready;
  }
  const std::size_t majority = quorum.voters / 2 + 1;
  if (ready > majority) quorum.failure_tolerance = ready - majority;
  return quorum;
}

std::string encode_overview(const Overview& overview) {
  std::string out;
  api::JsonWriter json(out);
  const Quorum quorum = quorum_of(overview.members);
  json.begin_object().key("id").string(base::to_hex(overview.id));
  json.key("unix_s").number(static_cast<std::uint64_t>(overview.doctor.unix_s));
  json.key("voters").number(quorum.voters);
  json.key("voters_answering").number(quorum.answering);
  json.key("failure_tolerance").number(quorum.failure_tolerance);
  json.key("has_auth").boolean(overview.doctor.security.has_auth);
  json.key("members").raw(encode_member_table(overview.members));
  json.key("damage").raw(encode_reports(overview.reports));
  json.key("doctor").raw(encode_doctor(overview.doctor, diagnose(overview.doctor)));
  json.key("standby").raw(encode_standby(overview.doctor.standby));
  json.key("membership").begin_array();
  for (const std::string& event : overview.events) json.raw(event);
  json.end_array();
  json.end_object();
  return out + '\n';
}

}  // namespace whitewater::status
