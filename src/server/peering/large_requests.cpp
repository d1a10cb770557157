#include "server/peering/large_requests.hpp"

#include "kv/command_codec.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

static_assert(kv::command_bytes_max == core::entry_payload_bytes_max);
static_assert(kv::ordinary_command_bytes_max == core::ordinary_payload_bytes_max);

bool has_large_entries(const Peering& peering) {
  return peering.member->replica.store().level() >= kv::level_large_entries;
}

// Each member has checked its own limit against its memory and its log when it started.
bool takes_request(const Peering& peering, base::NodeId member, std::size_t request_bytes) {
  const cluster::MemberAttributes* row = peering.member->attributes.table().find(member);
  if (member == peering.node() || (row != nullptr && !row->has_started())) return true;
  if (row != nullptr && row->request_bytes_max < request_bytes) return false;
  // Attributes outlast a rollback, so before the level is raised only a handshake tells what a member knows.
  return has_large_entries(peering) ||
         (row != nullptr && peering.peers->last_version_of(member) >= net::protocol_version_large_entries);
}

}  // namespace

net::Awaitable<std::optional<api::Status>> allow_large_request(Peering* peering, std::size_t request_bytes) {
  // A command can be longer than its request. That alone must not close the way back to an earlier version.
  if (peering->context.options.max_request_bytes <= options::ordinary_request_bytes_max)
    co_return api::to_status(api::Error::request_too_large);
  runtime::ReplicaLoop& replica = peering->member->replica;
  if (!has_large_entries(*peering)) {
    if (const auto barrier = co_await replica.read_barrier(); !barrier) co_return api::to_status(barrier.error());
  }
  co_await peering->member->attributes.settle();
  std::string missing;
  for (const core::Member& member : replica.node().configuration().members()) {
    if (!takes_request(*peering, member.id, request_bytes)) missing += (missing.empty() ? "" : ", ") + member.name;
  }
  if (!missing.empty()) {
    co_return api::Status{
        api::GrpcCode::failed_precondition,
        "etcdserver: a request over 2 MiB needs a --max-request-bytes that allows it on every member; "
        "still missing: " +
            missing};
  }
  if (has_large_entries(*peering)) co_return std::nullopt;
  co_return service::refusal_in(
      co_await replica.write(net::now(), kv::encode_command(kv::RaiseLevel{kv::level_large_entries})));
}

}  // namespace whitewater::server
