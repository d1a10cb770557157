// One port for all protocols: how they are told apart, which connections are refused, and that none blocks the port.
#include "net/listener.hpp"

#include <sys/resource.h>

#include "base/rng.hpp"
#include "net/peer/frame.hpp"
#include "net/reactor_fixture.hpp"
#include "net/socket_util.hpp"
#include "net/timeout.hpp"

using namespace whitewater;
using namespace whitewater::net;
using fixture::connect;
using fixture::eventually;
using fixture::loopback;
using fixture::Port;
using fixture::run_on_reactor;
using fixture::talk;

namespace {

// Answers with its name and the bytes that the sniffer read, then closes.
class NamedHandler final : public StreamHandler {
 public:
  explicit NamedHandler(std::string name) : name_(std::move(name)) {}
  Awaitable<void> serve(Stream stream, std::string head) override {
    const auto answer = name_ + ":" + head;
    co_await asio::async_write(stream, asio::buffer(answer), as_result);
  }

 private:
  std::string name_;
};

// Keeps the connection until the other side closes it.
class HoldingHandler final : public StreamHandler {
 public:
  Awaitable<void> serve(Stream stream, std::string) override {
    (void)co_await fixture::read_all(&stream.socket(), base::seconds(20));
  }
};

struct Fixture {
  explicit Fixture(Executor executor, ListenerOptions options = {})
      : port(executor, {.peer = &peer, .http1 = &http1, .http2 = &http2}, watchdog, options) {}
  Watchdog watchdog;
  NamedHandler peer{"peer"};
  NamedHandler http1{"http1"};
  NamedHandler http2{"http2"};
  Port port;
};

ListenerOptions impatient_listener() {
  ListenerOptions options;
  options.sniff_timeout = base::milliseconds(100);
  options.refusal_write_timeout = base::milliseconds(200);
  return options;
}

}  // namespace

TEST_CASE("each protocol reaches its handler with every byte that was read") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    const auto endpoint = fixture.port.endpoint();
    CHECK(co_await talk(endpoint, "GET / HTTP/1.1\r\n\r\n") == "http1:GET / HTTP/1.1\r\n\r\n");
    const auto frame = encode_frame(FrameType::hello, "x");
    CHECK(co_await talk(endpoint, frame) == "peer:" + frame);
    co_await fixture.port.stop();
  });
}

TEST_CASE("an HTTP/2 client is known by its preface") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    const std::string preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    CHECK(co_await talk(fixture.port.endpoint(), preface) == "http2:" + preface);
    co_await fixture.port.stop();
  });
}

TEST_CASE("a TLS client on the plain port is told in the words that Go's clients look for") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    const auto answer = co_await talk(fixture.port.endpoint(), std::string("\x16\x03\x01\x00\x05hello", 10));
    CHECK(answer.starts_with("HTTP/1.0 400 Bad Request\r\n"));
    co_await fixture.port.stop();
  });
}

TEST_CASE("text that is no request gets an HTTP error, binary garbage only the end") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    CHECK((co_await talk(fixture.port.endpoint(), "hello there\r\n")).starts_with("HTTP/1.1 400 "));
    CHECK(co_await talk(fixture.port.endpoint(), std::string("\0\1\2\3", 4)) == "");
    CHECK(fixture.port.listener.counters().refused_unknown == 2);
    co_await fixture.port.stop();
  });
}

TEST_CASE("random bytes neither crash the listener nor keep a connection open") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor, impatient_listener());
    base::Rng rng(99);
    for (int round = 0; round < 200; ++round) {
      std::string bytes(rng.in_range(1, 200), '\0');
      for (auto& byte : bytes) byte = static_cast<char>(rng.next());
      (void)co_await talk(fixture.port.endpoint(), bytes, base::seconds(2));
    }
    CHECK((co_await talk(fixture.port.endpoint(), "GET / HTTP/1.1\r\n\r\n")).starts_with("http1:"));
    co_await fixture.port.stop();
  });
}

