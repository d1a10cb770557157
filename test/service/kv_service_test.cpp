// KvService on a replica without sockets: the order in which a call is refused, what goes through the log, and what an
// answer may hold.
#include "service/kv/kv_service.hpp"

#include <functional>
#include <utility>
#include <vector>

#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "net/reactor_fixture.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

using net::fixture::run_on_reactor;

struct Kv {
  explicit Kv(KvOptions options = {}) : service(options, host, answers) {}

  test::SoloHost host;
  net::MemoryShare answers;
  CallContext context;
  KvService service;
};

kv::PutRequest put_of(std::size_t value_bytes) {
  kv::PutRequest put;
  put.key = "a";
  put.value = std::string(value_bytes, 'x');
  return put;
}

kv::RangeRequest range_of(std::string key) {
  kv::RangeRequest range;
  range.key = std::move(key);
  return range;
}

TEST_CASE("a put is answered with its revision and this member's header, and can be read") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    const auto put = co_await kv.service.put(put_of(1), &kv.context);
    REQUIRE(put.has_value());
    CHECK(put->response.header_revision == 2);
    CHECK(put->header.cluster_id == 0xc1);
    CHECK(put->header.member_id == 1);
    CHECK(put->header.raft_term == kv.host.solo->node().term().value);
    CHECK(kv.context.clock.logged);

    CallContext reading;
    const auto range = co_await kv.service.range(range_of("a"), &reading);
    REQUIRE(range.has_value());
    REQUIRE(range->response.kvs.size() == 1);
    CHECK(range->response.kvs.front().value == "x");
    CHECK_FALSE(reading.clock.logged);
    CHECK(kv.host.solo->barriers == 1);
    CHECK(kv.service.calls() == 2);
  });
}

TEST_CASE("a serializable read asks no majority, and any other fails with it") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    kv.host.solo->barrier_outcome = base::make_error_code(base::Errc::no_leader);
    const auto refused = co_await kv.service.range(range_of("a"), &kv.context);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: no leader");
    kv::RangeRequest serializable = range_of("a");
    serializable.serializable = true;
    CHECK((co_await kv.service.range(serializable, &kv.context)).has_value());
    CHECK(kv.host.solo->barriers == 1);
  });
}

TEST_CASE(
    "a wrong request is refused as such before the cluster exists, a right one with the reason why there is none") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    kv.host.solo.reset();
    const auto wrong = co_await kv.service.put({}, &kv.context);
    REQUIRE_FALSE(wrong.has_value());
    CHECK(wrong.error().message == "etcdserver: key is not provided");
    const auto early = co_await kv.service.put(put_of(1), &kv.context);
    REQUIRE_FALSE(early.has_value());
    CHECK(early.error().message == "etcdserver: no leader");
    CHECK(early.error().reason.starts_with("this member is not in a cluster now"));
    CHECK(kv.service.calls() == 0);
  });
}

TEST_CASE("the largest put that etcd proposes has a value of 1572839 bytes under a key of one") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    CHECK((co_await kv.service.put(put_of(1'572'839), &kv.context)).has_value());
    const auto refused = co_await kv.service.put(put_of(1'572'840), &kv.context);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().code == api::GrpcCode::invalid_argument);
    CHECK(refused.error().message == "etcdserver: request is too large");
    // Where the operator allows more.
    Kv roomy({.max_request_bytes = 1'950'000});
    CHECK((co_await roomy.service.put(put_of(1'900'000), &roomy.context)).has_value());
  });
}

TEST_CASE("only what would be proposed counts against the limit of proposals") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    const std::string big(1'600'000, 'x');
    const auto is_too_large = [](const auto& answer) {
      return !answer && answer.error().message == "etcdserver: request is too large";
    };
    CHECK_FALSE(is_too_large(co_await kv.service.range(range_of(big), &kv.context)));
    CHECK(is_too_large(co_await kv.service.delete_range({big, "", false}, &kv.context)));
    kv::TxnRequest txn;
    txn.compare.emplace_back().key = big;
    txn.success.push_back({range_of("a")});
    CHECK_FALSE(is_too_large(co_await kv.service.txn(txn, &kv.context)));
    txn.success.push_back({put_of(1)});
    CHECK(is_too_large(co_await kv.service.txn(txn, &kv.context)));
    kv::TxnRequest nested;
    nested.failure.push_back({kv::DeleteRangeRequest{big, "", false}});
    CHECK(is_too_large(co_await kv.service.txn({{}, {{nested}}, {}}, &kv.context)));
    CHECK_FALSE(is_too_large(co_await kv.service.compact({1, false}, &kv.context)));
  });
}

TEST_CASE("a transaction that only reads does not go through the log") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    kv::TxnRequest txn;
    txn.success.push_back({range_of("a")});
    REQUIRE((co_await kv.service.txn(txn, &kv.context)).has_value());
    CHECK_FALSE(kv.context.clock.logged);
    CHECK(kv.host.solo->barriers == 1);
    txn.success.push_back({put_of(1)});
    REQUIRE((co_await kv.service.txn(txn, &kv.context)).has_value());
    CHECK(kv.context.clock.logged);
  });
}

