#include "cli/undo/plan_report.hpp"

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "base/utf8.hpp"
#include "cli/print.hpp"
#include "cli/undo/wording.hpp"

namespace whitewater::cli {
namespace {

struct Action {
  undo::Kind kind;
  const char* verb;
  const char* json_name;
};
constexpr std::array<Action, undo::kind_count> plan_actions{{{undo::Kind::added, "Bring back", "bring_back"},
                                                             {undo::Kind::changed, "Revert", "revert"},
                                                             {undo::Kind::deleted, "Delete", "delete"}}};

struct Part {
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  std::vector<std::string> first_keys;
};

Part part_of(const undo::Plan& plan, undo::Kind kind, std::size_t listed_max) {
  Part part;
  for (const undo::Difference& step : plan.steps) {
    if (step.kind() != kind) continue;
    if (part.count++ < listed_max) part.first_keys.push_back(step.key);
    part.bytes += (step.to.exists() ? step.to : step.from).value_bytes;
  }
  return part;
}

std::string key_lines(std::span<const std::string> first_keys, std::uint64_t count) {
  std::string text;
  for (const std::string& key : first_keys) text += "    " + base::key_text(key) + "\n";
  if (count > first_keys.size())
    text += fmt::format("    and {} more; --all lists each\n", with_commas(count - first_keys.size()));
  return text;
}

}  // namespace

std::string format_plan(const undo::Plan& plan, std::size_t listed_max) {
  std::string text;
  for (const Action& action : plan_actions) {
    const Part part = part_of(plan, action.kind, listed_max);
    if (part.count == 0) continue;
    text += fmt::format("  {} {} ({})\n{}", action.verb, count_of(part.count, "key"), describe_bytes(part.bytes),
                        key_lines(part.first_keys, part.count));
  }
  for (const auto& [count, why] : {std::pair{plan.changed, "changed since; --revert-changed would revert"},
                                   {plan.added, "added since; --delete-added would delete"},
                                   {plan.leased, "with a lease, then or now"}}) {
    if (count != 0) text += fmt::format("  Leave {} {}\n", count_of(count, "key"), why);
  }
  return text + (plan.overtaken.empty()
                     ? ""
                     : "  Leave " + format_left(plan.overtaken, "that somebody has changed since", listed_max));
}

std::string format_left(const std::vector<std::string>& keys, std::string_view why, std::size_t listed_max) {
  return fmt::format("{} {}\n{}", count_of(keys.size(), "key"), why,
                     key_lines(std::span(keys).first(std::min(keys.size(), listed_max)), keys.size()));
}

boost::json::object json_of_plan(const undo::Plan& plan, std::size_t listed_max) {
  boost::json::object object;
  for (const Action& action : plan_actions) {
    const Part part = part_of(plan, action.kind, listed_max);
    object[action.json_name] = {{"count", part.count}, {"bytes", part.bytes}, {"keys", json_of_keys(part.first_keys)}};
  }
  object["left"] = {{"changed", plan.changed}, {"added", plan.added}, {"leased", plan.leased}};
  return object;
}

boost::json::array json_of_keys(const std::vector<std::string>& keys) {
  boost::json::array list;
  for (const std::string& key : keys) list.push_back(json_of_key(key));
  return list;
}

}  // namespace whitewater::cli
