// gRPC calls on loopback sockets, against services on a replica without a cluster.
#include "gateway/grpc/gateway.hpp"

#include <boost/endian/conversion.hpp>

#include "api/proto/election.pb.h"
#include "api/proto/lock.pb.h"
#include "api/proto/reflection.pb.h"
#include "api/proto/rpc.pb.h"
#include "gateway/grpc/call.hpp"
#include "net/http2_client.hpp"
#include "service/solo_services.hpp"

namespace whitewater::gateway {
namespace {

namespace pb = ::etcdserverpb;
using net::fixture::Http2Client;
using net::fixture::run_on_reactor;

std::string frame(std::string_view message) {
  std::string out(5, '\0');
  boost::endian::store_big_u32(reinterpret_cast<unsigned char*>(out.data()) + 1,
                               static_cast<std::uint32_t>(message.size()));
  return out.append(message);
}

struct Rig : service::test::SoloServices {
  explicit Rig(net::Executor executor)
      : SoloServices(executor),
        gateway(services.boundary(), api::message_bytes_max, watchdog, bodies),
        http(executor, gateway) {}

  net::MemoryShare bodies;
  net::Watchdog watchdog;
  GrpcGateway gateway;
  net::fixture::Http2Rig http;
};

const Http2Client::Fields grpc{{"content-type", "application/grpc"}, {"te", "trailers"}};

template <class Response, class Request>
net::Awaitable<Response> call(Http2Client* client, std::string path, Request request) {
  const auto answer = co_await client->finish(co_await client->ask(path, frame(request.SerializeAsString()), grpc));
  CHECK(answer.trailers.at("grpc-status") == "0");
  Response response;
  REQUIRE(answer.body.size() >= 5);
  CHECK(response.ParseFromString(answer.body.substr(5)));
  co_return response;
}

// Takes what the window lets through, until the answer has ended.
net::Awaitable<void> take_long(Http2Client* client, std::int32_t id) {
  while (!client->answer(id).is_closed) {
    const std::size_t seen = client->answer(id).body.size();
    co_await client->open_window(id);
    co_await client->until([&] { return client->answer(id).is_closed || client->answer(id).body.size() > seen; });
  }
}

// The status of an answer without a message.
net::Awaitable<std::pair<std::string, std::string>> refusal(Http2Client* client, std::string path, std::string body,
                                                            Http2Client::Fields fields = grpc) {
  const auto answer = co_await client->finish(co_await client->ask(path, std::move(body), std::move(fields)));
  CHECK(answer.head.at(":status") == "200");
  CHECK(answer.body.empty());
  co_return std::pair{answer.head.at("grpc-status"), answer.head.at("grpc-message")};
}

TEST_CASE("a key is put and read over gRPC, with etcd's headers") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    pb::PutRequest put;
    put.set_key("a");
    put.set_value(std::string("\0\xff", 2));
    const auto stored = co_await call<pb::PutResponse>(client.get(), "/etcdserverpb.KV/Put", put);
    CHECK(stored.header().revision() == 2);
    CHECK(stored.header().member_id() == 1);
    CHECK_FALSE(stored.has_prev_kv());
    pb::RangeRequest range;
    range.set_key("a");
    const auto read = co_await call<pb::RangeResponse>(client.get(), "/etcdserverpb.KV/Range", range);
    REQUIRE(read.kvs_size() == 1);
    CHECK(read.kvs(0).value() == put.value());
    CHECK(read.kvs(0).create_revision() == 2);
    CHECK(read.count() == 1);
    co_await rig.http.stop();
  });
}

TEST_CASE("the messages of a range in parts are one answer when they are joined") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    for (const char key : {'a', 'b', 'c', 'd', 'e'}) {
      pb::PutRequest put;
      put.set_key(std::string(1, key));
      put.set_value(std::string(100'000, key));
      co_await call<pb::PutResponse>(client.get(), "/etcdserverpb.KV/Put", put);
    }
    pb::RangeRequest range;
    range.set_key("a");
    range.set_range_end("z");
    const std::string request = frame(range.SerializeAsString());
    const auto parts = co_await client->ask("/etcdserverpb.KV/RangeStream", request, grpc);
    co_await take_long(client.get(), parts);
    CHECK(client->answer(parts).trailers.at("grpc-status") == "0");
    pb::RangeStreamResponse joined;
    int messages = 0;
    for (std::string_view left = client->answer(parts).body; left.size() >= 5; ++messages) {
      const std::size_t size = boost::endian::load_big_u32(reinterpret_cast<const unsigned char*>(left.data()) + 1);
      REQUIRE(left.size() >= 5 + size);
      CHECK_FALSE(joined.range_response().has_header());
      REQUIRE(joined.MergeFromString(std::string(left.substr(5, size))));
      left.remove_prefix(5 + size);
    }
    CHECK(messages > 1);
    const auto whole = co_await client->ask("/etcdserverpb.KV/Range", request, grpc);
    co_await take_long(client.get(), whole);
    CHECK(joined.range_response().SerializeAsString() == client->answer(whole).body.substr(5));
    co_await rig.http.stop();
  });
}

