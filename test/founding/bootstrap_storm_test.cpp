#include <utility>

#include "bootstrap_env.hpp"
#include "catch.hpp"

using namespace whitewater;
using namespace whitewater::founding;
using base::milliseconds;
using base::seconds;

namespace {

constexpr std::uint64_t stated_storms = 400;
constexpr std::uint64_t inferred_storms = 200;

void start_all(BootstrapWorld& world) {
  for (std::size_t i = 0; i < world.size(); ++i) world.start(i);
}

enum class Count { stated, inferred, replicas, growing, named, anonymous };

// Members that are numbered from 0 or 1, have no number, or are in one list, and often more of them than found.
void draw_names(WorldOptions& options, base::Rng& draw) {
  enum Kind : std::uint64_t { from_zero, from_one, unnumbered, listed, kinds_end };
  const auto kind = draw.in_range(from_zero, kinds_end - 1);
  options.is_list = kind == listed;
  options.first = kind == from_one ? 1 : 0;
  options.members = options.expect;
  if (kind != listed && draw.chance(1, 2)) {
    options.members += static_cast<std::uint32_t>(draw.in_range(1, options.expect + 1));
  }
  if (options.is_list) options.is_moving = false;
  for (std::uint32_t i = 0; i < options.members && kind >= unnumbered; ++i) {
    const std::string letter(1, static_cast<char>('a' + i));
    options.names.push_back(options.is_list && draw.chance(1, 2) ? letter + "-" + std::to_string(draw.in_range(0, 9))
                                                                 : "db" + letter);
  }
}

WorldOptions draw_world(base::Rng& draw, Count count) {
  WorldOptions options;
  options.seed = draw.next();
  const bool is_stated = count == Count::stated || count == Count::named || count == Count::anonymous;
  const auto size = static_cast<std::uint32_t>(draw.in_range(is_stated ? 2 : 3, 5));
  // At first perhaps another one than it will be.
  if (count == Count::replicas) options.replicas = static_cast<std::uint32_t>(draw.in_range(3, 6));
  options.expect = is_stated ? size : count == Count::growing ? 3 : 0;
  options.members = size + static_cast<std::uint32_t>(count == Count::stated ? draw.in_range(0, 1) : 0);
  options.lost_percent = static_cast<std::uint32_t>(draw.chance(1, 3) ? 0 : draw.in_range(0, 30));
  options.late_percent = static_cast<std::uint32_t>(draw.chance(1, 3) ? 0 : draw.in_range(0, 20));
  options.bad_answer_percent = static_cast<std::uint32_t>(draw.in_range(0, 50));
  options.garbage_percent = static_cast<std::uint32_t>(draw.chance(1, 2) ? 0 : draw.in_range(0, 50));
  options.is_jittery = true;
  options.is_moving = draw.chance(1, 3);
  if (count == Count::named) draw_names(options, draw);
  if (count == Count::anonymous) {
    options.is_anonymous = options.is_moving = true;
    if (draw.chance(1, 3)) options.members += static_cast<std::uint32_t>(draw.in_range(1, options.expect + 1));
  }
  return options;
}

// In any order, mostly close together; one of them late, in some storms by a minute.
void start_at_random(BootstrapWorld& world, base::Rng& draw, std::uint64_t window_ms) {
  const auto late = draw.in_range(0, world.size() - 1);
  const std::uint64_t late_ms = draw.chance(1, 8) ? 60000 : window_ms;
  for (std::size_t i = 0; i < world.size(); ++i) {
    const auto delay = milliseconds(draw.in_range(0, i == late ? late_ms : 1500));
    world.at(delay, [&world, i] { world.start(i); });
  }
}

void crash_at_random(BootstrapWorld& world, base::Rng& draw, std::uint64_t window_ms) {
  for (auto n = draw.in_range(0, 8); n > 0; --n) {
    const auto i = draw.in_range(0, world.size() - 1);
    const auto delay = milliseconds(draw.in_range(0, window_ms));
    const bool keep_write = draw.chance(1, 2);
    world.at(delay, [&world, i, keep_write] { world.crash(i, keep_write); });
    world.at(delay + milliseconds(draw.in_range(1, 2500)), [&world, i] { world.start(i); });
  }
  if (draw.chance(1, 3)) {
    const auto i = draw.in_range(0, world.size() - 1);
    const auto delay = milliseconds(draw.in_range(0, window_ms));
    world.at(delay, [&world, i] { world.isolate(i, true); });
    world.at(delay + seconds(3), [&world, i] { world.isolate(i, false); });
  }
  if (draw.chance(1, 4)) {  // all members, each at a new address
    const auto delay = milliseconds(draw.in_range(0, window_ms));
    for (std::size_t i = 0; i < world.size(); ++i) {
      world.at(delay, [&world, i] { world.crash(i, true); });
      world.at(delay + milliseconds(draw.in_range(1, 2500)), [&world, i] { world.start(i); });
    }
  }
}

// Each learns of the larger number at a time of its own, as from a mounted file.
void grow_at_random(BootstrapWorld& world, base::Rng& draw, std::uint64_t window_ms) {
  const auto expect = static_cast<std::uint32_t>(world.size());
  for (std::size_t i = 0; i < world.size(); ++i) {
    world.at(milliseconds(draw.in_range(0, window_ms)), [&world, i, expect] { world.give_expect(i, expect); });
  }
}

// Pod 0's disk, once or twice, and in some storms within moments of its founding.
void wipe_at_random(BootstrapWorld& world, base::Rng& draw, std::uint64_t window_ms) {
  for (auto n = draw.in_range(0, 2); n > 0; --n) {
    const auto delay = milliseconds(draw.in_range(500, window_ms));
    world.at(delay, [&world] { world.wipe(0); });
    world.at(delay + milliseconds(draw.in_range(1, 1500)), [&world] { world.start(0); });
  }
  if (!draw.chance(1, 2)) return;
  const auto delay = milliseconds(draw.in_range(0, 60));
  world.on_found = [&world, delay, is_done = false](std::size_t i) mutable {
    if (i != 0 || std::exchange(is_done, true)) return;
    world.at(delay, [&world] { world.wipe(0); });
    world.at(delay + milliseconds(300), [&world] { world.start(0); });
  };
}

// A name that came from a lost disk never answers again. Does what the founders that wait for it advise.
void empty_who_asks_for_it(BootstrapWorld& world) {
  std::vector<std::size_t> asking;
  for (std::size_t i = 0; i < world.size(); ++i) {
    const auto& fsm = world.member(i).fsm;
    if (fsm && fsm->status().next_step.find("empty the data directories") != std::string::npos) asking.push_back(i);
  }
  for (const std::size_t i : asking) world.wipe(i);
  start_all(world);
}

// One seeded storm: random start order, members late, losses, late messages, bad answers, garbage and stale addresses,
// crashes, pod 0's disk wiped, two live pods of one name.
std::string storm(std::uint64_t seed, Count count) {
  base::Rng draw(seed);
  const auto options = draw_world(draw, count);
  BootstrapWorld world(options);
  const auto pods = world.size();
  const std::uint64_t window_ms = count == Count::stated ? 9000 : 30000;
  // Names that leave a choice found nothing while more members exist than the count.
  const bool is_unnumbered = !options.names.empty() || options.is_anonymous;
  const bool has_choice = pods > options.expect && (options.first != 0 || is_unnumbered);
  // Members whose names have no number wait for one that is gone for as long as its name is remembered.
  const auto limit = is_unnumbered ? discovery::candidate_keep + seconds(120) : seconds(120);
  start_at_random(world, draw, window_ms);
  crash_at_random(world, draw, window_ms);
  if (count == Count::growing) grow_at_random(world, draw, window_ms);
  // Majority loss is data loss, which no protocol heals: of two founders none may be wiped.
  if (draw.chance(1, 2) && options.expect != 2) wipe_at_random(world, draw, window_ms);
  std::optional<std::pair<std::size_t, std::size_t>> twins;
  if (draw.chance(1, 6) && options.expect != 2 && !options.is_anonymous) {
    const auto i = draw.in_range(0, pods - 1);
    twins = std::pair(i, world.add_twin(i));
    world.at(milliseconds(draw.in_range(0, window_ms)), [&world, twin = twins->second] { world.start(twin); });
  }
  world.run_for(milliseconds(window_ms + 3000));
  if (!world.check().empty()) return world.describe();
  world.heal();
  if (count == Count::replicas) world.scale(static_cast<std::uint32_t>(pods));
  if (twins) world.end_twin(twins->first, twins->second);
  start_all(world);
  if (options.is_anonymous && !world.run_until_formed(seconds(60))) empty_who_asks_for_it(world);
  if (!world.run_until_formed(limit) && !(has_choice && world.check().empty())) {
    return "not formed\n" + world.describe();
  }
  world.run_for(seconds(8));  // what is still under way changes nothing
  return world.check().empty() && (world.is_formed() || has_choice) ? std::string() : world.describe();
}

void run_storms(std::uint64_t seeds, Count count) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const auto failure = storm(seed, count);
    if (!failure.empty()) FAIL("storm seed " << seed << "\n" << failure);
  }
}

}  // namespace

