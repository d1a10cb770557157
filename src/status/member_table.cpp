#include "status/member_table.hpp"

#include <algorithm>

#include "base/number.hpp"
#include "status/fields.hpp"

namespace whitewater::status {

void fields(Fields& io, FutureRemoval& removal) {
  io.id("id", removal.id);
  io("unix_seconds", removal.unix_seconds);
}

void fields(Fields& io, MemberRow& row) {
  io("name", row.name);
  io.id("id", row.id);
  io.choice("role", row.role, member_role_names, MemberRole::unknown);
  io("term", row.term);
  io("commit_index", row.commit_index);
  io("applied_index", row.applied_index);
  io("address", row.address);
  io("log_strategy", row.log_strategy);
  io("reactor", row.reactor);
  io("zone", row.zone);
  io("node_name", row.node_name);
  io("preferred_leader_zone", row.preferred_leader_zone);
  io.is_reading() || row.leader != 0 ? io.id("leader", row.leader) : io("leader", "");
  io("healthy", row.healthy);
  io("reason", row.reason);
  io("unix_ms", row.unix_ms);
  io("votes", row.votes);
  io("without_vote_since", row.without_vote_since);
  io("removed_at", row.removed_at);
  std::string ordinal = row.first_ordinal ? std::to_string(*row.first_ordinal) : "";
  if (io("first_ordinal", ordinal) && io.is_reading()) row.first_ordinal = base::parse_number<std::uint32_t>(ordinal);
  io("removals", row.removals);
  io.choice("peer_tls", row.peer_tls, peer_tls_names, PeerTls::unknown);
  io("version", row.version);
  std::string symptom(base::row_of(row.symptom).name);
  io.sparse("symptom", symptom);
  const auto* known = std::ranges::find(base::symptoms, symptom, &base::SymptomRow::name);
  if (known != base::symptoms.end()) row.symptom = known->symptom;
  io.sparse("revision", row.revision);
  io.sparse("keys", row.keys);
  io.sparse("backup_verified_unix_s", row.backup_verified_unix_s);
  io.raw("stats", row.stats);
}

std::string encode_member_table(std::span<const MemberRow> rows) { return to_json(rows) + '\n'; }

std::optional<std::vector<MemberRow>> parse_member_table(std::string_view body) {
  return from_json<std::vector<MemberRow>>(body);
}

}  // namespace whitewater::status
