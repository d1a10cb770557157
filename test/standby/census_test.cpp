// What a standby sees of the clients that still use its source.
#include "standby/census/census.hpp"

#include "standby/member_messages.hpp"
#include "standby/pair.hpp"

namespace whitewater::standby::test {
namespace {

using Texts = std::vector<std::string>;

base::Instant second(int count) { return base::Instant(base::seconds(count)); }

// The standby has the source's lease 7 of 30 s, with the key "lock".
struct Observed : Pair {
  Observed() {
    source.apply(kv::GrantLease{7, 30});
    source.apply(kv::PutRequest{"lock", "v", 7});
    standby.load(source.store());
    census.writers.begin(second(0), {});
  }
  // Through the messages between members.
  void ask_members(int at) {
    ForwardedQuestion question;
    census.writers.ask(second(at), standby.store().current_revision(), question);
    census.holders.ask(question);
    const auto asked = std::get<ForwardedQuestion>(decode_question(encode(MemberQuestion(question))).value());
    const std::array answers{ForwardedCalls().answer(second(at), question),
                             decode_forwarded(encode(member.answer(second(at), asked)), question).value()};
    census.writers.on_answers(standby.store(), leases, question, answers);
    census.holders.on_answers(second(at), question, answers);
  }
  void follow(int at) {
    const kv::Revision revision = source.store().current_revision();
    census.writers.on_change(second(at), changes(revision, revision).front());
    standby.take(kv::MirrorRevision{revision, changes(revision, revision)});
    ask_members(at + 1);
  }
  void write(int at, const std::string& key, bool is_forwarded = false) {
    const kv::Revision revision = source.put(key, "v").header_revision;
    if (is_forwarded) member.on_write(second(at), revision);
    follow(at);
  }
  void sample(int at, std::uint64_t term, std::int64_t remaining_seconds) {
    census.holders.on_list(second(at), standby.store(), leases);
    census.holders.on_term(term);
    census.holders.on_times(std::array{LeaseTime{7, 30, remaining_seconds, second(at), term}});
    ask_members(at);
  }
  Texts clients(int at, bool names_keys = true) {
    return describe(census.findings(second(at), standby.store()).clients, names_keys);
  }
  bool has_caveat(int at, std::string_view words) {
    return std::ranges::any_of(describe(census.findings(second(at), standby.store()).caveats, true),
                               [&](const std::string& one) { return one.find(words) != std::string::npos; });
  }

