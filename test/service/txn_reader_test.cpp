// Answers of transactions and of writes with prev_kv: who is refused, who waits, and who goes on.
#include "catch.hpp"
#include "net/reactor_fixture.hpp"
#include "net/task_group.hpp"
#include "service/kv/kv_service.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

struct LargeAnswers {
  // Keys "k10", "k11", ... of 1 MB.
  net::Awaitable<void> fill(int megabytes) {
    for (int i = 0; i < megabytes; ++i) {
      REQUIRE(
          (co_await service.put({"k" + std::to_string(10 + i), std::string(1'000'000, 'v')}, &context)).has_value());
    }
  }
  net::Awaitable<void> read_all() {
    kv::TxnRequest request{{}, {{all}}, {}};
    const auto answer = co_await service.txn(std::move(request), &context);
    REQUIRE(answer.has_value());
    pairs_read += std::get<kv::RangeResponse>(answer->response.responses[0].op).kvs.size();
  }

  kv::RangeRequest all{"k", "l"};
  test::SoloHost host;
  net::MemoryShare answers{4UL << 20};
  CallContext context;
  KvService service{{}, host, answers};
  std::size_t pairs_read = 0;
};

net::Awaitable<void> refuse_large_writes(net::Executor /*executor*/) {
  LargeAnswers rig;
  co_await rig.fill(4);
  kv::TxnRequest copies;
  for (const char* key : {"k10", "k11", "k12", "k13"})
    copies.success.push_back({kv::PutRequest{.key = key, .value = "", .ignore_value = true}});
  rig.host.solo->proposed.clear();
  const auto deleted = co_await rig.service.delete_range({"k", "l", true}, &rig.context);
  const kv::TxnRequest read_request{{}, {{kv::PutRequest{"a", ""}}, {rig.all}}, {}};
  const auto read = co_await rig.service.txn(read_request, &rig.context);
  const auto copied = co_await rig.service.txn(copies, &rig.context);
  for (const api::Status& refusal : {deleted.error(), read.error(), copied.error()}) {
    CHECK(refusal.code == api::GrpcCode::resource_exhausted);
    CHECK_THAT(refusal.message, contains_text("a write may read 3 MiB"));
  }
  CHECK(rig.host.solo->proposed.empty());
  // The branch that is not taken does not count.
  const kv::TxnRequest other_request{{}, {{kv::PutRequest{"a", ""}}}, {{rig.all}}};
  const auto other = co_await rig.service.txn(other_request, &rig.context);
  CHECK(other.has_value());
  const auto fitting = co_await rig.service.delete_range({"k11", "l", true}, &rig.context);
  CHECK(fitting->response.prev_kvs.size() == 3);
  CHECK(rig.answers.held_bytes() == 0);
  CHECK_FALSE(rig.host.solo->store().is_held());
}

TEST_CASE("a write that would read too much is refused before it is proposed") {
  net::fixture::run_on_reactor(refuse_large_writes);
}

net::Awaitable<void> outgrow_the_check(net::Executor /*executor*/) {
  LargeAnswers rig;
  kv::TxnRequest txn{{}, {{kv::PutRequest{"k", std::string(1'000'000, 'v')}}}, {}};
  txn.success.resize(6, {rig.all});
  const auto answer = co_await rig.service.txn(txn, &rig.context);
  CHECK(answer.error().code == api::GrpcCode::unknown);
  CHECK_THAT(answer.error().message, contains_text("was applied at revision 2"));
}

TEST_CASE("a write whose answer outgrows the check says that it was applied") {
  net::fixture::run_on_reactor(outgrow_the_check);
}

net::Awaitable<void> crowd_the_share(net::Executor executor) {
  LargeAnswers rig;
  co_await rig.fill(3);
  net::MemoryShare::Part stalled(rig.answers);
  stalled.hold(rig.answers.bytes_max());
  net::TaskGroup readers(executor);
  for (int i = 0; i < 20; ++i) readers.spawn(rig.read_all());
  co_await net::sleep_for(base::milliseconds(30));
  CHECK(rig.pairs_read == 0);
  CHECK(rig.answers.held_bytes() == rig.answers.bytes_max());
  // Outside their range, since a slow reader may come after it.
  const kv::TxnRequest small_request{{}, {{kv::PutRequest{"z", "v"}}, {kv::RangeRequest{"z", ""}}}, {}};
  const auto small = co_await rig.service.txn(small_request, &rig.context);
  CHECK(small.has_value());
  stalled.hold(0);
  co_await readers.join();
  CHECK(rig.pairs_read == 60);
  CHECK(rig.answers.held_bytes() == 0);
}

TEST_CASE("large transactions wait for memory without holding any, and small ones pass them") {
  net::fixture::run_on_reactor(crowd_the_share);
}

}  // namespace
}  // namespace whitewater::service
