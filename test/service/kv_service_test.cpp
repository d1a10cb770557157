// KV on a replica without sockets, with and without a network thread: the order in which a call is refused, what goes through the log, and what an
// answer may hold.
#include "service/kv/kv_service.hpp"

#include <utility>
#include <vector>

#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "net/reactor_fixture.hpp"
#include "service/kv_client.hpp"

namespace whitewater::service {
namespace {

using test::KvClient;
using test::Threads;

void on_both_paths(net::Awaitable<void> (*body)(net::Executor, Threads)) {
  for (const Threads threads : {Threads::one, Threads::two}) {
    CAPTURE(threads == Threads::two);
    net::fixture::run_on_reactor([=](net::Executor executor) { return body(executor, threads); });
  }
}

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
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    const auto put = co_await kv.put(put_of(1));
    REQUIRE(put.has_value());
    CHECK(put->response.header_revision == 2);
    CHECK(put->header.cluster_id == 0xc1);
    CHECK(put->header.member_id == 1);
    CHECK(put->header.raft_term == kv.replica().node().term().value);
    CHECK(kv.context.clock.logged);

    const auto range = co_await kv.range(range_of("a"));
    REQUIRE(range.has_value());
    REQUIRE(range->kvs_size() == 1);
    CHECK(range->kvs(0).value() == "x");
    CHECK_FALSE(kv.context.clock.logged);
    CHECK(kv.replica().barriers == 1);
    CHECK(kv.member().services.kv().calls() == 2);
  });
}

TEST_CASE("S207: a key and a list that only the disk has are read on other threads") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    constexpr int key_count = 30;
    KvClient kv(executor, Threads::one);
    for (int i = 0; i < key_count; ++i) {
      kv::PutRequest put = put_of(10'000);
      put.key = "k" + std::to_string(i);
      REQUIRE((co_await kv.put(put)).has_value());
    }
    const kv::ColdDisk& disk = kv.replica().make_store_cold();
    CHECK((co_await kv.range(range_of("k7"))).value().kvs(0).value().size() == 10'000);
    CHECK(disk.other_thread_reads == 1);
    kv::RangeRequest all = range_of("k");
    all.range_end = "l";
    CHECK((co_await kv.range(all)).value().kvs_size() == key_count);
    CHECK(disk.other_thread_reads >= key_count);
    CHECK(disk.own_thread_reads == 0);
  });
}

TEST_CASE("a serializable read asks no majority, and any other fails with it") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv.replica().barrier_outcome = base::make_error_code(base::Errc::no_leader);
    const auto refused = co_await kv.range(range_of("a"));
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: no leader");
    kv::RangeRequest serializable = range_of("a");
    serializable.serializable = true;
    CHECK((co_await kv.range(serializable)).has_value());
    CHECK(kv.replica().barriers == 1);
  });
}

TEST_CASE(
    "a wrong request is refused as such before the cluster exists, a right one with the reason why there is none") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv.member().host.solo.reset();
    const auto wrong = co_await kv.put({});
    REQUIRE_FALSE(wrong.has_value());
    CHECK(wrong.error().message == "etcdserver: key is not provided");
    const auto early = co_await kv.put(put_of(1));
    REQUIRE_FALSE(early.has_value());
    CHECK(early.error().message == "etcdserver: no leader");
    CHECK(early.error().reason.starts_with("this member is not in a cluster now"));
    CHECK(kv.member().services.kv().calls() == 0);
  });
}

TEST_CASE("the largest put that etcd proposes has a value of 1572839 bytes under a key of one") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    CHECK((co_await kv.put(put_of(1'572'839))).has_value());
    const auto refused = co_await kv.put(put_of(1'572'840));
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().code == api::GrpcCode::invalid_argument);
    CHECK(refused.error().message == "etcdserver: request is too large");
    // Where the operator allows more.
    KvClient roomy(executor, threads, {.max_request_bytes = 1'950'000});
    CHECK((co_await roomy.put(put_of(1'900'000))).has_value());
  });
}

TEST_CASE("only what would be proposed counts against the limit of proposals") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    const std::string big(1'600'000, 'x');
    const auto is_too_large = [](const auto& answer) {
      return !answer && answer.error().message == "etcdserver: request is too large";
    };
    CHECK_FALSE(is_too_large(co_await kv.range(range_of(big))));
    CHECK(is_too_large(co_await kv.delete_range({big, "", false})));
    kv::TxnRequest txn;
    txn.compare.emplace_back().key = big;
    txn.success.push_back({range_of("a")});
    CHECK_FALSE(is_too_large(co_await kv.txn(txn)));
    txn.success.push_back({put_of(1)});
    CHECK(is_too_large(co_await kv.txn(txn)));
    kv::TxnRequest nested;
    nested.failure.push_back({kv::DeleteRangeRequest{big, "", false}});
    CHECK(is_too_large(co_await kv.txn({{}, {{nested}}, {}})));
    CHECK_FALSE(is_too_large(co_await kv.compact({1, false})));
  });
}

