// HTTP/2 on loopback sockets: streams, windows, cancellation and limits.
#include "net/http2/server.hpp"

#include "net/http2_client.hpp"
#include "net/refusals.hpp"

namespace whitewater::net {
namespace {

using fixture::eventually;
using fixture::Http2Client;
using fixture::Http2Rig;
using fixture::run_on_reactor;

constexpr std::array<Http2Field, 1> ok{{{":status", "200"}}};
constexpr std::array<Http2Field, 1> done{{{"x-end", "yes"}}};

// Does what the path says.
class PathHandler final : public Http2Handler {
 public:
  Awaitable<void> serve(Http2Stream* stream) override {
    ++running;
    struct End {
      PathHandler& handler;
      ~End() { --handler.running; }
    } const end{*this};
    if (stream->path() == "/forget") co_return;
    if (stream->path() == "/refuse") co_return stream->end(ok);
    if (stream->path() == "/late") {
      struct Consume {
        Http2Stream* stream;
        ~Consume() { stream->consume(stream->unread().size()); }
      } const after_the_close{stream};
      co_await sleep_for(base::seconds(3600));
    }
    if (stream->path() == "/wait") {
      stream->set_endless();
      co_await sleep_for(base::seconds(3600));
    }
    while (co_await stream->read_more()) {
    }
    stream->respond(ok);
    if (stream->path() == "/large") {
      for (int i = 0; i < 64; ++i) {
        stream->write(std::string(16384, 'x'));
        co_await stream->wait_for_room(16384);
        ++written;
      }
    } else {
      stream->write(std::string(stream->unread()));
    }
    stream->end(done);
  }

  [[nodiscard]] bool ends_hold(const Http2Stream& stream) const override { return stream.path() == "/probe"; }
  [[nodiscard]] bool is_question(const Http2Stream& stream) const override { return stream.path() == "/status"; }

  int running = 0;
  int written = 0;
};

TEST_CASE("a server that holds its connections back answers a probe, and other requests when the hold ends") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    rig.server.set_hold(Hold::all);
    const auto early = co_await rig.connect();
    const std::int32_t waiting = co_await early->ask("/echo", "early");
    co_await early->reset(co_await early->ask("/echo", "given up"));
    CHECK(co_await eventually([&] { return rig.server.counters().open_streams == 1; }));
    CHECK(rig.server.counters().sent_bytes == 0);
    const auto probe = co_await rig.connect();
    CHECK((co_await probe->finish(co_await probe->ask("/probe", "well"))).body == "well");
    CHECK(rig.server.counters().requests == 1);
    rig.server.set_hold(Hold::none);
    CHECK((co_await early->finish(waiting)).body == "early");
    CHECK(rig.server.counters().requests == 2);
    co_await rig.stop();
  });
}

TEST_CASE("S175: a server that holds all but questions answers those, and refuses any other request as not begun") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler, {.question_delay = base::milliseconds(1)});
    rig.server.set_hold(Hold::all_but_questions);
    const auto refused = co_await rig.connect();
    const auto patient = co_await rig.connect();
    for (Http2Client* client : {&*refused, &*patient}) {
      CHECK((co_await client->finish(co_await client->ask("/status", "damaged"))).body == "damaged");
    }
    CHECK((co_await refused->finish(co_await refused->ask("/echo", "a write"))).error == NGHTTP2_REFUSED_STREAM);
    CHECK(rig.server.counters().requests == 2);
    rig.server.set_hold(Hold::none);
    CHECK((co_await patient->finish(co_await patient->ask("/echo", "well again"))).body == "well again");
    co_await rig.stop();
  });
}

TEST_CASE("a request that is held back for too long, or until the server stops, is refused as not begun") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    for (const bool stops : {false, true}) {
      PathHandler handler;
      Http2Rig rig(executor, handler, {.hold_timeout = stops ? base::seconds(3600) : base::milliseconds(1)});
      rig.server.set_hold(Hold::all);
      const auto client = co_await rig.connect();
      const std::int32_t id = co_await client->ask("/echo", "early");
      if (stops) {
        CHECK(co_await eventually([&] { return rig.server.counters().open_streams == 1; }));
        rig.server.begin_drain();
        rig.server.end_streams();
      }
      CHECK((co_await client->finish(id)).error == NGHTTP2_REFUSED_STREAM);
      CHECK(rig.server.counters().requests == 0);
      CHECK(co_await eventually([&] { return rig.server.counters().open_connections == 0; }));
      co_await rig.stop();
    }
  });
}