TEST_CASE("a transaction compares, and its nested answers carry a revision alone") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    pb::TxnRequest txn;
    auto& compare = *txn.add_compare();
    compare.set_target(pb::Compare::CREATE);
    compare.set_key("lock");
    compare.set_create_revision(0);
    txn.add_success()->mutable_request_put()->set_key("lock");
    txn.add_failure()->mutable_request_range()->set_key("lock");
    const auto first = co_await call<pb::TxnResponse>(client.get(), "/etcdserverpb.KV/Txn", txn);
    CHECK(first.succeeded());
    REQUIRE(first.responses_size() == 1);
    CHECK(first.responses(0).response_put().header().revision() == 2);
    CHECK(first.responses(0).response_put().header().member_id() == 0);
    const auto second = co_await call<pb::TxnResponse>(client.get(), "/etcdserverpb.KV/Txn", txn);
    CHECK_FALSE(second.succeeded());
    CHECK(second.responses(0).response_range().count() == 1);
    co_await rig.http.stop();
  });
}

TEST_CASE("refusals have the code and the exact text that clients compare") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto connection = co_await rig.http.connect();
    Http2Client* client = connection.get();
    using Refusal = std::pair<std::string, std::string>;
    CHECK(co_await refusal(client, "/etcdserverpb.KV/Put", frame("")) ==
          Refusal{"3", "etcdserver: key is not provided"});
    CHECK(co_await refusal(client, "/etcdserverpb.KV/Rename", frame("")) ==
          Refusal{"12", "unknown method Rename for service etcdserverpb.KV"});
    CHECK(co_await refusal(client, "/a.B/C", frame("")) == Refusal{"12", "unknown service a.B"});
    const Refusal long_name = co_await refusal(client, "/" + std::string(30'000, '%') + "/C", frame(""));
    CHECK(long_name.first == "12");
    CHECK(long_name.second.size() < 16'384);
    CHECK((co_await refusal(client, "/etcdserverpb.KV/Put", frame("\xff\xff"))).first == "13");
    CHECK((co_await refusal(client, "/etcdserverpb.KV/Put", "")).first == "13");
    CHECK((co_await refusal(client, "/etcdserverpb.KV/Put", frame("abc").substr(0, 6))).first == "13");
    std::string compressed = frame("abc");
    compressed.front() = 1;
    CHECK(co_await refusal(client, "/etcdserverpb.KV/Put", compressed,
                           {{"content-type", "application/grpc+proto"}, {"grpc-encoding", "gzip"}}) ==
          Refusal{"13", "grpc: failed to decompress the received message"});
    CHECK(co_await refusal(client, "/etcdserverpb.KV/Put", compressed,
                           {{"content-type", "application/grpc+proto"}, {"grpc-encoding", "zstd"}}) ==
          Refusal{"12", "grpc: Decompressor is not installed for grpc-encoding \"zstd\""});
    co_await rig.http.stop();
  });
}

TEST_CASE("every method of the .proto files has a row, and each call is counted once") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    rig.host.solo = std::make_unique<service::test::SoloReplica>(false);
    const auto client = co_await rig.http.connect();
    Http2Client::Fields fields = grpc;
    fields.emplace_back("hasleader", "true");
    for (const api::Method& method : api::methods()) {
      if (method.name.starts_with("/grpc.reflection.")) continue;
      INFO(method.name);
      CHECK(co_await refusal(client.get(), method.name, frame(""), fields) ==
            std::pair<std::string, std::string>{"14", "etcdserver: no leader"});
    }
    (void)co_await refusal(client.get(), "/etcdserverpb.KV/Put", frame("\xff"));
    const std::string metrics = rig.registry.expose();
    const std::string put = R"({grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put")";
    CHECK(metrics.find("grpc_server_started_total" + put + "} 2\n") != std::string::npos);
    CHECK(metrics.find("grpc_server_handled_total" + put + ",grpc_code=\"Internal\"} 1\n") != std::string::npos);
    CHECK(metrics.find("grpc_server_handled_total" + put + ",grpc_code=\"Unavailable\"} 1\n") != std::string::npos);
    co_await rig.http.stop();
  });
}