TEST_CASE("a transaction that only reads does not go through the log") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv::TxnRequest txn;
    txn.success.push_back({range_of("a")});
    REQUIRE((co_await kv.txn(txn)).has_value());
    CHECK_FALSE(kv.context.clock.logged);
    CHECK(kv.replica().barriers == 1);
    txn.success.push_back({put_of(1)});
    REQUIRE((co_await kv.txn(txn)).has_value());
    CHECK(kv.context.clock.logged);
  });
}

TEST_CASE("a full volume refuses what needs space, and takes what gives some back") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv.replica().is_full = true;
    const auto refused = co_await kv.put(put_of(1));
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: mvcc: database space exceeded");
    CHECK((co_await kv.delete_range({"a", "", false})).has_value());
  });
}

TEST_CASE("a long answer is counted while it lives, and refused where it does not fit") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    REQUIRE((co_await kv.put(put_of(100'000))).has_value());
    {
      const auto answer = co_await kv.call("Range", range_of("a"));
      REQUIRE(answer.has_value());
      CHECK(api::memory_bytes(answer->response) == 0);
      CHECK(answer->chunks != nullptr);
      CHECK(kv.member().answers.held_bytes() >= 100'000);
    }
    CHECK((co_await kv.range(range_of("a")))->kvs(0).value().size() == 100'000);
    CHECK(co_await net::fixture::eventually([&] { return kv.member().answers.held_bytes() == 0; }));
    net::MemoryShare::Part others(kv.member().answers);
    others.hold(std::numeric_limits<std::size_t>::max() / 2);
    const auto refused = co_await kv.range(range_of("a"));
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: too many requests");
    kv::PutRequest with_answer = put_of(1);
    with_answer.prev_kv = true;
    CHECK((co_await kv.put(put_of(1))).has_value());
    CHECK((co_await kv.put(with_answer))->response.prev_kv->value == "x");
  });
}

// Takes the parts of one range, and does something after the first.
class PartsOf final : public ClientStream {
 public:
  explicit PartsOf(kv::RangeRequest request) : request_(std::move(request)) {}

  net::Awaitable<StreamEnd> run(KvClient* kv) {
    kv_ = kv;
    CallContext context;
    co_return co_await kv->boundary().stream(api::find_method("/etcdserverpb.KV/RangeStream"), this, &context);
  }
  net::Awaitable<std::optional<api::Request>> read() override { co_return std::exchange(request_, std::nullopt); }
  net::Awaitable<void> write(Reply<api::Response> reply) override {
    if (const auto between = std::exchange(after_first, nullptr)) co_await between(kv_);
    REQUIRE_FALSE(read_pairs(reply.response));
    std::string bytes;
    api::append_response(reply.header, reply.response, bytes);
    etcdserverpb::RangeStreamResponse message;
    REQUIRE(message.ParseFromString(bytes));
    for (const auto& pair : message.range_response().kvs()) keys += pair.key();
    parts.push_back(message.range_response());
  }
  [[noreturn]] void refuse(const api::Status& /*refusal*/) override { net::throw_cancelled(); }

  std::vector<etcdserverpb::RangeResponse> parts;
  std::string keys;
  net::Awaitable<void> (*after_first)(KvClient*) = nullptr;

 private:
  std::optional<api::Request> request_;
  KvClient* kv_ = nullptr;
};

TEST_CASE("a range in parts is that of its first part, whatever is written and compacted meanwhile") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    for (const char* key : {"a", "b", "c", "d", "e"}) {
      kv::PutRequest put = put_of(100'000);
      put.key = key;
      REQUIRE((co_await kv.put(put)).has_value());
    }
    kv::RangeRequest range = range_of("a");
    range.range_end = "z";
    PartsOf stream(range);
    stream.after_first = [](KvClient* other) -> net::Awaitable<void> {
      REQUIRE((co_await other->delete_range({"e", "", false})).has_value());
      REQUIRE((co_await other->compact({7, false})).has_value());
    };
    CHECK((co_await stream.run(&kv)).has_value());
    CHECK(stream.keys == "abcde");
    REQUIRE(stream.parts.size() > 1);
    for (std::size_t i = 0; i + 1 < stream.parts.size(); ++i) CHECK_FALSE(stream.parts[i].has_header());
    CHECK(stream.parts.back().count() == 5);
    CHECK(stream.parts.back().header().revision() == 6);
    CHECK_FALSE(stream.parts.back().more());

    range.limit = 3;
    PartsOf limited(range);
    CHECK((co_await limited.run(&kv)).has_value());
    CHECK(limited.keys == "abc");
    CHECK(limited.parts.back().more());
    CHECK(limited.parts.back().count() == 4);
  });
}

TEST_CASE("what a range in parts cannot do is refused as unknown, so that clients ask for a whole one") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv::RangeRequest sorted = range_of("a");
    sorted.sort_order = kv::SortOrder::descend;
    kv::RangeRequest filtered = range_of("a");
    filtered.min_mod_revision = 1;
    for (const kv::RangeRequest& request : {sorted, filtered}) {
      PartsOf stream(request);
      const StreamEnd end = co_await stream.run(&kv);
      REQUIRE_FALSE(end.has_value());
      CHECK(end.error().code == api::GrpcCode::unimplemented);
    }
    PartsOf nameless{kv::RangeRequest()};
    CHECK_FALSE((co_await nameless.run(&kv)).has_value());
  });
}

