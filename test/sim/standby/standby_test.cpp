// A standby from its first load to its promotion, under seeded faults. WHITEWATER_STANDBY_SEEDS=FIRST-LAST runs other seeds.
#include <fmt/format.h>

#include <cstdlib>
#include <set>

#include "base/number.hpp"
#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "sim/standby/leader.hpp"
#include "standby/forwarding.hpp"

namespace whitewater::sim::standby_world {
namespace {

using kv::StandbyPhase;
using standby::Arrival;
using standby::ClientCall;
using standby::Route;

class Run {
 public:
  explicit Run(std::uint64_t seed) : clock_(seed), may_force_(seed % 4 == 0), keeps_source_(seed % 4 == 1) {
    members_.on_applied = [this](std::size_t member) { on_applied(member); };
  }

  // Returns the phases that it has been in.
  std::set<StandbyPhase> run() {
    for (std::uint64_t changes = clock_.rng.in_range(0, 40); changes > 0; --changes) source_.change();
    elect();
    every(milliseconds(150), [this] { source_.change(); });
    every(milliseconds(300), [this] { write(any_member()); });
    every(milliseconds(300), [this] { read(any_member()); });
    every(milliseconds(100), [this] { operate(); });
    every(seconds(3), [this] { disturb(); });
    (void)clock_.run(seconds(30), [this] { return watch_over(); });
    // A source that is to stay must take writes again once the faults and the orders have ended.
    source_.is_calm = true;
    source_.is_cut_off = false;
    (void)clock_.run(seconds(10), [this] { return watch_over(); });
    require(clock_.run(seconds(200), [this] { return watch_over() || has_come_to_rest(); }),
            fmt::format("stuck in the phase {}: {}", describe(state().phase), leader_->fsm.problem()));
    is_over_ = true;
    (void)clock_.run(seconds(10), [this] { return watch_over(); });
    for (const auto& leader : leaders_) leader->has_ended = true;
    (void)clock_.run(seconds(10), [this] { return watch_over(); });
    members_.check_all_equal();
    return phases_;
  }

 private:
  [[nodiscard]] const kv::StandbyState& state() const { return members_.newest().standby(); }
  [[nodiscard]] std::size_t any_member() { return clock_.rng.in_range(0, Members::count - 1); }

  void every(base::Duration longest, const std::function<void()>& work) {
    clock_.after(clock_.upto(longest), [=, this] {
      if (is_over_) return;
      work();
      every(longest, work);
    });
  }

  // After every event. Returns false.
  bool watch_over() {
    phases_.insert(state().phase);
    require(state().phase != StandbyPhase::diverged,
            "a source that was never restored counts as restored: " + state().reason);
    if (state().phase != StandbyPhase::promoted) return false;
    require(!source_.store().standby().fences.empty(),
            "two writers: the standby is promoted, and the source has no fence");
    const bool was_forced = !state().reason.empty();
    require(was_forced || source_.store().current_revision() == state().revision, "the source has a later write");
    return false;
  }

  [[nodiscard]] bool has_come_to_rest() const {
    if (state().phase == StandbyPhase::promoted) return true;
    return keeps_source_ && state().phase == StandbyPhase::following && source_.store().standby().fences.empty() &&
           members_.newest().current_revision() == source_.store().current_revision();
  }

  // The old leader notices after a while.
  void elect() {
    if (leader_) {
      leader_->is_deposed = true;
      clock_.after(clock_.upto(seconds(8)), [old = leader_] { old->has_ended = true; });
      if (clock_.rng.chance(1, 2)) members_.hold_back(leader_->member, clock_.upto(seconds(8)));
    }
    leader_ = leaders_.emplace_back(std::make_shared<Leader>(clock_, source_, members_, any_member()));
    leader_->go_on();
  }

  void restart(std::size_t member) {
    for (const auto& leader : leaders_) leader->has_ended |= leader->member == member;
    std::erase_if(waiting_, [&](const Waiting& one) { return one.member == member; });
    const bool has_led = leader_->member == member;
    members_.restart(member);
    if (has_led) elect();
  }

  void disturb() {
    if (source_.is_calm) return;
    const std::uint64_t kind = clock_.rng.in_range(0, 5);
    if (kind == 0) return elect();
    if (kind == 1) return restart(any_member());
    if (kind == 2) return members_.hold_back(any_member(), clock_.upto(seconds(3)));
    if (kind > 3 || std::exchange(source_.is_cut_off, true)) return;
    clock_.after(clock_.upto(seconds(may_force_ ? 9 : 5)), [this] { source_.is_cut_off = false; });
  }

  // Promotions and loads are short, so each of their steps attracts a fault.
  void on_applied(std::size_t member) {
    const kv::StandbyState& own = members_.store(member).standby();
    const bool is_delicate = own.is_loading || own.is_promoting() || own.phase == StandbyPhase::undoing;
    if (member == leader_->member && is_delicate && clock_.rng.chance(1, own.is_loading ? 8 : 2))
      clock_.after(clock_.upto(milliseconds(20)), [this] { disturb(); });
    for (const auto& leader : leaders_) {
      if (leader->member == member && !leader->has_ended) leader->wake();
    }
    std::vector<Waiting> due = std::exchange(waiting_, {});
    for (Waiting& one : due) await(std::move(one));
  }

