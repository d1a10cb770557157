// Each rule of the flush policy, without RocksDB. rocksdb_tables_test.cpp shows the tables that the rules lead to.
#include "kv/flush_planner.hpp"

#include <initializer_list>
#include <vector>

#include "catch.hpp"

namespace whitewater::kv::test {
namespace {

using Step = FlushStep;
using Steps = std::vector<FlushStep>;
using Revisions = std::vector<Revision>;

constexpr std::uint64_t separate_bytes = 200;

Revisions revisions_of(std::span<const RecordId> ids) {
  Revisions revisions;
  for (const RecordId id : ids) revisions.push_back(id.main);
  return revisions;
}

// A planner whose store was opened at revision 50.
struct Planned {
  Planned() {
    StoreMeta meta;
    meta.current = 50;
    planner.on_meta(meta);
  }

  [[nodiscard]] WriteGroup next_entry(Revision added_revisions = 1) const {
    WriteGroup group{{}, {}, planner.meta()};
    group.meta.applied = group.meta.applied.next();
    group.meta.current += added_revisions;
    return group;
  }
  // Valid until the next call.
  WriteGroup compaction_step(std::initializer_list<Revision> erased) {
    erases.clear();
    for (const Revision revision : erased) erases.push_back({revision, 0});
    return {.puts = {}, .erases = erases, .meta = planner.meta(), .is_compaction = true};
  }
  FlushNeed write_entry(std::uint64_t buffered_bytes = 0) { return planner.on_written(next_entry(), buffered_bytes); }
  bool holds(std::initializer_list<Revision> erased) { return planner.maybe_hold(compaction_step(erased)); }
  [[nodiscard]] Revisions held() const { return revisions_of(planner.held_erases()); }

  // The steps that were asked for. All succeed but `failing`.
  Steps flush(const FlushConditions& conditions = {separate_bytes}, Step failing = Step::done) {
    Steps steps;
    Step step = planner.begin_flush(conditions);
    for (; step != Step::done && steps.size() < 10; step = planner.on_step(step, step != failing))
      steps.push_back(step);
    return steps;
  }