TEST_CASE("one key has the same answer whether its value is in memory or in the backend") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    for (const std::size_t value_bytes : {0, 3, 2000}) REQUIRE((co_await kv.put(put_of(value_bytes))).has_value());
    const std::vector<kv::RangeRequest> requests{
        range_of("a"),
        range_of("b"),
        {.key = "a", .range_end = "", .revision = 2},
        {.key = "a", .range_end = "", .revision = 3},
        {.key = "a", .range_end = "", .keys_only = true},
        {.key = "a", .range_end = "", .count_only = true},
        {.key = "a", .range_end = "", .min_mod_revision = 5},
    };
    for (const bool is_persisted : {false, true}) {
      if (is_persisted) kv.replica().persist_store();
      for (const kv::RangeRequest& request : requests) {
        const auto answer = co_await kv.range(request);
        std::string expected;
        api::append_response(make_header(kv.member().host),
                             std::get<kv::RangeResponse>(kv.replica().store().range(request)), expected);
        REQUIRE(answer.has_value());
        CHECK(answer->SerializeAsString() == expected);
      }
    }
    CHECK((co_await kv.range({.key = "a", .range_end = "", .revision = 9})).error().message ==
          "etcdserver: mvcc: required revision is a future revision");
  });
}

TEST_CASE("a write is refused for its form, then its size, its caller, and the space, as in etcd") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv.replica().is_full = true;
    kv.member().host.guard().set_waits_for_auth(true);
    kv::PutRequest put = put_of(2'000'000);
    put.key.clear();
    CHECK((co_await kv.put(put)).error().message == "etcdserver: key is not provided");
    CHECK((co_await kv.put(put_of(2'000'000))).error().message == "etcdserver: request is too large");
    CHECK((co_await kv.put(put_of(1))).error().message == refuse_before_auth().message);
    kv.member().host.guard().set_waits_for_auth(false);
    CHECK((co_await kv.put(put_of(1))).error().message == "etcdserver: mvcc: database space exceeded");
    CHECK(kv.replica().proposed.empty());
  });
}

// The barrier passes, and the guard closes before the read's coroutine has its turn.
TEST_CASE("no turn of the reactor lies between the guard's verdict and a read") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    struct Unheard final : PendingCall::Listener {
      void on_ready() override {}
    } listener;
    KvClient kv(executor, Threads::one);
    REQUIRE((co_await kv.put(put_of(100'000))).has_value());
    for (const char* range_end : {"", "b"}) {
      api::Request request = kv::RangeRequest{.key = "a", .range_end = range_end};
      kv.member().host.guard().set_waits_for_auth(false);
      const auto call = kv.boundary().open(*api::find_method("/etcdserverpb.KV/Range"), request, kv.context);
      call->begin(listener);
      REQUIRE_FALSE(call->is_done());
      kv.member().host.guard().set_waits_for_auth(true);
      co_await call->finish();
      CHECK(call->take_outcome().has_error());
    }
  });
}

TEST_CASE("a call ends at its deadline, and leaves the replica's waiters") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    kv.replica().holds_barriers = true;
    kv.context.deadline = net::now() + base::milliseconds(5);
    CHECK((co_await kv.range(range_of("a"))).error().code == api::GrpcCode::deadline_exceeded);
    CHECK(kv.replica().held_barrier == nullptr);
  });
}

TEST_CASE("a physical compaction waits until its records are gone") {
  on_both_paths([](net::Executor executor, Threads threads) -> net::Awaitable<void> {
    KvClient kv(executor, threads);
    REQUIRE((co_await kv.put(put_of(1))).has_value());
    REQUIRE((co_await kv.compact({1, false})).has_value());
    CHECK(kv.replica().awaited_compaction == 0);
    REQUIRE((co_await kv.compact({2, true})).has_value());
    CHECK(kv.replica().awaited_compaction == 2);
    const auto refused = co_await kv.compact({2, true});
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message == "etcdserver: mvcc: required revision has been compacted");
  });
}

}  // namespace
}  // namespace whitewater::service
