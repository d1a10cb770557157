#include "service/election_service.hpp"

#include <utility>

namespace whitewater::service {
namespace {

const api::Status leader_key_missing{api::GrpcCode::unknown, "\"leader\" field must be provided"};
const api::Status not_leader{api::GrpcCode::unknown, "election: not leader"};
const api::Status no_leader{api::GrpcCode::unknown, "election: no leader"};

Turn turn_of(const v3electionpb::LeaderKey& leader) { return {leader.key(), leader.rev(), leader.lease()}; }

Reply<v3electionpb::LeaderResponse> leader_reply(const api::ResponseHeader& header, const kv::KeyValue& pair) {
  Reply<v3electionpb::LeaderResponse> reply{header, {}};
  mvccpb::KeyValue& to = *reply.response.mutable_kv();
  to.set_key(pair.key);
  to.set_create_revision(pair.create_revision);
  to.set_mod_revision(pair.mod_revision);
  to.set_version(pair.version);
  to.set_value(pair.value);
  to.set_lease(pair.lease);
  return reply;
}

}  // namespace

net::Awaitable<Answer<v3electionpb::CampaignResponse>> ElectionService::campaign(v3electionpb::CampaignRequest request,
                                                                                 CallContext* context) {
  auto turn = co_await turns_.wait(request.name(), request.lease(), request.value(), context);
  if (!turn) co_return turn.error();
  Reply<v3electionpb::CampaignResponse> reply{turn->header, {}};
  v3electionpb::LeaderKey& leader = *reply.response.mutable_leader();
  leader.set_name(request.name());
  leader.set_key(turn->response.key);
  leader.set_rev(turn->response.revision);
  leader.set_lease(turn->response.lease);
  co_return reply;
}

net::Awaitable<Answer<v3electionpb::ProclaimResponse>> ElectionService::proclaim(v3electionpb::ProclaimRequest request,
                                                                                 CallContext* context) {
  if (!request.has_leader()) co_return leader_key_missing;
  const auto changed = co_await turns_.set_value(turn_of(request.leader()), request.value(), context);
  if (!changed) co_return changed.error();
  if (!changed->response) co_return not_leader;
  co_return Reply<v3electionpb::ProclaimResponse>{changed->header, {}};
}

net::Awaitable<Answer<v3electionpb::ResignResponse>> ElectionService::resign(v3electionpb::ResignRequest request,
                                                                             CallContext* context) {
  if (!request.has_leader()) co_return leader_key_missing;
  const auto resigned = co_await turns_.give_back(turn_of(request.leader()), context);
  if (!resigned) co_return resigned.error();
  co_return Reply<v3electionpb::ResignResponse>{resigned->header, {}};
}

net::Awaitable<Answer<kv::RangeResponse>> ElectionService::read_leader(std::string name, CallContext* context) {
  kv::RangeRequest request = Turns::all(name);
  request.sort_order = kv::SortOrder::ascend;
  request.sort_target = kv::SortTarget::create;
  request.limit = 1;
  co_return co_await kv_.range(std::move(request), context);
}

net::Awaitable<Answer<v3electionpb::LeaderResponse>> ElectionService::leader(v3electionpb::LeaderRequest request,
                                                                             CallContext* context) {
  auto found = co_await read_leader(request.name(), context);
  if (!found) co_return found.error();
  if (found->response.kvs.empty()) co_return no_leader;
  co_return leader_reply(found->header, found->response.kvs.front());
}

net::Awaitable<StreamEnd> ElectionService::observe(ObserveStream* stream, CallContext* context) {
  const auto request = co_await stream->read();
  if (!request) co_return StreamEnd();
  while (true) {
    auto leader = co_await wait_for_leader(request->name(), context);
    if (!leader) co_return leader.error();
    co_await stream->write(leader_reply(leader->header, leader->response));
    const StreamEnd followed = co_await follow(stream, leader->response.key, leader->header.revision, context);
    if (!followed) co_return followed;
  }
}

net::Awaitable<Answer<kv::KeyValue>> ElectionService::wait_for_leader(std::string name, CallContext* context) {
  Answer<kv::KeyValue> leader = no_leader;
  while (!leader) {
    auto found = co_await read_leader(name, context);
    if (!found) co_return found.error();
    if (!found->response.kvs.empty()) {
      leader = Reply<kv::KeyValue>{found->header, std::move(found->response.kvs.front())};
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
                      leader = Reply<kv::KeyValue>{header, event.kv};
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
                       co_await stream->write(leader_reply(header, event.kv));
                       co_return true;
                     });
  co_return co_await changes.run();
}

}  // namespace whitewater::service
