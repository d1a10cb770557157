// `whitewater check`: when it is over, what it says of each member, and whom it asks.
#include "cli/check_fsm.hpp"

#include "catch.hpp"
#include "cli/run_command.hpp"
#include "status/damage_reports.hpp"

namespace whitewater::cli {
namespace {

using repair::Condition;
using Reports = std::vector<repair::MemberReport>;

// Member 1 has ended its passes. Member 2 is in its scrub 4 and its comparison 7.
Reports begun_reports() {
  repair::Report report;
  report.scrub = {4, true, 1UL << 20, 3UL << 20, 0, true, 500};
  report.comparison = {7, true, 0, 3UL << 20, 0, true, 500};
  repair::Report ended = report;
  ended.scrub.is_running = ended.comparison.is_running = false;
  return {{base::NodeId(1), "a:1", ended, false}, {base::NodeId(2), "b:1", report, false}};
}

Reports ended_reports() {
  Reports reports = begun_reports();
  reports[1].report = reports[0].report;
  return reports;
}

struct Checking {
  // Tells the reports a second later, and returns what is known of member 2.
  const CheckedMember& next() {
    now += std::chrono::seconds(1);
    check.on_reports(reports, now);
    CHECK(check.is_over() == (check.members()[1].result != CheckResult::running));
    return check.members()[1];
  }
  repair::Report& second() {
    auto& report = reports[1].report;
    return report ? *report : report.emplace();
  }

