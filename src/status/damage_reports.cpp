#include "status/damage_reports.hpp"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <charconv>

#include "api/json/writer.hpp"
#include "base/json_fields.hpp"

namespace whitewater::status {
namespace {

// By the enumerators' numbers.
constexpr std::array<std::string_view, 6> condition_names{"whole",    "mending", "stuck",
                                                          "disputed", "worn",    "left_alone"};
constexpr std::array<std::string_view, repair::part_count> part_names{"store", "log", "small_file", "difference"};

template <class Io, class Pass>
void each_pass_field(Io& io, Pass& pass) {
  io.number("number", pass.number);
  io.flag("running", pass.is_running);
  io.number("done_bytes", pass.done_bytes);
  io.number("total_bytes", pass.total_bytes);
  io.number("age_seconds", pass.age_seconds);
  io.flag("ever_ended", pass.has_ever_ended);
  io.number("read_bytes_total", pass.read_bytes_total);
}

template <class Io, class Report>
void each_report_field(Io& io, Report& report) {
  io.condition("condition", report.condition);
  io.text("damage", report.damage);
  io.text("remedy", report.remedy);
  io.number("copied_bytes", report.copied_bytes);
  io.number("store_bytes", report.store_bytes);
  io.number("repairs_in_a_day", report.repairs_in_a_day);
  io.number("repairs_total", report.repairs_total);
  io.nested("found_total", [&](Io& inner) {
    for (std::size_t i = 0; i < repair::part_count; ++i) inner.number(part_names[i], report.found_total[i]);
  });
  io.nested("scrub", [&](Io& inner) { each_pass_field(inner, report.scrub); });
  io.nested("comparison", [&](Io& inner) { each_pass_field(inner, report.comparison); });
  io.flag("last_comparison_partial", report.is_last_comparison_partial);
}

struct ReportWriter {
  api::JsonWriter& json;

  void condition(std::string_view key, repair::Condition value) { json.key(key).string(describe(value)); }
  void text(std::string_view key, const std::string& value) { json.key(key).string(value); }
  void number(std::string_view key, std::uint64_t value) { json.key(key).number(value); }
  void flag(std::string_view key, bool value) { json.key(key).boolean(value); }
  void nested(std::string_view key, const auto& fields) {
    json.key(key).begin_object();
    fields(*this);
    json.end_object();
  }
};

struct ReportReader {
  const boost::json::object& object;

  void condition(std::string_view key, repair::Condition& value) {
    const auto* found = std::ranges::find(condition_names, base::text_of(object, key));
    value = found == condition_names.end() ? repair::Condition::stuck
                                           : static_cast<repair::Condition>(found - condition_names.begin());
  }
  void text(std::string_view key, std::string& value) { value = base::text_of(object, key); }
  template <class Number>
  void number(std::string_view key, Number& value) {
    value = static_cast<Number>(base::number_of(object, key));
  }
  void flag(std::string_view key, bool& value) { value = base::flag_of(object, key); }
  void nested(std::string_view key, const auto& fields) {
    const boost::json::value* found = object.if_contains(key);
    if (found == nullptr || !found->is_object()) return;
    ReportReader inner{found->get_object()};
    fields(inner);
  }
};

}  // namespace

std::string_view describe(repair::Condition condition) {
  const auto number = static_cast<std::size_t>(condition);
  return number < condition_names.size() ? condition_names[number] : "unknown";
}

std::string_view describe(repair::Part part) { return part_names.at(static_cast<std::size_t>(part)); }

std::string encode_reports(std::span<const repair::MemberReport> members) {
  std::string out;
  api::JsonWriter json(out);
  ReportWriter writer{json};
  json.begin_array();
  for (const repair::MemberReport& member : members) {
    json.begin_object();
    writer.text("id", base::to_hex(member.id));
    writer.text("name", member.name);
    writer.flag("earlier_version", member.is_earlier_version);
    if (const auto& report = member.report) {
      writer.nested("report", [&](ReportWriter& inner) { each_report_field(inner, *report); });
    }
    json.end_object();
  }
  json.end_array();
  return out;
}

std::optional<std::vector<repair::MemberReport>> parse_reports(std::string_view body) {
  boost::system::error_code error;
  const boost::json::value parsed = boost::json::parse(body, error);
  if (error || !parsed.is_array()) return std::nullopt;
  std::vector<repair::MemberReport> members;
  for (const boost::json::value& item : parsed.get_array()) {
    if (!item.is_object()) return std::nullopt;
    ReportReader reader{item.get_object()};
    repair::MemberReport& member = members.emplace_back();
    const std::string id = base::text_of(reader.object, "id");
    if (std::from_chars(id.data(), id.data() + id.size(), member.id.value, 16).ec != std::errc()) return std::nullopt;
    reader.text("name", member.name);
    reader.flag("earlier_version", member.is_earlier_version);
    reader.nested("report", [&](ReportReader& inner) { each_report_field(inner, member.report.emplace()); });
  }
  return members;
}

}  // namespace whitewater::status
