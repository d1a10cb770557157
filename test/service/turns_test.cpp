// Locks and elections on a replica without sockets: who gets the turn, and what becomes of a client that goes.
#include "api/fields.hpp"
#include "catch.hpp"
#include "net/reactor_fixture.hpp"
#include "service/election_service.hpp"
#include "service/lock_service.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

using api::test::fields;
using net::fixture::eventually;
using net::fixture::run_on_reactor;

struct Queue {
  explicit Queue(net::Executor executor) : watch(executor, {}, host), tasks(executor), clients(executor) {
    host.solo->on_revision = [this](kv::Revision revision) { watch.on_revision(revision); };
  }

  // A client that writes its name down when it has the lock.
  net::Awaitable<void> lock(kv::LeaseId lease) {
    const auto answer = co_await locks.lock(fields("job", lease), &context);
    events += answer ? std::to_string(lease) + " holds " : answer.error().message + " ";
  }
  net::Awaitable<void> unlock(kv::LeaseId lease) {
    CHECK((co_await locks.unlock(fields("job/" + std::to_string(lease)), &context)).has_value());
  }
  net::Awaitable<void> campaign(kv::LeaseId lease, std::string value) {
    const auto answer = co_await elections.campaign(fields("boss", lease, value), &context);
    events += answer ? answer->response.leader().key() + " leads " : answer.error().message + " ";
    if (answer) leader = answer->response.leader();
  }
  net::Awaitable<void> grant(std::initializer_list<kv::LeaseId> ids) {
    for (const kv::LeaseId id : ids) CHECK((co_await leases.grant(fields(60, id), &context)).has_value());
  }
  net::Awaitable<std::int64_t> waiting(std::string name) {
    co_return (co_await kv.range(Turns::all(name), &context))->response.count;
  }
  net::Awaitable<void> end() {
    clients.cancel();
    co_await clients.join();
    co_await tasks.join();
  }

  test::SoloHost host;
  CallContext context;
  net::MemoryShare answers;
  KvService kv{{}, host, answers};
  LeaseService leases{{}, host};
  WatchService watch;
  net::TaskGroup tasks;
  Turns turns{tasks, kv, leases, watch};
  LockService locks{turns, kv};
  ElectionService elections{turns, kv, watch};
  net::TaskGroup clients;
  std::string events;
  v3electionpb::LeaderKey leader;
};

TEST_CASE("a lock goes from one client to the next in the order in which they came") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({7, 8, 9});
    for (const kv::LeaseId lease : {8, 7, 9}) queue.clients.spawn(queue.lock(lease));
    CHECK(co_await queue.waiting("job") == 3);
    CHECK(queue.events == "8 holds ");
    co_await queue.unlock(8);
    CHECK(co_await eventually([&] { return queue.events == "8 holds 7 holds "; }));
    (void)co_await queue.leases.revoke(fields(7), &queue.context);
    CHECK(co_await eventually([&] { return queue.events == "8 holds 7 holds 9 holds "; }));
    co_await queue.end();
  });
}

TEST_CASE("a client that goes while it waits gives its place up, and one whose lease ends is told") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({1, 2, 3});
    queue.clients.spawn(queue.lock(1));
    boost::asio::cancellation_signal* second = queue.clients.spawn(queue.lock(2));
    queue.clients.spawn(queue.lock(3));
    CHECK(co_await queue.waiting("job") == 3);
    second->emit(boost::asio::cancellation_type::terminal);
    CHECK(co_await eventually([&] { return queue.clients.running_count() == 1; }));
    CHECK(co_await queue.waiting("job") == 2);
    (void)co_await queue.leases.revoke(fields(3), &queue.context);
    co_await queue.unlock(1);
    CHECK(co_await eventually([&] { return queue.clients.running_count() == 0; }));
    CHECK(queue.events == "1 holds mutex: session is expired ");
    co_await queue.end();
  });
}

