#include "server/peering/levels.hpp"

#include "kv/command_codec.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

// `condition` begins the refusal.
net::Awaitable<std::optional<api::Status>> raise_once_known(Peering* peering, kv::Level level, std::uint16_t protocol,
                                                            const char* condition) {
  runtime::ReplicaLoop& replica = peering->member->replica;
  std::string missing;
  for (const core::Member& member : replica.node().configuration().members()) {
    if (member.id == peering->node() || peering->peers->last_version_of(member.id) >= protocol) continue;
    missing += (missing.empty() ? "" : ", ") + member.name;
  }
  if (!missing.empty())
    co_return api::Status{api::GrpcCode::failed_precondition, condition + ("; still missing: " + missing)};
  // Nothing is awaited between the look at the members and the proposal.
  co_return service::refusal_in(co_await replica.write(net::now(), kv::encode_command(kv::RaiseLevel{level})));
}

}  // namespace

net::Awaitable<std::optional<api::Status>> allow_quotas(Peering* peering) {
  return raise_once_known(peering, kv::level_quotas, net::protocol_version_quotas,
                          "the first quota can be set once every member has said that it runs version 1.3.0 or later");
}

net::Awaitable<std::optional<api::Status>> allow_standby(Peering* peering) {
  return raise_once_known(
      peering, kv::level_standby, net::protocol_version_standby,
      "a cluster can be a standby, or be fenced by one, once every member has said that it runs version 1.4.0 or later");
}

}  // namespace whitewater::server
