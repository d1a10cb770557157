// A standby from its first load until its source is gone, under seeded faults. WHITEWATER_STANDBY_SEEDS=FIRST-LAST runs other seeds.
#include <fmt/format.h>

#include <cstdlib>
#include <set>

#include "base/number.hpp"
#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "sim/standby/clients.hpp"

namespace whitewater::sim::standby_world {
namespace {

using kv::StandbyPhase;
using OrderAction = status::StandbyOrder::Action;
using Met = std::set<std::string>;

class Run {
 public:
  explicit Run(std::uint64_t seed) : clock_(seed), may_force_(seed % 4 == 0), keeps_source_(seed % 4 == 1) {
    members_.on_step = std::bind_front(&Run::on_step, this);
    members_.may_end = [this](std::size_t member, kv::LeaseId lease, bool is_inherited) {
      const kv::Store& store = members_.store(member);
      const auto& leader = leaders_.at(member);
      return !standby::guards_source(store.standby()) ||
             (leader && leader->fsm.may_end(clock_.now, store, lease, is_inherited));
    };
    // For good, so that only another leader helps.
    if (clock_.rng.chance(1, 4)) source_.bad_link = any_member();
  }

  // Returns the phases and the situations that it has met.
  Met run() {
    for (std::uint64_t changes = clock_.rng.in_range(0, 40); changes > 0; --changes) source_.change();
    for (std::size_t member = 0; member < Members::count; ++member) members_.start(member);
    every(milliseconds(200), [this] { source_.change(); });
    every(milliseconds(500), [this] { source_.end_leases(); });
    every(milliseconds(400), [this] { at_any_member(&Clients::write); });
    every(milliseconds(400), [this] { at_any_member(&Clients::read); });
    every(seconds(2), [this] { clients_.add_holder(clock_.rng.chance(2, 3)); });
    every(milliseconds(100), [this] { operate(); });
    every(seconds(4), [this] { disturb(); });
    pass(seconds(45));
    // A source that is to stay must take writes again once the faults and the orders have ended.
    source_.is_calm = true;
    pass(seconds(15));
    require_soon(seconds(200), [this] { return has_come_to_rest(); }, "it comes to rest");
    if (state().phase == StandbyPhase::promoted) go_on_after_promotion();
    is_over_ = true;
    require_soon(seconds(30), [this] { return members_.are_all_applied(); }, "all members have the whole log");
    members_.check_all_equal();
    return met_;
  }

 private:
  [[nodiscard]] const kv::StandbyState& state() const { return members_.newest().standby(); }
  [[nodiscard]] std::size_t any_member() { return clock_.rng.in_range(0, Members::count - 1); }
  [[nodiscard]] std::shared_ptr<Leader> leader() const {
    return std::ranges::max(leaders_, {}, [](const auto& one) { return one ? one->term : core::Term(); });
  }
  [[nodiscard]] std::string problem() const {
    return leader() ? leader()->fsm.on_order(clock_.now, leader()->store(), {}).problem : "no leader";
  }

  void every(base::Duration longest, const std::function<void()>& work) {
    clock_.after(clock_.upto(longest), [=, this] {
      if (is_over_) return;
      work();
      every(longest, work);
    });
  }
  void at_any_member(void (Clients::*call)(std::size_t)) {
    const std::size_t member = any_member();
    members_.after(member, {}, [=, this] { (clients_.*call)(member); });
  }
  void pass(base::Duration time) {
    (void)clock_.run(time, [this] { return watch_over(); });
  }
  void require_soon(base::Duration limit, const std::function<bool()>& holds, std::string_view what) {
    if (!clock_.run(limit, [&] { return watch_over() || holds(); }))
      require(false, fmt::format("not in time: {}. The phase is {}: {}", what, describe(state().phase), problem()));
  }

