#include "service/lock_service.hpp"

#include <utility>

namespace whitewater::service {

net::Awaitable<Answer<api::LockResponse>> LockService::lock(api::LockRequest request, CallContext* context) {
  auto turn = co_await turns_.wait(std::move(request.name), request.lease, std::nullopt, context);
  if (!turn) co_return turn.error();
  co_return Reply<api::LockResponse>{turn->header, {std::move(turn->response.key)}};
}

net::Awaitable<Answer<api::UnlockResponse>> LockService::unlock(api::UnlockRequest request, CallContext* context) {
  kv::DeleteRangeRequest deletion;
  deletion.key = std::move(request.key);
  const auto deleted = co_await kv_.delete_range(std::move(deletion), context);
  if (!deleted) co_return deleted.error();
  co_return Reply<api::UnlockResponse>{deleted->header, {}};
}

}  // namespace whitewater::service