TEST_CASE("a member without room for a call tells the client of a login to try again") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    net::ClientShare clients(1);
    net::fixture::Http2Rig crowded(executor, rig.gateway, {.clients = &clients});
    const auto client = co_await crowded.connect();
    // One call of each connection is always taken. This one waits for its message.
    (void)co_await client->ask("/etcdserverpb.KV/Put", "", grpc, true);
    using Refusal = std::pair<std::string, std::string>;
    CHECK(co_await refusal(client.get(), "/etcdserverpb.Auth/UserList", frame("")) ==
          Refusal{"8", "etcdserver: too many requests"});
    CHECK(co_await refusal(client.get(), "/etcdserverpb.Auth/Authenticate", frame("")) ==
          Refusal{"14", "etcdserver: too many requests; try again"});
    co_await crowded.stop();
    co_await rig.http.stop();
  });
}

TEST_CASE("a string that is no UTF-8 is refused, although only the services parse its message") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    const std::string message = frame("\x0a\x01\xff");
    CHECK((co_await refusal(client.get(), "/etcdserverpb.Auth/UserGet", message)).first == "13");
    const auto stream = co_await client->finish(co_await client->ask("/grpc.health.v1.Health/Watch", message, grpc));
    CHECK(stream.trailers.at("grpc-status") == "13");
    co_await rig.http.stop();
  });
}

TEST_CASE("a message over the limit is refused by its prefix, before its bytes come") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    std::string prefix(5, '\0');
    boost::endian::store_big_u32(reinterpret_cast<unsigned char*>(prefix.data()) + 1, (2U << 20) + 1);
    const auto id = co_await client->ask("/etcdserverpb.KV/Put", prefix, grpc, true);
    const auto answer = co_await client->finish(id);
    CHECK(answer.head.at("grpc-status") == "8");
    CHECK(answer.head.at("grpc-message") == "grpc: received message larger than max (2097153 vs. 2097152)");
    CHECK(rig.bodies.held_bytes() == 0);
    co_await rig.http.stop();
  });
}

TEST_CASE("a message that is longer than a stream's window arrives whole") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    pb::PutRequest put;
    put.set_key("long");
    put.set_value(std::string(1'500'000, 'v'));
    co_await call<pb::PutResponse>(client.get(), "/etcdserverpb.KV/Put", put);
    CHECK(rig.bodies.held_bytes() == 0);
    co_await rig.http.stop();
  });
}

