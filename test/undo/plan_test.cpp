#include "undo/plan.hpp"

#include <algorithm>

#include "backup/random_store.hpp"
#include "catch.hpp"
#include "undo/map_state.hpp"
#include "undo/plan_file.hpp"

namespace whitewater::undo {
namespace {

using backup::test::MemoryFile;
using backup::test::refusal_of;

using Names = std::vector<std::string>;
constexpr Scope whole_scope{true, true};

struct Saved {
  Saved(const MapState& present, const MapState& past, Scope scope, Lineage lineage = Lineage::same) {
    PlanWriter writer([this](std::string_view piece) { bytes += piece; });
    plan = make_plan(present, past, lineage, {{Pattern({""}, true)}}, scope,
                     [&](std::string_view value) { return writer.add_value(value); });
    writer.finish(base::ClusterId(5), 7, plan.steps);
  }

  Plan plan;
  std::string bytes;
};

// Each step as key:before>after.
std::string steps_in(const std::string& bytes) {
  const MemoryFile file(bytes);
  std::string text;
  for (const Difference& step : read_plan(file).steps) {
    std::string before = "-";
    std::string after = "-";
    if (step.from.exists()) read_saved_value(file, step.from, before);
    if (step.to.exists()) read_saved_value(file, step.to, after);
    text += fmt::format("{}:{}>{} ", step.key, before, after);
  }
  return text;
}

Saved example(Scope scope) {
  const MapState past({{"changed", {"old"}},
                       {"empty", {""}},
                       {"gone", {"back"}},
                       {"lock", {"a", 3, 77}},
                       {"locked", {"free"}},
                       {"rewritten", {"same"}},
                       {"untouched", {"u"}}});
  const MapState present({{"added", {"new", 9}},
                          {"changed", {"now", 9}},
                          {"held", {"b", 9, 78}},
                          {"locked", {"c", 9, 78}},
                          {"rewritten", {"same", 9}},
                          {"untouched", {"u"}}});
  return {present, past, scope};
}

}  // namespace

TEST_CASE("S149: by default only missing keys come back, and a key with a lease is never written") {
  const Saved careful = example({});
  CHECK(steps_in(careful.bytes) == "empty:-> gone:->back ");
  CHECK(careful.plan.changed == Names{"changed"});
  CHECK(careful.plan.added == Names{"added"});
  CHECK(careful.plan.leased == Names{"held", "lock", "locked"});
  CHECK(steps_in(example({.reverts_changed = true}).bytes) == "changed:now>old empty:-> gone:->back ");
  CHECK(steps_in(example({.deletes_added = true}).bytes) == "added:new>- empty:-> gone:->back ");
  CHECK(example(whole_scope).plan.leased.size() == 3);
}

TEST_CASE("S150: in another history the same revision may hold another value") {
  CHECK(Saved(MapState({{"k", {"ours"}}}), MapState({{"k", {"theirs"}}}), whole_scope, Lineage::unknown)
            .plan.steps.size() == 1);
}

TEST_CASE("S150: a history that is only presumed to be the same decides no write, however many keys there are") {
  std::map<std::string, MapState::Pair, std::less<>> pairs{{"k", {"ours"}}};
  CHECK(Saved(MapState(pairs), MapState({{"k", {"theirs"}}}), {}, Lineage::presumed).plan.changed == Names{"k"});
  for (int i = 0; i < 11'000; ++i) pairs[std::to_string(i)] = {"unchanged secret"};
  const MapState present(pairs);
  pairs["k"].value = "theirs";
  const Saved saved(present, MapState(pairs), whole_scope, Lineage::presumed);
  CHECK(steps_in(saved.bytes) == "k:ours>theirs ");
  CHECK(saved.bytes.find("unchanged secret") == std::string::npos);
}

TEST_CASE("S200: a key that has got a lease or another one has changed, also with the same value") {
  const MapState past({{"lasting", {"v"}}, {"moved", {"v", 2, 7}}, {"renewed", {"v", 2, 7}}});
  const MapState present({{"lasting", {"v", 9, 7}}, {"moved", {"v", 9, 8}}, {"renewed", {"v", 9, 7}}});
  CHECK(Saved(present, past, whole_scope).plan.leased == Names{"lasting", "moved"});
}

TEST_CASE("S151: the rest of a saved plan leaves what others have written, and is guarded by the present revisions") {
  const MapState later(
      {{"added", {"new", 20}}, {"changed", {"theirs", 21}}, {"empty", {"", 22, 77}}, {"gone", {"back", 23}}});
  const Plan rest = rest_of(read_plan(MemoryFile(example(whole_scope).bytes)).steps, later);
  REQUIRE(rest.steps.size() == 1);
  CHECK(rest.steps[0].key == "added");
  CHECK(rest.steps[0].from.id.main == 20);
  CHECK(rest.overtaken == std::vector<std::string>{"changed", "empty"});
}

TEST_CASE("S152: a plan's file with any byte changed, or cut anywhere, is refused") {
  const std::string bytes = example(whole_scope).bytes;
  const std::string steps = steps_in(bytes);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string changed = bytes;
    changed[at] = static_cast<char>(changed[at] ^ 0x10);
    for (const std::string& damaged : {changed, bytes.substr(0, at)}) {
      // The file also holds values that no step needs.
      std::string found = steps;
      const bool is_refused = !refusal_of([&] { found = steps_in(damaged); }).empty();
      if (!is_refused && (found != steps || at > bytes.find("back"))) FAIL("at byte " << at);
    }
  }
  CHECK_THAT(refusal_of([] { (void)read_plan(MemoryFile("a snapshot, or something else")); }),
             Catch::Matchers::StartsWith("file is no file"));
}

TEST_CASE("a plan's file of format 1 opens") {
  const std::string hex =
      "7768697465776174657220756e646f0a01616205000000000000000700000000000000010000000000000001000000020000"
      "00000000000900000000000000110000000000000001000000ca978112ca1bbdcafac231b39a23dc4d020000000000000012"
      "00000000000000010000003e23e8160039594a33894f6564e1b1346b1300000000000000744e4e74";
  std::string bytes;
  for (std::size_t at = 0; at + 1 < hex.size(); at += 2)
    bytes += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
  CHECK(steps_in(bytes) == "k:a>b ");
  CHECK(read_plan(MemoryFile(bytes)).cluster == base::ClusterId(5));
}

TEST_CASE("S153: what makes room is written first, and then the keys in the order of their creation") {
  const MapState past({{"a-child", {"v", 5}}, {"shrinks", {"v", 6}}, {"z-owner", {"v", 4}}});
  const MapState present({{"added", {"v", 9}}, {"shrinks", {"long", 9}}});
  const Saved saved(present, past, whole_scope);
  std::string order;
  for (const Difference* step : write_order(saved.plan.steps)) order += step->key + " ";
  CHECK(order == "shrinks added z-owner a-child ");
}

TEST_CASE("S153: a quota stops a plan only if the plan adds to what it would exceed") {
  const Saved saved(MapState({{"q/added", {"1234", 9}}}), MapState({{"q/a", {"12"}}, {"q/b", {"12"}}, {"r", {"12"}}}),
                    whole_scope);
  const auto excess = [&](const kv::Quota& quota) { return excess_over({quota, {10, 100}}, saved.plan.steps); };
  CHECK(excess({"q/", 11, 99}).empty());
  CHECK(excess({"q/", 10}) == "the prefix q/ would hold 11 keys, and its quota is 10");
  CHECK(excess({"q/", 11, 98}) == "the prefix q/ would hold 99 bytes, and its quota is 98");
  CHECK(excess({"q/", 1, 1, true}).empty());
  CHECK(excess({"q/add", 1, 1}).empty());
  CHECK(excess({"p", 1, 1}).empty());
}

}  // namespace whitewater::undo
