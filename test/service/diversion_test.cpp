// DiversionFsm against a model of etcd's Go client.
#include "service/call/diversion_fsm.hpp"

#include "base/rng.hpp"
#include "catch.hpp"

namespace whitewater::service {
namespace {

using base::milliseconds;
using base::seconds;

// One connection to the sick member. Each attempt goes to a random endpoint, as it does among many calls at once.
struct GoClient {
  struct Call {
    std::uint64_t fingerprint;
    base::Instant began;
    std::uint64_t attempts = 0;
  };

  // A call in each `interval`, until the connection is dismissed or the time is over.
  void run(base::Duration time, base::Duration interval) {
    for (const base::Instant end = now + time; now < end && dismissals.empty(); now = now + milliseconds(1)) {
      if (now.since_start % interval == base::Duration(0)) send({are_alike ? 1 : rng.next(), now}, now);
      const bool runs = now.since_start % milliseconds(900) >= member_pause;
      while (runs && !due.empty() && due.begin()->first <= now) {
        const auto attempt = due.extract(due.begin());
        arrive(attempt.mapped(), attempt.key());
      }
      if (!runs || now < next_look) continue;
      next_look = now + milliseconds(100);
      if (!is_kept) dismissals = fsm.look(now);
    }
  }
  void send(Call call, base::Instant at) {
    if (rng.in_range(1, endpoints) == 1) due.emplace(at, call);
  }
  void arrive(Call call, base::Instant sent) {
    const auto left = timeout ? std::optional(*timeout - (sent - call.began)) : std::nullopt;
    if (!fsm.refuses(now, origin, {true, call.fingerprint, left})) {
      ++taken;
      longest = std::max(longest, now - call.began);
      return;
    }
    ++refused;
    REQUIRE(++call.attempts < 100);
    send(call, now + (call.attempts % (endpoints / 2 + 1) == 0 ? pause : base::Duration(0)));
  }

  base::Instant now{seconds(900)};
  DiversionFsm fsm{now};
  DiversionFsm::Origin origin = std::make_shared<const net::Origin>();
  base::Rng rng{1};
  std::uint64_t endpoints = 1;
  base::Duration pause = milliseconds(25);
  base::Duration member_pause{0};  // in each 900 ms
  std::optional<base::Duration> timeout = seconds(5);
  bool are_alike = false;
  bool is_kept = false;  // nobody looks
  std::multimap<base::Instant, Call> due;
  base::Instant next_look;
  std::vector<net::Dismissal> dismissals;
  std::size_t taken = 0;
  std::size_t refused = 0;
  base::Duration longest{0};
};

TEST_CASE(
    "S134: a client with one endpoint is served after a quarter of a second, and never taken for one with several") {
  GoClient client;
  client.timeout =
      GENERATE(std::optional<base::Duration>(), std::optional<base::Duration>(seconds(5)),
               std::optional<base::Duration>(milliseconds(300)), std::optional<base::Duration>(seconds(200'000)));
  client.are_alike = GENERATE(false, true);
  client.run(seconds(10), GENERATE(milliseconds(1), milliseconds(40), milliseconds(3000)));
  CHECK(client.taken > 0);
  CHECK(client.longest <= std::min<base::Duration>(milliseconds(300), client.timeout.value_or(seconds(9)) / 3));
  REQUIRE(client.dismissals.size() == 1);
  CHECK_FALSE(client.dismissals[0].has_other_endpoints);
}

TEST_CASE("S134: neither its own long pauses nor those of the member make it seem to have several") {
  GoClient client;
  GENERATE(true, false) ? client.pause = milliseconds(250) : client.member_pause = milliseconds(700);
  client.run(seconds(10), milliseconds(10));
  REQUIRE(client.dismissals.size() == 1);
  CHECK_FALSE(client.dismissals[0].has_other_endpoints);
}

TEST_CASE("no call of a client with several endpoints is taken, although many come back by chance") {
  GoClient client;
  client.endpoints = GENERATE(3, 5);
  client.are_alike = GENERATE(false, true);
  client.is_kept = true;
  client.run(seconds(20), GENERATE(milliseconds(1), milliseconds(40)));
  CHECK(client.refused > 80);
  CHECK(client.taken == 0);
}

TEST_CASE("a client whose refused calls stay away is dismissed, also by a member that pauses") {
  GoClient client;
  client.endpoints = 3;
  client.are_alike = GENERATE(false, true);
  client.member_pause = GENERATE(milliseconds(0), milliseconds(700));
  client.run(client.member_pause == milliseconds(0) ? milliseconds(1500) : seconds(6), milliseconds(10));
  REQUIRE(client.dismissals.size() == 1);
  CHECK(client.dismissals[0].has_other_endpoints);
  CHECK(client.taken == 0);
}

TEST_CASE("S134: calls that their caller gives up together prove no other endpoint") {
  GoClient client;
  for (std::uint64_t i = 0; i < 10; ++i) CHECK(client.fsm.refuses(client.now, client.origin, {true, i, seconds(5)}));
  client.run(seconds(10), seconds(1000));
  CHECK(client.dismissals.empty());
}

TEST_CASE("S134: a client that repeats no call is never refused, and is asked to connect anew ever more rarely") {
  const base::Instant began{seconds(900)};
  DiversionFsm fsm(began);
  auto origin = std::make_shared<const net::Origin>();
  std::size_t dismissals = 0;
  for (base::Instant now = began; now < began + seconds(200); now = now + milliseconds(100)) {
    REQUIRE_FALSE(fsm.refuses(now, origin, {}));
    for (const net::Dismissal& one : fsm.look(now)) {
      CHECK_FALSE(one.has_other_endpoints);
      ++dismissals;
      origin = std::make_shared<const net::Origin>();
    }
  }
  CHECK(dismissals == 7);
}

TEST_CASE("a watch that comes back four times is taken, and its connection is dismissed later") {
  const base::Instant began{seconds(900)};
  DiversionFsm fsm(began);
  const auto origin = std::make_shared<const net::Origin>();
  for (int i = 0; i < 4; ++i) CHECK(fsm.refuses_watch(began + seconds(1), origin));
  CHECK_FALSE(fsm.refuses_watch(began + seconds(1), origin));
  CHECK(fsm.refuses(began + seconds(1), origin, {true, 1, seconds(5)}));
  fsm.on_stream(began + seconds(3), origin);
  CHECK(fsm.look(began + seconds(3)).empty());
  fsm.on_stream(began + seconds(4), origin);
  CHECK(fsm.look(began + seconds(4)).size() == 1);
}

}  // namespace
}  // namespace whitewater::service
