// A method that is asked and answers many times, as a client of the JSON gateway sees it.
#include "gateway/http/json_stream.hpp"

#include "api/call.hpp"
#include "gateway/grpc/gateway.hpp"
#include "net/http2/http_bridge.hpp"
#include "net/http2_client.hpp"
#include "net/http_fixture.hpp"
#include "service/call/handlers.hpp"
#include "service/solo_host.hpp"

using namespace whitewater;
using net::fixture::eventually;
using net::fixture::HttpPort;
using net::fixture::run_on_reactor;

namespace {

std::vector<std::string> messages_of(std::string_view text) {
  std::vector<std::string> messages;
  for (auto one = gateway::take_json_message(&text); !one.empty(); one = gateway::take_json_message(&text)) {
    messages.emplace_back(one);
  }
  return messages;
}

// Answers each request with its limit as the revision; what a key asks for comes before.
class EchoService {
 public:
  using Stream = service::Stream<kv::RangeRequest, kv::PutResponse>;

  net::Awaitable<service::StreamEnd> echo(Stream* stream, service::CallContext* /*context*/) {
    struct End {
      bool& has_ended;
      ~End() { has_ended = true; }
    } const end{has_ended};
    while (const auto request = co_await stream->read()) {
      ++read_count;
      if (request->key == "fail") co_return api::to_status(api::Error::no_leader);
      if (request->key == "wait") co_await net::sleep_for(base::seconds(60));
      co_await stream->write({{}, {.header_revision = request->limit, .prev_kv = {}}});
    }
    co_return service::StreamEnd();
  }

  // Reads and writes in two tasks, as a watch does.
  net::Awaitable<service::StreamEnd> watch(Stream* stream, service::CallContext* /*context*/) {
    net::TaskGroup tasks(co_await boost::asio::this_coro::executor);
    tasks.spawn(read_all(stream));
    tasks.spawn(net::sleep_for(base::seconds(60)));
    co_await tasks.join();
    co_return service::StreamEnd();
  }

  // The first message has arrived before the tasks begin.
  net::Awaitable<service::StreamEnd> watch_after_a_wait(Stream* stream, service::CallContext* context) {
    co_await net::sleep_for(base::milliseconds(20));
    co_return co_await watch(stream, context);
  }

  int read_count = 0;
  bool has_ended = false;

 private:
  net::Awaitable<void> read_all(Stream* stream) {
    while (co_await stream->read()) ++read_count;
  }
};

// Serves it in the place of a method that takes the same request and gives a stream.
struct StreamPort {
  using Function = net::Awaitable<service::StreamEnd> (EchoService::*)(EchoService::Stream*, service::CallContext*);

  StreamPort(net::Executor executor, Function function)
      : dispatcher(executor, {service::row(method.name, echo, function)}, {}, host, metrics, clients, diversion,
                   slow_log),
        http(executor) {
    method.response = &api::message_type("etcdserverpb.PutResponse");
    http.handler.make_response = [this](net::HttpRequest request) {
      return gateway::open_json_stream(dispatcher, events, method, std::move(request.body), {});
    };
  }
  [[nodiscard]] net::Awaitable<std::string> ask(std::string body) const {
    return http.talk("POST /made HTTP/1.0\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
  }

  api::Method method = *api::find_method("/etcdserverpb.KV/RangeStream");
  EchoService echo;
  service::test::SoloHost host;
  status::Registry registry;
  status::ServerMetrics metrics{registry, {}, [] { return status::ServerSnapshot(); }};
  service::ClientMeter clients{host, nullptr};
  service::Diversion diversion{{}, {}};
  base::NullLogSink no_lines;
  service::SlowLog slow_log{clients, no_lines};
  service::Dispatcher dispatcher;
  api::JsonEventCache events;
  HttpPort http;
};

// Services whose every stream is these responses.
struct Script final : service::Boundary {
  net::Awaitable<service::StreamEnd> stream(const api::Method*, service::ClientStream* client,
                                            service::CallContext*) override {
    for (const api::Response& response : responses) co_await client->write({{.revision = 9}, response});
    co_return service::StreamEnd();
  }
  std::unique_ptr<service::PendingCall> open(const api::Method&, api::Request&, service::CallContext&) override {
    return nullptr;
  }
  net::Awaitable<api::HttpAnswer> page(service::PageRequest, service::CallContext*) override {
    co_return api::HttpAnswer();
  }
  void note_refusal(const api::Method&, api::GrpcCode) override {}

  std::vector<api::Response> responses;
};

struct ChunkRecorder final : net::HttpBodyWriter {
  explicit ChunkRecorder(std::size_t answers_bytes) : share(answers_bytes) {}
  net::Awaitable<void> write(std::string part) override {
    longest_bytes = std::max(longest_bytes, part.size());
    text += part;
    co_return;
  }
  void begin_chunk(std::size_t size_bytes) override { chunks.push_back(size_bytes); }
  void end(std::string) override { FAIL("the stream was refused"); }
  net::HttpResponse* unsent_head() override { return nullptr; }
  void on_request_released() override {}
  void abort() override { FAIL("the stream was cut off"); }
  [[nodiscard]] base::Duration stalled_for() const override { return {}; }
  net::MemoryShare& answers() override { return share; }

