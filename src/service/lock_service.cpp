#include "service/lock_service.hpp"

#include <utility>

namespace whitewater::service {

net::Awaitable<Answer<v3lockpb::LockResponse>> LockService::lock(v3lockpb::LockRequest request, CallContext* context) {
  auto turn = co_await turns_.wait(request.name(), request.lease(), std::nullopt, context);
  if (!turn) co_return turn.error();
  Reply<v3lockpb::LockResponse> reply{turn->header, {}};
  reply.response.set_key(std::move(turn->response.key));
  co_return reply;
}

net::Awaitable<Answer<v3lockpb::UnlockResponse>> LockService::unlock(v3lockpb::UnlockRequest request,
                                                                     CallContext* context) {
  kv::DeleteRangeRequest deletion;
  deletion.key = request.key();
  const auto deleted = co_await kv_.delete_range(std::move(deletion), context);
  if (!deleted) co_return deleted.error();
  co_return Reply<v3lockpb::UnlockResponse>{deleted->header, {}};
}

}  // namespace whitewater::service
