// Answers whose body is written in parts: when a part leaves, what a slow client holds in memory, and how the body's
// coroutine ends when the client goes away or the server stops.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "net/http_fixture.hpp"

using namespace whitewater;
using namespace whitewater::net;
using fixture::eventually;
using fixture::HttpPort;
using fixture::run_on_reactor;

namespace {

constexpr std::size_t large_part_bytes = 256UL << 10;

std::string ask(std::string_view path, std::string_view version = "1.1") {
  return "GET " + std::string(path) + " HTTP/" + std::string(version) + "\r\nHost: x\r\n\r\n";
}

// What became of a body's coroutine.
struct Course {
  std::size_t written = 0;
  bool is_waiting = false;
  bool has_ended = false;
  base::Instant ended_at;
};

struct End {
  Course& course;
  ~End() {
    course.has_ended = true;
    course.ended_at = now();
  }
};

// Writes one part and then waits for something that does not come.
Awaitable<void> write_and_wait(HttpBodyWriter* writer, Course* course) {
  const End end{*course};
  co_await writer->write("first");
  ++course->written;
  course->is_waiting = true;
  co_await sleep_for(base::seconds(60));
}

Awaitable<void> write_large_parts(HttpBodyWriter* writer, Course* course, std::size_t count) {
  const End end{*course};
  for (std::size_t i = 0; i < count; ++i) {
    co_await writer->write(std::string(large_part_bytes, 'p'));
    ++course->written;
  }
}

// Reads up to and with `end`; the rest of what has come stays in `text`.
Awaitable<std::string> read_until(TcpSocket* socket, std::string* text, std::string_view end) {
  std::array<char, 16'384> buffer;
  std::size_t searched = 0;
  while (text->find(end, searched) == std::string::npos) {
    searched = text->size() - std::min(text->size(), end.size());
    const auto [error, size] = co_await socket->async_read_some(asio::buffer(buffer), within(base::seconds(5)));
    if (error) break;
    text->append(buffer.data(), size);
  }
  const std::size_t size = std::min(text->find(end, searched), text->size());
  std::string taken = text->substr(0, size + end.size());
  text->erase(0, taken.size());
  co_return taken;
}

Awaitable<TcpSocket> send(Endpoint endpoint, std::string request) {
  auto socket = co_await fixture::connect(endpoint);
  co_await asio::async_write(socket, asio::buffer(request), as_result);
  co_return std::move(socket);
}

HttpServerOptions short_waits() {
  HttpServerOptions options;
  options.write_timeout = base::milliseconds(200);
  options.discard_timeout = base::milliseconds(200);
  return options;
}

}  // namespace