TEST_CASE("half-open and slow connections end after the sniff time-out") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor, impatient_listener());
    auto silent = co_await connect(fixture.port.endpoint());
    auto slow = co_await connect(fixture.port.endpoint());
    co_await asio::async_write(slow, asio::buffer("PO", 2), as_result);
    const auto before = now();
    CHECK(co_await fixture::read_all(&silent) == "");
    CHECK(co_await fixture::read_all(&slow) == "");
    CHECK(now() - before < base::seconds(3));
    CHECK(fixture.port.listener.counters().sniff_timeouts == 2);
    co_await fixture.port.stop();
  });
}

TEST_CASE("clients over their limit are refused, members still connect") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Watchdog watchdog;
    HoldingHandler holder;
    NamedHandler peer("peer");
    ListenerOptions options;
    options.client_connections_max = 2;
    Port port(executor, {.peer = &peer, .http1 = &holder, .http2 = nullptr}, watchdog, options);
    auto first = co_await connect(port.endpoint());
    auto second = co_await connect(port.endpoint());
    co_await asio::async_write(first, asio::buffer("GET / H", 7), as_result);
    co_await asio::async_write(second, asio::buffer("GET / H", 7), as_result);
    CHECK(co_await eventually([&] { return port.listener.counters().client_connections == 2; }));
    CHECK((co_await talk(port.endpoint(), "GET / HTTP/1.1\r\n\r\n")).starts_with("HTTP/1.1 503 "));
    CHECK((co_await talk(port.endpoint(), encode_frame(FrameType::hello, "x"))).starts_with("peer:"));
    first.close();
    CHECK(co_await eventually([&] { return port.listener.counters().client_connections == 1; }));
    co_await port.stop();
  });
}

TEST_CASE("probes are answered beyond the clients' limit, a few at a time") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Watchdog watchdog;
    HoldingHandler holder;
    ListenerOptions options;
    options.client_connections_max = 1;
    options.probe_connections_max = 1;
    options.is_probe = [](std::string_view method, std::string_view target) {
      return method == "GET" && target == "/livez?verbose";
    };
    Port port(executor, {.peer = nullptr, .http1 = &holder, .http2 = nullptr}, watchdog, options);
    auto client = co_await connect(port.endpoint());
    co_await asio::async_write(client, asio::buffer("GET / H", 7), as_result);
    CHECK(co_await eventually([&] { return port.listener.counters().client_connections == 1; }));
    const std::string probe = "GET /livez?verbose HTTP/1.1\r\n\r\n";
    auto kubelet = co_await connect(port.endpoint());
    co_await asio::async_write(kubelet, asio::buffer(probe), as_result);
    CHECK(co_await eventually([&] { return port.listener.counters().probe_connections == 1; }));
    for (const auto& refused : {probe, std::string("GET /livez HTTP/1.1\r\n\r\n"), std::string("GET /livez?verbose")}) {
      CHECK((co_await talk(port.endpoint(), refused)).starts_with("HTTP/1.1 503 "));
    }
    CHECK(port.listener.counters().client_connections == 1);
    co_await port.stop();
  });
}

TEST_CASE("an address for clients speaks no peer protocol") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    base::NullLogSink sink;
    NamedHandler peer("peer");
    NamedHandler http1("http1");
    Listener listener(executor, {{loopback()}, {.endpoint = loopback(), .policy = {.serves_peers = false}}},
                      {.peer = &peer, .http1 = &http1, .http2 = nullptr}, sink);
    TaskGroup tasks(executor);
    tasks.spawn(listener.run());
    const auto endpoints = listener.endpoints();
    const auto hello = encode_frame(FrameType::hello, "x");
    CHECK((co_await talk(endpoints.at(0), hello)).starts_with("peer:"));
    CHECK(co_await talk(endpoints.at(1), hello) == "");
    for (const auto& endpoint : endpoints) {
      CHECK((co_await talk(endpoint, "GET / HTTP/1.1\r\n\r\n")).starts_with("http1:"));
    }
    tasks.cancel();
    co_await tasks.join();
  });
}

TEST_CASE("an address without a host takes connections of both families") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    base::NullLogSink sink;
    NamedHandler http1("http1");
    Listener listener(executor, {{parse_listen_address(":0")}}, {.peer = nullptr, .http1 = &http1, .http2 = nullptr},
                      sink);
    TaskGroup tasks(executor);
    tasks.spawn(listener.run());
    const Endpoint bound = listener.endpoints().at(0);
    CHECK((co_await talk(loopback(bound.port()), "GET / HTTP/1.1\r\n\r\n")).starts_with("http1:"));
    const Endpoint loopback_v6(asio::ip::address_v6::loopback(), bound.port());
    if (listen_at(executor, {loopback_v6.address(), 0}, 1)) {
      CHECK((co_await talk(loopback_v6, "GET / HTTP/1.1\r\n\r\n")).starts_with("http1:"));
    }
    tasks.cancel();
    co_await tasks.join();
  });
}

