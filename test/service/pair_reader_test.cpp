// PairReader on a replica without sockets: one revision whatever happens meanwhile, and a bound for what it holds.
#include "service/kv/pair_reader.hpp"

#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "kv/memory_backend.hpp"
#include "net/reactor_fixture.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

using net::fixture::run_on_reactor;

constexpr int pair_count = 40;
constexpr std::size_t value_bytes = 100'000;
constexpr std::size_t all_bytes = pair_count * value_bytes;
// Of the pieces that are read and given out.
constexpr std::size_t piece_bytes_max = 2UL << 20;

struct Reading {
  net::Awaitable<void> put_all(char fill) {
    for (int i = 0; i < pair_count; ++i) {
      const kv::PutRequest put{.key = "k" + std::to_string(100 + i), .value = std::string(value_bytes, fill)};
      REQUIRE((co_await solo.write({}, kv::encode_command(put))).response.has_value());
    }
  }
  net::Awaitable<void> compact() {
    const kv::CompactionRequest now{.revision = solo.store().current_revision()};
    REQUIRE((co_await solo.write({}, kv::encode_command(now))).response.has_value());
    solo.compact_physically();
  }
  [[nodiscard]] kv::RangeRequest all() const {
    kv::RangeRequest request;
    request.key = "k";
    request.range_end = "l";
    return request;
  }
  // The keys, each with the letter that its value is made of; `between` runs after each piece.
  net::Awaitable<std::string> take_all(PairReader* reader, auto between) {
    std::string out;
    while (true) {
      auto taken = co_await reader->take();
      if (!taken) co_return out + taken.error().message;
      if (taken->size_bytes() == 0) co_return out;
      // As on a network thread, the values are read after the store has gone on.
      co_await between();
      const std::string bytes = std::move(*taken).read().value();
      taken_bytes += bytes.size();
      etcdserverpb::RangeResponse message;
      REQUIRE(message.ParseFromString(bytes));
      for (const auto& pair : message.kvs()) {
        CHECK(pair.value().size() == value_bytes);
        out += pair.value().front();
      }
      highest_bytes = std::max(highest_bytes, answers.held_bytes());
    }
  }

  test::SoloReplica solo;
  net::MemoryShare answers;
  std::size_t highest_bytes = 0;
  std::size_t taken_bytes = 0;
};

const std::string all_old(pair_count, 'a');

TEST_CASE("S64: a long answer is of one revision, whatever is written and compacted while its client takes it") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Reading reading;
    co_await reading.put_all('a');
    {
      PairReader reader(reading.solo, reading.answers, reading.all(), {});
      CHECK_FALSE((co_await reader.begin()).has_value());
      CHECK_FALSE(reader.is_short());
      const auto change = [&]() -> net::Awaitable<void> {
        const kv::DeleteRangeRequest erase{.key = "k100", .range_end = "k110"};
        REQUIRE((co_await reading.solo.write({}, kv::encode_command(erase))).response.has_value());
        co_await reading.compact();
      };
      co_await change();
      const auto measured = co_await reader.measure(2 * all_bytes);
      REQUIRE(measured.has_value());
      CHECK(co_await reading.take_all(&reader, change) == all_old);
      CHECK(*measured == reading.taken_bytes);
      CHECK(reader.summary().count == pair_count);
    }
    CHECK_FALSE(reading.solo.store().is_held());
    reading.solo.compact_physically();
    CHECK(reading.solo.store().physically_compacted_revision() == reading.solo.store().compact_revision());
  });
}

TEST_CASE("S64: a long answer holds a piece of itself in memory, and frees it with its reader") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Reading reading;
    co_await reading.put_all('a');
    const auto nothing = []() -> net::Awaitable<void> { co_return; };
    {
      PairReader reader(reading.solo, reading.answers, reading.all(), {});
      CHECK_FALSE((co_await reader.begin()).has_value());
      CHECK((co_await reader.measure(2 * all_bytes)).has_value());
      CHECK(co_await reading.take_all(&reader, nothing) == all_old);
      CHECK(reading.highest_bytes > 0);
      CHECK(reading.highest_bytes < piece_bytes_max);
    }
    {
      PairReader reader(reading.solo, reading.answers, reading.all(), {});
      CHECK_FALSE((co_await reader.begin()).has_value());
      CHECK((co_await reader.take()).has_value());
      CHECK(reading.answers.held_bytes() > 0);
      CHECK(reading.solo.store().is_held());
    }
    CHECK(reading.answers.held_bytes() == 0);
    CHECK_FALSE(reading.solo.store().is_held());
  });
}

TEST_CASE("S64: a long answer without room for its first piece is refused before it begins") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Reading reading;
    co_await reading.put_all('a');
    net::MemoryShare::Part others(reading.answers);
    others.hold(reading.answers.bytes_max() - value_bytes / 2);
    PairReader reader(reading.solo, reading.answers, reading.all(), {});
    const auto refused = co_await reader.begin();
    REQUIRE(refused.has_value());
    CHECK(refused->message == "etcdserver: too many requests");
  });
}

TEST_CASE("S64: an answer is read to its end from the store that a snapshot has replaced") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Reading reading;
    co_await reading.put_all('a');
    const kv::Store installed(std::make_unique<kv::MemoryBackend>());
    PairReader reader(reading.solo, reading.answers, reading.all(), {});
    CHECK_FALSE((co_await reader.begin()).has_value());
    reading.solo.installed = &installed;
    const auto nothing = []() -> net::Awaitable<void> { co_return; };
    CHECK(co_await reading.take_all(&reader, nothing) == all_old);
  });
}

TEST_CASE("S64: a read that takes too long lets go of what a compaction has made obsolete") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Reading reading;
    co_await reading.put_all('a');
    PairReader reader(reading.solo, reading.answers, reading.all(), {.obsolete_time = base::Duration(0)});
    CHECK_FALSE((co_await reader.begin()).has_value());
    const auto write = [&] { return reading.put_all('b'); };
    const auto compact = [&] { return reading.compact(); };
    CHECK((co_await reader.take()).has_value());
    co_await write();
    CHECK((co_await reader.take()).has_value());
    CHECK((co_await reading.take_all(&reader, compact)).ends_with("mvcc: required revision has been compacted"));
  });
}

TEST_CASE(
    "S64: an answer is refused as soon as it is larger than its message can be, a sorted one than what may be held") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Reading reading;
    co_await reading.put_all('a');
    PairReader reader(reading.solo, reading.answers, reading.all(), {});
    CHECK_FALSE((co_await reader.begin()).has_value());
    const auto measured = co_await reader.measure(all_bytes);
    REQUIRE_FALSE(measured.has_value());
    CHECK(measured.error().code == api::GrpcCode::resource_exhausted);
    kv::RangeRequest sorted = reading.all();
    sorted.sort_order = kv::SortOrder::descend;
    PairReader sorting(reading.solo, reading.answers, sorted, {.sorted_bytes = all_bytes / 2});
    const auto refused = co_await sorting.begin();
    REQUIRE(refused.has_value());
    CHECK(refused->code == api::GrpcCode::resource_exhausted);
  });
}

}  // namespace
}  // namespace whitewater::service
