// LocalWatch: a watch that this process runs on behalf of a caller, served as a client's is. Lives in the coroutine that
// runs it.
#pragma once

#include <functional>

#include "net/task_group.hpp"
#include "service/watch_service.hpp"

namespace whitewater::service {

class LocalWatch final : private WatchService::Stream {
 public:
  // Told each event in order; false ends the watch.
  using OnEvent = std::function<net::Awaitable<bool>(const api::ResponseHeader& header, const api::WatchEvent& event)>;

  // `service` and what `on_event` refers to outlive it.
  LocalWatch(net::Executor executor, WatchService& service, const Caller& caller, api::WatchCreateRequest request,
             OnEvent on_event);

  // Returns when on_event wants no more, when end() was called, or when the history that the request begins with is
  // compacted; refused when this member has no room for more watches.
  net::Awaitable<StreamEnd> run();
  void end() { tasks_.cancel(); }

 private:
  net::Awaitable<std::optional<api::WatchRequest>> read() override;
  net::Awaitable<void> write(Reply<api::WatchResponse> reply) override;
  net::Awaitable<void> watch();

  WatchService& service_;
  CallContext context_;
  api::WatchCreateRequest request_;
  OnEvent on_event_;
  net::TaskGroup tasks_;
  bool is_asked_ = false;
  StreamEnd end_;
};

}  // namespace whitewater::service