TEST_CASE("each part of a body arrives as soon as it is written, and the next request follows on the connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    Event next(executor);
    http.handler.write_parts = [&next](HttpBodyWriter* writer) -> Awaitable<void> {
      CHECK(writer->unsent_head() != nullptr);
      co_await writer->write("one");
      CHECK(writer->unsent_head() == nullptr);
      co_await next.wait();
      co_await writer->write(std::string(20'000, 't'));
      co_await writer->write("");
    };
    auto socket = co_await send(http.endpoint(), ask("/parts"));
    std::string text;
    const std::string head = co_await read_until(&socket, &text, "\r\n\r\n");
    CHECK(head.starts_with("HTTP/1.1 200 OK\r\n"));
    CHECK(head.find("Transfer-Encoding: chunked\r\n") != std::string::npos);
    CHECK(head.find("Content-Length") == std::string::npos);
    CHECK(head.find("Connection") == std::string::npos);
    CHECK(co_await read_until(&socket, &text, "one\r\n") == "3\r\none\r\n");
    CHECK(text.empty());
    next.notify();
    CHECK(co_await read_until(&socket, &text, "0\r\n\r\n") == "4e20\r\n" + std::string(20'000, 't') + "\r\n0\r\n\r\n");
    co_await asio::async_write(socket, asio::buffer(ask("/after")), as_result);
    CHECK((co_await read_until(&socket, &text, "GET /after ")).starts_with("HTTP/1.1 200 OK\r\n"));
    CHECK(http.server.counters().connections == 1);
    co_await http.stop();
  });
}

TEST_CASE("parts whose size was stated are one chunk, and a body that ends within it is not taken for complete") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    http.handler.write_parts = [](HttpBodyWriter* writer) -> Awaitable<void> {
      writer->begin_chunk(20'003);
      co_await writer->write("one");
      co_await writer->write(std::string(20'000, 't'));
      co_await writer->write("next");
      writer->begin_chunk(9);
      co_await writer->write("cut");
    };
    const std::string answer = co_await http.talk(ask("/parts"));
    CHECK(answer.ends_with("\r\n\r\n4e23\r\none" + std::string(20'000, 't') + "\r\n4\r\nnext\r\n9\r\ncut"));
    co_await http.stop();
  });
}

TEST_CASE("requests that were pipelined behind a body in parts are answered after it, whatever their size") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    http.handler.write_parts = [](HttpBodyWriter* writer) -> Awaitable<void> {
      co_await writer->write("one");
      co_await sleep_for(base::milliseconds(50));
      co_await writer->write("two");
    };
    const std::string body(300'000, 'b');
    auto socket =
        co_await send(http.endpoint(), ask("/parts") + ask("/second") + "POST /third HTTP/1.1\r\nHost: x\r\n" +
                                           "Connection: close\r\nContent-Length: 300000\r\n\r\n" + body);
    const std::string answers = co_await fixture::read_all(&socket);
    const auto end = answers.find("3\r\ntwo\r\n0\r\n\r\nHTTP/1.1 200 OK\r\n");
    REQUIRE(end != std::string::npos);
    CHECK(answers.find("GET /second ", end) != std::string::npos);
    CHECK(answers.ends_with("POST /third " + body));
    CHECK(http.server.bodies().held_bytes() == 0);
    co_await http.stop();
  });
}

TEST_CASE("a client that does not read holds up the writer, and one part in memory") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    Course course;
    constexpr std::size_t parts = 200;
    http.handler.write_parts = [&course](HttpBodyWriter* writer) { return write_large_parts(writer, &course, parts); };
    auto socket = co_await send(http.endpoint(), ask("/parts"));
    std::size_t seen = 0;
    do {
      seen = course.written;
      co_await sleep_for(base::milliseconds(100));
    } while (course.written != seen || seen == 0);
    CHECK(seen < parts);
    CHECK(http.answers.held_bytes() >= large_part_bytes);
    CHECK(http.answers.held_bytes() < 2 * large_part_bytes);
    std::string text;
    CHECK((co_await read_until(&socket, &text, "\r\n0\r\n\r\n")).size() > parts * large_part_bytes);
    CHECK(course.written == parts);
    CHECK(http.answers.held_bytes() == 0);
    co_await http.stop();
  });
}

TEST_CASE("a client that goes away cancels the body at once, while it waits for something else") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    for (const bool is_reset : {false, true}) {
      Course course;
      http.handler.write_parts = [&course](HttpBodyWriter* writer) { return write_and_wait(writer, &course); };
      auto socket = co_await send(http.endpoint(), ask("/parts"));
      CHECK(co_await eventually([&] { return course.is_waiting; }));
      co_await sleep_for(base::milliseconds(20));
      CHECK(!course.has_ended);
      const ::linger no_time{1, 0};
      if (is_reset) ::setsockopt(socket.native_handle(), SOL_SOCKET, SO_LINGER, &no_time, sizeof no_time);
      const base::Instant left_at = now();
      socket.close();
      CHECK(co_await eventually([&] { return course.has_ended; }));
      CHECK(course.ended_at - left_at < base::milliseconds(80));
      CHECK(co_await eventually([&] { return http.server.counters().open_connections == 0; }));
    }
    co_await http.stop();
  });
}

TEST_CASE("a client that goes away is noticed although its next requests fill the buffer") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options;
    options.header_bytes_max = 8000;
    HttpPort http(executor, options);
    Course course;
    http.handler.write_parts = [&course](HttpBodyWriter* writer) { return write_and_wait(writer, &course); };
    {
      auto socket = co_await send(http.endpoint(), ask("/parts") + std::string(100'000, 'n'));
      CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() > 8000; }));
      CHECK(http.server.bodies().held_bytes() < 13'000);
      co_await sleep_for(base::milliseconds(150));
      CHECK(!course.has_ended);
    }
    CHECK(co_await eventually([&] { return course.has_ended; }));
    CHECK(co_await eventually([&] { return http.server.bodies().held_bytes() == 0; }));
    co_await http.stop();
  });
}

