// gRPC calls that wait or are given up halfway: without a coroutine, and across two threads.
#include <boost/endian/conversion.hpp>

#include "api/proto/rpc.pb.h"
#include "asserts.hpp"
#include "gateway/grpc/gateway.hpp"
#include "net/http2_client.hpp"
#include "service/far_services.hpp"

namespace whitewater::gateway::crossing_test {
namespace {

namespace pb = ::etcdserverpb;
using net::fixture::eventually;
using net::fixture::Http2Client;
using service::test::SoloServices;

std::string framed(const google::protobuf::MessageLite& message) {
  std::string out(5, '\0');
  boost::endian::store_big_u32(reinterpret_cast<unsigned char*>(out.data()) + 1,
                               static_cast<std::uint32_t>(message.ByteSizeLong()));
  return out + message.SerializeAsString();
}

template <class Message>
std::vector<Message> messages_in(std::string_view body) {
  std::vector<Message> messages;
  while (body.size() >= 5) {
    const std::size_t size_bytes = boost::endian::load_big_u32(reinterpret_cast<const unsigned char*>(body.data()) + 1);
    if (body.size() < 5 + size_bytes) break;
    REQUIRE(messages.emplace_back().ParseFromArray(body.data() + 5, static_cast<int>(size_bytes)));
    body.remove_prefix(5 + size_bytes);
  }
  return messages;
}

// The services of this thread, with the interface of FarServices.
struct NearServices {
  explicit NearServices(net::Executor executor) : solo(executor) {}
  service::Boundary& boundary() { return solo.services.boundary(); }
  auto ask(auto work) { return work(solo); }

  SoloServices solo;
  net::Watchdog watchdog;
};

template <class Services>
struct Member : Services {
  explicit Member(net::Executor executor)
      : Services(executor),
        gateway(this->boundary(), api::message_bytes_max, this->watchdog, bodies),
        http(executor, gateway) {}

  net::Awaitable<void> connect() { client = co_await http.connect(); }
  net::Awaitable<void> stop() {
    client.reset();
    co_await http.stop();
  }
  net::Awaitable<std::int32_t> open(const std::string& method, std::string body, bool is_open = false) {
    return client->ask("/etcdserverpb." + method, std::move(body), {{"content-type", "application/grpc"}}, is_open);
  }
  net::Awaitable<void> put(std::string key, std::size_t value_bytes) {
    pb::PutRequest request;
    request.set_key(key);
    request.set_value(std::string(value_bytes, 'v'));
    CHECK((co_await client->finish(co_await open("KV/Put", framed(request)))).trailers.at("grpc-status") == "0");
  }
  net::Awaitable<std::int32_t> open_range(const char* method, const std::string& end) {
    pb::RangeRequest request;
    request.set_key("a");
    request.set_range_end(end);
    return open(method, framed(request));
  }
  // A read of one key that waits for its barrier.
  net::Awaitable<std::int32_t> begin_read() {
    this->ask([](SoloServices& solo) { solo.host.solo->holds_barriers = true; });
    const std::int32_t id = co_await open_range("KV/Range", "");
    CHECK(co_await becomes([](SoloServices& solo) { return solo.host.solo->held_barrier != nullptr; }));
    co_return id;
  }
  net::Awaitable<bool> becomes(bool (*condition)(SoloServices&)) {
    return eventually([this, condition] { return this->ask(condition); });
  }