TEST_CASE("an HTTP/2 request gets its answer, with trailing fields, whatever its authority is") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    const auto client = co_await rig.connect();
    const auto first = co_await client->ask("/echo", "hello");
    const auto second = co_await client->ask("/echo", "world");
    const auto answer = co_await client->finish(first);
    CHECK(answer.head.at(":status") == "200");
    CHECK(answer.body == "hello");
    CHECK(answer.trailers.at("x-end") == "yes");
    CHECK((co_await client->finish(second)).body == "world");
    CHECK(rig.server.counters().requests == 2);
    co_await rig.stop();
  });
}

TEST_CASE("S80: every received byte returns to the connection's window, whatever becomes of its stream") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    constexpr std::int32_t window_bytes = 65535;
    for (const std::string fate : {"/echo", "/refuse", "/forget", "/wait", "/late", "no memory", "unread"}) {
      INFO(fate);
      PathHandler handler;
      Http2Rig rig(executor, handler, {.connection_window_bytes = window_bytes});
      MemoryShare::Part other(rig.bodies);
      if (fate == "no memory") other.hold(std::numeric_limits<std::size_t>::max() / 4 * 3);
      auto client = co_await rig.connect();
      client->pad_frames();
      // The padding alone is more than the window.
      for (int i = 0; i < 300; ++i) {
        const auto id = co_await client->ask(fate.starts_with('/') ? fate : "/wait", std::string(20'000, 'x'));
        co_await client->finish(co_await client->ask("/refuse"));
        if (fate == "/wait" || fate == "/late") co_await client->reset(id);
        if (fate != "unread") co_await client->finish(id);
      }
      CHECK(co_await client->until([&] { return client->window_bytes() >= window_bytes / 2; }));
      if (fate == "unread") client.reset();
      other.hold(0);
      CHECK(co_await eventually([&] { return rig.server.counters().open_streams == 0; }));
      CHECK(rig.bodies.held_bytes() == 0);
      CHECK(rig.answers.held_bytes() == 0);
      co_await rig.stop();
    }
  });
}

TEST_CASE("an answer waits for the client's window and holds one part in memory") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    const auto client = co_await rig.connect();
    const auto slow = co_await client->ask("/large");
    co_await client->until([&] { return client->answer(slow).body.size() == 65535; });
    co_await sleep_for(base::milliseconds(50));
    CHECK(handler.written < 8);
    CHECK(rig.answers.held_bytes() <= 3 * 16384);
    // Others on the same connection have windows of their own once the connection's own one is open.
    while (!client->answer(slow).is_closed) {
      const std::size_t seen = client->answer(slow).body.size();
      co_await client->open_window(slow);
      co_await client->until([&] {
        return client->answer(slow).is_closed || client->answer(slow).body.size() >= std::min(seen + 16384, 64UL << 14);
      });
    }
    CHECK(client->answer(slow).body.size() == 64UL << 14);
    CHECK(rig.answers.held_bytes() == 0);
    co_await rig.stop();
  });
}

TEST_CASE("the ping by which Go's gRPC sizes its window waits until much is sent, and every other ping does not") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    using Pings = std::vector<std::string>;
    const std::string window = "\x02\x04\x10\x10\x09\x0e\x07\x07";
    const std::string alive = "is alive";
    const Pings both = {window, alive};
    PathHandler handler;
    Http2Rig rig(executor, handler);
    const auto client = co_await rig.connect();
    const auto has_answers = [&](std::size_t count) {
      return client->until([&, count] { return client->answered_pings().size() == count; });
    };
    co_await client->ping(both);
    CHECK(co_await has_answers(2));
    const auto large = co_await client->ask("/large");
    co_await client->until([&] { return client->answer(large).body.size() == 65535; });
    co_await client->ping(both);
    CHECK(co_await has_answers(4));
    // The next part of the answer ends the wait.
    co_await client->ping(Pings(1, window));
    co_await client->open_window(large);
    co_await client->until([&] { return client->answer(large).body.size() == 2 * 65535; });
    co_await client->ping(Pings(1, alive));
    CHECK(co_await has_answers(6));
    CHECK(client->answered_pings() == Pings{alive, window, window, alive, window, alive});
    co_await rig.stop();
  });
}