  // After every event. Returns false.
  bool watch_over() {
    if (std::exchange(phase_, state().phase) != state().phase) met_.emplace(describe(phase_));
    if (phase_ == StandbyPhase::diverged)
      require(false, "a source that was never restored counts as restored: " + state().reason);
    if (phase_ != StandbyPhase::promoted) return false;
    // Who forces a promotion beside a source that is only cut off has two of both, as the command says.
    const bool was_forced = !state().reason.empty();
    if (!was_forced && ++events_ % 16 == 0) clients_.check_holders();
    if (was_lifted_) return false;
    require(source_.is_fenced(), "two writers: the standby is promoted, and the source has no fence");
    require(was_forced || source_.store().current_revision() == state().revision, "the source has a later write");
    return false;
  }

  [[nodiscard]] bool has_come_to_rest() const {
    if (state().phase == StandbyPhase::promoted) return source_.is_fenced();
    return keeps_source_ && state().phase == StandbyPhase::following && !source_.is_fenced() &&
           members_.newest().current_revision() == source_.store().current_revision();
  }

  void lift_fence() {
    if (state().phase != StandbyPhase::promoted || source_.is_stopped) return;
    was_lifted_ = true;
    for (const std::uint64_t id : std::set(source_.store().standby().fences))
      source_.apply(kv::encode_step(kv::ChangeFence{id, false}));
  }

  // Without faults a lifted fence is back within a moment, and every lock ends after its holder.
  void go_on_after_promotion() {
    pass(seconds(12));
    if (state().reason.empty() && clients_.has_forgotten_holder()) met_.emplace("a forgotten holder outlives its TTL");
    lift_fence();
    require_soon(
        milliseconds(400), [this] { return source_.is_fenced(); }, "two writers: the lifted fence is raised again");
    pass(milliseconds(100));
    require(problem().find("lifted") != std::string::npos, "the lifted fence is not reported: " + problem());
    source_.is_stopped = clock_.rng.chance(1, 2);
    if (!source_.is_stopped) clients_.stop_holders();
    pass(seconds(12));
    clients_.stop_holders();
    // A forced promotion gives an hour to a lease whose TTL it does not know.
    if (state().reason.empty())
      require_soon(seconds(30), [this] { return !clients_.is_any_lock_left(); }, "the locks of stopped holders end");
  }

  void disturb() {
    if (source_.is_calm) return;
    const std::size_t member = leader() && clock_.rng.chance(2, 3) ? leader()->member : any_member();
    const std::uint64_t kind = clock_.rng.in_range(0, 8);
    if (kind == 0) return members_.isolate(member, clock_.upto(seconds(5)));
    if (kind == 1) return members_.pause(member, clock_.upto(seconds(8)));
    if (kind == 2) return restart(member);
    if (kind == 3) return source_.elect();
    if (kind == 4) return lift_fence();
    if (kind > 6 || source_.is_cut_off || source_.is_stopped) return;
    (kind == 5 || may_force_ ? source_.is_cut_off : source_.is_stopped) = true;
    clock_.after(clock_.upto(seconds(may_force_ || state().phase == StandbyPhase::promoted ? 14 : 5)), [this] {
      if (source_.is_stopped) source_.elect();
      source_.is_cut_off = source_.is_stopped = false;
      missed_at_ = clock_.now;
    });
  }

  void restart(std::size_t member) {
    if (const auto ended = std::exchange(leaders_.at(member), nullptr)) ended->has_ended = true;
    clients_.on_restart(member);
    members_.start(member);
  }

  // Promotions and loads are short, so each of their steps attracts a fault.
  void on_step(std::size_t member, bool has_applied) {
    const replica::Replica& replica = members_.replica(member);
    std::shared_ptr<Leader>& own = leaders_.at(member);
    if (own && (!replica.is_leader() || replica.node().term() != own->term))
      std::exchange(own, nullptr)->has_ended = true;
    if (!own && replica.is_leader()) {
      own = std::make_shared<Leader>(clock_, source_, members_, clients_.forwarded(), member);
      own->go_on();
      own->inquire();
      if (member == source_.bad_link) met_.emplace("only the leader lacks the source");
    }
    if (!has_applied) return;
    clients_.on_applied();
    if (!own) return;
    own->wake();
    const kv::StandbyState& state = replica.store().standby();
    const bool is_delicate = state.is_loading || state.is_promoting() || state.phase == StandbyPhase::undoing;
    if (is_delicate && clock_.rng.chance(1, state.is_loading ? 8 : 2))
      clock_.after(clock_.upto(milliseconds(20)), [this] { disturb(); });
  }