  net::MemoryShare bodies;
  GrpcGateway gateway;
  net::fixture::Http2Rig http;
  std::unique_ptr<Http2Client> client;
};

template <class Services>
net::Awaitable<void> check_given_up_calls(net::Executor executor) {
  Member<Services> member(executor);
  co_await member.connect();
  const auto waits_no_more = [](SoloServices& solo) { return solo.host.solo->held_barrier == nullptr; };
  co_await member.client->reset(co_await member.begin_read());
  CHECK(co_await member.becomes(waits_no_more));
  (void)co_await member.begin_read();
  co_await member.connect();
  CHECK(co_await member.becomes(waits_no_more));

  member.ask([](SoloServices& solo) { solo.host.solo->holds_barriers = false; });
  for (const char* key : {"a", "b", "c", "d", "e", "f", "g", "h"}) co_await member.put(key, 200'000);
  for (const char* method : {"KV/Range", "KV/RangeStream"}) {
    const std::int32_t id = co_await member.open_range(method, "z");
    CHECK(co_await member.client->until([&] { return !member.client->answer(id).body.empty(); }));
    CHECK(member.ask([](SoloServices& solo) { return solo.host.solo->store().is_held(); }));
    co_await member.client->reset(id);
    CHECK(co_await member.becomes(
        [](SoloServices& solo) { return !solo.host.solo->store().is_held() && solo.answers.held_bytes() == 0; }));
  }
  co_await member.stop();
}

TEST_CASE("a call that its client gives up holds nothing of the replica") {
  net::fixture::run_on_reactor(check_given_up_calls<NearServices>);
  net::fixture::run_on_reactor(check_given_up_calls<service::test::FarServices>);
}

template <class Services>
net::Awaitable<void> check_guard_after_wait(net::Executor executor) {
  Member<Services> member(executor);
  co_await member.connect();
  co_await member.put("a", 1);
  const std::int32_t id = co_await member.begin_read();
  member.ask([](SoloServices& solo) {
    solo.host.guard().set_waits_for_auth(true);
    solo.host.solo->pass_barrier();
  });
  const auto read = co_await member.client->finish(id);
  CHECK(read.body.empty());
  CHECK(read.head.at("grpc-message") == service::refuse_before_auth().message);
  pb::PutRequest put;
  put.set_key("a");
  const auto written = co_await member.client->finish(co_await member.open("KV/Put", framed(put)));
  CHECK(written.head.at("grpc-message") == service::refuse_before_auth().message);
  CHECK(member.ask([](SoloServices& solo) { return solo.host.solo->store().current_revision(); }) == 2);
  co_await member.stop();
}

TEST_CASE("the guard judges a read after its wait, and a write before it is proposed") {
  net::fixture::run_on_reactor(check_guard_after_wait<NearServices>);
  net::fixture::run_on_reactor(check_guard_after_wait<service::test::FarServices>);
}

template <class Services>
net::Awaitable<void> check_damaged_record(net::Executor executor) {
  Member<Services> member(executor);
  co_await member.connect();
  co_await member.put("a", 1);
  const std::int32_t id = co_await member.begin_read();
  REQUIRE_NOTHROW(member.ask([](SoloServices& solo) {
    solo.host.solo->persist_store();
    solo.host.solo->damage_store();
    solo.host.solo->pass_barrier();
  }));
  CHECK((co_await member.client->finish(id)).head.at("grpc-status") == "14");
  CHECK(member.ask([](SoloServices& solo) { return solo.host.solo->store().failure()->is_damage; }));
  co_await member.stop();
}

TEST_CASE("0019: a damaged record fails its call, and neither the replica in the middle of its work nor a reactor") {
  net::fixture::run_on_reactor(check_damaged_record<NearServices>);
  net::fixture::run_on_reactor(check_damaged_record<service::test::FarServices>);
}

net::Awaitable<Http2Client::Answer> take_whole(Http2Client* client, std::int32_t id) {
  for (int reads = 0; reads < 10'000 && !client->answer(id).is_closed; ++reads) {
    const std::size_t had_bytes = client->answer(id).body.size();
    co_await client->until([&] { return client->answer(id).is_closed || client->answer(id).body.size() > had_bytes; });
    co_await client->open_window(id);
  }
  co_return client->answer(id);
}

// The keys "a" to "h" are of the revisions 2 to 9, and too long for one piece of an answer together.
template <class Services>
net::Awaitable<void> check_damaged_lists(net::Executor executor) {
  Member<Services> member(executor);
  co_await member.connect();
  for (const char* key : {"a", "b", "c", "d", "e", "f", "g", "h"}) co_await member.put(key, 100'000);
  const auto finish = [&member](std::int32_t id) -> net::Awaitable<Http2Client::Answer> {
    return take_whole(member.client.get(), id);
  };
  member.ask([](SoloServices& solo) {
    solo.host.solo->persist_store();
    solo.host.solo->damage_revision(9);
  });
  const auto cut = co_await finish(co_await member.open_range("KV/Range", "z"));
  CHECK((cut.error != 0 && !cut.body.empty() && messages_in<pb::RangeResponse>(cut.body).empty()));
  const auto stream = co_await finish(co_await member.open_range("KV/RangeStream", "z"));
  CHECK_FALSE(messages_in<pb::RangeStreamResponse>(stream.body).empty());
  CHECK(stream.trailers.at("grpc-status") == "14");
  CHECK((co_await finish(co_await member.open_range("KV/Range", "h"))).trailers.at("grpc-status") == "0");

  member.ask([](SoloServices& solo) { solo.host.solo->damage_revision(2); });
  const auto refused = co_await finish(co_await member.open_range("KV/Range", "z"));
  CHECK((refused.body.empty() && refused.trailers.at("grpc-status") == "14"));
  CHECK(co_await member.becomes(
      [](SoloServices& solo) { return !solo.host.solo->store().is_held() && solo.answers.held_bytes() == 0; }));
  co_await member.stop();
}

TEST_CASE("a long answer that meets damage is refused, or cut off once it has begun") {
  net::fixture::run_on_reactor(check_damaged_lists<NearServices>);
  net::fixture::run_on_reactor(check_damaged_lists<service::test::FarServices>);
}

TEST_CASE("0019: a network thread reads the value of one key, whose memory is counted until then") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Member<service::test::FarServices> member(executor);
    co_await member.connect();
    co_await member.put("a", 50'000);
    const std::int32_t id = co_await member.begin_read();
    // This thread is the network thread, and takes no turn meanwhile.
    member.ask([](SoloServices& solo) {
      solo.host.solo->persist_store();
      solo.host.solo->pass_barrier();
    });
    CHECK(member.ask([](SoloServices& solo) { return solo.host.solo->store().is_held(); }));
    CHECK(member.ask([](SoloServices& solo) { return solo.answers.held_bytes(); }) > 40'000);
    const auto answers = messages_in<pb::RangeResponse>((co_await member.client->finish(id)).body);
    REQUIRE(answers.size() == 1);
    REQUIRE(answers[0].kvs_size() == 1);
    CHECK(answers[0].count() == 1);
    CHECK(answers[0].kvs(0).mod_revision() == 2);
    CHECK(answers[0].kvs(0).value() == std::string(50'000, 'v'));
    CHECK_FALSE(member.ask([](SoloServices& solo) { return solo.host.solo->store().is_held(); }));
    co_await member.stop();
  });
}

TEST_CASE("the dispatcher and a mailbox refuse a thread that is not theirs") {
  net::IoContext own(1);
  net::IoContext other(1);
  SoloServices solo(own.get_executor());
  const auto mailbox = std::make_shared<net::Mailbox>(own.get_executor(), other.get_executor());
  const auto asserts_on = [](net::IoContext& reactor, const std::function<void()>& use) {
    return asserts([&] {
      boost::asio::post(reactor, [&] {
        use();
        ::_exit(0);
      });
      reactor.run();
    });
  };
  const auto call = [&] { solo.services.boundary().note_refusal(api::methods().front(), api::GrpcCode::internal); };
  const auto send = [&] { mailbox->send([] {}); };
  CHECK(asserts_on(other, call));
  CHECK(asserts_on(other, send));
  CHECK_FALSE(asserts_on(own, call));
  CHECK_FALSE(asserts_on(own, send));
}

TEST_CASE("many messages of a stream cross in order, and an unreadable one ends it") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Member<service::test::FarServices> member(executor);
    co_await member.connect();
    constexpr int count = 1000;
    std::string body;
    for (int lease = 1; lease <= count; ++lease) {
      pb::LeaseKeepAliveRequest request;
      request.set_id(lease);
      body += framed(request);
    }
    const std::int32_t id = co_await member.open("Lease/LeaseKeepAlive", body, true);
    const auto answers = [&] { return messages_in<pb::LeaseKeepAliveResponse>(member.client->answer(id).body); };
    REQUIRE(co_await member.client->until([&] { return answers().size() == count; }));
    CHECK(std::ranges::is_sorted(answers(), {}, &pb::LeaseKeepAliveResponse::id));
    co_await member.client->send(id, std::string("\0\0\0\0\1\xff", 6));
    CHECK((co_await member.client->finish(id)).trailers.at("grpc-status") == "13");
    co_await member.stop();
  });
}

TEST_CASE("a watcher on a network thread that stands still holds one response, and frees it with its stream") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Member<service::test::FarServices> member(executor);
    co_await member.connect();
    pb::WatchRequest request;
    request.mutable_create_request()->set_key("a");
    const std::int32_t id = co_await member.open("Watch/Watch", framed(request), true);
    REQUIRE(co_await member.client->until([&] { return !member.client->answer(id).body.empty(); }));
    const auto watcher = std::exchange(member.client, co_await member.http.connect());
    for (int i = 0; i < 20; ++i) co_await member.put("a", 200'000);
    CHECK(member.ask([](SoloServices& solo) { return solo.services.watch().counts().events; }) == 1);
    co_await watcher->reset(id);
    CHECK(co_await member.becomes([](SoloServices& solo) {
      const service::WatchService& watch = solo.services.watch();
      return watch.counts().clients == 0 && watch.events_bytes() + watch.recent_bytes() == 0;
    }));
    co_await member.stop();
  });
}

}  // namespace
}  // namespace whitewater::gateway::crossing_test
