#include "sim/nemesis.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace whitewater::sim {
namespace {

constexpr base::Duration reconnect_time_max = base::milliseconds(20);
constexpr base::Duration rollout_poll_interval = base::milliseconds(10);
// A rollout that waits for longer goes on, as if a person had forced it.
constexpr base::Duration rollout_wait_max = base::seconds(3);

}  // namespace

Nemesis::Nemesis(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, base::Rng rng)
    : world_(world), members_(members), rng_(rng), evidence_rng_(world.options.seed) {}

void Nemesis::start() {
  const SimOptions& o = world_.options;
  repeat(o.crash_interval_ms, &Nemesis::crash_one);
  repeat(o.crash_leader_interval_ms, &Nemesis::crash_leader);
  repeat(o.crash_all_interval_ms, &Nemesis::crash_all);
  repeat(o.partition_interval_ms, &Nemesis::partition);
  repeat(o.pause_interval_ms, &Nemesis::pause_one);
  repeat(o.slow_disk_interval_ms, &Nemesis::slow_one_disk);
  repeat(o.clock_jump_interval_ms, &Nemesis::jump_clocks);
  repeat(o.disconnect_interval_ms, &Nemesis::disconnect_two);
  repeat(o.transfer_interval_ms, &Nemesis::transfer);
  repeat(o.change_interval_ms, &Nemesis::change_members);
  if (o.autopilot != 0) repeat(o.rollout_interval_ms, &Nemesis::roll_out);
  repeat(o.disk_return_interval_ms, &Nemesis::return_disk);
  repeat(o.damage_interval_ms, &Nemesis::damage);
  repeat(o.cut_interval_ms, &Nemesis::cut_log);
  repeat(o.edit_interval_ms, &Nemesis::edit_value);
  repeat(o.copy_call_interval_ms, &Nemesis::call_as_copy);
  repeat(o.slow_links_interval_ms, &Nemesis::slow_links);
  repeat(o.narrow_links_interval_ms, &Nemesis::narrow_links);
}

void Nemesis::repeat(std::uint64_t interval_ms, void (Nemesis::*fault)()) {
  if (interval_ms == 0) return;
  world_.scheduler.after(base::microseconds(rng_.in_range(1, 2000 * interval_ms)), [this, interval_ms, fault] {
    if (is_healed_) return;
    ++faults_;
    (this->*fault)();
    repeat(interval_ms, fault);
  });
}

std::optional<std::size_t> Nemesis::leader() const {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (!members_[i]->is_up() || !members_[i]->replica().is_leader()) continue;
    if (!found || members_[i]->replica().node().term() > members_[*found]->replica().node().term()) found = i;
  }
  return found;
}

void Nemesis::crash(std::size_t member) {
  if (!members_[member]->is_up() && !members_[member]->is_mending_log()) return;
  members_[member]->crash();
  for (std::size_t peer = 0; peer < members_.size(); ++peer) maybe_give_evidence(peer, member);
  restart_later(member);
}

// Also where the other member lives, and while its messages are still under way: no promise of Raft rests on evidence.
void Nemesis::maybe_give_evidence(std::size_t member, std::size_t about) {
  const SimOptions& o = world_.options;
  if (member == about || !evidence_rng_.chance(o.evidence_percent, 100)) return;
  const auto delay = base::microseconds(evidence_rng_.in_range(o.delay_us_min, 3 * o.delay_us_max));
  world_.scheduler.after(delay, [this, member, about] { members_[member]->on_peer_gone(about); });
}

// A process with a copy of some member's disk calls another member. The copies are started anew now and then.
void Nemesis::call_as_copy() {
  constexpr std::uint64_t first_run = 1'000'000;
  const std::size_t original = draw_member();
  const std::size_t called = draw_member();
  if (rng_.chance(1, 5)) ++copies_started_;
  if (original == called || members_[original]->incarnation() == 0) return;
  members_[called]->on_copy_calls(original, base::RunId(first_run + copies_started_));
}

// Gives a member an older copy of its disk, at any moment. Often all others crash too, and forget the newest commits.
void Nemesis::return_disk() {
  const std::size_t member = draw_member();
  if (!members_[member]->is_up()) return;
  if (!members_[member]->has_copy() || rng_.chance(1, 3)) return members_[member]->copy_disk();
  rng_.chance(1, 3) ? crash_all() : crash(member);
  members_[member]->restore_copy();
}

// No later batch vouches for the last one, so the log takes its damage for a torn write.
void Nemesis::cut_log() {
  const std::size_t member = draw_member();
  if (!members_[member]->is_up() || world_.checker.configuration().members().size() < 2) return;
  rng_.chance(2, 3) ? crash_all() : crash(member);
  damages_ += members_[member]->rot_last_batch() ? 1 : 0;
}