  std::vector<kv::LeaseId> leases{7};
  Census census;
  ForwardedCalls member;
};

TEST_CASE("a write that no member has forwarded is named, and the end of a lease is none") {
  Observed s;
  s.write(1, "moved", true);
  s.source.apply(kv::RevokeLease{7});
  s.leases.clear();
  s.follow(2);
  CHECK(s.clients(3).empty());
  s.write(4, "forgotten");
  CHECK(s.clients(16) == Texts{R"(a write did not come through this standby, 12 s ago ("forgotten"))"});
  CHECK(s.clients(16, false) == Texts{"a write did not come through this standby, 12 s ago"});
  CHECK(s.clients(19).empty());
  CHECK(s.has_caveat(4000, R"(was 67 min ago; make sure that its client has moved ("forgotten"))"));
}

TEST_CASE("a member knows its forwarded writes in whatever order the source has answered them") {
  ForwardedCalls member;
  for (const kv::Revision revision : {3, 9, 4, 5, 2, 7, 12, 10}) member.on_write(second(1), revision);
  CHECK(member.answer(second(2), {5, 5}).revisions == std::vector{false, true, false, true, true});
  CHECK(member.answer(second(2), {1, 2}).revisions == std::vector{true, true});
  CHECK(member.answer(second(2), {12, 1}).revisions == std::vector{false});
}

TEST_CASE("S128: a client that comes back counts until it is overdue, or writes through the standby") {
  Observed s;
  int last = 0;
  int period = 0;
  SECTION("a heartbeat, seen twice") {
    for (const int at : {100, 160}) s.write(last = at, "beat");
    period = 60;
  }
  SECTION("an hourly job with a new key each time, beside a flood of other keys") {
    for (const int at : {100, 3700, 7300}) {
      for (int i = 0; i < 2500; ++i) s.write(at - 50, "flood-" + std::to_string(at + i));
      s.write(last = at, "reports/" + std::to_string(at));
    }
    period = 3600;
  }
  SECTION("the same for the next leader") {
    for (const int at : {100, 3700, 7300}) s.write(last = at, "beat");
    period = 3600;
    const status::StandbyLeader told{.writers = s.census.writers.recall(second(last + 9))};
    s.census.writers = {};
    s.census.writers.begin(second(last + 9), *decode_leader(encode(told)).value().writers);
  }
  CHECK(s.clients(last + period).size() == 1);
  CHECK(s.clients(last + 2 * period).empty());
  s.write(last + period, "beat", true);
  s.write(last + period, "reports/next", true);
  CHECK(s.clients(last + period + 1).empty());
}

TEST_CASE("two writes that are far apart are only noted") {
  Observed s;
  for (const int at : {100, 3700}) s.write(at, "by-hand");
  CHECK(s.clients(3800).empty());
  CHECK(s.has_caveat(3800, R"(wait 89 min to see whether that goes on ("by-hand" after 60 min))"));
}

TEST_CASE("S128: a lease is named if its last renewal did not come through the standby, whatever elections there are") {
  Observed s;
  s.sample(100, 1, 25);
  CHECK(s.has_caveat(100, "has not renewed them yet: 1; wait 10 s to know"));
  SECTION("nobody renews it") {
    s.sample(110, 1, 15);
    CHECK(!s.has_caveat(110, "renewed"));
  }
  SECTION("a new leader of the source has given it its whole time") { s.sample(110, 2, 29); }
  SECTION("and five seconds more") {
    s.sample(102, 2, 34);
    s.sample(110, 2, 26);
  }
  SECTION("its holder has moved") {
    s.member.on_renewal(second(109), 7);
    s.sample(110, 1, 29);
    CHECK(!s.has_caveat(110, "renewed"));
  }
  SECTION("its holder renews at the source before an election, and then moves") {
    s.member.on_renewal(second(99), 7);
    s.sample(107, 1, 29);
    s.sample(108, 2, 31);
    CHECK(s.clients(108) ==
          Texts{"leases are renewed at the source itself: 1; each counts until it is renewed here, or for up "
                R"(to 28 s more (0000000000000007 with "lock"))"});
    s.member.on_renewal(second(109), 7);
    s.sample(110, 2, 29);
  }
  CHECK(s.clients(110).empty());
}

TEST_CASE("S128: a holder counts until a later sample shows no renewal, however long that takes") {
  Observed s;
  s.sample(100, 1, 25);
  s.census.holders.on_times(std::array{LeaseTime{7, 30, 29, second(110), 1}});
  s.ask_members(200);
  CHECK(s.clients(200).size() == 1);
  s.sample(201, 1, -61);
  CHECK(s.clients(201).empty());
}

TEST_CASE("one short lease is sampled among many long ones, and all are asked about") {
  Observed s;
  s.leases = {7};
  kv::MirrorTables many;
  for (kv::LeaseId id = 100; id < 10'100; ++id) {
    s.leases.push_back(id);
    many.set.push_back(kv::encode_record(kv::Lease{.id = id, .ttl_seconds = 3600}));
  }
  s.standby.apply(table_steps(many));
  Holders& holders = s.census.holders;
  holders.on_list(second(100), s.standby.store(), s.leases);
  const std::vector<kv::LeaseId> due = holders.due(second(101));
  CHECK(due.size() == 256);
  CHECK(std::ranges::count(due, 7) == 1);
  for (const int at : {101, 111}) {
    for (const kv::LeaseId id : s.leases) holders.on_times(std::array{LeaseTime{id, 30, 29, second(at)}});
  }
  for (int questions = 0; questions < 3; ++questions) s.ask_members(111);
  CHECK(holders.held_at_source() == s.leases);
}

TEST_CASE("readers and watchers are counted by the source's metrics, without the standby and without health probes") {
  const auto page = [](int ranges, int alarms, int watchers) {
    return parse_metrics(
               "# HELP etcd_server_id\netcd_server_id{server_id=\"8e9e\"} 1\netcd_debugging_mvcc_watcher_total " +
               std::to_string(watchers) + "\ngrpc_server_started_total{grpc_method=\"DeleteRange\"} 5e+06\n" +
               "grpc_server_started_total{grpc_type=\"unary\",grpc_method=\"Range\"} " + std::to_string(ranges) +
               "\ngrpc_server_started_total{grpc_method=\"Alarm\"} " + std::to_string(alarms))
        .value();
  };
  CHECK(!parse_metrics("<html>etcd_debugging_mvcc_watcher_total 1</html>"));
  Observed s;
  CHECK(s.has_caveat(1, "have not been counted yet"));
  s.census.readers.on_scrape(second(1), {{page(500, 0, 1)}}, true);
  s.census.readers.on_scrape(second(6), {{page(502, 2, 1)}, {"etcd-2"}}, true);
  CHECK(s.clients(6).empty());
  CHECK(s.has_caveat(6, "cannot be counted at etcd-2"));
  s.census.readers.on_scrape(second(11), {{page(509, 2, 3)}}, true);
  CHECK(s.clients(12) ==
        Texts{"watchers are at the source: 2", "reads did not come through this standby: 7, the last 1 s ago"});
  // The member has restarted.
  s.census.readers.on_scrape(second(30), {{page(0, 0, 0)}}, false);
  CHECK(s.clients(30).empty());
}

}  // namespace
}  // namespace whitewater::standby::test
