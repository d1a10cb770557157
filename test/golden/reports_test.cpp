// The JSON of every report, and what its reader makes of another version's or of bad input.
#include "cli/doctor_report.hpp"
#include "cli/top_report.hpp"
#include "golden/golden.hpp"
#include "status/damage_reports.hpp"
#include "status/door.hpp"
#include "status/member_stats.hpp"
#include "status/overview.hpp"
#include "status/quotas.hpp"
#include "status/top.hpp"

namespace whitewater::golden {
namespace {

// Reads each input, and writes it again.
template <class Parse, class Encode>
std::string round_trips(std::string_view name, Parse parse, Encode encode, std::vector<std::string> inputs) {
  inputs.insert(inputs.end(), {"", "7", "{}", "[]", "[{}]", "[7]"});
  std::string text = fmt::format("# {}\n", name);
  for (const std::string& input : inputs) {
    const auto parsed = parse(input);
    text += fmt::format("<{}\n>{}\n", input, parsed ? encode(*parsed) : "refused");
  }
  return text;
}

constexpr const char* member_json =
    R"([{"name":"m\"1\u0001é","id":"a1","role":"leader","term":1,"commit_index":2,"applied_index":3,"address":"m1:1",)"
    R"("log_strategy":"uring","reactor":"epoll","zone":"z","node_name":"n","preferred_leader_zone":"p","leader":"a2",)"
    R"("healthy":true,"reason":"r","unix_ms":4,"votes":true,"without_vote_since":5,"removed_at":6,"first_ordinal":"7",)"
    R"("removals":[{"id":"a3","unix_seconds":8},9],"peer_tls":"closed","version":"1.2.3","stats":{"keys":[1]},"later":1}])";
constexpr const char* damage_json =
    R"([{"id":"a1","name":"m1","earlier_version":true,"report":{"condition":"left_alone","damage":"d","remedy":"r",)"
    R"("copied_bytes":1,"store_bytes":2,"repairs_in_a_day":3,"repairs_total":4,"last_comparison_partial":true,)"
    R"("found_total":{"store":5,"log":6,"small_file":7,"difference":8},"comparison":{"number":9},"scrub":{"number":10,)"
    R"("running":true,"done_bytes":11,"total_bytes":12,"age_seconds":13,"ever_ended":true,"read_bytes_total":14}}}])";
constexpr const char* leader_json =
    R"({"problem":"p","source_version":"3.6.0","step":"s","done_bytes":1,"total_bytes":4,"refusal":"r","has_checked":true,)"
    R"("obstacles":["a",1,"b"],"other_clients":["c"],"may_be_missing":"m"})";

std::string standby_reports() {
  std::string text = "# standby\n";
  for (const char* phase : {"none", "starting", "loading", "refused", "following", "holding", "fenced", "undoing",
                            "diverged", "forced", "promoted"}) {
    text +=
        encode_standby(status::parse_standby(fmt::format(R"({{"phase":"{}","reason":"r"}})", phase)).value()) + "\n";
  }
  const std::string full =
      R"({"phase":"following","endpoints":"e:1","source_cluster":"c1","forwards":true,"revision":1,"source_revision":2,)"
      R"("lag_ms":3,"silence_ms":4,"link_problem":"l","restarts":5,"restart_reason":"rr","attempts":6,"promoted_revision":7,)"
      R"("reason":"r","was_forced":true,"is_fenced":true,"leader":)";
  return text + encode_standby(status::parse_standby(full + leader_json + "}").value()) + "\n";
}

std::string top_reports() {
  const kv::PrefixTally tally{{1, 2000}, 3000, {-4, -5000}, 6, {7000, 8000, 9000}};
  const kv::PrefixRankings rankings{tally, {{"/a\xff", tally}}, {{"", {}}}, {}};
  const std::vector<kv::QuotaUse> quotas{{{"/a\xff", 10}, {9, 2}, 3}, {{"/b", kv::Quota::no_limit, 5, true}}};
  status::Top top{.member = "m1"};
  std::string text = "# quotas\n" + status::to_json(quotas) + "\n# top\n";
  const auto add = [&] { text += encode_top(top) + cli::format_top(status::parse_top(encode_top(top)).value(), 5); };
  add();
  top.clients = {{{{"app", "::1", 9}, {{1, 2, 3}, 4, 5, 6, 7, 8}}, {"m1", "m2"}}, {}};
  top.missing = {{"m3", "does not answer"}};
  for (const int seconds : {0, 15}) {
    top.keys = status::top_keys("/", rankings, base::seconds(seconds), quotas);
    add();
  }
  return text;
}

std::string page_reports() {
  status::MemberStats stats{1, 2, true, {{"index", 3, 4}}, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
  const base::Instant now = base::Instant() + base::seconds(9);
  std::string text = "# stats\n" + encode_stats(stats, {}, now) + "\n";
  stats.clients = {{{"app", "::1", 9}, {{1, 2, 3}}}};
  text += encode_stats(stats, {{base::Instant(), base::seconds(3), {1, 2, 3}, 4, {{5, 6}}}}, now) + "\n";
  status::Overview overview{0xa1, status::parse_member_table(member_json).value(),
                            status::parse_reports(damage_json).value()};
  overview.doctor.name = "m1";
  overview.events = {{1, 2, 3, "joined", "a1", "m1:1", "\"why\""}};
  const status::Probe healthz{.kind = status::ProbeKind::healthz};
  return text + "# overview\n" + encode_overview(overview) + "# healthz\n" +
         answer_probe(healthz, {.phase_text = "p"}).body;
}

TEST_CASE("the reports have their recorded JSON") {
  std::string text =
      round_trips("members", status::parse_member_table, status::encode_member_table,
                  {member_json, R"([{"name":1,"id":"x","term":"2","healthy":1,"removals":{},"stats":[]}])"});
  text += round_trips("damage", status::parse_reports, status::encode_reports,
                      {damage_json, R"([{"id":"1","report":{"condition":"later"}},{"id":"2","report":7}])"});
  text += round_trips("standby order", status::parse_order, status::encode_order,
                      {R"({"action":"verify","ticket":1,"accepts_clients":true,"revision":2,"key":"/w=="})",
                       R"({"action":"check"})", R"({"action":"later"})", R"({"action":"force","key":"?"})",
                       R"({"action":"verify","revision":9223372036854775808})"});
  text += round_trips("standby leader", status::parse_leader, status::encode_leader, {leader_json});
  text += round_trips(
      "compared page", status::parse_page, status::encode_page,
      {R"({"revision":1,"keys":2,"keys_left":3,"difference_count":4,"differences":["d"],"next_key":"YQ=="})"});
  text += round_trips(
      "quota change", status::parse_quota_change, status::encode_quota_change,
      {R"({"prefix_base64":"YQ==","keys_max":0,"bytes_max":2,"warn_only":true})",
       R"({"prefix_base64":"YQ==","remove":true})", R"({"prefix_base64":"YQ==","keys_max":-1,"bytes_max":2})",
       R"({"prefix_base64":"YQ==","keys_max":1,"byte_max":2})"});
  text +=
      round_trips("door", status::parse_door, status::encode_door,
                  {R"({"id":"a1","takes_logins":true,"pass":"0f"})", R"({"id":"a1"})", R"({"id":"a1","pass":"&"})"});
  text += round_trips(
      "doctor", std::bind_front(cli::parse_doctor, "e:1"), [](const auto& one) { return cli::doctor_as_json({one}); },
      {R"({"name":"m1","address":"m1:1","ready":true,"findings":[{"severity":"ok","about":"a","text":"t","next_step":"n"}]})",
       R"({"findings":[7]})"});
  check("reports.txt", text + standby_reports() + top_reports() + page_reports());
}

}  // namespace
}  // namespace whitewater::golden
