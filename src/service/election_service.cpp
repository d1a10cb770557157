#include "service/election_service.hpp"

#include <utility>

namespace whitewater::service {
namespace {

const api::Status leader_key_missing{api::GrpcCode::unknown, "\"leader\" field must be provided"};
const api::Status not_leader{api::GrpcCode::unknown, "election: not leader"};
const api::Status no_leader{api::GrpcCode::unknown, "election: no leader"};

Turn turn_of(api::LeaderKey leader) { return {std::move(leader.key), leader.revision, leader.lease}; }

}  // namespace

net::Awaitable<Answer<api::CampaignResponse>> ElectionService::campaign(api::CampaignRequest request,
                                                                        CallContext* context) {
  auto turn = co_await turns_.wait(request.name, request.lease, std::move(request.value), context);
  if (!turn) co_return turn.error();
  auto& [key, revision, lease] = turn->response;
  co_return Reply<api::CampaignResponse>{turn->header, {{std::move(request.name), std::move(key), revision, lease}}};
}

net::Awaitable<Answer<api::ProclaimResponse>> ElectionService::proclaim(api::ProclaimRequest request,
                                                                        CallContext* context) {
  if (!request.leader) co_return leader_key_missing;
  const auto changed =
      co_await turns_.set_value(turn_of(std::move(*request.leader)), std::move(request.value), context);
  if (!changed) co_return changed.error();
  if (!changed->response) co_return not_leader;
  co_return Reply<api::ProclaimResponse>{changed->header, {}};
}

net::Awaitable<Answer<api::ResignResponse>> ElectionService::resign(api::ResignRequest request, CallContext* context) {
  if (!request.leader) co_return leader_key_missing;
  const auto resigned = co_await turns_.give_back(turn_of(std::move(*request.leader)), context);
  if (!resigned) co_return resigned.error();
  co_return Reply<api::ResignResponse>{resigned->header, {}};
}

net::Awaitable<Answer<kv::RangeResponse>> ElectionService::read_leader(std::string name, CallContext* context) {
  kv::RangeRequest request = Turns::all(name);
  request.sort_order = kv::SortOrder::ascend;
  request.sort_target = kv::SortTarget::create;
  request.limit = 1;
  co_return co_await kv_.range(std::move(request), context);
}

net::Awaitable<Answer<api::LeaderResponse>> ElectionService::leader(api::LeaderRequest request, CallContext* context) {
  auto found = co_await read_leader(std::move(request.name), context);
  if (!found) co_return found.error();
  if (found->response.kvs.empty()) co_return no_leader;
  co_return Reply<api::LeaderResponse>{found->header, {std::move(found->response.kvs.front())}};
}

net::Awaitable<StreamEnd> ElectionService::observe(ObserveStream* stream, CallContext* context) {
  const auto request = co_await stream->read();
  if (!request) co_return StreamEnd();
  while (true) {
    auto leader = co_await wait_for_leader(request->name, context);
    if (!leader) co_return leader.error();
    std::string key = leader->response.kv.key;
    const kv::Revision seen_at = leader->header.revision;
    co_await stream->write(std::move(*leader));
    const StreamEnd followed = co_await follow(stream, std::move(key), seen_at, context);
    if (!followed) co_return followed;
  }
}

net::Awaitable<Answer<api::LeaderResponse>> ElectionService::wait_for_leader(std::string name, CallContext* context) {
  Answer<api::LeaderResponse> leader = no_leader;
  while (!leader) {
    auto found = co_await read_leader(name, context);
    if (!found) co_return found.error();
    if (!found->response.kvs.empty()) {
      leader = Reply<api::LeaderResponse>{found->header, {std::move(found->response.kvs.front())}};
      break;
    }
    kv::RangeRequest all = Turns::all(name);
    api::WatchCreateRequest watch;
    watch.key = std::move(all.key);
    watch.range_end = std::move(all.range_end);
    watch.start_revision = found->response.header_revision + 1;
    watch.no_delete = true;
    LocalWatch next(co_await boost::asio::this_coro::executor, watches_, context->caller, std::move(watch),
                    [&](const api::ResponseHeader& header, const api::WatchEvent& event) -> net::Awaitable<bool> {
                      leader = Reply<api::LeaderResponse>{header, {event.kv}};
                      leader->header.revision = event.kv.mod_revision;
                      co_return false;
                    });
    const StreamEnd watched = co_await next.run();
    if (!watched) co_return watched.error();
  }
  co_return leader;
}

net::Awaitable<StreamEnd> ElectionService::follow(ObserveStream* stream, std::string key, kv::Revision seen_at,
                                                  CallContext* context) {
  api::WatchCreateRequest watch;
  watch.key = std::move(key);
  watch.start_revision = seen_at + 1;
  LocalWatch changes(co_await boost::asio::this_coro::executor, watches_, context->caller, std::move(watch),
                     [&](const api::ResponseHeader& header, const api::WatchEvent& event) -> net::Awaitable<bool> {
                       if (event.is_delete) co_return false;
                       co_await stream->write({header, {event.kv}});
                       co_return true;
                     });
  co_return co_await changes.run();
}

}  // namespace whitewater::service