TEST_CASE("over their limit the oldest silent connection is closed for a new one") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    ListenerOptions options;
    options.unsniffed_connections_max = 3;
    Fixture fixture(executor, options);
    std::vector<TcpSocket> sockets;
    for (int i = 0; i < 3; ++i) {
      sockets.push_back(co_await connect(fixture.port.endpoint()));
      co_await sleep_for(base::milliseconds(5));
    }
    CHECK((co_await talk(fixture.port.endpoint(), encode_frame(FrameType::hello, "x"))).starts_with("peer:"));
    CHECK(fixture.port.listener.counters().evicted_silent == 1);
    CHECK(co_await fixture::read_all(&sockets[0]) == "");
    co_await asio::async_write(sockets[1], asio::buffer("GET / HTTP/1.1\r\n\r\n", 18), as_result);
    CHECK((co_await fixture::read_all(&sockets[1])).starts_with("http1:"));
    co_await fixture.port.stop();
  });
}

TEST_CASE("running out of file descriptors pauses accepting and ends by itself") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    ListenerOptions options;
    options.accept_pause = base::milliseconds(20);
    Fixture fixture(executor, options);
    const auto endpoint = fixture.port.endpoint();
    // UBSan looks a type up with a pipe the first time it meets it; without descriptors it would call it a wrong one.
    base::LogSink& sink = fixture.port.sink;
    sink.warn("test", "about to run out of file descriptors");
    rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
    // It takes the last number that is free.
    TcpSocket client = TcpSocket::adopt(executor, base::UniqueFd(::socket(AF_INET, SOCK_STREAM, 0))).value();
    rlimit none = before;
    none.rlim_cur = static_cast<rlim_t>(client.native_handle()) + 1;
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &none) == 0);
    co_await client.async_connect(endpoint, as_result);
    const bool has_failed = co_await eventually([&] { return fixture.port.listener.counters().accept_errors > 0; });
    const auto errors = fixture.port.listener.counters().accept_errors;
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &before) == 0);
    CHECK(has_failed);
    CHECK(errors < 100);
    co_await asio::async_write(client, asio::buffer("GET / HTTP/1.1\r\n\r\n", 18), as_result);
    CHECK((co_await fixture::read_all(&client)).starts_with("http1:"));
    co_await fixture.port.stop();
  });
}

TEST_CASE("after stop_accepting new connections are refused and running ones are served to their end") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Watchdog watchdog;
    HoldingHandler holder;
    Port port(executor, {.peer = nullptr, .http1 = &holder, .http2 = nullptr}, watchdog);
    const auto endpoint = port.endpoint();
    auto client = co_await connect(endpoint);
    co_await asio::async_write(client, asio::buffer("GET / H", 7), as_result);
    CHECK(co_await eventually([&] { return port.listener.counters().client_connections == 1; }));
    port.listener.stop_accepting();
    co_await sleep_for(base::milliseconds(10));
    TcpSocket late(executor);
    const auto [error] = co_await late.async_connect(endpoint, as_result);
    CHECK(error == asio::error::connection_refused);
    CHECK(port.listener.counters().client_connections == 1);
    client.close();
    CHECK(co_await eventually([&] { return port.listener.counters().client_connections == 0; }));
    co_await port.stop();
  });
}

// For these clients the connection is established already.
TEST_CASE("after stop_accepting connections that the kernel had established are still served") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    std::vector<TcpSocket> clients;
    for (int i = 0; i < 5; ++i) {
      clients.push_back(net::fixture::connect_now(executor, fixture.port.endpoint()));
    }
    fixture.port.listener.stop_accepting();
    for (auto& client : clients) {
      co_await asio::async_write(client, asio::buffer("GET / HTTP/1.1\r\n\r\n", 18), as_result);
      CHECK(co_await fixture::read_all(&client, base::seconds(20)) == "http1:GET / HTTP/1.1\r\n\r\n");
    }
    co_await fixture.port.stop();
  });
}