TEST_CASE("a part that the client does not take in time ends the connection, a silent body does not") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor, short_waits());
    Course silent;
    http.handler.write_parts = [&silent](HttpBodyWriter* writer) { return write_and_wait(writer, &silent); };
    auto waiting = co_await send(http.endpoint(), ask("/parts"));
    CHECK(co_await eventually([&] { return silent.is_waiting; }));
    Course stalled;
    http.handler.write_parts = [&stalled](HttpBodyWriter* writer) { return write_large_parts(writer, &stalled, 1000); };
    auto slow = co_await send(http.endpoint(), ask("/parts"));
    CHECK(co_await eventually([&] { return stalled.has_ended; }));
    CHECK(stalled.written < 1000);
    CHECK(co_await eventually([&] { return http.server.counters().timeouts == 1; }));
    CHECK(http.answers.held_bytes() == 0);
    CHECK(!silent.has_ended);
    co_await http.stop();
    CHECK(silent.has_ended);
  });
}

TEST_CASE("S159: the kernel keeps the connection of a silent client for longer than it does at etcd") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    int limit_ms = 0;
    http.handler.make_response = [&limit_ms](HttpRequest request) {
      const auto read_limit = [&limit_ms, connection = request.connection](HttpBodyWriter* writer) {
        socklen_t size = sizeof limit_ms;
        CHECK(::getsockopt(connection, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, &size) == 0);
        return writer->write("");
      };
      return HttpResponse{.headers = {}, .parts = std::make_shared<fixture::PartsBody>(read_limit)};
    };
    (void)co_await http.talk("GET /made HTTP/1.0\r\n\r\n");
    CHECK(base::milliseconds(limit_ms) > base::seconds(925));
    co_await http.stop();
  });
}

TEST_CASE("HTTP/1.0 gets a body in parts without chunks, which ends with the connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    http.handler.write_parts = [](HttpBodyWriter* writer) -> Awaitable<void> {
      co_await writer->write("one ");
      co_await writer->write("two");
    };
    const auto answer = co_await http.talk("GET /parts HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
    CHECK(answer.starts_with("HTTP/1.0 200 OK\r\n"));
    CHECK(answer.find("Connection: close\r\n") != std::string::npos);
    CHECK(answer.find("Transfer-Encoding") == std::string::npos);
    CHECK(answer.ends_with("\r\n\r\none two"));
    co_await http.stop();
  });
}

TEST_CASE("HEAD gets the head of a body in parts, which does not run") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    bool has_run = false;
    http.handler.write_parts = [&has_run](HttpBodyWriter*) -> Awaitable<void> {
      has_run = true;
      co_return;
    };
    const auto answer = co_await http.talk("HEAD /parts HTTP/1.1\r\nHost: x\r\n\r\nHEAD /parts HTTP/1.0\r\n\r\n");
    const auto second = answer.find("\r\n\r\nHTTP/1.0 200 OK\r\n");
    CHECK(answer.find("Transfer-Encoding: chunked\r\n") < second);
    CHECK(second != std::string::npos);
    CHECK(answer.ends_with("\r\n\r\n"));
    CHECK(!has_run);
    co_await http.stop();
  });
}

TEST_CASE("a body may end before its coroutine does, with a last part and another status") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    Course course;
    http.handler.write_parts = [&course](HttpBodyWriter* writer) -> Awaitable<void> {
      const End end{course};
      writer->unsent_head()->status = 400;
      writer->end("refused");
      co_await sleep_for(base::seconds(60));
    };
    auto socket = co_await send(http.endpoint(), ask("/parts"));
    std::string text;
    const std::string answer = co_await read_until(&socket, &text, "0\r\n\r\n");
    CHECK(answer.starts_with("HTTP/1.1 400 Bad Request\r\n"));
    CHECK(answer.ends_with("\r\n\r\n7\r\nrefused\r\n0\r\n\r\n"));
    CHECK(course.has_ended);
    co_await http.stop();
  });
}

