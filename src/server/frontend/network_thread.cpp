#include "server/frontend/network_thread.hpp"

#include <fmt/format.h>
#include <pthread.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "server/watched_tls.hpp"

namespace whitewater::server {

NetworkThread::NetworkThread(Context& context, service::Boundary& services, net::ListenerOptions options,
                             net::ListenerCounters& counters, net::SharedContext tls)
    : sink_(context.sink),
      reactor_(net::make_small_reactor()),
      to_network_(std::make_shared<net::Mailbox>(context.executor, reactor_->get_executor())),
      to_replica_(std::make_shared<net::Mailbox>(reactor_->get_executor(), context.executor)),
      tls_(std::move(tls)),
      services_({reactor_->get_executor(), watchdog_, *to_replica_, context.bodies},
                {services, context.tasks, *to_network_}, context.answers),
      servers_(context, reactor_->get_executor(), watchdog_, services_),
      reception_({nullptr, &servers_.http, &servers_.http2}, with_own_tls(std::move(options)), counters, context.sink),
      tasks_(reactor_->get_executor()),
      has_failed_(context.executor) {}

NetworkThread::~NetworkThread() {
  if (thread_.joinable()) {
    boost::asio::post(*reactor_, [this] { tasks_.cancel(); });
    thread_.join();
  }
  to_network_->close();
  to_replica_->close();
}

net::ListenerOptions NetworkThread::with_own_tls(net::ListenerOptions options) {
  options.member_tls = nullptr;
  options.tls = nullptr;
  if (tls_) options.tls = [this] { return tls_; };
  return options;
}

net::Awaitable<void> NetworkThread::run(std::size_t number) {
  thread_ = std::thread([this] { work(); });
  ::pthread_setname_np(thread_.native_handle(), fmt::format("ww-net-{}", number).c_str());
  co_await has_failed_.wait();
  std::rethrow_exception(failure_);
}

void NetworkThread::work() {
  boost::asio::co_spawn(reactor_->get_executor(), serve_all(), [this](const std::exception_ptr& failure) {
    if (!failure) return;
    to_replica_->send([this, failure] {
      failure_ = failure;
      has_failed_.notify();
    });
  });
  reactor_->run();
}

net::Awaitable<void> NetworkThread::serve_all() {
  tasks_.spawn(watchdog_.run());
  co_await tasks_.join();
}

void NetworkThread::take_over(net::MovedConnection connection) {
  ++connections_;
  to_network_->send([this, moved = std::move(connection)]() mutable { tasks_.spawn(serve(std::move(moved))); });
}

net::Awaitable<void> NetworkThread::serve(net::MovedConnection connection) {
  struct End {
    base::SharedCount& connections;
    ~End() { --connections; }
  } const end{connections_};
  co_await reception_.take_over(std::move(connection));
}

void NetworkThread::at_servers(std::function<void(ClientServers&)> work) {
  to_network_->send([this, work = std::move(work)] { work(servers_); });
}

void NetworkThread::end_silent() {
  to_network_->send([this] { reception_.end_silent(); });
}

void NetworkThread::review_tls(net::SharedContext tls) {
  to_network_->send([this, tls = std::move(tls)]() mutable {
    if (tls) review_.on_replaced(std::exchange(tls_, std::move(tls)));
    log_withdrawn("clients", review_.step(tls_), sink_);
  });
}

}  // namespace whitewater::server