  net::MemoryShare share;
  std::string text;
  std::vector<std::size_t> chunks;
  std::size_t longest_bytes = 0;
};

// Short and long events, some with a previous pair.
api::WatchResponse mixed_events() {
  const auto put = [](int number, std::size_t value_bytes) {
    return std::make_shared<const api::HeldEvent>(api::WatchEvent{
        false, {.key = std::to_string(number), .mod_revision = number, .value = std::string(value_bytes, 'v')}});
  };
  api::WatchResponse response{.watch_id = 3};
  for (int i = 0; i < 200; ++i) {
    response.events.push_back(put(i, i == 0 || i == 101 ? 300'000 : i == 50 ? 20'000 : 100));
    response.previous.push_back(i % 2 == 1 ? put(-i, 10) : nullptr);
  }
  return response;
}

}  // namespace

TEST_CASE("a watch's line is the same from the cache, in parts, and in the short chunks of a member without room") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    const api::WatchResponse whole = mixed_events();
    api::WatchResponse first = whole;
    first.events.resize(120);
    first.later_bytes = 1;
    const api::WatchResponse rest{.events = {whole.events.begin() + 120, whole.events.end()},
                                  .previous = {whole.previous.begin() + 120, whole.previous.end()},
                                  .is_continuation = true};
    first.later_json_bytes = api::events_json_bytes(rest);
    const api::WatchResponse without_previous{.watch_id = 4, .events = whole.events};
    Script script;
    script.responses = {whole, first, rest, without_previous};
    const auto line_of = [](const api::WatchResponse& response) {
      return R"({"result":)" + api::json_of("WatchResponse", {.revision = 9}, response) + "}\n";
    };
    const std::string expected = line_of(whole) + line_of(whole) + line_of(without_previous);

    api::JsonEventCache events;
    ChunkRecorder roomy(64UL << 20);
    ChunkRecorder tight(0);
    for (ChunkRecorder* client : {&roomy, &tight}) {
      const auto answer = gateway::open_json_stream(script, events, *api::find_method_at("/v3/watch"), "", {});
      co_await answer.parts->write_to(client);
      CHECK((client->text == expected));
      CHECK(client->chunks ==
            std::vector{line_of(whole).size(), line_of(whole).size(), line_of(without_previous).size()});
    }
    CHECK(events.held_bytes() > 0);
    CHECK(tight.longest_bytes < 8UL << 10);
  });
}

TEST_CASE("a long message of another stream is one chunk too, in the short parts of a member without room") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    kv::RangeResponse range;
    range.kvs.assign(3, {.key = "k", .mod_revision = 7, .value = std::string(700'000, 'v')});
    Script script;
    script.responses = {range};
    api::JsonEventCache events;
    ChunkRecorder tight(0);
    const auto answer = gateway::open_json_stream(script, events, *api::find_method_at("/v3/kv/range"), "", {});
    co_await answer.parts->write_to(&tight);
    CHECK(tight.text.ends_with("\"}]}}\n"));
    CHECK(tight.chunks == std::vector{tight.text.size()});
    CHECK(tight.longest_bytes < 8UL << 10);
  });
}

TEST_CASE("an event has the size in JSON that was stated before it, whichever of its fields are set") {
  const api::JsonEventCache events;
  constexpr std::int64_t lowest = std::numeric_limits<std::int64_t>::min();
  for (const std::int64_t number : std::initializer_list<std::int64_t>{1, 9, 10, -1, -10, lowest, -(lowest + 1)}) {
    for (unsigned set = 0; set < 256; ++set) {
      const auto field = [&](unsigned bit) { return (set >> bit & 1U) != 0 ? number : 0; };
      const auto content = [&](unsigned bit) { return std::string(field(bit) != 0 ? 1 + set % 3 : 0, '"'); };
      const api::HeldEvent event({field(0) != 0,
                                  {.key = content(1),
                                   .create_revision = field(2),
                                   .mod_revision = field(3),
                                   .version = field(4),
                                   .value = content(5),
                                   .lease = field(6)}});
      const api::HeldEvent* previous = field(7) != 0 ? &event : nullptr;
      const std::string text = api::to_json(*events.field().message, api::encode_event(event, previous));
      REQUIRE(api::event_json_bytes(event, previous) == text.size() + 1);
    }
  }
}

