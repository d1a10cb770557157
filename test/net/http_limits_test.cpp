// Bad and oversized HTTP: every limit has its answer, every wait its end, and nothing is held without bound.
#include <list>

#include "base/rng.hpp"
#include "net/http_fixture.hpp"

using namespace whitewater;
using namespace whitewater::net;
using fixture::eventually;
using fixture::HttpPort;
using fixture::run_on_reactor;

namespace {

HttpServerOptions small_limits() {
  HttpServerOptions options;
  options.body_bytes_max = 1000;
  options.header_bytes_max = 2000;
  return options;
}

HttpServerOptions impatient() {
  HttpServerOptions options;
  options.header_timeout = base::milliseconds(100);
  options.body_timeout = base::milliseconds(100);
  options.write_timeout = base::milliseconds(200);
  options.discard_timeout = base::milliseconds(100);
  return options;
}

std::string post_head(std::size_t length) {
  return "POST /p HTTP/1.1\r\nHost: x\r\nContent-Length: " + std::to_string(length) + "\r\n";
}

}  // namespace

TEST_CASE("a body at the limit is handled, one over it reaches the handler as too large and closes") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, small_limits());
    const auto fits = co_await http.talk(post_head(1000) + "Connection: close\r\n\r\n" + std::string(1000, 'b'));
    CHECK(fits.starts_with("HTTP/1.1 200 "));
    const auto large = co_await http.talk(post_head(1001) + "\r\n" + std::string(1001, 'b'));
    CHECK(large.starts_with("HTTP/1.1 429 "));
    CHECK(large.find("Connection: close\r\n") != std::string::npos);
    CHECK(large.ends_with("too large: 1001"));
    co_await http.stop();
  });
}

TEST_CASE("an oversized body is answered although the client is still sending it") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, small_limits());
    const auto answer = co_await http.talk(post_head(8UL << 20) + "\r\n" + std::string(8UL << 20, 'b'));
    CHECK(answer.starts_with("HTTP/1.1 429 "));
    CHECK(answer.ends_with("too large: 8388608"));
    co_await http.stop();
  });
}

TEST_CASE("an oversized body that waits for 100-continue is refused without being asked for") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, small_limits());
    const auto answer = co_await http.talk(post_head(5000) + "Expect: 100-continue\r\n\r\n");
    CHECK(answer.starts_with("HTTP/1.1 429 "));
    co_await http.stop();
  });
}

TEST_CASE("a chunked body is refused once the bytes received, or announced by a chunk, exceed the limit") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, small_limits());
    const std::string head = "POST /c HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    std::string chunks;
    for (int i = 0; i < 11; ++i) chunks += "64\r\n" + std::string(100, 'c') + "\r\n";
    CHECK((co_await http.talk(head + chunks)).starts_with("HTTP/1.1 429 "));
    CHECK((co_await http.talk(head + "ffffffff\r\n")).starts_with("HTTP/1.1 429 "));
    CHECK((co_await http.talk(head + "fffffffffffffff0\r\n")).find("HTTP/1.1 4") == 0);
    CHECK((co_await http.talk(head + "zz\r\n")).starts_with("HTTP/1.1 400 "));
    co_await http.stop();
  });
}

TEST_CASE("the bodies of all connections together are bounded, and small requests go on") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    auto options = small_limits();
    options.bodies_bytes_max = 1500;
    HttpPort http(executor, options);
    auto slow = co_await fixture::connect(http.endpoint());
    const auto begun = post_head(1000) + "\r\n" + std::string(900, 's');
    co_await asio::async_write(slow, asio::buffer(begun), as_result);
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 1000; }));  // as its header says
    const auto refused = co_await http.talk(post_head(1000) + "\r\n" + std::string(1000, 'b'));
    CHECK(refused.starts_with("HTTP/1.1 429 "));
    CHECK(refused.find("no memory is left for request bodies") != std::string::npos);
    CHECK((co_await http.talk("GET / HTTP/1.1\r\nConnection: close\r\n\r\n")).starts_with("HTTP/1.1 200 "));
    CHECK(http.server.bodies().held_bytes() == 1000);
    co_await asio::async_write(slow, asio::buffer(std::string(100, 's')), as_result);
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 0; }));
    co_await http.stop();
  });
}