TEST_CASE("a long range is sent as its client takes it") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect(100'000'000);
    for (int i = 0; i < 40; ++i) {
      pb::PutRequest put;
      put.set_key("key" + std::to_string(i + 10));
      put.set_value(std::string(100'000, static_cast<char>('a' + i % 26)));
      co_await call<pb::PutResponse>(client.get(), "/etcdserverpb.KV/Put", put);
    }
    pb::RangeRequest range;
    range.set_key("key");
    range.set_range_end("kez");
    const auto id = co_await client->ask("/etcdserverpb.KV/Range", frame(range.SerializeAsString()), grpc);
    // The connection's own window is small: the server waits for it.
    co_await client->until([&] { return client->answer(id).body.size() >= 60'000; });
    CHECK_FALSE(client->answer(id).is_closed);
    co_await take_long(client.get(), id);
    pb::RangeResponse response;
    REQUIRE(response.ParseFromString(client->answer(id).body.substr(5)));
    REQUIRE(response.kvs_size() == 40);
    CHECK(response.count() == 40);
    CHECK(response.kvs(39).value() == std::string(100'000, 'a' + 39 % 26));
    CHECK(response.header().revision() == 41);
    CHECK(response.SerializeAsString() == client->answer(id).body.substr(5));
    co_await rig.http.stop();
  });
}

TEST_CASE("a client that leaves in the middle of a long range frees all that the range holds") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    for (int i = 0; i < 40; ++i) {
      pb::PutRequest put;
      put.set_key("key" + std::to_string(i + 10));
      put.set_value(std::string(100'000, 'x'));
      co_await call<pb::PutResponse>(client.get(), "/etcdserverpb.KV/Put", put);
    }
    pb::RangeRequest range;
    range.set_key("key");
    range.set_range_end("kez");
    const auto id = co_await client->ask("/etcdserverpb.KV/Range", frame(range.SerializeAsString()), grpc);
    co_await client->until([&] { return client->answer(id).body.size() >= 60'000; });
    CHECK(rig.answers.held_bytes() > 0);
    co_await client->reset(id);
    CHECK(co_await net::fixture::eventually([&] { return rig.answers.held_bytes() == 0; }));
    CHECK_FALSE(rig.host.solo->store().is_held());
    co_await rig.http.stop();
  });
}

TEST_CASE("a watch over gRPC goes on behind the client's last message") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    pb::WatchRequest request;
    request.mutable_create_request()->set_key("a");
    const auto watch = co_await client->ask("/etcdserverpb.Watch/Watch", frame(request.SerializeAsString()), grpc);
    pb::WatchResponse created;
    CHECK(co_await client->until([&] {
      const std::string& body = client->answer(watch).body;
      return body.size() > 5 && created.ParseFromString(body.substr(5));
    }));
    CHECK(created.created());
    CHECK(created.header().revision() == 1);
    const std::size_t first_bytes = client->answer(watch).body.size();
    pb::PutRequest put;
    put.set_key("a");
    put.set_value("1");
    co_await call<pb::PutResponse>(client.get(), "/etcdserverpb.KV/Put", put);
    pb::WatchResponse changed;
    CHECK(co_await client->until([&] {
      const std::string& body = client->answer(watch).body;
      return body.size() > first_bytes + 5 && changed.ParseFromString(body.substr(first_bytes + 5));
    }));
    REQUIRE(changed.events_size() == 1);
    CHECK(changed.events(0).kv().value() == "1");
    CHECK(changed.header().revision() == 2);
    co_await rig.http.stop();
  });
}

TEST_CASE("a lease is granted, and its stream answers each renewal until the client has no more") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    pb::LeaseGrantRequest grant;
    grant.set_ttl(10);
    grant.set_id(77);
    const auto granted = co_await call<pb::LeaseGrantResponse>(client.get(), "/etcdserverpb.Lease/LeaseGrant", grant);
    CHECK(granted.id() == 77);
    CHECK(granted.ttl() == 10);
    pb::LeaseKeepAliveRequest renewal;
    renewal.set_id(77);
    const std::string message = frame(renewal.SerializeAsString());
    const auto id = co_await client->ask("/etcdserverpb.Lease/LeaseKeepAlive", message, grpc, true);
    CHECK(co_await client->until([&] { return client->answer(id).body.size() > 5; }));
    pb::LeaseKeepAliveResponse renewed;
    REQUIRE(renewed.ParseFromString(client->answer(id).body.substr(5)));
    CHECK(renewed.ttl() == 10);
    co_await client->send(id, "", true);
    CHECK((co_await client->finish(id)).trailers.at("grpc-status") == "0");
    co_await rig.http.stop();
  });
}

TEST_CASE("a lock and an election over gRPC") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    v3lockpb::LockRequest lock;
    lock.set_name("job");
    const auto locked = co_await call<v3lockpb::LockResponse>(client.get(), "/v3lockpb.Lock/Lock", lock);
    CHECK(locked.key().starts_with("job/"));
    CHECK(locked.header().revision() == 2);
    v3lockpb::UnlockRequest unlock;
    unlock.set_key(locked.key());
    CHECK(
        (co_await call<v3lockpb::UnlockResponse>(client.get(), "/v3lockpb.Lock/Unlock", unlock)).header().revision() ==
        3);

    v3electionpb::CampaignRequest campaign;
    campaign.set_name("boss");
    campaign.set_value("one");
    const auto elected =
        co_await call<v3electionpb::CampaignResponse>(client.get(), "/v3electionpb.Election/Campaign", campaign);
    CHECK(elected.leader().name() == "boss");
    CHECK(elected.leader().rev() == 4);
    v3electionpb::ProclaimRequest proclaim;
    proclaim.set_value("two");
    const std::string proclaim_path = "/v3electionpb.Election/Proclaim";
    CHECK(co_await refusal(client.get(), proclaim_path, frame(proclaim.SerializeAsString())) ==
          std::pair<std::string, std::string>{"2", R"("leader" field must be provided)"});
    *proclaim.mutable_leader() = elected.leader();
    (void)co_await call<v3electionpb::ProclaimResponse>(client.get(), proclaim_path, proclaim);
    v3electionpb::LeaderRequest ask;
    ask.set_name("boss");
    const auto leader = co_await call<v3electionpb::LeaderResponse>(client.get(), "/v3electionpb.Election/Leader", ask);
    CHECK(leader.kv().value() == "two");
    CHECK(leader.kv().lease() == elected.leader().lease());
    v3electionpb::ResignRequest resign;
    *resign.mutable_leader() = elected.leader();
    (void)co_await call<v3electionpb::ResignResponse>(client.get(), "/v3electionpb.Election/Resign", resign);
    CHECK(co_await refusal(client.get(), "/v3electionpb.Election/Leader", frame(ask.SerializeAsString())) ==
          std::pair<std::string, std::string>{"2", "election: no leader"});
    co_await rig.http.stop();
  });
}

