#include "net/http2/server.hpp"

#include <map>
#include <set>

#include "base/assert.hpp"
#include "net/http2/connection.hpp"

namespace whitewater::net {

Http2Server::Http2Server(Executor executor, Http2Handler& handler, Watchdog& watchdog, MemoryShare& bodies,
                         MemoryShare& answers, Http2ServerOptions options)
    : handler_(handler),
      watchdog_(watchdog),
      bodies_(bodies),
      answers_(answers),
      options_(options),
      connection_ended_(executor) {}

Http2Server::~Http2Server() {
  WW_ASSERT_MSG(connections_.empty(), "the server outlives its connections");
  WW_ASSERT(counters_.open_connections == 0);
  WW_ASSERT(counters_.open_streams == 0);
}

Awaitable<void> Http2Server::serve(Stream stream, std::string head) {
  Http2Connection* served = nullptr;
  stream.on_withdrawn_call([&served] { served->begin_drain(); });
  Http2Connection connection(*this, std::move(stream));
  served = &connection;
  connections_.push_back(connection);
  co_await connection.run(std::move(head));
}

void Http2Server::set_hold(Hold hold) {
  hold_ = hold;
  for (Http2Connection& connection : connections_) connection.follow_hold();
}

void Http2Server::ask_to_reconnect(const std::vector<std::shared_ptr<const Origin>>& spared) {
  std::set<const Origin*> skipped;
  for (const auto& origin : spared) skipped.insert(origin.get());
  for (Http2Connection& connection : connections_) {
    if (!skipped.contains(connection.origin())) connection.begin_drain();
  }
}

void Http2Server::begin_drain() {
  if (!std::exchange(is_draining_, true)) ask_to_reconnect();
}

void Http2Server::carry_out(const std::vector<ConnectionOrder>& orders) {
  using Kind = ConnectionOrder::Kind;
  std::map<const Origin*, Kind> kinds;
  for (const ConnectionOrder& order : orders) kinds[order.origin.get()] = order.kind;
  for (Http2Connection& connection : connections_) {
    const auto found = kinds.find(connection.origin());
    if (found == kinds.end()) continue;
    if (found->second == Kind::stay_away) options_.reconnects->expect(found->first->address, now());
    found->second == Kind::ping ? connection.send_ping() : connection.begin_drain();
  }
}

void Http2Server::end_streams() {
  WW_ASSERT(is_draining_);
  for (Http2Connection& connection : connections_) connection.end_streams();
}

void Http2Server::shrink() {
  for (Http2Connection& connection : connections_) connection.shrink();
}

void Http2Server::end_stalled_since(base::Instant since) {
  for (Http2Connection& connection : connections_) connection.end_if_stalled(since);
}

std::size_t Http2Server::end_idle_since(base::Instant since, std::size_t count_max) {
  std::size_t count = 0;
  for (auto next = connections_.begin(); next != connections_.end() && count < count_max; ++next) {
    if (next->end_if_idle(since)) ++count;
  }
  return count;
}

Awaitable<void> Http2Server::drained(std::size_t staying) {
  while (counters_.open_connections > staying) co_await connection_ended_.wait();
}

}  // namespace whitewater::net
