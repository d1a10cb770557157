// LeaseService on a replica without sockets: etcd's rules for the time of a lease, who may be told what, and renewals
// over a stream.
#include "service/lease_service.hpp"

#include <deque>

#include "api/fields.hpp"
#include "catch.hpp"
#include "net/reactor_fixture.hpp"
#include "net/task_group.hpp"
#include "service/kv/kv_service.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

using api::test::fields;
using net::fixture::run_on_reactor;

struct Leases {
  net::Awaitable<Answer<pb::LeaseGrantResponse>> grant(std::int64_t ttl_seconds, kv::LeaseId id = 0) {
    co_return co_await service.grant(fields(ttl_seconds, id), &context);
  }
  net::Awaitable<pb::LeaseTimeToLiveResponse> time_to_live(kv::LeaseId id, bool wants_keys) {
    const auto answer = co_await service.time_to_live(fields(id, wants_keys), &context);
    REQUIRE(answer.has_value());
    co_return api::test::parsed<pb::LeaseTimeToLiveResponse>(answer->response);
  }
  net::Awaitable<std::string> put(std::string key, kv::LeaseId lease) {
    kv::PutRequest request;
    request.key = std::move(key);
    request.lease = lease;
    const auto answer = co_await kv.put(std::move(request), &context);
    co_return answer ? "ok" : answer.error().message;
  }

  test::SoloHost host;
  CallContext context;
  net::MemoryShare answers{1UL << 20};
  KvService kv{{}, host, answers};
  LeaseService service{{}, host};
};

// A client that has sent these ids, and then no more.
class RenewalStream final : public LeaseService::KeepAliveStream {
 public:
  explicit RenewalStream(std::deque<kv::LeaseId> ids) : ids_(std::move(ids)) {}
  net::Awaitable<std::optional<pb::LeaseKeepAliveRequest>> read() override {
    if (ids_.empty() && is_cut) throw boost::system::system_error(boost::asio::error::operation_aborted);
    if (ids_.empty()) co_return std::nullopt;
    const kv::LeaseId id = ids_.front();
    ids_.pop_front();
    const pb::LeaseKeepAliveRequest request = fields(id);
    co_return request;
  }
  net::Awaitable<void> write(Reply<pb::LeaseKeepAliveResponse> reply) override {
    answers += std::to_string(reply.response.id()) + ":" + std::to_string(reply.response.ttl()) + " ";
    co_return;
  }

  std::string answers;
  bool is_cut = false;

 private:
  std::deque<kv::LeaseId> ids_;
};

TEST_CASE("a lease has an id and at least one and a half election time-outs") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    const auto chosen = co_await leases.grant(60);
    REQUIRE(chosen.has_value());
    CHECK(chosen->response.id() > 0);
    CHECK(chosen->response.ttl() == 60);
    CHECK(chosen->header.revision == 1);
    for (const std::int64_t ttl : {-5, 0, 1}) CHECK((co_await leases.grant(ttl))->response.ttl() == 2);
    const auto own = co_await leases.grant(9'000'000'000, 77);
    REQUIRE(own.has_value());
    CHECK(own->response.id() == 77);
    CHECK((co_await leases.grant(60, 77)).error().message == "etcdserver: lease already exists");
    const auto too_long = co_await leases.grant(9'000'000'001);
    CHECK(too_long.error().code == api::GrpcCode::out_of_range);
    CHECK(too_long.error().message == "etcdserver: too large lease TTL");
  });
}

TEST_CASE("as long as a member does not know leases nothing is granted, and nothing is there") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    leases.host.lease_refusal = api::Status{api::GrpcCode::failed_precondition, "still missing: pod-1"};
    CHECK((co_await leases.grant(60)).error() == *leases.host.lease_refusal);
    CHECK((co_await leases.service.revoke(fields(1), &leases.context)).error().message ==
          "etcdserver: requested lease not found");
    CHECK((co_await leases.time_to_live(1, true)).ttl() == -1);
    CHECK((co_await leases.service.leases({}, &leases.context))->response.leases().empty());
    RenewalStream stream({1});
    CHECK((co_await leases.service.keep_alive(&stream, &leases.context)).has_value());
    CHECK(stream.answers == "1:0 ");
    CHECK(leases.host.solo->store().level() == 0);
  });
}

