#include "service/local_watch.hpp"

#include <utility>

namespace whitewater::service {

LocalWatch::LocalWatch(net::Executor executor, WatchService& service, const Caller& caller,
                       api::WatchCreateRequest request, OnEvent on_event)
    : service_(service),
      context_(on_behalf_of(caller)),
      request_(std::move(request)),
      on_event_(std::move(on_event)),
      tasks_(executor) {}

net::Awaitable<StreamEnd> LocalWatch::run() {
  tasks_.spawn(watch());
  co_await tasks_.join();
  co_return end_;
}

net::Awaitable<void> LocalWatch::watch() {
  const StreamEnd end = co_await service_.watch(this, &context_);
  if (!end) end_ = end;
}

net::Awaitable<std::optional<api::WatchRequest>> LocalWatch::read() {
  if (std::exchange(is_asked_, true)) co_return std::nullopt;
  co_return std::move(request_);
}

net::Awaitable<void> LocalWatch::write(Reply<api::WatchResponse> reply) {
  for (const auto& event : reply.response.events) {
    if (!co_await on_event_(reply.header, *event)) co_return end();
  }
  if (!reply.response.is_canceled) co_return;
  if (!reply.response.cancel_reason.empty()) {
    end_ = api::Status{api::GrpcCode::resource_exhausted, std::move(reply.response.cancel_reason)};
  }
  end();
}

}  // namespace whitewater::service
