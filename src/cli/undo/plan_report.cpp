#include "cli/undo/plan_report.hpp"

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "cli/print.hpp"
#include "cli/undo/wording.hpp"

namespace whitewater::cli {
namespace {

struct Action {
  undo::Kind kind;
  const char* verb;
  const char* verb_of_import;
  const char* json_name;
};
constexpr std::array<Action, undo::kind_count> plan_actions{{{undo::Kind::added, "Bring back", "Add", "bring_back"},
                                                             {undo::Kind::changed, "Revert", "Overwrite", "revert"},
                                                             {undo::Kind::deleted, "Delete", "Delete", "delete"}}};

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

std::string key_lines(std::span<const std::string> keys, std::uint64_t count, std::size_t listed_max) {
  keys = keys.first(std::min(keys.size(), listed_max));
  std::string text;
  for (const std::string& key : keys) text += "    " + base::key_text(key) + "\n";
  if (count > keys.size()) text += fmt::format("    and {} more; --all lists each\n", with_commas(count - keys.size()));
  return text;
}

}  // namespace

std::string format_plan(const undo::Plan& plan, std::size_t listed_max, Purpose purpose) {
  std::string text;
  for (const Action& action : plan_actions) {
    const Part part = part_of(plan, action.kind, listed_max);
    if (part.count == 0) continue;
    text += fmt::format("  {} {} ({})\n{}", purpose == Purpose::import ? action.verb_of_import : action.verb,
                        count_of(part.count, "key"), describe_bytes(part.bytes),
                        key_lines(part.first_keys, part.count, listed_max));
  }
  for (const auto& [keys, why] : {std::pair{&plan.changed, "changed since; --revert-changed would revert"},
                                  {&plan.added, "added since; --delete-added would delete"},
                                  {&plan.leased, "with a lease, then or now"},
                                  {&plan.overtaken, "that somebody has changed since"}}) {
    if (!keys->empty()) text += "  Leave " + format_left(*keys, why, listed_max);
  }
  if (plan.written_before_delete.empty()) return text;
  return text + (purpose == Purpose::point ? "  Not brought back: the later writes to " : "  As they were deleted: ") +
         format_left(plan.written_before_delete, "written and then deleted", listed_max);
}

std::string format_left(const std::vector<std::string>& keys, std::string_view why, std::size_t listed_max) {
  return fmt::format("{} {}\n{}", count_of(keys.size(), "key"), why, key_lines(keys, keys.size(), listed_max));
}

boost::json::object json_of_plan(const undo::Plan& plan, std::size_t listed_max) {
  boost::json::object object;
  for (const Action& action : plan_actions) {
    const Part part = part_of(plan, action.kind, listed_max);
    object[action.json_name] = {{"count", part.count}, {"bytes", part.bytes}, {"keys", json_of_keys(part.first_keys)}};
  }
  object["left"] = {{"changed", plan.changed.size()}, {"added", plan.added.size()}, {"leased", plan.leased.size()}};
  object["left_keys"] = {{"changed", json_of_keys(plan.changed, listed_max)},
                         {"added", json_of_keys(plan.added, listed_max)},
                         {"leased", json_of_keys(plan.leased, listed_max)}};
  object["written_before_delete"] = json_of_keys(plan.written_before_delete, listed_max);
  return object;
}

boost::json::array json_of_keys(std::span<const std::string> keys, std::size_t listed_max) {
  boost::json::array list;
  for (const std::string& key : keys.first(std::min(keys.size(), listed_max))) list.push_back(json_of_key(key));
  return list;
}

}  // namespace whitewater::cli