  void operate() {
    const std::shared_ptr<Leader> at = leader();
    if (!at) return;
    members_.after(at->member, {}, [this, at] {
      if (at->has_ended) return;
      if (state().was_whole && !state().forwards && state().is_standby())
        members_.propose(at->member, kv::encode_step(kv::AllowForwarding{}), [](const auto&) {});
      if (keeps_source_ && source_.is_calm) return;
      if (may_force_ && !source_.is_calm) force(*at);
      if (!may_force_ || source_.is_calm || clock_.now > base::Instant(seconds(25))) promote(*at);
      at->wake();
    });
  }

  void promote(Leader& at) {
    is_checking_ |= clock_.rng.chance(1, 30);
    status::StandbyOrder order{.action = OrderAction::check, .ticket = ticket_, .accepts_clients = true};
    if (!is_checking_ || !at.fsm.on_order(clock_.now, at.store(), order).has_checked) return;
    order.action = OrderAction::promote;
    (void)at.fsm.on_order(clock_.now, at.store(), order);
    ++ticket_;
    is_checking_ = false;
  }

  // While the source runs it is refused, or else says what it does not know.
  void force(Leader& at) {
    const status::StandbyLeader answer = at.fsm.on_order(clock_.now, at.store(), {.action = OrderAction::force});
    if (!answer.refusal.empty()) return;
    require(!answer.caveats.empty(), "two writers: --force takes a source that runs for gone");
    const bool has_missed = source_.is_cut_off || clock_.now - missed_at_ < seconds(9);
    require(has_missed || answer.caveats.front().find("has not told") != std::string::npos,
            "two writers: --force passes, although members reach the source");
  }

  Clock clock_;
  bool may_force_;
  bool keeps_source_;
  Source source_{clock_};
  Members members_{clock_, source_};
  Clients clients_{clock_, source_, members_};
  std::array<std::shared_ptr<Leader>, Members::count> leaders_;
  std::uint64_t ticket_ = 1;
  std::uint64_t events_ = 0;
  bool is_checking_ = false;
  bool was_lifted_ = false;
  base::Instant missed_at_{seconds(-100)};  // when the source last came back
  StandbyPhase phase_ = StandbyPhase::none;
  Met met_;
  bool is_over_ = false;
};

std::pair<std::uint64_t, std::uint64_t> seeds_to_run() {
  const char* given = std::getenv("WHITEWATER_STANDBY_SEEDS");
  const std::string_view text = given != nullptr ? given : "1-60";
  const auto first = base::parse_number<std::uint64_t>(text.substr(0, text.find('-')));
  const auto last = base::parse_number<std::uint64_t>(text.substr(text.find('-') + 1));
  REQUIRE((first && last));
  return {*first, *last};
}

TEST_CASE("under faults a standby loses nothing, and there are never two writers or two holders of a lock") {
  const auto [first, last] = seeds_to_run();
  std::map<std::string, std::uint64_t> runs_with;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    INFO("seed " << seed);
    Met met;
    REQUIRE_NOTHROW(met = Run(seed).run());
    for (const std::string& one : met) ++runs_with[one];
  }
  // Otherwise the faults no longer lead there.
  for (const char* one :
       {"undoing", "forced", "promoted", "a forgotten holder outlives its TTL", "only the leader lacks the source"}) {
    INFO(one);
    CHECK(runs_with[one] >= (last - first) / 50);
  }
}

}  // namespace
}  // namespace whitewater::sim::standby_world