// One member, or several at once and then often at the same place. A member that is alone has nobody to mend it.
void Nemesis::damage() {
  if (world_.checker.configuration().members().size() < 2) return;
  const std::uint64_t set = rng_.chance(1, 2) ? 1ULL << draw_member() : rng_.in_range(1, (1ULL << members_.size()) - 1);
  const bool is_same_place = rng_.chance(1, 3);
  const std::uint64_t stores_percent = 50 * rng_.in_range(0, 2);
  const std::uint64_t crash_percent = 50 * rng_.in_range(0, 2);
  std::uint64_t per_mille = rng_.in_range(0, 1000);
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if ((set >> i & 1) == 0 || members_[i]->is_lost()) continue;
    if (rng_.chance(crash_percent, 100)) crash(i);
    if (!is_same_place) per_mille = rng_.chance(1, 4) ? 1000 : rng_.in_range(0, 1000);
    const bool is_done =
        rng_.chance(stores_percent, 100) ? members_[i]->rot_store(per_mille) : members_[i]->rot_log(per_mille);
    damages_ += is_done ? 1 : 0;
  }
}

// Now and then a second member, so that no majority may be left.
void Nemesis::edit_value() {
  const auto edited = std::ranges::count_if(members_, [](const auto& member) { return member->is_edited(); });
  const std::size_t member = draw_member();
  if (edited > (rng_.chance(1, 8) ? 1 : 0) || !members_[member]->is_up()) return;
  if (world_.checker.configuration().members().size() < 2) return;
  crash(member);
  damages_ += members_[member]->edit_value() ? 1 : 0;
}

std::uint64_t Nemesis::lost() const {
  return static_cast<std::uint64_t>(
      std::count_if(members_.begin(), members_.end(), [](const auto& member) { return member->is_lost(); }));
}

void Nemesis::restart_later(std::size_t member) {
  const base::Duration delay = base::microseconds(rng_.in_range(1, world_.options.restart_ms_max * 1000));
  world_.scheduler.after(delay, [this, member] {
    if (members_[member]->is_up() || members_[member]->is_lost()) return;
    members_[member]->start();
  });
}

void Nemesis::on_up(std::size_t member) {
  for (std::size_t peer = 0; peer < members_.size(); ++peer) {
    if (peer == member) continue;
    const base::Duration delay =
        base::Duration(rng_.in_range(1, static_cast<std::uint64_t>(reconnect_time_max.count())));
    world_.scheduler.after(delay, [this, peer, member] {
      members_[peer]->on_peer_connected(member);
      members_[member]->on_peer_connected(peer);
    });
  }
}

void Nemesis::crash_one() { crash(draw_member()); }

void Nemesis::crash_leader() {
  if (const auto found = leader()) crash(*found);
}

void Nemesis::crash_all() {
  for (std::size_t i = 0; i < members_.size(); ++i) crash(i);
}

// One side is a random set of members; one-way cuts only what it sends.
void Nemesis::partition() {
  const bool is_one_way = rng_.chance(world_.options.one_way_percent, 100);
  const std::uint64_t side = rng_.in_range(1, (1ULL << members_.size()) - 1);
  std::vector<std::pair<std::size_t, std::size_t>> cut;
  for (std::size_t a = 0; a < members_.size(); ++a) {
    for (std::size_t b = 0; b < members_.size(); ++b) {
      const bool is_from_side = (side >> a & 1) != 0 && (side >> b & 1) == 0;
      const bool is_to_side = (side >> a & 1) == 0 && (side >> b & 1) != 0;
      if (is_from_side || (is_to_side && !is_one_way)) cut.emplace_back(a, b);
    }
  }
  if (world_.trace) world_.trace(fmt::format("partition {:b} one way {}", side, is_one_way));
  for (const auto& [a, b] : cut) {
    world_.network.set_blocked(a, b, true);
    maybe_give_evidence(a, b);
  }
  const base::Duration duration = base::microseconds(rng_.in_range(1, world_.options.partition_ms_max * 1000));
  world_.scheduler.after(duration, [this, cut] {
    for (const auto& [a, b] : cut) world_.network.set_blocked(a, b, false);
  });
}

void Nemesis::pause_one() {
  members_[draw_member()]->pause(base::microseconds(rng_.in_range(1, world_.options.pause_ms_max * 1000)));
}

void Nemesis::slow_one_disk() {
  members_[draw_member()]->slow_disk_down(base::microseconds(rng_.in_range(1, world_.options.slow_disk_ms_max * 1000)));
}

// Mostly those of the leader, and mostly for long enough that it hands over.
void Nemesis::slow_links() {
  const SimOptions& o = world_.options;
  const std::size_t any = draw_member();
  world_.network.slow_down(rng_.chance(2, 3) ? leader().value_or(any) : any,
                           base::milliseconds(rng_.in_range(o.heartbeat_ms / 2, 2 * o.heartbeat_ms)),
                           world_.scheduler.now() + base::milliseconds(rng_.in_range(1, 10 * o.election_timeout_ms)));
}

