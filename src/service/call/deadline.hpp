// These helpers cancel a call when the deadline that its client has set expires. They run on the replica's thread.
#pragma once

#include <utility>

#include "api/http_answer.hpp"
#include "net/race.hpp"
#include "service/call/call.hpp"

namespace whitewater::service {

[[nodiscard]] inline bool needs_timer(const CallContext& context) {
  return context.deadline && !context.is_cancelled_at_deadline;
}

template <class Result>
net::Awaitable<Result> run_until(base::Instant deadline, net::Awaitable<Result> call) {
  auto result = co_await net::race(std::move(call), net::sleep_for(deadline - net::now()));
  if (result) co_return std::move(*result);
  if constexpr (std::is_same_v<Result, api::HttpAnswer>) {
    co_return api::to_answer(api::to_status(api::Error::deadline_exceeded));
  } else {
    co_return api::to_status(api::Error::deadline_exceeded);
  }
}

template <class Result>
net::Awaitable<Result> within_deadline(const CallContext& context, net::Awaitable<Result> call) {
  if (!needs_timer(context)) return call;
  return run_until(*context.deadline, std::move(call));
}

}  // namespace whitewater::service