// Safety and liveness of all rules under everything that discovery, network and disks may do.
TEST_CASE("bootstrap storms with a stated count end with exactly one cluster and never hold two", "[bootstrap]") {
  run_storms(stated_storms, Count::stated);
}

TEST_CASE("bootstrap storms without a count end with exactly one cluster and never hold two", "[bootstrap]") {
  run_storms(inferred_storms, Count::inferred);
}

TEST_CASE("bootstrap storms around a StatefulSet that is scaled and read now and then end with exactly one cluster",
          "[bootstrap]") {
  run_storms(inferred_storms, Count::replicas);
}

TEST_CASE("rule 9: bootstrap storms among members of any names never hold two clusters", "[bootstrap]") {
  run_storms(stated_storms, Count::named);
}

TEST_CASE("bootstrap storms behind one DNS name, with new addresses at each start, never hold two clusters",
          "[bootstrap]") {
  run_storms(inferred_storms, Count::anonymous);
}

TEST_CASE("behind one DNS name new members found nothing while the addresses of a cluster are silent", "[bootstrap]") {
  WorldOptions options;
  options.members = 6;
  options.is_anonymous = options.is_moving = true;
  BootstrapWorld world(options);
  for (std::size_t i = 0; i < 3; ++i) world.start(i);
  REQUIRE(world.run_until_formed(seconds(60)));
  for (std::size_t i = 0; i < 3; ++i) world.isolate(i, true);
  start_all(world);
  world.run_for(seconds(900));
  for (std::size_t i = 3; i < 6; ++i) {
    REQUIRE(world.member(i).disk.state == MemberState::fresh);
    REQUIRE(world.member(i).fsm->status().reason.find("known and silent: 10.0.0.") != std::string::npos);
  }
  world.heal();
  REQUIRE(world.run_until_formed(seconds(60)));
}