  void operate() {
    const kv::Store& store = leader_->store();
    if (state().was_whole && !state().forwards && state().is_standby())
      members_.append(kv::encode_step(kv::AllowForwarding{}), 0, [](const auto&) {});
    if (keeps_source_ && source_.is_calm) return;
    standby::LeaderFsm& fsm = leader_->fsm;
    if (may_force_ && !source_.is_calm && !fsm.refusal_to_force(clock_.now, store)) {
      fsm.force();
    } else if (fsm.check().ticket == ticket_ && fsm.check().has_ended) {
      (void)fsm.promote(clock_.now, store, ticket_++, true);
    } else if (clock_.rng.chance(1, 15)) {
      (void)fsm.begin_check(clock_.now, store, ticket_);
    }
    leader_->wake();
  }

  struct Waiting {
    std::size_t member;
    kv::Revision revision;
    std::function<void()> on_applied;
  };
  void await(Waiting waiting) {
    const Arrival arrival = standby::arrival_of(members_.store(waiting.member), waiting.revision);
    if (arrival == Arrival::pending) waiting_.push_back(std::move(waiting));
    if (arrival == Arrival::applied) waiting.on_applied();
  }

  // A call ends with its member.
  void ask_source(std::size_t member, const std::function<kv::Revision()>& serve,
                  const std::function<void(kv::Revision)>& applied) {
    const auto revision = std::make_shared<kv::Revision>();
    const auto at_source = [serve, revision] {
      *revision = serve();
      return standby::ErrandResult();
    };
    source_.call(at_source, [=, this, run = members_.restarts(member)](const standby::ErrandResult& result) {
      if (result && *revision != 0 && run == members_.restarts(member))
        await({member, *revision, [=] { applied(*revision); }});
    });
  }

  // Each write has a key of its own, which nobody deletes.
  void write(std::size_t member) {
    const std::string key = "w" + std::to_string(++write_count_);
    const std::string command = kv::encode_command(kv::PutRequest{key, "v"});
    const auto acknowledge = [=, this](kv::Revision) { acknowledged_.push_back(key); };
    members_.barrier(member, [=, this] {
      const Route route = standby::route_of(members_.store(member).standby(), ClientCall::write);
      if (route == Route::source)
        ask_source(member, [=, this] { return standby::revision_of(source_.apply(command)); }, acknowledge);
      if (route != Route::own_cluster) return;
      members_.append(command, member, [=](const kv::CommandResponse& response) {
        require(std::holds_alternative<kv::PutResponse>(response), "a promoted cluster refuses a write");
        acknowledge(0);
      });
    });
  }

  // It must see every write that was acknowledged before it began.
  void read(std::size_t member) {
    const auto check = [=, this, count = acknowledged_.size()](kv::Revision) {
      for (std::size_t i = count - std::min<std::size_t>(count, 8); i < count; ++i) {
        const kv::RangeResult found = members_.store(member).range({.key = acknowledged_[i], .range_end = {}});
        require(std::get<kv::RangeResponse>(found).count == 1,
                "a read misses the acknowledged write " + acknowledged_[i]);
      }
    };
    members_.barrier(member, [=, this] {
      const Route route = standby::route_of(members_.store(member).standby(), ClientCall::read);
      if (route == Route::own_cluster) check(0);
      if (route == Route::source) ask_source(member, [this] { return source_.store().current_revision(); }, check);
    });
  }

  Clock clock_;
  bool may_force_;
  bool keeps_source_;
  Source source_{clock_};
  Members members_{clock_, source_};
  std::vector<std::shared_ptr<Leader>> leaders_;
  std::shared_ptr<Leader> leader_;
  std::uint64_t ticket_ = 1;
  std::vector<Waiting> waiting_;
  std::uint64_t write_count_ = 0;
  std::vector<std::string> acknowledged_;
  std::set<StandbyPhase> phases_;
  bool is_over_ = false;
};

std::pair<std::uint64_t, std::uint64_t> seeds_to_run() {
  const char* given = std::getenv("WHITEWATER_STANDBY_SEEDS");
  const std::string_view text = given != nullptr ? given : "1-150";
  const auto first = base::parse_number<std::uint64_t>(text.substr(0, text.find('-')));
  const auto last = base::parse_number<std::uint64_t>(text.substr(text.find('-') + 1));
  REQUIRE((first && last));
  return {*first, *last};
}

TEST_CASE("under faults a standby loses nothing, and never takes writes beside its source") {
  const auto [first, last] = seeds_to_run();
  std::map<StandbyPhase, std::uint64_t> runs_in;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    INFO("seed " << seed);
    std::set<StandbyPhase> phases;
    REQUIRE_NOTHROW(phases = Run(seed).run());
    for (const StandbyPhase phase : phases) ++runs_in[phase];
  }
  // Otherwise the faults no longer reach these phases.
  for (const StandbyPhase phase : {StandbyPhase::undoing, StandbyPhase::forced, StandbyPhase::promoted}) {
    INFO(describe(phase));
    CHECK(runs_in[phase] >= (last - first) / 50);
  }
}

}  // namespace
}  // namespace whitewater::sim::standby_world
