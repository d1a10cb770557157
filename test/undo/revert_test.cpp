#include "undo/revert.hpp"

#include <fmt/format.h>

#include "catch.hpp"
#include "undo/map_state.hpp"

namespace whitewater::undo {
namespace {

// Takes the history of one key, with a letter for each value and - for a delete, and | around the revisions that are taken
// back. Returns what the key is to hold.
std::string reverted(std::string_view history, std::optional<Kind> only = std::nullopt) {
  std::string saved;
  Revert revert(only, [&](std::string_view value) { return (saved += value).size() - value.size(); });
  std::map<std::string, MapState::Pair, std::less<>> now;
  auto before = now;
  int bars = 0;
  kv::Revision revision = 1;
  for (const char& step : history) {
    if (step == '|') {
      if (++bars == 1) before = now;
      continue;
    }
    const Kind of_put = now.empty() ? Kind::added : Kind::changed;
    now["k"] = {{step}, ++revision, step == 'L' ? 7 : 0};
    if (bars == 1) revert.add({revision, {}, step == '-' ? Kind::deleted : of_put, "k", {&step, 1}, now["k"].lease});
    if (step == '-') now.clear();
  }
  const Plan plan = std::move(revert).finish(MapState(before), MapState(now));
  if (plan.steps.empty())
    return fmt::format("left:{}{}", plan.overtaken.empty() ? "" : "overtaken", plan.leased.empty() ? "" : "leased");
  const Difference& step = plan.steps.front();
  if (step.from.exists()) CHECK(saved.substr(step.from.saved_at, 1) == now.at("k").value);
  return (step.to.exists() ? saved.substr(step.to.saved_at, 1) : "-") +
         (plan.written_before_delete.empty() ? "" : " named");
}

}  // namespace

TEST_CASE("S198: a revert gives each key what it held just before its change") {
  CHECK(reverted("ab|-|") == "b");
  CHECK(reverted("a|bc|") == "a");
  CHECK(reverted("a-|bc|") == "-");
  CHECK(reverted("a|-b|") == "a");
  CHECK(reverted("a|bc-|") == "c named");
  CHECK(reverted("|a-|") == "a named");
}

TEST_CASE("S198: a revert leaves later writes, the other kinds of change, and keys with a lease") {
  CHECK(reverted("a|b|c") == "left:overtaken");
  CHECK(reverted("a|b|-") == "left:overtaken");
  CHECK(reverted("a|-|b") == "left:overtaken");
  CHECK(reverted("a|b|a") == "left:");
  CHECK(reverted("a|b|cb") == "a");
  CHECK(reverted("a|b|", Kind::deleted) == "left:");
  CHECK(reverted("a|-b|", Kind::deleted) == "left:overtaken");
  CHECK(reverted("|abc|", Kind::changed) == "a");
  CHECK(reverted("a|b-cd|", Kind::changed) == "c");
  CHECK(reverted("L|-|") == "left:leased");
  CHECK(reverted("a|L-|") == "left:leased");
  CHECK(reverted("a|L|") == "left:leased");
}

}  // namespace whitewater::undo