TEST_CASE("a full volume refuses what needs space, and takes what gives some back") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    kv.host.solo->is_full = true;
    const auto refused = co_await kv.service.put(put_of(1), &kv.context);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: mvcc: database space exceeded");
    CHECK((co_await kv.service.delete_range({"a", "", false}, &kv.context)).has_value());
  });
}

TEST_CASE("a long answer is counted while it lives, and refused where it does not fit") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    REQUIRE((co_await kv.service.put(put_of(100'000), &kv.context)).has_value());
    {
      const auto answer = co_await kv.service.open_range(range_of("a"), &kv.context);
      REQUIRE(answer.has_value());
      CHECK(answer->response.kvs.empty());
      CHECK(answer->response.pairs != nullptr);
      CHECK(kv.answers.held_bytes() >= 100'000);
    }
    CHECK((co_await kv.service.range(range_of("a"), &kv.context))->response.kvs.at(0).value.size() == 100'000);
    CHECK(kv.answers.held_bytes() == 0);
    net::MemoryShare::Part others(kv.answers);
    others.hold(std::numeric_limits<std::size_t>::max() / 2);
    const auto refused = co_await kv.service.range(range_of("a"), &kv.context);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: too many requests");
    kv::PutRequest with_answer = put_of(1);
    with_answer.prev_kv = true;
    CHECK((co_await kv.service.put(put_of(1), &kv.context)).has_value());
    CHECK((co_await kv.service.put(with_answer, &kv.context))->response.prev_kv->value == "x");
  });
}

// Takes the parts of one range, and does something after the first.
class PartsOf final : public KvService::RangeStream {
 public:
  explicit PartsOf(kv::RangeRequest request) : request_(std::move(request)) {}

  net::Awaitable<std::optional<kv::RangeRequest>> read() override { co_return std::exchange(request_, std::nullopt); }
  net::Awaitable<void> write(Reply<api::RangeStreamResponse> reply) override {
    if (reply.response.deferred) {
      etcdserverpb::RangeStreamResponse message;
      REQUIRE(message.ParseFromString(std::exchange(reply.response.deferred, nullptr)()));
      CHECK_FALSE(message.range_response().has_header());
      for (const auto& pair : message.range_response().kvs()) keys += pair.key();
    }
    parts.push_back(std::move(reply.response));
    if (after_first) co_await std::exchange(after_first, nullptr)();
  }

  std::vector<api::RangeStreamResponse> parts;
  std::string keys;
  std::function<net::Awaitable<void>()> after_first;

 private:
  std::optional<kv::RangeRequest> request_;
};

TEST_CASE("a range in parts is that of its first part, whatever is written and compacted meanwhile") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    for (const char* key : {"a", "b", "c", "d", "e"}) {
      kv::PutRequest put = put_of(100'000);
      put.key = key;
      REQUIRE((co_await kv.service.put(put, &kv.context)).has_value());
    }
    kv::RangeRequest range = range_of("a");
    range.range_end = "z";
    PartsOf stream(range);
    stream.after_first = [&]() -> net::Awaitable<void> {
      REQUIRE((co_await kv.service.delete_range({"e", "", false}, &kv.context)).has_value());
      REQUIRE((co_await kv.service.compact({7, false}, &kv.context)).has_value());
    };
    CHECK((co_await kv.service.range_stream(&stream, &kv.context)).has_value());
    CHECK(stream.keys == "abcde");
    REQUIRE(stream.parts.size() > 1);
    CHECK(stream.parts.back().part.count == 5);
    CHECK(stream.parts.back().part.header_revision == 6);
    CHECK_FALSE(stream.parts.back().part.more);

    range.limit = 3;
    PartsOf limited(range);
    CHECK((co_await kv.service.range_stream(&limited, &kv.context)).has_value());
    CHECK(limited.keys == "abc");
    CHECK(limited.parts.back().part.more);
    CHECK(limited.parts.back().part.count == 4);
  });
}

TEST_CASE("what a range in parts cannot do is refused as unknown, so that clients ask for a whole one") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    kv::RangeRequest sorted = range_of("a");
    sorted.sort_order = kv::SortOrder::descend;
    kv::RangeRequest filtered = range_of("a");
    filtered.min_mod_revision = 1;
    for (const kv::RangeRequest& request : {sorted, filtered}) {
      PartsOf stream(request);
      const StreamEnd end = co_await kv.service.range_stream(&stream, &kv.context);
      REQUIRE_FALSE(end.has_value());
      CHECK(end.error().code == api::GrpcCode::unimplemented);
    }
    PartsOf nameless{kv::RangeRequest()};
    CHECK_FALSE((co_await kv.service.range_stream(&nameless, &kv.context)).has_value());
  });
}

TEST_CASE("a physical compaction waits until its records are gone") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Kv kv;
    REQUIRE((co_await kv.service.put(put_of(1), &kv.context)).has_value());
    REQUIRE((co_await kv.service.compact({1, false}, &kv.context)).has_value());
    CHECK(kv.host.solo->awaited_compaction == 0);
    REQUIRE((co_await kv.service.compact({2, true}, &kv.context)).has_value());
    CHECK(kv.host.solo->awaited_compaction == 2);
    const auto refused = co_await kv.service.compact({2, true}, &kv.context);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: mvcc: required revision has been compacted");
  });
}

}  // namespace
}  // namespace whitewater::service