// With io_uring the kernel has accepted this connection, and the reactor has not seen the completion yet.
TEST_CASE("after stop_accepting a connection whose accept is under way counts as silent") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    co_await sleep_for(base::milliseconds(10));
    TcpSocket client = net::fixture::connect_now(executor, fixture.port.endpoint());
    fixture.port.listener.stop_accepting();
    CHECK(fixture.port.listener.has_silent());
    co_await asio::async_write(client, asio::buffer("GET / HTTP/1.1\r\n\r\n", 18), as_result);
    CHECK(co_await fixture::read_all(&client, base::seconds(20)) == "http1:GET / HTTP/1.1\r\n\r\n");
    CHECK(co_await eventually([&] { return !fixture.port.listener.has_silent(); }));
    co_await fixture.port.stop();
  });
}

// Newer kernels let only root attach a filter to a TCP socket.
TEST_CASE("a socket that ignores new connections establishes none, and keeps those that wait for an accept",
          "[system]") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    TcpAcceptor acceptor = fixture::listen(executor);
    TcpSocket early = net::fixture::connect_now(executor, acceptor.local_endpoint());
    ignore_new_connections(acceptor);
    TcpSocket late(executor);
    const auto [error] = co_await late.async_connect(acceptor.local_endpoint(), within(base::milliseconds(200)));
    CHECK(error == asio::error::operation_aborted);
    co_await asio::async_write(early, asio::buffer("sent", 4), as_result);
    early.close();
    TcpSocket accepted = acceptor.accept_now().value();
    CHECK(co_await fixture::read_all(&accepted, base::seconds(20)) == "sent");
  });
}

TEST_CASE("an address that cannot be bound ends the process with its own exit code and a next step") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    base::NullLogSink sink;
    const auto why = [&](Endpoint endpoint) {
      try {
        const Listener listener(executor, {{endpoint}}, {}, sink);
        return std::string("bound");
      } catch (const base::FatalError& failure) {
        CHECK(failure.code() == base::ExitCode::network);
        return std::string(failure.what());
      }
    };
    CHECK(why(fixture.port.endpoint()).find("another process listens there") != std::string::npos);
    const Endpoint foreign(asio::ip::make_address("203.0.113.7"), 8090);
    CHECK(why(foreign).find("no network interface") != std::string::npos);
    co_await fixture.port.stop();
  });
}

TEST_CASE("an optional address that cannot be bound is told with its reason, and the others serve") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    Fixture fixture(executor);
    base::NullLogSink sink;
    const Endpoint taken = fixture.port.endpoint();
    const Endpoint foreign(asio::ip::make_address("203.0.113.7"), 8090);
    const Listener listener(executor,
                            {{loopback()},
                             {.endpoint = foreign, .is_optional = true},
                             {.endpoint = taken, .is_optional = true},
                             {.endpoint = {asio::ip::make_address("127.0.0.2"), 0}, .is_optional = true}},
                            {}, sink);
    CHECK(listener.endpoints().size() == 2);
    REQUIRE(listener.refused().size() == 2);
    CHECK(listener.refused()[0].is_missing_here);
    CHECK(listener.refused()[1].endpoint == taken);
    CHECK(listener.refused()[1].reason == "Address already in use");
    CHECK_FALSE(listener.refused()[1].is_missing_here);
    co_await fixture.port.stop();
  });
}

TEST_CASE("listen addresses are parsed, bad ones are refused with an example") {
  CHECK(describe(parse_listen_address("127.0.0.1:8090")) == "127.0.0.1:8090");
  CHECK(describe(parse_listen_address(":8090")) == "[::]:8090");
  CHECK(describe(parse_listen_address("[::1]:80")) == "[::1]:80");
  CHECK(describe(parse_listen_address("localhost:1")) == "127.0.0.1:1");
  for (const auto* bad :
       {"", "8090", "127.0.0.1", "127.0.0.1:", "127.0.0.1:99999", "127.0.0.1:80x", "nowhere:80", "1.2.3:80"}) {
    CHECK_THROWS_AS(parse_listen_address(bad), base::FatalError);
  }
}