TEST_CASE("a client that goes during its first look at the queue leaves no new key, and keeps the lock that it holds") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({1, 2});
    co_await queue.lock(1);
    for (const kv::LeaseId lease : {1, 2}) queue.clients.spawn(queue.lock(lease));
    co_await queue.end();
    const auto left = co_await queue.kv.range(Turns::all("job"), &queue.context);
    REQUIRE(left->response.kvs.size() == 1);
    CHECK(left->response.kvs.front().key == "job/1");
  });
}

TEST_CASE("who waits for a lock at a member that stops is told so, and leaves no key") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({1, 2, 3});
    co_await queue.lock(1);
    queue.clients.spawn(queue.lock(2));
    co_await net::sleep_for(base::milliseconds(30));  // this client waits already, and the next one does not yet
    queue.clients.spawn(queue.lock(3));
    queue.turns.end_waits();
    CHECK(co_await eventually([&] { return queue.clients.running_count() == 0; }));
    CHECK(queue.events == "1 holds etcdserver: server stopped etcdserver: server stopped ");
    CHECK(co_await queue.waiting("job") == 1);
    co_await queue.end();
  });
}

TEST_CASE("a lease that has the lock gets it again at once") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({1, 2});
    co_await queue.lock(1);
    queue.clients.spawn(queue.lock(2));
    co_await queue.lock(1);
    CHECK(queue.events == "1 holds 1 holds ");
    co_await queue.lock(77);
    CHECK(queue.events.ends_with("etcdserver: requested lease not found "));
    co_await queue.end();
  });
}

TEST_CASE("a lock without a lease gets one of a minute") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    const auto locked = co_await queue.locks.lock(fields("job", 0), &queue.context);
    REQUIRE(locked.has_value());
    const auto& leases = queue.host.solo->store().leases().all();
    REQUIRE(leases.size() == 1);
    CHECK(leases.begin()->second.lease.ttl_seconds == 60);
    CHECK(leases.begin()->second.keys.contains(locked->response.key()));
    co_await queue.end();
  });
}

// Observes until its client goes.
class Observer final : public ElectionService::ObserveStream {
 public:
  net::Awaitable<std::optional<v3electionpb::LeaderRequest>> read() override {
    const v3electionpb::LeaderRequest request = fields("boss");
    co_return request;
  }
  net::Awaitable<void> write(Reply<v3electionpb::LeaderResponse> reply) override {
    seen += reply.response.kv().value() + " ";
    co_return;
  }
  std::string seen;
};

TEST_CASE("an observer sees each leader and each value that one proclaims") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({1, 2});
    Observer observer;
    const auto observe = [&]() -> net::Awaitable<void> {
      (void)co_await queue.elections.observe(&observer, &queue.context);
    };
    queue.clients.spawn(observe());
    co_await queue.campaign(1, "a");
    CHECK(co_await eventually([&] { return observer.seen == "a "; }));
    const v3electionpb::LeaderKey first = queue.leader;
    CHECK((co_await queue.elections.proclaim(fields(first, "b"), &queue.context)).has_value());
    CHECK(co_await eventually([&] { return observer.seen == "a b "; }));
    queue.clients.spawn(queue.campaign(2, "c"));
    CHECK((co_await queue.elections.resign(fields(first), &queue.context)).has_value());
    CHECK(co_await eventually([&] { return observer.seen == "a b c "; }));
    CHECK(queue.events == "boss/1 leads boss/2 leads ");
    const auto late = co_await queue.elections.proclaim(fields(first, "d"), &queue.context);
    CHECK(late.error() == api::Status{api::GrpcCode::unknown, "election: not leader"});
    CHECK((co_await queue.elections.leader(fields("boss"), &queue.context))->response.kv().value() == "c");
    co_await queue.end();
  });
}

TEST_CASE("who campaigns again with its lease keeps its place, with the new value") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Queue queue(executor);
    co_await queue.grant({1});
    co_await queue.campaign(1, "a");
    const v3electionpb::LeaderKey first = queue.leader;
    co_await queue.campaign(1, "b");
    CHECK(queue.leader.SerializeAsString() == first.SerializeAsString());
    CHECK((co_await queue.elections.leader(fields("boss"), &queue.context))->response.kv().value() == "b");
    co_await queue.end();
  });
}

}  // namespace
}  // namespace whitewater::service