TEST_CASE("a body is cut into its JSON objects, with or without lines") {
  CHECK(messages_of("").empty());
  CHECK(messages_of(" \r\n\t").empty());
  CHECK(messages_of("{}") == std::vector<std::string>{"{}"});
  CHECK(messages_of("{\"a\":{\"b\":1}}{}\n\n {\n\"c\":2}\r\n") ==
        std::vector<std::string>{"{\"a\":{\"b\":1}}", "{}", "{\n\"c\":2}"});
  CHECK(messages_of(R"({"a":"}{\"}"} {"b":"\\"}{})") ==
        std::vector<std::string>{R"({"a":"}{\"}"})", R"({"b":"\\"})", "{}"});
  CHECK(messages_of("null\n{}") == std::vector<std::string>{"null", "{}"});
  CHECK(messages_of("{\"a\":\"\\") == std::vector<std::string>{"{\"a\":\"\\"});
  CHECK(messages_of("}{") == std::vector<std::string>{"}{"});
}

TEST_CASE("the error line of a stream has the fields of etcd 3.5 and of 3.6") {
  CHECK(gateway::encode_stream_error(api::to_status(api::Error::no_leader)) ==
        "{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"etcdserver: no leader\","
        "\"http_status\":\"Service Unavailable\",\"code\":14}}\n");
}

TEST_CASE("each message of the body reaches the method, and each answer is a line") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    StreamPort port(executor, &EchoService::echo);
    const std::string answer = co_await port.ask("{\"limit\":\"5\"}\n{\"limit\":7}");
    CHECK(answer.starts_with("HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n"));
    CHECK(answer.find("Grpc-Metadata-Content-Type: application/grpc\r\n") != std::string::npos);
    CHECK(
        answer.ends_with("\r\n\r\n{\"result\":{\"header\":{\"revision\":\"5\"}}}\n"
                         "{\"result\":{\"header\":{\"revision\":\"7\"}}}\n"));
    CHECK(port.http.server.bodies().held_bytes() == 0);
    co_await port.http.stop();
  });
}

TEST_CASE("a refusal before the first answer is the HTTP status too, a later one is the last line alone") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    StreamPort port(executor, &EchoService::echo);
    const std::string error = gateway::encode_stream_error(api::to_status(api::Error::no_leader));
    const std::string fail = "{\"key\":\"ZmFpbA==\"}";
    const std::string early = co_await port.ask(fail);
    CHECK(early.starts_with("HTTP/1.0 503 Service Unavailable\r\n"));
    CHECK(early.ends_with("\r\n\r\n" + error));
    const std::string late = co_await port.ask("{\"limit\":5}" + fail);
    CHECK(late.starts_with("HTTP/1.0 200 OK\r\n"));
    CHECK(late.ends_with("\"5\"}}}\n" + error));
    co_await port.http.stop();
  });
}

TEST_CASE("a message that cannot be read ends the call, whatever else its method waits for") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    for (const auto method : {&EchoService::echo, &EchoService::watch}) {
      StreamPort port(executor, method);
      const std::string answer = co_await port.ask("{\"limit\":5}\n{\"limit\":[]}");
      CHECK(answer.find("{\"error\":{\"grpc_code\":3,\"http_code\":400,") != std::string::npos);
      CHECK(port.echo.read_count == 1);
      co_await port.http.stop();
    }
  });
}

TEST_CASE("a bad first message ends a call over h2 while its method still starts its tasks") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    StreamPort port(executor, &EchoService::watch_after_a_wait);
    net::Watchdog watchdog;
    net::MemoryShare bodies;
    net::HttpBridge bridge(port.http.handler, watchdog, bodies, {});
    gateway::GrpcGateway grpc(port.dispatcher, api::message_bytes_max, watchdog, bodies, &bridge);
    net::fixture::Http2Rig http2(executor, grpc);
    const auto client = co_await http2.connect();

    const auto json = co_await client->finish(co_await client->ask("/made", "value="));
    CHECK(json.body.starts_with("{\"error\":{\"grpc_code\":3,"));

    const net::fixture::Http2Client::Fields fields{{"content-type", "application/grpc"}};
    const std::string cut_short("\0\0\0\0\1\x0a", 6);
    const auto call = co_await client->finish(co_await client->ask(std::string(port.method.name), cut_short, fields));
    CHECK(call.trailers.at("grpc-status") == "13");

    co_await http2.stop();
    co_await port.http.stop();
  });
}

TEST_CASE("a method is cancelled when its client goes away") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    StreamPort port(executor, &EchoService::echo);
    const std::string answer = co_await port.http.talk(
        "POST /made HTTP/1.1\r\nContent-Length: 34\r\n\r\n{\"limit\":5}\n{\"key\":\"d2FpdA==\"}    ",
        base::milliseconds(100));
    CHECK(answer.ends_with("{\"result\":{\"header\":{\"revision\":\"5\"}}}\n\r\n"));
    CHECK(port.echo.read_count == 2);
    CHECK(co_await eventually([&] { return port.echo.has_ended; }));
    co_await port.http.stop();
  });
}
