// DiversionFsm against a model of etcd's Go client.
#include "service/call/diversion_fsm.hpp"

#include "base/rng.hpp"
#include "catch.hpp"
#include "service/call/diversion.hpp"

namespace whitewater::service {
namespace {

using base::milliseconds;
using base::seconds;
using Kind = net::ConnectionOrder::Kind;
using Severity = DiversionFsm::Severity;
using Timeout = std::optional<base::Duration>;

constexpr base::Instant fell_sick{seconds(900)};

DiversionFsm::Origin connect_at(base::Instant now) {
  return std::make_shared<const net::Origin>(net::Origin{.opened_at = now});
}

// One connection to the sick member. Each attempt goes to a random endpoint, as it does among many calls at once.
struct GoClient {
  struct Call {
    std::uint64_t fingerprint;
    base::Instant began;
    std::uint64_t attempts = 0;
  };

  explicit GoClient(Severity severity = Severity::late) : fsm(fell_sick, severity) {}

  // A call in each `interval`, until the connection is told to end or the time is over.
  void run(base::Duration time, base::Duration interval) {
    for (const base::Instant end = now + time; now < end && !verdict; now = now + milliseconds(1)) {
      if (now.since_start % interval == base::Duration(0)) send({are_alike ? 1 : rng.next(), now}, now);
      if (now.since_start % milliseconds(900) < member_pause) continue;
      if (is_link_up) receive();
      if (now >= next_look) look();
    }
  }
  void receive() {
    if (ping_sent && now >= *ping_sent + round_trip) {
      origin->acks.round_trip_us = static_cast<std::uint64_t>((now - *ping_sent) / base::microseconds(1));
      ++origin->acks.count;
      ping_sent.reset();
    }
    while (!due.empty() && due.begin()->first + round_trip / 2 <= now) {
      const auto attempt = due.extract(due.begin());
      arrive(attempt.mapped(), attempt.key());
    }
  }
  void look() {
    next_look = now + milliseconds(100);
    if (is_peer_failing) fsm.forget_departures();
    for (const net::ConnectionOrder& order : fsm.look(now).orders) {
      if (order.kind != Kind::ping) verdict = order.kind;
      ping_sent = ping_sent.value_or(now);
    }
  }
  void send(Call call, base::Instant at) {
    if (rng.in_range(1, endpoints) == 1) due.emplace(at, call);
  }
  void arrive(Call call, base::Instant sent) {
    const Timeout left = timeout ? Timeout(*timeout - (sent - call.began)) : std::nullopt;
    if (!fsm.refuses(origin, {true, call.fingerprint, left})) {
      ++taken;
      longest_cost = std::max(longest_cost, sent - call.began);
      return;
    }
    ++refused;
    REQUIRE(++call.attempts < 100);
    send(call, now + round_trip / 2 + (call.attempts % (endpoints / 2 + 1) == 0 ? pause : base::Duration(0)));
  }