TEST_CASE("a revoked lease takes its keys with it") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 5);
    CHECK(co_await leases.put("a", 5) == "ok");
    CHECK(co_await leases.put("b", 6) == "etcdserver: requested lease not found");
    const auto before = co_await leases.time_to_live(5, true);
    CHECK(before.ttl() == 7);
    CHECK(before.grantedttl() == 60);
    CHECK(api::test::texts_of(before.keys()) == std::vector<std::string>{"a"});
    CHECK((co_await leases.time_to_live(5, false)).keys().empty());
    const auto revoked = co_await leases.service.revoke(fields(5), &leases.context);
    REQUIRE(revoked.has_value());
    CHECK(revoked->header.revision == 3);
    CHECK((co_await leases.service.revoke(fields(5), &leases.context)).error().code == api::GrpcCode::not_found);
    CHECK((co_await leases.time_to_live(5, true)).ttl() == -1);
  });
}

TEST_CASE("a full volume takes no new lease, and ends old ones") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 5);
    leases.host.solo->is_full = true;
    CHECK((co_await leases.grant(60)).error().message == "etcdserver: mvcc: database space exceeded");
    CHECK((co_await leases.service.revoke(fields(5), &leases.context)).has_value());
  });
}

TEST_CASE("each renewal of a stream is answered in its order, a missing lease with 0, and then the stream ends") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 1);
    (void)co_await leases.grant(30, 2);
    RenewalStream stream({2, 9, 1, 2});
    CHECK((co_await leases.service.keep_alive(&stream, &leases.context)).has_value());
    CHECK(stream.answers == "2:30 9:0 1:60 2:30 ");
  });
}

TEST_CASE("renewals of one turn are one command of the log") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 1);
    const auto before = leases.host.solo->store().applied_index();
    std::deque<RenewalStream> streams;
    net::TaskGroup tasks(executor);
    for (int i = 0; i < 20; ++i) {
      tasks.spawn([](Leases* of, RenewalStream* stream) -> net::Awaitable<void> {
        CHECK((co_await of->service.keep_alive(stream, &of->context)).has_value());
      }(&leases, &streams.emplace_back(std::deque<kv::LeaseId>{1, 1, 1})));
    }
    co_await tasks.join();
    for (const RenewalStream& stream : streams) CHECK(stream.answers == "1:60 1:60 1:60 ");
    CHECK(leases.host.solo->store().applied_index() - before <= 3);
  });
}

TEST_CASE("S134: a member that falls behind renews at the leader, also what was waiting in its log") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 1);
    leases.host.renewed_at_leader = std::vector<std::int64_t>{59};
    leases.host.solo->holds_writes = leases.host.solo->holds_barriers = true;
    RenewalStream waiting({1});
    RenewalStream of_new_lease({2});
    const auto renew = [](Leases* of, RenewalStream* stream) -> net::Awaitable<void> {
      CHECK((co_await of->service.keep_alive(stream, &of->context)).has_value());
    };
    net::TaskGroup tasks(executor);
    tasks.spawn(renew(&leases, &waiting));
    CHECK(co_await net::fixture::eventually([&] { return leases.host.solo->held_write != nullptr; }));
    leases.host.solo->sickness = base::Symptom::entries_lost;
    CHECK(co_await net::fixture::eventually([&] { return waiting.answers == "1:59 "; }));
    tasks.spawn(renew(&leases, &of_new_lease));
    CHECK(co_await net::fixture::eventually([&] { return of_new_lease.answers == "2:59 "; }));
    tasks.cancel();
    co_await tasks.join();
  });
}

TEST_CASE("a member that is behind renews through the log if its leader is of an earlier version") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 1);
    leases.host.solo->sickness = base::Symptom::behind;
    RenewalStream stream({1, 9});
    CHECK((co_await leases.service.keep_alive(&stream, &leases.context)).has_value());
    CHECK(stream.answers == "1:60 9:0 ");
  });
}

TEST_CASE("a stream that is cut ends the call, and so does a member without a leader") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Leases leases;
    (void)co_await leases.grant(60, 1);
    RenewalStream cut({1});
    cut.is_cut = true;
    bool was_aborted = false;
    try {
      (void)co_await leases.service.keep_alive(&cut, &leases.context);
    } catch (const boost::system::system_error& error) {
      was_aborted = error.code() == boost::asio::error::operation_aborted;
    }
    CHECK(was_aborted);
    leases.host.solo->barrier_outcome = base::make_error_code(base::Errc::no_leader);
    RenewalStream unanswered({9});
    const StreamEnd end = co_await leases.service.keep_alive(&unanswered, &leases.context);
    REQUIRE_FALSE(end.has_value());
    CHECK(end.error().message == "etcdserver: no leader");
  });
}

}  // namespace
}  // namespace whitewater::service