  FlushPlanner planner{{.write_buffer_bytes = 800, .separate_table_bytes_min = separate_bytes, .held_erases_max = 3}};
  std::vector<RecordId> erases;
};

TEST_CASE("0019: a write buffer is flushed before RocksDB finds it full") {
  Planned store;
  CHECK(store.write_entry(699) == FlushNeed::none);
  CHECK(store.write_entry(700) == FlushNeed::now);
}

TEST_CASE("only the end of a compaction asks whether room is short") {
  Planned store;
  WriteGroup step = store.compaction_step({2});
  CHECK(store.planner.on_written(step, 0) == FlushNeed::none);
  step.meta.compaction_finished = 40;
  CHECK(store.planner.on_written(step, 0) == FlushNeed::if_room_is_short);
  CHECK(store.write_entry() == FlushNeed::none);
  step = store.compaction_step({});
  step.meta.compaction_finished = 45;
  CHECK(store.planner.on_written(step, 700) == FlushNeed::now);
}

TEST_CASE("a flush that is put off is due after each write until it begins") {
  Planned store;
  SECTION("the disk has no room") { CHECK(store.flush({.lacks_room = true}).empty()); }
  SECTION("a bulk write is under way") { CHECK(store.flush({.is_in_bulk_write = true}).empty()); }
  SECTION("all write buffers are taken") {
    CHECK(store.flush({0}, Step::switch_small_table) == Steps{Step::switch_small_table});
  }
  CHECK(store.planner.is_flush_due());
  CHECK(store.write_entry() == FlushNeed::now);
  CHECK(store.write_entry() == FlushNeed::now);
  store.flush();
  CHECK_FALSE(store.planner.is_flush_due());
  CHECK(store.write_entry() == FlushNeed::none);
}

TEST_CASE("a group erases the meta record before it, unless there is none or it has the same name") {
  const Planned store;
  CHECK(store.planner.plan(store.next_entry()).old_meta == 50);
  CHECK_FALSE(store.planner.plan(store.next_entry(0)).old_meta);
  CHECK_FALSE(store.planner.plan(store.next_entry(0)).lowers_revision);
  CHECK_FALSE(FlushPlanner({}).plan(store.next_entry()).old_meta);
}

TEST_CASE("0019: a separate table keeps the meta record that ends it") {
  Planned store;
  CHECK(store.flush({separate_bytes}) == Steps{Step::switch_separate_table});
  CHECK_FALSE(store.planner.plan(store.next_entry()).old_meta);
  store.write_entry();
  CHECK(store.planner.plan(store.next_entry()).old_meta == 51);
}

TEST_CASE("0019: without a separate table no meta record stays and no erase is held") {
  Planned store;
  SECTION("nothing was flushed") {}
  SECTION("the table is small") { CHECK(store.flush({separate_bytes - 1}) == Steps{Step::switch_small_table}); }
  SECTION("the switch has failed") { store.flush({separate_bytes}, Step::switch_separate_table); }
  CHECK(store.planner.plan(store.next_entry()).old_meta == 50);
  CHECK_FALSE(store.holds({2}));
  CHECK(store.held().empty());
}

TEST_CASE("0019: a founding that lowers the revision erases the meta record of a separate table too") {
  Planned store;
  store.flush();
  const GroupPlan plan = store.planner.plan(store.next_entry(-10));
  CHECK(plan.lowers_revision);
  CHECK(plan.old_meta == 50);
}

TEST_CASE("0019: held erases follow the next separate table, in a table of their own") {
  Planned store;
  store.flush();
  REQUIRE(store.holds({2}));
  REQUIRE(store.holds({3}));
  CHECK(store.planner.plan(store.next_entry()).held_erases.empty());
  store.write_entry();
  CHECK(store.flush({0}) == Steps{Step::switch_small_table});
  CHECK(store.held() == Revisions{2, 3});

  const Steps all{Step::switch_separate_table, Step::write_held_erases, Step::switch_erases};
  SECTION("all steps succeed") {
    CHECK(store.flush() == all);
    CHECK(store.held().empty());
    CHECK_FALSE(store.planner.is_flush_due());
  }
  SECTION("refused erases wait for the next table") {
    CHECK(store.flush({separate_bytes}, Step::write_held_erases) == Steps{all[0], all[1]});
    CHECK(store.held() == Revisions{2, 3});
    CHECK_FALSE(store.planner.is_flush_due());
  }
  SECTION("written erases are not written again when their switch fails") {
    CHECK(store.flush({separate_bytes}, Step::switch_erases) == all);
    CHECK(store.held().empty());
    CHECK(store.planner.is_flush_due());
  }
}

TEST_CASE("0019: only the erases of a compaction are held") {
  Planned store;
  store.flush();
  WriteGroup group = store.compaction_step({2});
  group.is_compaction = false;
  CHECK_FALSE(store.planner.maybe_hold(group));
  CHECK(store.held().empty());
}

TEST_CASE("0019: the last step of a compaction is written at once, with all held erases") {
  Planned store;
  store.flush();
  REQUIRE(store.holds({2, 3}));
  WriteGroup last = store.compaction_step({4});
  last.meta.compaction_finished = 40;
  CHECK_FALSE(store.planner.maybe_hold(last));
  CHECK(revisions_of(store.planner.plan(last).held_erases) == Revisions{2, 3});
  (void)store.planner.on_written(last, 0);
  CHECK(store.held().empty());
}

TEST_CASE("0019: at the limit of held erases, holding ends until the next separate table") {
  Planned store;
  store.flush();
  REQUIRE(store.holds({2, 3, 4}));
  const WriteGroup step = store.compaction_step({5});
  CHECK_FALSE(store.planner.maybe_hold(step));
  CHECK(revisions_of(store.planner.plan(step).held_erases) == Revisions{2, 3, 4});
  (void)store.planner.on_written(step, 0);
  CHECK_FALSE(store.holds({6}));
  store.flush();
  CHECK(store.holds({7}));
}

}  // namespace
}  // namespace whitewater::kv::test