  Reports reports = begun_reports();
  Clock::time_point now;
  CheckFsm check{reports, now, std::chrono::seconds(3)};
};

std::string answer_with(const Reports& reports) { return answer(200, status::encode_reports(reports)); }

TEST_CASE("a check is over when both passes have ended, or later ones have begun") {
  Checking c;
  CHECK(c.next().text == "scrub 1.0 MiB of 3.0 MiB, comparison 0 KiB of 3.0 MiB");
  CHECK_FALSE(c.check.has_passed());
  const bool is_scrub_first = GENERATE(false, true);
  (is_scrub_first ? c.second().scrub : c.second().comparison).is_running = false;
  CHECK(c.next().result == CheckResult::running);
  ++(is_scrub_first ? c.second().comparison : c.second().scrub).number;
  CHECK(c.next().text == "whole and equal");
  CHECK(c.check.has_passed());
}

TEST_CASE("a restart ends a member's check, also where the new process has reached the same numbers") {
  Checking c;
  c.reports = ended_reports();
  SECTION("a lower number") { c.second().comparison.number = 1; }
  SECTION("fewer bytes") { c.second().scrub.read_bytes_total = 10; }
  CHECK(c.next().result == CheckResult::restarted);
  c.reports = ended_reports();
  CHECK(c.next().result == CheckResult::restarted);
  CHECK_FALSE(c.check.has_passed());
}

TEST_CASE("a check follows a repair to its end") {
  Checking c;
  c.reports = ended_reports();
  c.second().condition = Condition::mending;
  c.second().damage = "a table";
  c.second().copied_bytes = 1UL << 20;
  c.second().store_bytes = 3UL << 20;
  CHECK(c.next().result == CheckResult::running);
  CHECK_THAT(c.next().text, contains_text("1 of 3 MiB"));
  SECTION("it is mended") {
    c.second().condition = Condition::whole;
    c.second().repairs_total = 1;
    CHECK(c.next().text == "damage was found and mended: a table");
    CHECK(c.check.has_passed());
  }
  SECTION("it joins again with a new id") {
    c.reports[1] = {base::NodeId(9), "b:1", repair::Report(), false};
    CHECK(c.next().text == "damage was found and mended: a table");
    CHECK(c.next().id == base::NodeId(9));
  }
  SECTION("it forgets the damage") {
    c.second() = {};
    CHECK(c.next().result == CheckResult::unchecked);
    CHECK_FALSE(c.check.has_passed());
  }
  SECTION("it is not mended") {
    c.second().condition = GENERATE(Condition::stuck, Condition::disputed, Condition::worn, Condition::left_alone);
    c.second().remedy = "revision 7 is missing";
    CHECK(c.next().result == CheckResult::damaged);
    CHECK_THAT(c.next().text, contains_text("revision 7 is missing"));
    CHECK_FALSE(c.check.has_passed());
  }
}

TEST_CASE("S155: a check waits for a member that serves with a damaged log file") {
  Checking c;
  c.reports = ended_reports();
  c.second().damage = "a batch";
  c.second().remedy_kind = repair::RemedyKind::log_file;
  CHECK(c.next().result == CheckResult::running);
  c.second().remedy_kind = repair::RemedyKind::other;
  c.second().repairs_total = 1;
  CHECK(c.next().text == "damage was found and mended: a batch");
}

TEST_CASE("a repair between two reports is told, and one before the check is not") {
  Reports reports = ended_reports();
  repair::Report report = reports[1].report.value_or(repair::Report());
  report.repairs_total = 1;
  reports[1].report = report;
  CheckFsm check(reports, {}, std::chrono::seconds(1));
  CHECK(check.members()[1].result == CheckResult::whole);
  report.repairs_total = 2;
  reports[1].report = report;
  check.on_reports(reports, {});
  CHECK(check.members()[1].result == CheckResult::mended);
}

TEST_CASE("a member that falls silent is waited for, up to the time-out") {
  Checking c;
  c.reports[1].report.reset();
  CHECK(c.next().result == CheckResult::running);
  c.reports = begun_reports();
  CHECK(c.next().result == CheckResult::running);
  c.reports.pop_back();
  CHECK(c.next().result == CheckResult::running);
  CHECK(c.next().result == CheckResult::running);
  CHECK(c.next().result == CheckResult::silent);
  CHECK_FALSE(c.check.has_passed());
}

TEST_CASE("a member that has begun no check does not pass, whatever it reports later") {
  const std::pair<repair::MemberReport, CheckResult> rows[] = {
      {{base::NodeId(2), "b:1", std::nullopt, false}, CheckResult::silent},
      {{base::NodeId(2), "b:1", std::nullopt, true}, CheckResult::earlier_version},
      {{base::NodeId(2), "b:1", repair::Report(), false}, CheckResult::unchecked}};
  for (const auto& [member, result] : rows) {
    CheckFsm check({begun_reports()[0], member}, {}, std::chrono::seconds(1));
    CHECK(check.is_over());
    check.on_reports(ended_reports(), {});
    CHECK(check.members()[1].result == result);
    CHECK_FALSE(check.has_passed());
  }
}

TEST_CASE("a partial comparison does not pass, unless there is no other member") {
  Checking c;
  c.reports = ended_reports();
  c.second().is_last_comparison_partial = true;
  CHECK(c.next().result == CheckResult::partial);
  CHECK_FALSE(c.check.has_passed());
  CHECK(CheckFsm({c.reports[1]}, {}, std::chrono::seconds(1)).has_passed());
}

TEST_CASE("check begins once, and goes on at another endpoint when the first goes away") {
  ScriptedServer first({answer_with(begun_reports()), ""});
  ScriptedServer second({answer_with(begun_reports()), answer_with(ended_reports())});
  const Run result = run({"check", "--endpoints", first.endpoint() + "," + second.endpoint()});
  CHECK(result.exit == 0);
  CHECK(result.out ==
        "MEMBER  ID                RESULT  DETAIL\n"
        "a:1     0000000000000001  whole   whole and equal\n"
        "b:1     0000000000000002  whole   whole and equal\n");
  REQUIRE(first.requests().size() == 2);
  CHECK(first.requests()[0].starts_with("POST /whitewater/check "));
  for (const std::string& request : second.requests()) CHECK(request.starts_with("GET /whitewater/check "));
}

TEST_CASE("check fails when a member was not checked, and when no endpoint answers any more") {
  const Reports silent{{base::NodeId(2), "b:1", std::nullopt, false}};
  const Exchange result = run_against(status::encode_reports(silent), {"check", "--output", "json"});
  CHECK(result.exit == 1);
  CHECK(result.out == R"([{"name":"b:1","id":"0000000000000002","result":"silent","detail":"does not answer"}])"
                      "\n");
  CHECK(run_against("[]", {"check"}).exit == CliExit::failure);
  const Exchange lost = run_against(status::encode_reports(begun_reports()), {"check", "--timeout", "500ms"});
  CHECK(lost.exit == CliExit::unreachable);
  CHECK_THAT(lost.err, contains_text("go on by themselves"));
}

TEST_CASE("check passes over a member of an earlier version, and names it if there is no other") {
  const std::string unknown = answer(404, "404 page not found\n");
  ScriptedServer earlier({unknown, unknown});
  ScriptedServer later({answer_with(ended_reports())});
  CHECK(run({"check", "--endpoints", earlier.endpoint() + "," + later.endpoint()}).exit == 0);
  const Run result = run({"check", "--endpoints", earlier.endpoint()});
  CHECK(result.exit == CliExit::refused);
  CHECK_THAT(result.err, contains_text("earlier version"));
}

TEST_CASE("etcdctl's check perf and check datascale begin no check, and are told where they are") {
  for (const std::string word : {"perf", "datascale"}) {
    const Exchange result = run_against("[]", {"check", word});
    CHECK(result.exit == CliExit::usage);
    CHECK(result.request.empty());
    CHECK_THAT(result.err, contains_text("etcdctl check " + word));
  }
  CHECK(run_against("[]", {"check", "all"}).exit == CliExit::usage);
}

}  // namespace
}  // namespace whitewater::cli