TEST_CASE("bootstrap storms while the stated number of founders grows end with exactly one cluster", "[bootstrap]") {
  run_storms(inferred_storms, Count::growing);
}

// The same seed must give the same run, or a failing storm could not be repeated.
TEST_CASE("a bootstrap storm is deterministic", "[bootstrap]") {
  for (int i = 0; i < 2; ++i) {
    WorldOptions options;
    options.seed = 7;
    options.lost_percent = 20;
    options.late_percent = 10;
    options.is_jittery = true;
    static std::uint64_t steps = 0;
    BootstrapWorld world(options);
    start_all(world);
    REQUIRE(world.run_until_formed(seconds(120)));
    if (i == 1) REQUIRE(world.steps() == steps);
    steps = world.steps();
  }
}

namespace {

enum class Fate { write_lost, write_kept, disk_lost };

// One founding, with `victim` crashed after `steps`.
void crash_after(const WorldOptions& options, std::uint64_t steps, std::size_t victim, Fate fate) {
  BootstrapWorld world(options);
  start_all(world);
  for (std::uint64_t n = 0; n < steps; ++n) world.step();
  if (fate == Fate::write_kept && !world.member(victim).writing) return;  // nothing that could be kept
  if (fate == Fate::disk_lost) {
    world.wipe(victim);
  } else {
    world.crash(victim, fate == Fate::write_kept);
  }
  world.run_for(milliseconds(steps % 2 == 0 ? 50 : 3000));
  world.start(victim);
  const bool is_formed = world.run_until_formed(seconds(60));
  INFO("victim " << victim << " fate " << static_cast<int>(fate) << " step " << steps << "\n" << world.describe());
  REQUIRE(is_formed);
  world.run_for(seconds(2));
  REQUIRE(world.check().empty());
}

}  // namespace