TEST_CASE("the health check of gRPC says whether the member is ready, and its watch says when that changes") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    constexpr std::string_view serving = "\x08\x01";
    constexpr std::string_view not_serving = "\x08\x02";
    const auto once = co_await client->finish(co_await client->ask("/grpc.health.v1.Health/Check", frame(""), grpc));
    CHECK(once.body == frame(serving));
    const auto watch = co_await client->ask("/grpc.health.v1.Health/Watch", frame(""), grpc);
    CHECK(co_await client->until([&] { return client->answer(watch).body == frame(serving); }));
    rig.view.is_draining = true;
    CHECK(co_await client->until([&] { return client->answer(watch).body == frame(serving) + frame(not_serving); }));
    CHECK(co_await refusal(client.get(), "/grpc.health.v1.Health/Check", frame("\x0a\x01x")) ==
          std::pair<std::string, std::string>{"5", "unknown service"});
    co_await rig.http.stop();
  });
}

TEST_CASE("reflection names the services, and the file of each message and method") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    namespace reflection = ::grpc::reflection::v1;
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    const std::string path = "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";
    reflection::ServerReflectionRequest request;
    request.set_list_services("*");
    const auto list = co_await call<reflection::ServerReflectionResponse>(client.get(), path, request);
    std::set<std::string> services;
    for (const auto& service : list.list_services_response().service()) services.insert(service.name());
    for (const api::Method& method : api::methods()) {
      const std::size_t slash = method.name.rfind('/');
      const std::string service = method.name.substr(1, slash - 1);
      const std::string name = method.name.substr(slash + 1);
      CHECK(services.contains(service));
      request.set_file_containing_symbol(service + "." + name);
      const auto found = co_await call<reflection::ServerReflectionResponse>(client.get(), path, request);
      REQUIRE(found.file_descriptor_response().file_descriptor_proto_size() == 1);
      CHECK(found.file_descriptor_response().file_descriptor_proto(0).find(name) != std::string::npos);
    }
    // A client needs every import to read a file.
    for (const char* imported : {"api/proto/options.proto", "google/protobuf/descriptor.proto"}) {
      request.set_file_by_filename(imported);
      CHECK((co_await call<reflection::ServerReflectionResponse>(client.get(), path, request))
                .has_file_descriptor_response());
    }
    request.set_file_by_filename("api/proto/kv.proto");
    const auto file = co_await call<reflection::ServerReflectionResponse>(client.get(), path, request);
    CHECK(file.file_descriptor_response().file_descriptor_proto(0).find("mvccpb") != std::string::npos);
    request.set_file_containing_symbol("etcdserverpb.KVs");
    const auto missing = co_await call<reflection::ServerReflectionResponse>(client.get(), path, request);
    CHECK(missing.error_response().error_code() == 5);
    co_await rig.http.stop();
  });
}

TEST_CASE("what is no gRPC is told so by its HTTP status") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Rig rig(executor);
    const auto client = co_await rig.http.connect();
    const auto id = co_await client->ask("/etcdserverpb.KV/Put", "{}", {{"content-type", "application/json"}});
    CHECK((co_await client->finish(id)).head.at(":status") == "415");
    co_await rig.http.stop();
  });
}

TEST_CASE("a status text holds any byte") {
  CHECK(encode_grpc_text("plain text") == "plain text");
  CHECK(encode_grpc_text("100 %\n\xc3\xbc") == "100 %25%0A%C3%BC");
}

}  // namespace
}  // namespace whitewater::gateway
