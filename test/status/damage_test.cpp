// Reports of damage: as JSON, as metrics, and what the doctor makes of them.
#include <algorithm>

#include "base/advice.hpp"
#include "catch.hpp"
#include "status/damage_findings.hpp"
#include "status/damage_reports.hpp"
#include "status/overview.hpp"
#include "status/router.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::status {
namespace {

using repair::Condition;

repair::Report full_report() {
  return {.condition = Condition::stuck,
          .damage = "000012.sst at \"4096\"",
          .remedy = "revisions 7 to 9 are on no member",
          .copied_bytes = 3 << 20,
          .store_bytes = 8 << 20,
          .repairs_in_a_day = 2,
          .found_total = {4, 5, 6, 7},
          .repairs_total = 8,
          .scrub = {9, true, 10, 11, 12, true, 13},
          .comparison = {14, true, 15, 16, 17, true, 18},
          .is_last_comparison_partial = true};
}

DoctorInput scrubbed_member() {
  DoctorInput in;
  in.health.phase = StartupPhase::serving;
  in.health.member = Standing::voter;
  in.health.is_leader_known = true;
  in.damage.scrub_interval_ms = 86'400'000;
  in.damage.own.scrub = {.age_seconds = 3 * 3600UL, .has_ever_ended = true};
  return in;
}

std::vector<Finding> about_damage(const DoctorInput& in) {
  std::vector<Finding> findings = diagnose(in);
  std::erase_if(findings, [](const Finding& finding) { return finding.about != damage_subject; });
  REQUIRE_FALSE(findings.empty());
  return findings;
}

TEST_CASE("reports are read as they were written, also those of members that tell nothing") {
  const std::vector<repair::MemberReport> members{
      {base::NodeId(0xab), "a", full_report()}, {base::NodeId(2), "b"}, {base::NodeId(3), "c", std::nullopt, true}};
  const auto read = parse_reports(encode_reports(members)).value_or(std::vector<repair::MemberReport>());
  REQUIRE(read.size() == 3);
  for (std::size_t i = 0; i < members.size(); ++i) {
    CHECK(read[i].id == members[i].id);
    CHECK(read[i].name == members[i].name);
    CHECK(read[i].report == members[i].report);
    CHECK(read[i].is_earlier_version == members[i].is_earlier_version);
  }
  CHECK_THAT(encode_overview({.reports = members}), contains_text("\"damage\":" + encode_reports(members)));
}

TEST_CASE("what is no list of reports is refused, and an unknown condition is not whole") {
  for (const char* body : {"", "{}", "[1]", "[{}]", R"([{"id":"x"}])"}) CHECK_FALSE(parse_reports(body));
  const auto later = parse_reports(R"([{"id":"1","report":{"condition":"molten","scrub":5}}])");
  CHECK(later.value_or(std::vector<repair::MemberReport>()).at(0).report ==
        repair::Report{.condition = Condition::stuck});
}

TEST_CASE("a check begins by POST alone") {
  for (const char* method : {"GET", "HEAD", "POST"}) {
    const Route found = route(method, check_path, "0");
    CHECK(std::get<CheckRequest>(std::get<Page>(found)).begins == (method == std::string_view("POST")));
  }
  CHECK(std::get<api::HttpAnswer>(route("PUT", check_path, "0")).status == 405);
}

TEST_CASE("the metrics show the report, with every state and part") {
  Registry registry;
  const ServerMetrics metrics(registry, {}, [] { return ServerSnapshot{.damage = full_report()}; });
  const std::string text = registry.expose();
  for (const std::string line :
       {"damage_state{state=\"mending\"} 0", "damage_state{state=\"stuck\"} 1", "damage_state{state=\"disputed\"} 0",
        "damage_state{state=\"worn\"} 0", "damage_state{state=\"left_alone\"} 0",
        "damage_found_total{part=\"store\"} 4", "damage_found_total{part=\"log\"} 5",
        "damage_found_total{part=\"small_file\"} 6", "damage_found_total{part=\"difference\"} 7", "repairs_total 8",
        "repairs_in_a_day 2", "repair_copied_bytes 3145728", "scrub_age_seconds 12", "scrub_read_bytes_total 13",
        "comparison_age_seconds 17", "comparison_read_bytes_total 18"}) {
    CHECK_THAT(text, contains_text("\nwhitewater_" + line + "\n"));
  }
}

TEST_CASE("each condition has its next step, at the member itself and at the others") {
  const std::pair<Condition, const char*> steps[] = {{Condition::mending, "wait"},
                                                     {Condition::stuck, "start the members that are absent"},
                                                     {Condition::disputed, "WhitewaterMembersDiffer"},
                                                     {Condition::worn, base::replace_disk_advice},
                                                     {Condition::left_alone, "--auto-repair"}};
  for (const auto& [condition, step] : steps) {
    INFO(describe(condition));
    repair::Report report = full_report();
    report.condition = condition;
    DoctorInput damaged = scrubbed_member();
    damaged.damage.own = report;
    damaged.health.damage = damage_text(report);
    REQUIRE(about_damage(damaged).size() == 1);
    CHECK(about_damage(damaged)[0].severity == Severity::problem);
    CHECK_THAT(about_damage(damaged)[0].next_step, contains_text(step));

    DoctorInput other = scrubbed_member();
    other.damage.others = {{base::NodeId(2), "ww-2", report}, {base::NodeId(3), "ww-3", std::nullopt, true}};
    const Finding finding = about_damage(other)[0];
    CHECK(finding.severity == (condition == Condition::mending ? Severity::warning : Severity::problem));
    CHECK(finding.text.starts_with("ww-2: " + report.damage));
    CHECK(finding.text.ends_with(report.remedy + " (3 of 8 MiB are copied)"));
    CHECK_THAT(finding.next_step, contains_text(step));
  }
}

TEST_CASE("a repair on a full volume is a problem at the other members too, and its step is to make room") {
  repair::Report report = full_report();
  report.condition = Condition::mending;
  report.remedy_kind = repair::RemedyKind::volume_full;
  DoctorInput other = scrubbed_member();
  other.damage.others = {{base::NodeId(2), "ww-2", report}};
  CHECK(about_damage(other)[0].severity == Severity::problem);
  CHECK_THAT(about_damage(other)[0].next_step, contains_text("free space"));
}

TEST_CASE("a report in JSON has no field for the kind of its remedy, and the reader decodes it from the text") {
  const auto members = parse_reports(R"([{"id":"a1","report":{"remedy":"copying; its volume is almost full"}}])");
  REQUIRE(members);
  CHECK(members->at(0).report->remedy_kind == repair::RemedyKind::volume_full);
}

TEST_CASE("S155: a damaged log file is a warning at its member and at the others, though that member serves") {
  DoctorInput own = scrubbed_member();
  own.damage.own.damage = "a batch";
  own.damage.own.remedy_kind = repair::RemedyKind::log_file;
  DoctorInput other = scrubbed_member();
  other.damage.others = {{base::NodeId(2), "ww-2", own.damage.own}};
  for (const DoctorInput& input : {own, other}) {
    CHECK(about_damage(input)[0].severity == Severity::warning);
    CHECK_THAT(about_damage(input)[0].text, contains_text("a batch; it is being mended"));
  }
}

TEST_CASE("a single member's steps name no other member, and a restore only for damage that lasts") {
  using enum repair::RemedyKind;
  for (const repair::RemedyKind kind : {reads_again, alone, needs_restart}) {
    INFO(marker_of(kind));
    const std::string step = damage_step({.condition = Condition::left_alone, .remedy_kind = kind});
    CHECK(step.find(" member") == std::string::npos);
    CHECK((step.find("restore") != std::string::npos) == (kind == alone));
  }
}

TEST_CASE("a member that waits with a damaged log gets no advice about founding a cluster") {
  DoctorInput in;
  in.health.phase = StartupPhase::waiting_for_peers;
  in.health.damage = "segment 3";
  in.damage.own.condition = Condition::stuck;
  const std::vector<Finding> findings = diagnose(in);
  CHECK(findings.front().about == damage_subject);
  CHECK(std::ranges::count(findings, Severity::problem, &Finding::severity) == 1);
}

TEST_CASE("a repair is told for a day") {
  DoctorInput in = scrubbed_member();
  in.damage.own.damage = "a table";
  CHECK(about_damage(in)[0].severity == Severity::ok);
  in.damage.own.repairs_in_a_day = 1;
  in.damage.others = {{base::NodeId(2), "ww-2", repair::Report{.repairs_in_a_day = 3}}};
  CHECK(about_damage(in)[0].text == "ww-2 was mended 3 times within a day");
  CHECK(about_damage(in)[1].text == "this member was mended once within a day, last of: a table");
  CHECK(about_damage(in)[1].severity == Severity::warning);
}

TEST_CASE("the scrub's age is told, with a warning beyond two intervals or when it is off") {
  DoctorInput in = scrubbed_member();
  CHECK(about_damage(in)[0].text == "none is known; the last whole scrub ended 3 h ago");
  in.damage.own.scrub = {.age_seconds = 2 * 86'400UL};
  CHECK(about_damage(in)[0].severity == Severity::ok);
  ++in.damage.own.scrub.age_seconds;
  CHECK(about_damage(in)[0].severity == Severity::warning);
  CHECK_THAT(about_damage(in)[0].text, contains_text("no scrub has ended yet, in 48 h"));
  in = scrubbed_member();
  in.damage.is_scrub_off = true;
  CHECK(about_damage(in)[0].severity == Severity::warning);
}

}  // namespace
}  // namespace whitewater::status
