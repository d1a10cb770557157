#include "service/host.hpp"

#include <boost/asio/this_coro.hpp>

#include "service/awaited.hpp"

namespace whitewater::service {

std::optional<api::Status> refusal_in(const WriteOutcome& outcome) {
  if (!outcome.response) return api::to_status(outcome.response.error());
  if (const auto* over = std::get_if<kv::OverQuota>(&*outcome.response)) return api::to_status(*over);
  const auto* refused = std::get_if<kv::ErrorCode>(&*outcome.response);
  return refused == nullptr ? std::nullopt : std::optional(api::to_status(*refused));
}

net::Awaitable<WriteOutcome> ReplicaAccess::write(base::Instant accepted, std::string command, base::Flow flow) {
  Awaited<WriteOutcome> written(co_await boost::asio::this_coro::executor, flow);
  begin_write(accepted, std::move(command), written);
  co_return co_await written.take();
}

net::Awaitable<base::Result<void>> ReplicaAccess::read_barrier(base::Flow flow) {
  Awaited<base::Result<void>> barrier(co_await boost::asio::this_coro::executor, flow);
  begin_read_barrier(barrier);
  co_return co_await barrier.take();
}

api::ResponseHeader make_header(Host& host) {
  api::ResponseHeader header;
  header.cluster_id = host.cluster().value;
  header.member_id = host.node().value;
  if (const ReplicaAccess* replica = host.replica()) {
    header.revision = replica->store().current_revision();
    header.raft_term = replica->node().term().value;
  }
  return header;
}

api::ResponseHeader make_header(Host& host, kv::Revision applied_at) {
  api::ResponseHeader header = make_header(host);
  header.revision = applied_at;
  return header;
}

net::Awaitable<std::optional<api::Status>> catch_up_with_source(Host* host) {
  Standby* standby = host->standby();
  if (standby == nullptr) co_return std::nullopt;
  co_return co_await standby->catch_up();
}

net::Awaitable<Standby::FromSource<kv::CommandResponse>> forward_to_source(Host* host, const kv::Command* command,
                                                                           base::Flow flow) {
  Standby* standby = host->standby();
  if (standby == nullptr) co_return std::nullopt;
  co_return co_await standby->forward(command, flow);
}

api::Status refuse_without_space(Host& host) {
  host.space_alarm().on_refused_write();
  return api::to_status(api::Error::no_space);
}

}  // namespace whitewater::service
