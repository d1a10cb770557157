// What clients get from a member whose store is damaged or disputed, through the boundary as a gateway sees it.
#include "api/proto/lock.pb.h"
#include "backup/increment.hpp"
#include "kv/stand_in.hpp"
#include "net/reactor_fixture.hpp"
#include "service/damage.hpp"
#include "service/kv_client.hpp"
#include "service/maintenance_service.hpp"

namespace whitewater::service::damaged_store_test {
namespace {

namespace pb = ::etcdserverpb;
using net::fixture::eventually;
using net::fixture::run_on_reactor;
using test::KvClient;
using test::Threads;

api::Request encoded(const google::protobuf::MessageLite& message) { return api::Encoded{message.SerializeAsString()}; }

net::Awaitable<OutcomeOrRefusal> call(KvClient* client, std::string method, api::Request request) {
  CallContext context;
  co_return co_await await_outcome(client->boundary().open(*api::find_method(method), request, context));
}

template <class Result>
api::Status refusal_of(const Result& result) {
  return result ? api::Status() : result.error();
}

net::Awaitable<api::HttpAnswer> ask_for_increment(KvClient* client, backup::Cursor cursor) {
  CallContext context;
  co_return co_await client->boundary().page({status::ChangesRequest{}, "", encode(backup::Question{cursor, {}})},
                                             &context);
}

// "a" and "b" are of the revisions 2 and 3, and "a" cannot be read.
net::Awaitable<void> damage_a(KvClient* client) {
  REQUIRE((co_await client->put({.key = "a", .value = "1"})).has_value());
  REQUIRE((co_await client->put({.key = "b", .value = "2"})).has_value());
  client->replica().persist_store();
  client->replica().damage_revision(2);
}

// Sends one request, and then stays open.
class OpenStream final : public ClientStream {
 public:
  OpenStream(KvClient& client, const char* method, api::Request request)
      : client_(client), method_(api::find_method(method)), request_(std::move(request)) {}

  net::Awaitable<void> run() { end = co_await client_.boundary().stream(method_, this, &context_); }
  net::Awaitable<std::optional<api::Request>> read() override {
    if (!request_) co_await net::sleep_for(base::seconds(60));
    co_return std::exchange(request_, std::nullopt);
  }
  net::Awaitable<void> write(Reply<api::Response> reply) override {
    responses.push_back(std::move(reply.response));
    if (is_stalled) co_await net::sleep_for(base::seconds(60));
  }
  [[noreturn]] void refuse(const api::Status&) override { net::throw_cancelled(); }
  void abort() override { is_aborted = true; }

  // A snapshot's last message has the 32 bytes of its digest.
  [[nodiscard]] bool has_digest() const {
    pb::SnapshotResponse last;
    return !responses.empty() && last.ParseFromString(std::get<api::Encoded>(responses.back()).bytes) &&
           last.blob().size() == 32;
  }

  std::vector<api::Response> responses;
  std::optional<StreamEnd> end;
  bool is_stalled = false;
  bool is_aborted = false;

 private:
  KvClient& client_;
  const api::Method* method_;
  std::optional<api::Request> request_;
  CallContext context_;
};

constexpr const char* snapshot_method = "/etcdserverpb.Maintenance/Snapshot";

TEST_CASE("only the calls that meet damage fail, and they tell their client to ask another member") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    for (const Threads threads : {Threads::one, Threads::two}) {
      KvClient client(executor, threads);
      co_await damage_a(&client);
      kv::RangeRequest sorted{.key = "a", .range_end = "z"};
      sorted.sort_target = kv::SortTarget::value;
      sorted.sort_order = kv::SortOrder::ascend;
      for (const kv::RangeRequest& range :
           {kv::RangeRequest{.key = "a", .range_end = ""}, {.key = "a", .range_end = "z"}, sorted}) {
        CHECK(refusal_of(co_await client.range(range)) == refuse_for_damage());
        kv::TxnRequest txn;
        txn.success.push_back({range});
        CHECK(refusal_of(co_await client.txn(txn)) == refuse_for_damage());
      }
      CHECK(refusal_of(co_await call(&client, "/etcdserverpb.Maintenance/HashKV", api::Encoded())) ==
            refuse_for_damage());
      OpenStream snapshot(client, snapshot_method, api::Encoded());
      co_await snapshot.run();
      CHECK(refusal_of(*snapshot.end) == refuse_for_damage());
      CHECK((co_await client.range({.key = "b", .range_end = ""}))->kvs(0).value() == "2");
      CHECK((co_await client.put({.key = "c", .value = "3"})).has_value());
      CHECK(client.replica().store().failure()->is_damage);
      CHECK_FALSE(client.replica().store().is_held());
    }
  });
}

TEST_CASE("a write whose previous pair is damaged is reported as applied, with a code at which nobody repeats it") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    co_await damage_a(&client);
    const api::Status told = refusal_of(co_await client.put({.key = "a", .value = "new", .prev_kv = true}));
    CHECK(told.code == api::GrpcCode::unknown);
    CHECK_THAT(told.message, contains_text("was applied at revision 4") && contains_text("damaged"));
    CHECK((co_await client.range({.key = "a", .range_end = ""}))->kvs(0).value() == "new");
  });
}