TEST_CASE("a body counts with the memory that it takes, which is never more than its length") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options;
    options.body_bytes_max = 1UL << 20;
    HttpPort http(executor, options);
    auto sized = co_await fixture::connect(http.endpoint());
    co_await asio::async_write(sized, asio::buffer(post_head(150'000) + "\r\n" + std::string(140'000, 's')), as_result);
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 150'000; }));
    auto chunked = co_await fixture::connect(http.endpoint());
    const std::string head = "POST /c HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    co_await asio::async_write(chunked, asio::buffer(head + "22222\r\n" + std::string(0x22222, 'c')), as_result);
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() > 150'000 + 0x22222; }));
    sized.close();
    chunked.close();
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 0; }));
    co_await http.stop();
  });
}

TEST_CASE("small requests are served while large ones that do not end hold all the room") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options;
    options.bodies_bytes_max = 1UL << 20;
    HttpPort http(executor, options);
    std::vector<TcpSocket> slow;
    for (int i = 0; i < 16; ++i) {
      slow.push_back(co_await fixture::connect(http.endpoint()));
      co_await asio::async_write(slow.back(), asio::buffer(post_head(64UL << 10) + "\r\nx"), as_result);
    }
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 1UL << 20; }));
    const auto large = co_await http.talk(post_head(64UL << 10) + "\r\n" + std::string(64UL << 10, 'b'));
    CHECK(large.starts_with("HTTP/1.1 429 "));
    const auto small = co_await http.talk(post_head(5000) + "Connection: close\r\n\r\n" + std::string(5000, 'b'));
    CHECK(small.starts_with("HTTP/1.1 200 "));
    for (auto& socket : slow) socket.close();
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 0; }));
    co_await http.stop();
  });
}

TEST_CASE("headers that do not end share the room of the bodies") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options;
    options.bodies_bytes_max = 100'000;
    HttpPort http(executor, options);
    const std::string begun = "GET / HTTP/1.1\r\nX: " + std::string(40'000, 'h');
    std::vector<TcpSocket> slow;
    for (int i = 0; i < 2; ++i) {
      slow.push_back(co_await fixture::connect(http.endpoint()));
      co_await asio::async_write(slow.back(), asio::buffer(begun), as_result);
    }
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() >= 80'000; }));
    CHECK((co_await http.talk(begun)).starts_with("HTTP/1.1 429 "));
    CHECK((co_await http.talk("GET / HTTP/1.1\r\nConnection: close\r\n\r\n")).starts_with("HTTP/1.1 200 "));
    co_await http.stop();
  });
}