TEST_CASE("a reset stream cancels its handler at once, and the others go on") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    const auto client = co_await rig.connect();
    const auto waiting = co_await client->ask("/wait");
    CHECK(co_await eventually([&] { return handler.running == 1; }));
    co_await client->reset(waiting);
    CHECK(co_await eventually([&] { return handler.running == 0; }));
    CHECK((co_await client->finish(co_await client->ask("/echo", "a"))).body == "a");
    CHECK(co_await eventually([&] { return rig.server.counters().open_streams == 0; }));
    co_await rig.stop();
  });
}

TEST_CASE("a client that goes away cancels all its handlers") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    auto client = co_await rig.connect();
    for (int i = 0; i < 10; ++i) co_await client->ask("/wait");
    CHECK(co_await eventually([&] { return handler.running == 10; }));
    client.reset();
    CHECK(co_await eventually([&] { return handler.running == 0; }));
    CHECK(co_await eventually([&] { return rig.server.counters().open_connections == 0; }));
    co_await rig.stop();
  });
}

TEST_CASE("a stream whose handler gives no answer is reset") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    const auto client = co_await rig.connect();
    CHECK((co_await client->finish(co_await client->ask("/forget"))).error == NGHTTP2_INTERNAL_ERROR);
    co_await rig.stop();
  });
}

TEST_CASE("a head over the limit and fields of HTTP/1.1 are refused without a handler") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler, {.head_bytes_max = 1000});
    const auto client = co_await rig.connect();
    const auto long_head = co_await client->ask("/echo", "", {{"x", std::string(2000, 'x')}});
    CHECK((co_await client->finish(long_head)).error != 0);
    const auto upgrade = co_await client->ask("/echo", "", {{"connection", "upgrade"}});
    CHECK((co_await client->finish(upgrade)).error != 0);
    CHECK(rig.server.counters().requests == 0);
    CHECK((co_await client->finish(co_await client->ask("/echo", "a"))).body == "a");
    co_await rig.stop();
  });
}

TEST_CASE("requests that nobody reads take no more memory than their share") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    MemoryShare::Part other(rig.bodies);
    other.hold(std::numeric_limits<std::size_t>::max() / 2 - 1000);
    const auto client = co_await rig.connect();
    const auto refused = co_await client->ask("/wait", std::string(100000, 'x'));
    CHECK((co_await client->finish(refused)).error == NGHTTP2_ENHANCE_YOUR_CALM);
    CHECK(co_await eventually([&] { return handler.running == 0; }));
    co_await rig.stop();
  });
}

TEST_CASE("a stopping server answers what runs, ends what has no end, and closes the connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler);
    const auto client = co_await rig.connect();
    co_await client->ask("/wait");
    const auto open = co_await client->ask("/echo", "begun", {}, true);
    CHECK(co_await eventually([&] { return handler.running == 2; }));
    rig.server.begin_drain();
    CHECK(co_await client->until([&] { return client->has_goaway(); }));
    rig.server.end_streams();
    CHECK(co_await eventually([&] { return handler.running == 1; }));
    co_await client->send(open, " and ended", true);
    CHECK((co_await client->finish(open)).body == "begun and ended");
    co_await client->until([] { return false; });
    co_await rig.server.drained();
    CHECK(handler.running == 0);
    co_await rig.stop();
  });
}

TEST_CASE("with pings, a client that answers them stays, and a silent one is dropped and counted") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    PathHandler handler;
    Http2Rig rig(executor, handler, {.ping_interval = base::milliseconds(1), .ping_timeout = base::seconds(1)});
    const std::size_t before = count_of(RefusalKind::connection_unresponsive);
    const auto silent = co_await rig.connect();
    (void)co_await silent->ask("/wait");
    const auto alive = co_await rig.connect();
    (void)co_await alive->ask("/wait");
    CHECK(co_await alive->until([&] { return rig.server.counters().timeouts == 1; }));
    CHECK(count_of(RefusalKind::connection_unresponsive) == before + 1);
    CHECK((co_await alive->finish(co_await alive->ask("/echo", "still here"))).body == "still here");
    co_await rig.stop();
  });
}

}  // namespace
}  // namespace whitewater::net