// Every step of the protocol is a place to crash: exhaustively, each member at each event, with the write under way
// kept, lost, or the whole disk lost.
TEST_CASE("a crash at any step of the bootstrap leaves one cluster", "[bootstrap]") {
  const WorldOptions options;
  BootstrapWorld world(options);
  start_all(world);
  REQUIRE(world.run_until_formed(seconds(10)));
  for (std::size_t victim = 0; victim < 3; ++victim) {
    for (const auto fate : {Fate::write_lost, Fate::write_kept, Fate::disk_lost}) {
      for (std::uint64_t k = 0; k < world.steps(); ++k) crash_after(options, k, victim, fate);
    }
  }
}

// The rounds before a set has settled are alike; what matters is each step around a write.
TEST_CASE("a crash around any write of a bootstrap without a count leaves one cluster", "[bootstrap]") {
  WorldOptions options;
  options.expect = 0;
  options.infer_settle = seconds(2);
  BootstrapWorld world(options);
  start_all(world);
  std::set<std::uint64_t> steps;
  while (!world.is_formed()) {
    REQUIRE(world.step());
    REQUIRE(world.now() < base::Instant(seconds(200)));
    for (std::size_t i = 0; i < 3; ++i) {
      if (world.member(i).writing) steps.insert({world.steps() - 1, world.steps(), world.steps() + 1});
    }
  }
  REQUIRE(steps.size() > 10);
  for (std::size_t victim = 0; victim < 3; ++victim) {
    for (const auto fate : {Fate::write_lost, Fate::write_kept, Fate::disk_lost}) {
      for (const auto k : steps) crash_after(options, k, victim, fate);
    }
  }
}

// The case that split bitnami/consul and Redpanda: pod 0 comes back empty and sees nobody.
TEST_CASE("pod 0 without a disk that sees nobody waits, and joins when it sees the cluster", "[bootstrap]") {
  WorldOptions options;
  BootstrapWorld world(options);
  start_all(world);
  REQUIRE(world.run_until_formed(seconds(10)));
  const auto cluster = world.member(1).disk.cluster_id;
  world.wipe(0);
  world.isolate(0, true);
  world.hide(1, true);
  world.hide(2, true);
  world.start(0);
  world.run_for(seconds(600));
  REQUIRE(world.member(0).disk.state == MemberState::fresh);
  REQUIRE(world.member(0).fsm->status().phase == BootstrapPhase::looking);
  world.heal();
  world.run_for(seconds(10));
  REQUIRE(world.member(0).joined.has_value());
  REQUIRE(world.member(0).joined->cluster_id == cluster);
  REQUIRE(world.member(0).joined->members.size() == 3);
  REQUIRE_FALSE(world.member(0).found.has_value());
}