// Mostly those of the leader, and mostly for long enough that it resigns.
void Nemesis::narrow_links() {
  const SimOptions& o = world_.options;
  const std::size_t any = draw_member();
  const std::size_t member = rng_.chance(2, 3) ? leader().value_or(any) : any;
  const std::size_t bytes_max = rng_.in_range(0, 2 * o.value_bytes_max);
  world_.network.narrow(member, bytes_max,
                        world_.scheduler.now() + base::milliseconds(rng_.in_range(1, 12 * o.election_timeout_ms)));
}

// Moves the clocks of some members at once, as when they share a host. Each jump is long enough to be noticed: a
// shorter one, below half an election time-out, is like a clock that drifts too far, and leases do not promise to
// survive that.
void Nemesis::jump_clocks() {
  const SimOptions& o = world_.options;
  const std::uint64_t least_us = o.election_timeout_ms * 1000 / 2 + 1;
  const std::uint64_t set = rng_.in_range(1, (1ULL << members_.size()) - 1);
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if ((set >> i & 1) == 0) continue;
    members_[i]->jump_clock(base::microseconds(rng_.in_range(least_us, least_us + o.clock_jump_ms_max * 1000)));
  }
}

void Nemesis::disconnect_two() {
  const std::size_t a = draw_member();
  const std::size_t b = draw_member();
  if (a == b) return;
  world_.network.break_connection(a, b);
  members_[a]->on_peer_connected(b);
  members_[b]->on_peer_connected(a);
  maybe_give_evidence(a, b);
}

// Hands over to the most complete member, or to one that is drawn as the preferred one.
void Nemesis::transfer() {
  const auto found = leader();
  if (!found) return;
  if (const std::size_t preferred = draw_member(); preferred == *found) {
    members_[*found]->transfer_leadership();
  } else {
    members_[*found]->transfer_leadership_to(preferred);
  }
}

// Draws mostly changes that the leader's configuration allows, and asks any member, which forwards them.
void Nemesis::change_members() {
  const auto found = leader();
  if (!found) return;
  const core::Configuration& known = members_[*found]->replica().node().configuration();
  core::ConfigurationChange change;
  for (std::size_t place = 0; place < place_count(world_.options); ++place) {
    if (!rng_.chance(2, 5)) continue;
    const std::size_t holder = holder_of(place);
    const core::Member member{SimMember::id_of(holder), SimMember::address_of(place)};
    // Where removed members end, as the server's do, only a new member can be added.
    const bool can_be_added = world_.options.autopilot == 0 || members_[holder]->waits_to_join();
    if (!known.contains(member.id) && !can_be_added) continue;
    core::ChangeKind kind = core::ChangeKind::add_learner;
    if (known.is_learner(member.id)) {
      kind = rng_.chance(4, 5) ? core::ChangeKind::promote : core::ChangeKind::remove;
    } else if (known.contains(member.id)) {
      kind = rng_.chance(1, 2) ? core::ChangeKind::demote : core::ChangeKind::remove;
    }
    change.changes.push_back({kind, member});
  }
  if (change.changes.empty()) return;
  members_[rng_.chance(1, 2) ? *found : draw_member()]->change_members(std::move(change));
}

std::size_t Nemesis::holder_of(std::size_t place) const {
  std::size_t holder = place;
  for (std::size_t i = place_count(world_.options); i < members_.size(); ++i) {
    if (members_[i]->place() == place) holder = i;
  }
  return holder;
}

bool Nemesis::can_lose(std::size_t member) const {
  return world_.checker.can_go_on([&](core::NodeId id) {
    const std::size_t position = id.value - 1;
    return position != member && members_[position]->is_whole() && !members_[position]->is_lost() &&
           !members_[position]->lacks_entries();
  });
}

// The leader's answer to its good-bye.
bool Nemesis::may_leave(std::size_t member) const {
  const auto found = leader();
  if (!found) return false;
  const core::NodeId id = SimMember::id_of(member);
  const core::Node& node = members_[*found]->replica().node();
  cluster::AutopilotFsm& autopilot = members_[*found]->autopilot();
  const auto departures = autopilot.departures();
  const bool is_known = std::any_of(departures.begin(), departures.end(),
                                    [&](const core::Departure& departure) { return departure.node == id; });
  return !node.configuration().contains(id) ||
         (is_known && autopilot.may_leave(members_[*found]->local_now(), id, node));
}