  base::Instant now = fell_sick;
  DiversionFsm fsm;
  DiversionFsm::Origin origin = connect_at(fell_sick - seconds(1));
  base::Rng rng{1};
  std::uint64_t endpoints = 1;
  base::Duration round_trip = milliseconds(2);
  base::Duration pause = milliseconds(25);
  base::Duration member_pause{0};  // in each 900 ms
  Timeout timeout = seconds(5);
  bool are_alike = false;
  bool is_link_up = true;
  bool is_peer_failing = false;
  std::multimap<base::Instant, Call> due;  // by the time at which they are sent
  std::optional<base::Instant> ping_sent;
  base::Instant next_look;
  std::optional<Kind> verdict;
  std::size_t taken = 0;
  std::size_t refused = 0;
  base::Duration longest_cost{0};  // of the refusals of one call
};

TEST_CASE("S134: refusals cost a client with one endpoint a small part of its time-out, over any link") {
  GoClient client;
  client.timeout = GENERATE(Timeout(), Timeout(seconds(5)), Timeout(milliseconds(300)), Timeout(seconds(200'000)));
  client.round_trip = GENERATE(milliseconds(2), milliseconds(200), milliseconds(900));
  client.are_alike = GENERATE(false, true);
  client.run(seconds(10), GENERATE(milliseconds(1), milliseconds(40), milliseconds(3000)));
  CHECK(client.taken > 0);
  // Equal calls without a useful time-out are taken for each other, so one of them can be refused more often.
  const bool are_confused = client.are_alike && client.timeout.value_or(seconds(200'000)) == seconds(200'000);
  const base::Duration budget = std::min<base::Duration>(seconds(1), client.timeout.value_or(seconds(8)) / 8);
  CHECK(client.longest_cost <= (are_confused ? 12 * (client.round_trip + client.pause) : budget));
  CHECK_FALSE(client.verdict);
}

TEST_CASE("S134: a client whose calls keep coming back is no longer refused") {
  GoClient client;
  client.run(seconds(2), milliseconds(10));
  const std::size_t refused = client.refused;
  CHECK(refused > 0);
  client.run(seconds(10), milliseconds(10));
  CHECK(client.refused == refused);
}

TEST_CASE("S134: neither its own long pauses nor those of the member make it seem to have several endpoints") {
  GoClient client(GENERATE(Severity::late, Severity::cut_off));
  GENERATE(true, false) ? client.pause = milliseconds(250) : client.member_pause = milliseconds(700);
  client.run(seconds(10), milliseconds(10));
  CHECK(client.verdict != Kind::stay_away);
}

TEST_CASE("S134: while the client's link is down, no call counts as having stayed away") {
  GoClient client;
  client.pause = milliseconds(250);
  client.run(milliseconds(450), milliseconds(10));
  REQUIRE(client.refused > 20);
  client.is_link_up = false;
  client.run(seconds(4), seconds(1000));
  CHECK_FALSE(client.verdict);
}

TEST_CASE("a client whose refused calls stay away is told to stay away, also by a member that pauses") {
  GoClient client(GENERATE(Severity::late, Severity::stalled, Severity::cut_off));
  client.endpoints = GENERATE(2, 3, 5);
  client.are_alike = GENERATE(false, true);
  client.run(milliseconds(1500), milliseconds(10));
  CHECK(client.verdict == Kind::stay_away);
  CHECK(client.taken <= 10);  // until the round trip is known

  GoClient at_pausing_member;
  at_pausing_member.endpoints = 3;
  at_pausing_member.member_pause = milliseconds(700);
  at_pausing_member.timeout = seconds(10);
  at_pausing_member.run(seconds(10), milliseconds(10));
  CHECK(at_pausing_member.verdict == Kind::stay_away);
}

TEST_CASE("S134: calls that stayed away before another member failed prove no other endpoint") {
  GoClient client;
  client.endpoints = 3;
  client.is_peer_failing = true;
  client.run(seconds(3), milliseconds(10));
  CHECK(client.refused > 20);
  CHECK_FALSE(client.verdict);
}

TEST_CASE("S134: calls that their caller gives up together prove no other endpoint") {
  GoClient client(Severity::cut_off);
  for (std::uint64_t i = 0; i < 10; ++i) CHECK(client.fsm.refuses(client.origin, {true, i, seconds(5)}));
  client.run(seconds(10), seconds(1000));
  CHECK_FALSE(client.verdict);
}

TEST_CASE("S134: a client that repeats no call is never refused, and reconnects only where etcd would not serve it") {
  const Severity severity = GENERATE(Severity::late, Severity::stalled, Severity::cut_off);
  DiversionFsm fsm(fell_sick, severity);
  DiversionFsm::Origin origin = connect_at(fell_sick - seconds(1));
  std::size_t reconnects = 0;
  for (base::Instant now = fell_sick; now < fell_sick + seconds(60); now = now + milliseconds(100)) {
    ++origin->acks.count;
    REQUIRE_FALSE(fsm.refuses(origin, {}));
    for (const net::ConnectionOrder& order : fsm.look(now).orders) {
      CHECK(order.kind == Kind::reconnect);
      ++reconnects;
      origin = connect_at(now);
    }
  }
  // After 4, 8 and 16 s, and then every 10 s.
  CHECK(reconnects == (severity == Severity::late ? 0 : 7));
}

TEST_CASE("S134: a short cut-off ends no connection, except those with streams that their client reopens") {
  DiversionFsm fsm(fell_sick, Severity::cut_off);
  const DiversionFsm::Origin caller = connect_at(fell_sick - seconds(1));
  const DiversionFsm::Origin watcher = connect_at(fell_sick - seconds(1));
  REQUIRE_FALSE(fsm.refuses(caller, {}));
  fsm.on_stream(watcher);
  const base::Instant now = fell_sick + milliseconds(3900);
  const DiversionFsm::Plan plan = fsm.look(now);
  REQUIRE(plan.orders.size() == 1);
  CHECK(plan.orders[0].origin == watcher);
  CHECK(plan.orders[0].kind == Kind::reconnect);
  CHECK_FALSE(fsm.should_all_reconnect(now));
  CHECK(fsm.should_all_reconnect(now + milliseconds(100)));
}

TEST_CASE("S134: a late member ends watches only once their client answers, and takes one that comes back four times") {
  DiversionFsm fsm(fell_sick, Severity::late);
  const DiversionFsm::Origin origin = connect_at(fell_sick - seconds(1));
  ++origin->acks.count;
  fsm.on_stream(origin);
  const DiversionFsm::Plan first = fsm.look(fell_sick);
  CHECK(first.moved_watches.empty());
  REQUIRE(first.orders.size() == 1);
  CHECK(first.orders[0].kind == Kind::ping);
  ++origin->acks.count;
  fsm.on_stream(origin);
  CHECK(fsm.look(fell_sick).moved_watches.size() == 1);
  for (int i = 0; i < 4; ++i) CHECK(fsm.refuses_watch(fell_sick, origin));
  CHECK_FALSE(fsm.refuses_watch(fell_sick, origin));
  fsm.on_stream(origin);
  const DiversionFsm::Plan later = fsm.look(fell_sick + seconds(60));
  CHECK(later.moved_watches.empty());
  CHECK(later.orders.empty());
}

// A client whose only stream renews leases, at a member with the given symptom.
struct LeaseHolder {
  explicit LeaseHolder(base::Symptom of_member) : symptom(of_member) {
    caller.origin = connect_at(fell_sick - seconds(1));
    caller.repeats_calls = true;
    measure(milliseconds(2));
  }

  void measure(base::Duration round_trip) const {
    caller.origin->acks.round_trip_us = static_cast<std::uint64_t>(round_trip / base::microseconds(1));
    ++caller.origin->acks.count;
  }
  // Lets `time` pass. The client answers each PING after `round_trip`, or never if `round_trip` is empty, as on a blocked connection.
  void run(base::Duration time, Timeout round_trip, base::Duration look_interval = milliseconds(100)) {
    for (const base::Instant end = now + time; now < end; now = now + look_interval) {
      if (ping_sent && round_trip && now >= *ping_sent + *round_trip) {
        measure(*round_trip);
        ping_sent.reset();
      }
      for (const net::ConnectionOrder& order : diversion.look(now, symptom, 2).connections) {
        if (order.kind != Kind::ping) verdict = order.kind;
        ping_sent = ping_sent.value_or(now);
      }
    }
  }

  base::Symptom symptom;
  Caller caller;
  bool is_renewing = true;
  Diversion diversion{{.for_each_watch = [](const Diversion::Visit&) {},
                       .for_each_keep_alive =
                           [this](const Diversion::Visit& visit) {
                             if (is_renewing) visit(caller);
                           },
                       .prepare_watches = [](const Diversion::IsChosen&) {},
                       .end_watches = [](const Diversion::IsChosen&, const api::Status&) { return std::size_t{0}; },
                       .end_keep_alives = [this](const Diversion::IsChosen& is_chosen,
                                                 const api::Status&) { is_renewing &= !is_chosen(caller); }},
                      seconds(3)};
  base::Instant now = fell_sick;
  std::optional<base::Instant> ping_sent;
  std::optional<Kind> verdict;
};

TEST_CASE("renewals move to a new connection when a wrong MTU has blocked theirs", "[S167]") {
  LeaseHolder holder(base::Symptom::entries_lost);
  holder.run(GENERATE(seconds(0), seconds(30)), milliseconds(2));
  holder.run(milliseconds(900), std::nullopt);
  CHECK(holder.is_renewing);
  holder.run(milliseconds(600), std::nullopt);
  CHECK_FALSE(holder.is_renewing);
  CHECK(holder.verdict == Kind::reconnect);
}

TEST_CASE("renewals keep their connection unless it is known to be blocked", "[S167]") {
  LeaseHolder holder(base::Symptom::entries_lost);
  SECTION("the round trip is longer than a second") {
    holder.measure(milliseconds(1500));
    holder.run(seconds(60), milliseconds(1500));
  }
  SECTION("the member pauses between its looks") { holder.run(seconds(9), std::nullopt, seconds(3)); }
  SECTION("the member is only slow, so the silence may be packet loss") {
    holder.symptom = GENERATE(base::Symptom::slow, base::Symptom::slow_link, base::Symptom::behind);
    holder.run(seconds(60), std::nullopt);
  }
  SECTION("the client's library would not open its stream again") {
    holder.caller.repeats_calls = false;
    holder.run(seconds(60), std::nullopt);
  }
  CHECK(holder.is_renewing);
  CHECK_FALSE(holder.verdict);
}

TEST_CASE("a connection with a waiting list is told to reconnect when the list is due, and not before") {
  DiversionFsm fsm(fell_sick, Severity::cut_off);
  const DiversionFsm::Origin origin = connect_at(fell_sick - seconds(1));
  fsm.on_list(origin, fell_sick + seconds(3));
  fsm.on_stream(origin);
  CHECK(fsm.look(fell_sick + seconds(2)).orders.empty());
  const DiversionFsm::Plan plan = fsm.look(fell_sick + seconds(3));
  REQUIRE(plan.orders.size() == 1);
  CHECK(plan.orders[0].kind == Kind::reconnect);
}

}  // namespace
}  // namespace whitewater::service