TEST_CASE("an increment that meets damage is refused") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    const api::HttpAnswer first = co_await ask_for_increment(&client, {});
    const backup::Cursor cursor = backup::decode_increment(first.body)->to;
    co_await damage_a(&client);
    CHECK((co_await ask_for_increment(&client, cursor)).body == api::encode_error(refuse_for_damage()));
  });
}

TEST_CASE("a stand-in admits nobody and answers nothing, also with serve_before_catch_up") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    const auto stand_in = kv::make_stand_in(kv::Index(9), "");
    client.replica().installed = stand_in.get();
    client.replica().is_damaged = true;
    client.replica().proposed.clear();
    for (Guard* guard : {&client.member().host.guard(), &client.member().services.guard()}) {
      guard->set_serves_before_catch_up(true);
      CHECK_FALSE(guard->serves_clients());
      CHECK(guard->judge_borrower({}, "Range"));
    }
    CHECK(refusal_of(co_await client.range({.key = "a", .range_end = "", .serializable = true})) ==
          refuse_for_damage());
    CHECK(refusal_of(co_await client.range({.key = "a", .range_end = ""})) == refuse_for_damage());
    CHECK(refusal_of(co_await client.put({.key = "a", .value = ""})) == refuse_for_damage());
    CHECK(client.replica().barriers == 0);
    for (const std::string method :
         {"Lease/LeaseGrant", "Lease/LeaseRevoke", "Lease/LeaseTimeToLive", "Lease/LeaseLeases", "Auth/AuthStatus",
          "Auth/Authenticate", "Auth/UserList", "Auth/UserAdd", "Cluster/MemberList", "Cluster/MemberRemove",
          "Maintenance/HashKV", "Maintenance/Defragment"}) {
      CAPTURE(method);
      CHECK(refusal_of(co_await call(&client, "/etcdserverpb." + method, api::Encoded())).reason ==
            refuse_for_damage().reason);
    }
    for (const char* method : {snapshot_method, "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive"}) {
      OpenStream stream(client, method, api::Encoded());
      co_await stream.run();
      CHECK(refusal_of(*stream.end).reason == refuse_for_damage().reason);
    }
    CHECK((co_await ask_for_increment(&client, {})).status == 503);
    CallContext context;
    const api::HttpAnswer login =
        co_await client.boundary().page({status::ViewerLogin{}, "", R"({"name":"a","password":"b"})"}, &context);
    CHECK(login.body == api::encode_error(refuse_for_damage()));
    CHECK(client.replica().proposed.empty());
  });
}

TEST_CASE("a read that was waiting, or half sent, is refused when the store is given up, also after the repair") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    for (char key = 'a'; key < 'k'; ++key) {
      REQUIRE((co_await client.put({.key = std::string(1, key), .value = std::string(100'000, 'v')})).has_value());
    }
    const OutcomeOrRefusal list = co_await client.call("Range", kv::RangeRequest{.key = "a", .range_end = "z"});
    REQUIRE((co_await read_chunk(list->chunks.get())).has_value());
    client.replica().on_barrier = [&] { client.replica().is_damaged = true; };
    CHECK(refusal_of(co_await client.range({.key = "a", .range_end = ""})) == refuse_for_damage());
    client.replica().store().note_damage("it differs");
    const kv::Store repaired(std::make_unique<kv::MemoryBackend>());
    client.replica().installed = &repaired;
    client.replica().is_damaged = false;
    CHECK(refusal_of(co_await read_chunk(list->chunks.get())) == refuse_for_damage());
  });
}

net::Awaitable<void> wait_for_lock(KvClient* client, std::optional<api::Status>* end) {
  v3lockpb::LockRequest lock;
  lock.set_name("door");
  *end = refusal_of(co_await call(client, "/v3lockpb.Lock/Lock", encoded(lock)));
}

TEST_CASE("watches, keep-alives, waits for a lock, observers and saves end when the store is given up") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    std::optional<api::Status> lock_end;
    co_await wait_for_lock(&client, &lock_end);
    REQUIRE(std::exchange(lock_end, std::nullopt) == api::Status());
    client.replica().persist_store();
    OpenStream watch(client, "/etcdserverpb.Watch/Watch", api::WatchRequest(api::WatchCreateRequest{.key = "a"}));
    OpenStream keep_alive(client, "/etcdserverpb.Lease/LeaseKeepAlive", api::Encoded());
    OpenStream observer(client, "/v3electionpb.Election/Observe", api::Encoded());
    OpenStream save(client, snapshot_method, api::Encoded());
    save.is_stalled = true;
    const std::array streams = {&watch, &keep_alive, &observer, &save};
    net::TaskGroup tasks(executor);
    tasks.spawn(save.run());
    CHECK(co_await eventually([&] { return !save.responses.empty(); }));
    for (OpenStream* stream : {&watch, &keep_alive, &observer}) tasks.spawn(stream->run());
    tasks.spawn(wait_for_lock(&client, &lock_end));
    CHECK(co_await eventually([&] { return client.member().services.watch().counts().watches == 3; }));
    CHECK_FALSE(client.member().services.maybe_end_streams());
    client.replica().is_damaged = true;
    CHECK(client.member().services.maybe_end_streams());
    CHECK(co_await eventually([&] { return tasks.running_count() == 0; }));
    tasks.cancel();
    co_await tasks.join();
    co_await client.member().tasks.join();
    for (const OpenStream* stream : streams) CHECK(refusal_of(stream->end.value()).code == api::GrpcCode::unavailable);
    CHECK(lock_end.value().code == api::GrpcCode::unavailable);
    CHECK((save.is_aborted && !watch.is_aborted));
    CHECK_FALSE(client.replica().store().is_held());
  });
}

