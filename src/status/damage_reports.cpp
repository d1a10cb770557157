#include "status/damage_reports.hpp"

#include <array>

#include "status/fields.hpp"

namespace whitewater::status {
namespace {

// The names of repair::Condition and repair::Part, indexed by enumerator value.
constexpr std::array<std::string_view, 6> condition_names{"whole",    "mending", "stuck",
                                                          "disputed", "worn",    "left_alone"};
constexpr std::array<std::string_view, repair::part_count> part_names{"store", "log", "small_file", "difference"};

}  // namespace

std::string_view describe(repair::Condition condition) {
  const auto number = static_cast<std::size_t>(condition);
  return number < condition_names.size() ? condition_names[number] : "unknown";
}

std::string_view describe(repair::Part part) { return part_names.at(static_cast<std::size_t>(part)); }

void fields(Fields& io, repair::PassReport& pass) {
  io("number", pass.number);
  io("running", pass.is_running);
  io("done_bytes", pass.done_bytes);
  io("total_bytes", pass.total_bytes);
  io("age_seconds", pass.age_seconds);
  io("ever_ended", pass.has_ever_ended);
  io("read_bytes_total", pass.read_bytes_total);
}

void fields(Fields& io, repair::Report& report) {
  io.choice("condition", report.condition, condition_names, repair::Condition::stuck);
  io("damage", report.damage);
  io("remedy", report.remedy);
  if (io.is_reading()) report.remedy_kind = repair::decode_remedy_kind(report.remedy);
  io("copied_bytes", report.copied_bytes);
  io("store_bytes", report.store_bytes);
  io("repairs_in_a_day", report.repairs_in_a_day);
  io("repairs_total", report.repairs_total);
  io("found_total", [&](Fields& inner) {
    for (std::size_t i = 0; i < repair::part_count; ++i) inner(part_names[i], report.found_total[i]);
  });
  io("scrub", report.scrub);
  io("comparison", report.comparison);
  io("last_comparison_partial", report.is_last_comparison_partial);
}

void fields(Fields& io, repair::MemberReport& member) {
  io.require(io.id("id", member.id.value));
  io("name", member.name);
  io("earlier_version", member.is_earlier_version);
  io("report", member.report);
}

std::string encode_reports(std::span<const repair::MemberReport> members) { return to_json(members); }

std::optional<std::vector<repair::MemberReport>> parse_reports(std::string_view body) {
  return from_json<std::vector<repair::MemberReport>>(body);
}

}  // namespace whitewater::status