TEST_CASE("a server that stops ends endless bodies in order, and does not wait for stalled clients") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options;
    options.discard_timeout = base::milliseconds(200);
    HttpPort http(executor, options);
    Course silent;
    http.handler.write_parts = [&silent](HttpBodyWriter* writer) { return write_and_wait(writer, &silent); };
    auto socket = co_await send(http.endpoint(), ask("/endless"));
    CHECK(co_await eventually([&] { return silent.is_waiting; }));
    http.server.begin_drain();
    co_await sleep_for(base::milliseconds(20));
    CHECK(!silent.has_ended);
    const base::Instant stopped_at = now();
    http.server.end_idle();
    co_await http.server.drained();
    CHECK(now() - stopped_at < base::milliseconds(150));
    CHECK(silent.has_ended);
    CHECK((co_await fixture::read_all(&socket)).ends_with("5\r\nfirst\r\n0\r\n\r\n"));
    // A request that comes by the last accepted connection.
    CHECK((co_await http.talk(ask("/endless"))).ends_with("Connection: close\r\n\r\n0\r\n\r\n"));
    co_await http.stop();
  });
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpServerOptions options;
    options.discard_timeout = base::milliseconds(200);
    HttpPort http(executor, options);
    Course stalled;
    http.handler.write_parts = [&stalled](HttpBodyWriter* writer) { return write_large_parts(writer, &stalled, 1000); };
    auto socket = co_await send(http.endpoint(), ask("/parts"));
    CHECK(co_await eventually([&] { return http.answers.held_bytes() > 0; }));
    co_await sleep_for(base::milliseconds(100));
    http.server.begin_drain();
    http.server.end_idle();
    const base::Instant stopped_at = now();
    co_await http.server.drained();
    CHECK(now() - stopped_at < base::seconds(2));
    CHECK(stalled.has_ended);
    co_await http.stop();
  });
}

TEST_CASE("S211: a server that stops finishes a body that has an end") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    Event next(executor);
    bool is_waiting = false;
    http.handler.write_parts = [&](HttpBodyWriter* writer) -> Awaitable<void> {
      if (!std::exchange(is_waiting, true)) co_await next.wait();
      co_await writer->write("late");
    };
    auto socket = co_await send(http.endpoint(), ask("/parts"));
    CHECK(co_await eventually([&] { return is_waiting; }));
    http.server.begin_drain();
    http.server.end_idle();
    co_await sleep_for(base::milliseconds(20));
    next.notify();
    CHECK((co_await fixture::read_all(&socket)).ends_with("4\r\nlate\r\n0\r\n\r\n"));
    // This request arrives on a connection that was accepted just before the stop.
    CHECK((co_await http.talk(ask("/parts"))).ends_with("4\r\nlate\r\n0\r\n\r\n"));
    co_await http.stop();
  });
}

TEST_CASE("the end of the listener ends a write that waits for a client") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    Course stalled;
    http.handler.write_parts = [&stalled](HttpBodyWriter* writer) { return write_large_parts(writer, &stalled, 1000); };
    auto socket = co_await send(http.endpoint(), ask("/parts"));
    CHECK(co_await eventually([&] { return http.answers.held_bytes() > 0; }));
    co_await sleep_for(base::milliseconds(100));
    const base::Instant stopped_at = now();
    co_await http.stop();
    CHECK(now() - stopped_at < base::seconds(1));
    CHECK(stalled.has_ended);
    CHECK(http.answers.held_bytes() == 0);
  });
}

TEST_CASE("the client reads the lines of an answer as they come, and keeps the connection after the last") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    HttpPort http(executor);
    Event next(executor);
    http.handler.write_parts = [&next](HttpBodyWriter* writer) -> Awaitable<void> {
      co_await writer->write("one\ntw");
      co_await next.wait();
      co_await writer->write("o\n\nlast");
    };
    HttpClientConnection connection(executor, {.host = "x"});
    REQUIRE((co_await connection.connect(http.endpoint())).has_value());
    REQUIRE((co_await connection.ask({.method = "GET", .target = "/parts"}, 100)).has_value());
    CHECK(connection.status() == 200);
    CHECK(*co_await connection.read_line() == "one");
    next.notify();
    for (const std::string line : {"two", "", "last"}) CHECK(*co_await connection.read_line() == line);
    CHECK(*co_await connection.read_line() == std::nullopt);
    CHECK(connection.take_reply().status == 200);
    CHECK(connection.is_connected());
    http.handler.write_parts = [](HttpBodyWriter* writer) { return writer->write(std::string(101, 'l')); };
    // The head and the line leave together.
    CHECK((co_await connection.ask({.method = "GET", .target = "/parts"}, 100)).error() == base::Errc::limit_exceeded);
    CHECK(!connection.is_connected());
    co_await http.stop();
  });
}