TEST_CASE("S169: an outranked member refuses every method but those of an operator, and ends its streams") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    REQUIRE((co_await client.put({.key = "a", .value = "1"})).has_value());
    client.replica().persist_store();
    OpenStream watch(client, "/etcdserverpb.Watch/Watch", api::WatchRequest(api::WatchCreateRequest{.key = "a"}));
    OpenStream keep_alive(client, "/etcdserverpb.Lease/LeaseKeepAlive", api::Encoded());
    net::TaskGroup tasks(executor);
    for (OpenStream* stream : {&watch, &keep_alive}) tasks.spawn(stream->run());
    CHECK(co_await eventually([&] { return client.member().services.watch().counts().watches == 1; }));

    client.member().host.has_stronger_rival = true;
    client.member().host.told_trouble = "cluster 7 stays";
    CHECK(client.member().services.maybe_end_streams());
    CHECK(co_await eventually([&] { return tasks.running_count() == 0; }));
    tasks.cancel();
    co_await tasks.join();
    const api::Status outranked = client.member().host.guard().refusal_of(calls::any).value();
    for (const api::Method& method : api::methods()) {
      const std::string name(method.name);
      if (name.starts_with("/etcdserverpb.Maintenance/") || name.starts_with("/grpc.") ||
          name.ends_with("/Authenticate"))
        continue;
      INFO(name);
      if (method.gives_stream) {
        OpenStream stream(client, name.c_str(), api::Encoded());
        co_await stream.run();
        CHECK(refusal_of(stream.end.value()) == outranked);
      } else {
        CHECK(refusal_of(co_await call(&client, name, api::Encoded())) == outranked);
      }
    }
    CHECK(status_of(client.member().host).response.errors(0) == "cluster 7 stays");
    CHECK((co_await call(&client, "/etcdserverpb.Maintenance/Status", api::Encoded())).has_value());
    OpenStream save(client, snapshot_method, api::Encoded());
    co_await save.run();
    CHECK(save.has_digest());
  });
}

TEST_CASE("a disputed member refuses writes, grants, compactions and backups, and goes on reading") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    KvClient client(executor, Threads::one);
    REQUIRE((co_await client.put({.key = "a", .value = "1"})).has_value());
    client.member().host.has_dispute = true;
    const api::Status in_dispute = client.member().host.guard().refusal_of(calls::write).value();
    CHECK(in_dispute.message == "etcdserver: corrupt cluster");
    CHECK(refusal_of(co_await client.put({.key = "a", .value = ""})) == in_dispute);
    CHECK(refusal_of(co_await client.delete_range({.key = "a", .range_end = ""})) == in_dispute);
    CHECK(refusal_of(co_await client.compact({.revision = 2})) == in_dispute);
    for (const char* method : {"/etcdserverpb.Lease/LeaseGrant", "/etcdserverpb.Lease/LeaseRevoke"}) {
      CHECK(refusal_of(co_await call(&client, method, api::Encoded())) == in_dispute);
    }
    OpenStream save(client, snapshot_method, api::Encoded());
    co_await save.run();
    CHECK(refusal_of(*save.end) == in_dispute);
    CHECK((co_await ask_for_increment(&client, {})).body == api::encode_error(in_dispute));
    CHECK((co_await client.range({.key = "a", .range_end = ""}))->kvs(0).value() == "1");
  });
}

TEST_CASE("a save gets its digest only from a store that is proven") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    for (const bool is_proven : {true, false}) {
      KvClient client(executor, Threads::one);
      REQUIRE((co_await client.put({.key = "a", .value = "1"})).has_value());
      client.replica().persist_store();
      client.member().host.is_proven = is_proven;
      OpenStream save(client, snapshot_method, api::Encoded());
      co_await save.run();
      CHECK(client.member().host.proofs_begun == 1);
      CHECK(save.has_digest() == is_proven);
      CHECK(save.end->has_value() == is_proven);
    }
  });
}

}  // namespace
}  // namespace whitewater::service::damaged_store_test