// As the server's readiness has it, but for a store that lags.
bool Nemesis::is_ready(std::size_t place) const {
  const auto found = leader();
  const std::size_t member = holder_of(place);
  if (!found || !members_[member]->is_up()) return false;
  const core::NodeId id = SimMember::id_of(member);
  const core::Configuration& configuration = members_[*found]->replica().node().configuration();
  return configuration.contains(id) &&
         !members_[*found]->autopilot().waits_for_vote(id, configuration, base::Duration(0));
}

void Nemesis::wait_until(base::Duration limit, std::function<bool()> done, std::function<void()> then) {
  if (is_healed_) return;
  if (limit <= base::Duration(0) || done()) return then();
  world_.scheduler.after(rollout_poll_interval, [this, limit, done = std::move(done), then = std::move(then)] {
    wait_until(limit - rollout_poll_interval, done, then);
  });
}

// As a StatefulSet restarts its pods, from the highest ordinal on.
void Nemesis::roll_out() {
  if (std::exchange(is_rolling_out_, true)) return;
  const bool wipes = rng_.chance(world_.options.rollout_wipe_percent, 100);
  restart_place(place_count(world_.options) - 1, {wipes, rng_.chance(1, 2)});
}

void Nemesis::restart_place(std::size_t place, Rollout how) {
  if (is_healed_) return;
  const std::size_t member = holder_of(place);
  leaving_ = member;
  members_[member]->say_goodbye();
  wait_until(
      rollout_wait_max, [this, member] { return may_leave(member); },
      [this, member, how] { stop_for_rollout(member, how); });
}

// The member hands over its leadership first. A disk that the quorum needs is not wiped, even if the autopilot would
// allow that.
void Nemesis::stop_for_rollout(std::size_t member, Rollout how) {
  const bool wipes = how.wipes && may_leave(member);
  members_[member]->transfer_leadership();
  const auto has_handed_over = [this, member] { return leader() != member; };
  wait_until(base::milliseconds(2 * world_.options.election_timeout_ms), has_handed_over, [this, member, wipes, how] {
    leaving_.reset();
    ++faults_;
    if (wipes && members_[member]->is_up() && has_new_disk() && can_lose(member)) {
      members_[member]->lose_disk();
      replace_disk(member);
    } else {
      crash(member);
    }
    const std::size_t place = members_[member]->place();
    const auto go_on = [this, place, how] {
      is_rolling_out_ = place != 0;
      if (is_rolling_out_) restart_place(place - 1, how);
    };
    if (how.waits_until_ready) {
      wait_until(rollout_wait_max, [this, place] { return is_ready(place); }, go_on);
    } else {
      world_.scheduler.after(base::microseconds(rng_.in_range(1, world_.options.restart_ms_max * 1000)), go_on);
    }
  });
}

// Another member under the old name, which asks to join; none when there is no further disk.
void Nemesis::replace_disk(std::size_t lost) {
  if (!has_new_disk()) return;
  const std::size_t fresh = next_disk();
  ++disks_replaced_;
  members_[fresh]->join_later_at(members_[lost]->place());
  restart_later(fresh);
}

// As the server does with rejoin_removed.
void Nemesis::end_removed(std::size_t member) {
  world_.scheduler.after(base::Duration(0), [this, member] {
    if (members_[member]->is_lost()) return;
    // The checker sees a commit at the leader's next step, and a HELLO may tell of it sooner. The member asks again.
    const bool is_checker_behind = std::ranges::any_of(members_, [&](const auto& other) {
      return other->is_up() && other->replica().node().committed().value > world_.checker.committed().size();
    });
    if (is_checker_behind && world_.checker.configuration().is_voter(SimMember::id_of(member))) return;
    world_.checker.on_removed(member);
    members_[member]->lose_disk();
    join_anew(member);
  });
}

// Only the autopilot takes the new member in. Commands beside it could promote that one and leave the old one its vote.
void Nemesis::rejoin(std::size_t member) {
  members_[member]->lose_disk();
  if (world_.options.autopilot != 0 && world_.options.change_interval_ms == 0) join_anew(member);
}

void Nemesis::join_anew(std::size_t lost) {
  if (holder_of(members_[lost]->place()) != lost) return;
  if (!has_new_disk() && members_.size() < members_max) {
    members_.push_back(std::make_unique<SimMember>(world_, members_.size(), base::Rng(rng_.next())));
    world_.checker.add_member();
    if (is_healed_) members_.back()->heal();
  }
  replace_disk(lost);
}

void Nemesis::heal() {
  is_healed_ = true;
  if (leaving_) crash(*std::exchange(leaving_, std::nullopt));
  world_.network.heal();
  for (std::size_t i = 0; i < members_.size(); ++i) {
    members_[i]->heal();
    const bool is_bootstrapping = members_[i]->incarnation() == 0;
    if (members_[i]->is_up() || members_[i]->is_lost() || is_bootstrapping) continue;
    members_[i]->start();
  }
}

}  // namespace whitewater::sim