// Rule 2: no time-out ever turns waiting into bootstrapping.
TEST_CASE("an incomplete set of founders waits for ever", "[bootstrap]") {
  WorldOptions options;
  options.expect = 3;
  BootstrapWorld world(options);
  world.start(0);
  world.start(1);
  world.run_for(seconds(7200));
  for (std::size_t i = 0; i < 2; ++i) {
    REQUIRE(world.member(i).disk.state == MemberState::fresh);
    REQUIRE(world.member(i).fsm->status().reason ==
            "waiting for 3 peers: seen whitewater-0, whitewater-1; missing whitewater-2 (connection refused)");
  }
  world.start(2);
  REQUIRE(world.run_until_formed(seconds(10)));
}

// The guide's manifests as written: no count anywhere.
TEST_CASE("members without a count found after ten calm seconds, and a late one joins", "[bootstrap]") {
  WorldOptions options;
  options.expect = 0;
  options.members = 5;
  BootstrapWorld world(options);
  const auto begin = world.now();
  world.hide(4, true);  // its pod is not there yet
  for (std::size_t i = 0; i < 4; ++i) world.start(i);
  REQUIRE(world.run_until_formed(seconds(60)));
  REQUIRE(world.now() - begin >= seconds(10));
  REQUIRE(world.now() - begin < seconds(13));
  for (std::size_t i = 0; i < 4; ++i) REQUIRE(world.member(i).found->configuration.voters.size() == 4);
  world.hide(4, false);
  world.start(4);
  world.run_for(seconds(5));
  REQUIRE(world.member(4).joined.has_value());
}

TEST_CASE("without a count a set waits for a pod that exists and is silent, and one or two found nothing",
          "[bootstrap]") {
  WorldOptions options;
  options.expect = 0;
  options.members = 4;
  BootstrapWorld world(options);
  const auto count = GENERATE(1U, 2U, 3U);
  for (std::size_t i = 0; i < count; ++i) world.start(i);
  for (std::size_t i = 3; count < 3 && i >= count; --i) world.hide(i, true);  // the others do not exist
  world.run_for(seconds(3600));
  for (std::size_t i = 0; i < count; ++i) REQUIRE(world.member(i).disk.state == MemberState::fresh);
}

// Rule 7's reason to let members dial: a wiped pod hears of its cluster although discovery hides it.
TEST_CASE("pod 0 without a disk among new pods is told of its cluster by its members", "[bootstrap]") {
  WorldOptions options;
  options.expect = 0;
  options.members = 6;
  BootstrapWorld world(options);
  for (std::size_t i = 3; i < 6; ++i) world.hide(i, true);
  for (std::size_t i = 0; i < 3; ++i) world.start(i);
  REQUIRE(world.run_until_formed(seconds(60)));
  const auto cluster = world.member(0).disk.cluster_id;
  for (std::size_t i = 0; i < 3; ++i) world.hide(i, i > 0);
  world.wipe(0);
  world.start(0);
  world.run_for(seconds(30));
  REQUIRE(world.member(0).joined.has_value());
  REQUIRE(world.member(0).joined->cluster_id == cluster);
}

// Records that appear late or never for one peer: a member that it dials learns its address.
TEST_CASE("a member whose record is missing is learned from its own contact", "[bootstrap]") {
  WorldOptions options;
  BootstrapWorld world(options);
  world.hide(2, true);
  start_all(world);
  REQUIRE(world.run_until_formed(seconds(10)));
  REQUIRE(world.member(2).found.has_value());
}

// The start-up budget of ./dev: settle (1 s) and a few round trips.
TEST_CASE("three members that start together found their cluster in under 1.5 seconds", "[bootstrap]") {
  WorldOptions options;
  BootstrapWorld world(options);
  const auto begin = world.now();
  start_all(world);
  REQUIRE(world.run_until_formed(seconds(10)));
  REQUIRE(world.now() - begin < milliseconds(1500));
  REQUIRE(world.now() - begin >= seconds(1));
  for (std::size_t i = 0; i < 3; ++i) {
    REQUIRE(world.member(i).found.has_value());
    REQUIRE(world.member(i).disk == world.member(0).disk);
  }
}