TEST_CASE("an answer counts until a slow client has read it") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, impatient(), 1UL << 20);
    auto socket = co_await fixture::connect(http.endpoint());
    std::string requests;
    for (int i = 0; i < 30; ++i) requests += "GET /large HTTP/1.1\r\nHost: x\r\n\r\n";
    co_await asio::async_write(socket, asio::buffer(requests), as_result);
    CHECK(co_await eventually([&] { return http.answers.is_full(); }));
    MemoryShare::Part more(http.answers);
    CHECK_FALSE(more.try_hold(100'000));
    CHECK(co_await eventually([&] { return http.answers.held_bytes() == 0; }));
    CHECK(more.try_hold(100'000));
    co_await http.stop();
  });
}

TEST_CASE("a request may shrink its memory although the share is full") {
  MemoryShare share(100'000);
  MemoryShare::Part first(share);
  {
    MemoryShare::Part second(share);
    CHECK(first.try_hold(60'000));
    CHECK_FALSE(second.try_hold(40'001));
    CHECK(second.try_hold(40'000));
    CHECK(share.is_full());
    second.hold(90'000);  // what is there already
    CHECK(first.try_hold(50'000));
    CHECK_FALSE(first.try_hold(50'001));
  }
  CHECK(share.held_bytes() == 50'000);
  CHECK_FALSE(first.try_hold(100'001));
  CHECK(first.try_hold(100'000));
  MemoryShare::Part small(share);
  CHECK(small.try_hold(12'500));
  CHECK_FALSE(small.try_hold(12'501));
}

TEST_CASE("when many answers outgrow the memory together, the oldest is finished") {
  struct Answer {
    explicit Answer(MemoryShare& share, int number) : memory(share), number(number) {}
    MemoryShare::QueuedPart memory;
    int number;
    std::size_t bytes = 0;
  };
  MemoryShare share(100'000);
  std::list<Answer> answers;
  for (int i = 0; i < 50; ++i) answers.emplace_back(share, i);
  std::vector<int> finished;
  for (int turn = 0; turn < 1000 && !answers.empty(); ++turn) {
    for (auto answer = answers.begin(); answer != answers.end();) {
      const bool grows = answer->memory.try_hold_in_turn(answer->bytes + 10'000);
      if (grows) answer->bytes += 10'000;
      const bool is_finished = answer->bytes == 90'000;
      if (is_finished) finished.push_back(answer->number);
      const bool gives_up = !grows && !answer->memory.has_younger();
      answer = is_finished || gives_up ? answers.erase(answer) : std::next(answer);
    }
  }
  CHECK(answers.empty());
  REQUIRE_FALSE(finished.empty());
  CHECK(finished.front() == 0);
}

TEST_CASE("a header over the limit gets 431") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, small_limits());
    const auto one = "GET / HTTP/1.1\r\nX: " + std::string(5000, 'h') + "\r\n\r\n";
    CHECK((co_await http.talk(one)).starts_with("HTTP/1.1 431 "));
    std::string many = "GET / HTTP/1.1\r\n";
    for (int i = 0; i < 500; ++i) many += "X-" + std::to_string(i) + ": 1\r\n";
    CHECK((co_await http.talk(many + "\r\n")).starts_with("HTTP/1.1 431 "));
    const auto target = "GET /" + std::string(20000, 't') + " HTTP/1.1\r\n\r\n";
    CHECK((co_await http.talk(target)).find("HTTP/1.1 4") == 0);
    CHECK(http.handler.call_count == 0);
    co_await http.stop();
  });
}

TEST_CASE("a request that is not HTTP/1.1 gets 400, and the connection ends") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    const std::vector<std::string> bad = {
        "GET / HTTP/3.0\r\n\r\n",
        "GET /\r\n\r\n",
        "GET / HTTP/1.1\r\nno colon\r\n\r\n",
        "GET / HTTP/1.1\r\nContent-Length: x\r\n\r\n",
        "GET / HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
        "POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
        "POST / HTTP/1.1\r\nContent-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "GET / HTTP/1.1\r\nX: a\rb\r\n\r\n",
    };
    for (const auto& request : bad) {
      const auto answer = co_await http.talk(request);
      INFO(request);
      CHECK(answer.starts_with("HTTP/1.1 400 "));
    }
    CHECK(http.server.counters().bad_requests == bad.size());
    CHECK(http.handler.call_count == 0);
    co_await http.stop();
  });
}

TEST_CASE("a body whose end is ambiguous is never read as the next request") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    const std::string smuggled = "GET /smuggled HTTP/1.1\r\nHost: x\r\n\r\n";
    for (const std::string_view fields :
         {"Transfer-Encoding: gzip", "Transfer-Encoding: chunked, identity", "Transfer-Encoding: xchunked",
          "Transfer-Encoding:", "Transfer-Encoding: gzip\r\nContent-Length: 0",
          "Transfer-Encoding: chunked\r\nTransfer-Encoding: identity", "Host: other"}) {
      INFO(fields);
      const auto answer =
          co_await http.talk("POST /a HTTP/1.1\r\nHost: x\r\n" + std::string(fields) + "\r\n\r\n" + smuggled);
      CHECK(answer.starts_with("HTTP/1.1 400 Bad Request\r\n"));
      CHECK(answer.find("Connection: close\r\n") != std::string::npos);
      CHECK(answer.find("smuggled") == std::string::npos);
    }
    const auto unknown = co_await http.talk("POST /a HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n" + smuggled);
    CHECK(unknown.starts_with("HTTP/1.1 501 Not Implemented\r\n"));
    CHECK(http.handler.call_count == 0);
    const auto head = co_await http.talk("HEAD / HTTP/1.1\r\nTransfer-Encoding: gzip\r\n\r\n");
    CHECK(head.ends_with("\r\n\r\n"));
    co_await http.stop();
  });
}

TEST_CASE("a header that drips slower than its time-out ends the connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, impatient());
    auto socket = co_await fixture::connect(http.endpoint());
    const std::string start = "GET / HTTP/1.1\r\n";
    co_await asio::async_write(socket, asio::buffer(start), as_result);
    CHECK(co_await eventually([&] { return http.server.counters().open_connections == 1; }));
    const auto before = now();
    bool is_ended = false;
    while (!is_ended && now() - before < base::seconds(5)) {
      const auto [error, size] = co_await asio::async_write(socket, asio::buffer("X: 1\r\n", 6), as_result);
      is_ended = error || http.server.counters().open_connections == 0;
      co_await sleep_for(base::milliseconds(10));
    }
    CHECK(is_ended);
    CHECK(co_await eventually([&] { return http.server.counters().timeouts == 1; }));
    co_await http.stop();
  });
}

TEST_CASE("a body that does not come ends the connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, impatient());
    CHECK(co_await http.talk(post_head(100) + "\r\nonly a part") == "");
    CHECK(co_await eventually([&] { return http.server.counters().timeouts == 1; }));
    CHECK(http.handler.call_count == 0);
    co_await http.stop();
  });
}

TEST_CASE("a client that does not read its answers is cut off") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, impatient());
    auto socket = co_await fixture::connect(http.endpoint());
    std::string requests;
    for (int i = 0; i < 30; ++i) requests += "GET /large HTTP/1.1\r\nHost: x\r\n\r\n";
    co_await asio::async_write(socket, asio::buffer(requests), as_result);
    CHECK(co_await eventually([&] { return http.server.counters().open_connections == 1; }));
    CHECK(co_await eventually([&] { return http.server.counters().open_connections == 0; }));
    CHECK(co_await eventually([&] { return http.server.counters().timeouts == 1; }));
    co_await http.stop();
  });
}

TEST_CASE("a client that disconnects at any moment leaves no connection or memory behind") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    const std::string request = post_head(50) + "\r\n" + std::string(50, 'b');
    for (std::size_t size = 1; size <= request.size(); size += 3) {
      auto socket = co_await fixture::connect(http.endpoint());
      co_await asio::async_write(socket, asio::buffer(request.data(), size), as_result);
      socket.close();
    }
    CHECK(co_await eventually([&] { return http.port.listener.counters().accepted == (request.size() + 2) / 3; }));
    CHECK(co_await eventually([&] { return http.server.counters().open_connections == 0; }));
    co_await http.stop();
  });
}

TEST_CASE("mutated requests never crash the server") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options = impatient();
    options.body_bytes_max = 1000;
    HttpPort http(executor, options);
    base::Rng rng(5);
    const std::string good =
        "POST /p?q=1 HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n";
    for (int round = 0; round < 150; ++round) {
      auto bytes = good;
      for (std::uint64_t changes = rng.in_range(1, 5); changes > 0; --changes) {
        bytes[rng.in_range(5, bytes.size() - 1)] = static_cast<char>(rng.next());
      }
      auto socket = co_await fixture::connect(http.endpoint());
      co_await asio::async_write(socket, asio::buffer(bytes), as_result);
      end_sending(socket);
      (void)co_await fixture::read_all(&socket, base::seconds(2));
    }
    CHECK((co_await http.talk("GET / HTTP/1.1\r\nConnection: close\r\n\r\n")).starts_with("HTTP/1.1 200 "));
    co_await http.stop();
  });
}
TEST_CASE(
    "when room is needed, a request that stands still gives way, and an idle connection of a modest client stays") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    TcpSocket idle = co_await fixture::connect(http.endpoint());
    co_await asio::async_write(idle, asio::buffer(std::string_view("GET / HTTP/1.1\r\n\r\n")), as_result);
    TcpSocket stalled = co_await fixture::connect(http.endpoint());
    co_await asio::async_write(stalled, asio::buffer(std::string_view("GET / HTTP/1.1\r\nHo")), as_result);
    const HttpServerCounters& counters = http.server.counters();
    CHECK(co_await fixture::eventually([&] { return counters.open_connections == 2 && counters.sent_bytes > 0; }));
    http.server.end_stalled_since(now());
    CHECK(http.server.end_idle_since(now(), 10) == 0);
    CHECK(co_await fixture::eventually([&] { return counters.timeouts == 1; }));
    CHECK(counters.open_connections == 1);
    CHECK(http.server.end_idle_since(now() + base::seconds(121), 10) == 1);
    co_await http.stop();
  });
}
