#include "server/peering/quota_level.hpp"

#include "kv/command_codec.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {

net::Awaitable<std::optional<api::Status>> allow_quotas(Peering* peering) {
  runtime::ReplicaLoop& replica = peering->member->replica;
  std::string missing;
  for (const core::Member& member : replica.node().configuration().members()) {
    if (member.id == peering->node() || peering->peers->last_version_of(member.id) >= net::protocol_version_quotas)
      continue;
    missing += (missing.empty() ? "" : ", ") + member.name;
  }
  if (!missing.empty()) {
    co_return api::Status{
        api::GrpcCode::failed_precondition,
        "the first quota can be set once every member has said that it runs version 1.3.0 or later; still missing: " +
            missing};
  }
  // Nothing is awaited between the look at the members and the proposal.
  co_return service::refusal_in(
      co_await replica.write(net::now(), kv::encode_command(kv::RaiseLevel{kv::level_quotas})));
}

}  // namespace whitewater::server
