#include "replica/sickness_fsm.hpp"

#include <algorithm>
#include <array>

#include "core/quorum.hpp"

namespace whitewater::replica {
namespace {

using base::Symptom;

constexpr std::size_t samples_max = 16;
// A peer counts as slow if at least this many of its last `samples_max` round trips were slow. The number is low
// because a throttled process still answers some messages immediately.
constexpr std::size_t late_samples_min = 6;
// A member counts as slow only if its round-trip delay, log write time or apply lag exceeds that of a majority by this
// factor.
constexpr int worse_factor = 4;
// Health reports (pulses) are normally sent once per this many heartbeat intervals. While something looks wrong, they
// are sent twice per heartbeat interval.
constexpr int calm_heartbeats = 5;
constexpr int fresh_heartbeats = 4 * calm_heartbeats;
// A peer counts as silent only after this many unanswered health reports. They are sent only while this process runs,
// so a stall of this process does not make its peers look silent.
constexpr std::uint64_t silent_rounds_min = 8;
// The baseline round-trip time to a peer drifts upwards by 1/`ageing_divisor` of the elapsed time, or 1 ms per minute.
// This lets the baseline adapt to a permanently slower route.
constexpr int ageing_divisor = 60'000;
// The following durations are multiples of the election timeout.
constexpr int recovery_timeouts = 5;
constexpr int hand_over_pause_timeouts_min = 10;
constexpr int hand_over_pause_timeouts_max = 600;
constexpr int calm_timeouts = 60;
constexpr int entries_lost_timeouts_min = 60;
constexpr int entries_lost_timeouts_max = 3600;

bool contains(const std::vector<core::NodeId>& members, core::NodeId member) {
  return std::ranges::find(members, member) != members.end();
}

std::uint32_t in_ms(base::Duration time) {
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(base::whole_ms(time), UINT32_MAX));
}

}  // namespace

void SicknessFsm::on_tick(base::Instant now, const core::Configuration& configuration, const OwnState& own) {
  now_ = now;
  follow(configuration);
  note_leader(own.leader);
  late_ = find_late(configuration);
  take_cause(own.has_caught_up && !peers_.empty() ? find_cause(configuration, own) : Symptom::none);
  if (now - round_sent_ >= round_pause(own)) send_round(own);
  round_pause_ = round_pause(own);
}

base::Duration SicknessFsm::round_pause(const OwnState& own) const {
  // Add jitter to the interval between health reports, which also measure round-trip times. A fixed interval could fall
  // into step with a peer's CPU throttling, and never hit the periods in which the peer is paused.
  const base::Duration calm = calm_heartbeats * heartbeat_interval_ - static_cast<int>(round_ % 4) * margin();
  return is_suspicious(own) ? heartbeat_interval_ / 2 : calm;
}

void SicknessFsm::stop() {
  peers_.clear();
  late_.clear();
  symptom_ = cause_ = Symptom::none;
}

void SicknessFsm::follow(const core::Configuration& configuration) {
  if (!configuration.contains(self_)) return peers_.clear();
  for (const auto* members : {&configuration.voters, &configuration.outgoing, &configuration.learners}) {
    for (const core::Member& member : *members) {
      if (member.id != self_ && !peers_.contains(member.id)) peers_[member.id].usual = heartbeat_interval_;
    }
  }
  std::erase_if(peers_, [&](const auto& peer) { return !configuration.contains(peer.first); });
  for (auto& [id, peer] : peers_) {
    if (now_ - peer.heard > fresh_heartbeats * heartbeat_interval_) peer.pulse.reset();
  }
}

void SicknessFsm::on_message(base::Instant now, const core::Message& message) {
  now_ = now;
  const auto* pulse = std::get_if<core::Pulse>(&message.body);
  if (pulse != nullptr) messages_.push_back({self_, message.from, {}, core::PulseAnswer{pulse->round}});
  const auto found = peers_.find(message.from);
  if (found == peers_.end()) return;
  Peer& peer = found->second;
  if (pulse == nullptr) return on_answer(peer, std::get<core::PulseAnswer>(message.body).round);
  // A peer numbers its health reports consecutively, so a number below the previous one means that it has restarted. It
  // may now run in another zone, at a different network distance, so measure its baseline round-trip time again.
  if (pulse->round < std::exchange(peer.last_round, pulse->round)) peer.usual = heartbeat_interval_;
  peer.pulse = *pulse;
  peer.heard = now;
}

void SicknessFsm::on_answer(Peer& peer, std::uint64_t round) const {
  peer.unanswered_rounds = 0;
  // The peer answers health reports in order. So any report older than `round` that is still unanswered was lost with a
  // broken connection, and must not count as a slow round trip.
  std::erase_if(peer.samples, [&](const Sample& sample) { return sample.round < round && !sample.round_trip; });
  const auto sample = std::ranges::find(peer.samples, round, &Sample::round);
  if (sample == peer.samples.end() || sample->round_trip) return;
  sample->round_trip = now_ - sample->sent;
  peer.usual = std::min(peer.usual, *sample->round_trip);
}

void SicknessFsm::send_round(const OwnState& own) {
  const base::Duration ageing = (now_ - std::exchange(round_sent_, now_)) / ageing_divisor;
  const core::Pulse pulse{.round = ++round_,
                          .leader = own.leader,
                          .late = late_,
                          .write_age_ms = in_ms(own.write_age),
                          .lag_ms = in_ms(own.lag),
                          .symptom = symptom_,
                          .is_busy = own.is_busy,
                          .is_in_preferred_zone = own.is_in_preferred_zone};
  for (auto& [id, peer] : peers_) {
    // `usual` is the part of the round-trip time to this peer that is attributed to network distance. Let it drift
    // upwards in case the route has become longer. Cap it at the heartbeat interval, which operators must set to at
    // least the network's round-trip time.
    peer.usual = std::min(peer.usual + ageing, heartbeat_interval_);
    if (peer.unanswered_rounds++ == 0) peer.unanswered_since = now_;
    if (peer.samples.size() == samples_max) peer.samples.pop_front();
    peer.samples.push_back({round_, now_});
    messages_.push_back({self_, id, {}, pulse});
  }
}

base::Duration SicknessFsm::delay_of(const Peer& peer, const Sample& sample) const {
  return std::max(sample.round_trip.value_or(now_ - sample.sent) - peer.usual, base::Duration(0));
}

base::Duration SicknessFsm::delay_of(const Peer& peer) const {
  std::array<base::Duration, samples_max> delays{};
  std::ranges::transform(peer.samples, delays.begin(), [&](const Sample& sample) { return delay_of(peer, sample); });
  std::ranges::nth_element(delays, delays.end() - late_samples_min);
  return delays[samples_max - late_samples_min];
}

bool SicknessFsm::is_silent(const Peer& peer) const {
  return peer.unanswered_rounds >= silent_rounds_min && now_ - peer.unanswered_since >= election_timeout_;
}

// Returns true if this member or a peer shows signs of trouble, in which case health reports (pulses) are sent more
// often. A peer that is simply down does not count. Neither does the symptom `entries_lost`, because more frequent
// pulses would reveal nothing about it.
bool SicknessFsm::is_suspicious(const OwnState& own) const {
  const bool has_cause = cause_ != Symptom::none && cause_ != Symptom::entries_lost;
  if (has_cause || std::max(own.write_age, own.lag) > heartbeat_interval_) return true;
  const auto is_there = [&](core::NodeId id) { return peers_.contains(id) && !is_silent(peers_.at(id)); };
  return std::ranges::any_of(peers_, [&](const auto& item) {
    const Peer& peer = item.second;
    const auto is_late = [&](const Sample& sample) { return delay_of(peer, sample) > margin() + peer.usual / 2; };
    return (!is_silent(peer) && std::ranges::any_of(peer.samples, is_late)) ||
           (peer.pulse && std::ranges::any_of(peer.pulse->late, is_there));
  });
}

// Returns the peers that respond unusually slowly. A peer qualifies only if a majority of the cluster, counting this
// member, responds much faster.
std::vector<core::NodeId> SicknessFsm::find_late(const core::Configuration& configuration) const {
  std::vector<core::NodeId> late;
  for (const auto& [id, peer] : peers_) {
    // Allow a busy peer a longer delay. Its load explains the delay, and treating it as sick would only move the load
    // to another member.
    const bool is_busy = peer.pulse && peer.pulse->is_busy;
    const base::Duration delay = delay_of(peer);
    if (delay <= std::max(is_busy ? heartbeat_interval_ : margin(), peer.usual / 2)) continue;
    const auto is_better = [&](core::NodeId other) {
      return other == self_ || worse_factor * delay_of(peers_.at(other)) < delay;
    };
    if (core::is_quorum(configuration, is_better)) late.push_back(id);
  }
  return late;
}

template <class Predicate>
bool SicknessFsm::does_majority_say(const core::Configuration& configuration, Predicate holds) const {
  return core::is_quorum(configuration, [&](core::NodeId id) {
    return id != self_ && peers_.at(id).pulse && holds(id, *peers_.at(id).pulse);
  });
}

Symptom SicknessFsm::find_cause(const core::Configuration& configuration, const OwnState& own) const {
  if (!core::is_quorum(configuration, [&](core::NodeId id) { return id == self_ || !is_silent(peers_.at(id)); })) {
    return Symptom::cut_off;
  }
  const auto is_worst = [&](base::Duration time, std::uint32_t core::Pulse::* of_other) {
    return time > election_timeout_ / 2 && does_majority_say(configuration, [&](core::NodeId, const auto& pulse) {
             return worse_factor * base::milliseconds(pulse.*of_other) < time;
           });
  };
  if (is_worst(own.write_age, &core::Pulse::write_age_ms)) return Symptom::disk_stalled;
  if (does_majority_say(configuration, [&](core::NodeId, const auto& pulse) { return contains(pulse.late, self_); })) {
    return Symptom::slow;
  }
  for (const core::NodeId late : late_) {
    if (const Symptom link = judge_link_to_leader(configuration, late); link != Symptom::none) return link;
  }
  if (now_ < entries_lost_until_) return Symptom::entries_lost;
  return is_worst(own.lag, &core::Pulse::lag_ms) ? Symptom::behind : Symptom::none;
}

// Call this if round trips to `leader` are slow. If a majority follows that leader and finds it responsive, the fault
// is in this member's link, and the result is `slow_link` or `cut_off`. Otherwise the result is `none`.
Symptom SicknessFsm::judge_link_to_leader(const core::Configuration& configuration, core::NodeId leader) const {
  const auto is_content = [&](core::NodeId id) {
    if (id == self_ || id == leader) return id == leader;
    const auto& pulse = peers_.at(id).pulse;
    return pulse && pulse->leader == leader && !contains(pulse->late, leader);
  };
  if (!core::is_quorum(configuration, is_content)) return Symptom::none;
  return is_silent(peers_.at(leader)) ? Symptom::cut_off : Symptom::slow_link;
}

// Updates the health problem that this member reports (`symptom_`) from the one that it observes right now (`cause`). A
// problem is reported only after it has persisted, so that one long pause or one slow write is ignored. Some problems
// are also reported for a while after they end, because an overloaded member looks healthy as soon as its clients have
// left.
void SicknessFsm::take_cause(Symptom cause) {
  if ((cause == Symptom::none) != (std::exchange(cause_, cause) == Symptom::none)) cause_changed_ = now_;
  const base::Duration lasted = now_ - cause_changed_;
  if (cause == Symptom::none) {
    if (!base::row_of(symptom_).lingers || lasted >= recovery_timeouts * election_timeout_) symptom_ = cause;
    return;
  }
  // Most problems are reported in `symptom_` only after they have lasted 1.5 election timeouts. A partition from the
  // majority is reported at once, because detecting it has already taken an election timeout.
  const bool is_alone = cause == Symptom::cut_off && late_.empty();
  if (is_alone || symptom_ != Symptom::none || cause == Symptom::entries_lost || lasted >= election_timeout_ * 3 / 2)
    symptom_ = cause;
}

Symptom SicknessFsm::symptom_of(core::NodeId member) const {
  if (member == self_) return symptom_;
  const auto peer = peers_.find(member);
  return peer != peers_.end() && peer->second.pulse ? peer->second.pulse->symptom : Symptom::none;
}

std::set<core::NodeId> SicknessFsm::sick_peers() const {
  std::set<core::NodeId> sick;
  for (const auto& [id, peer] : peers_) {
    if (symptom_of(id) != Symptom::none) sick.insert(id);
  }
  return sick;
}

std::size_t SicknessFsm::healthy_peers() const {
  return static_cast<std::size_t>(std::ranges::count_if(peers_, [this](const auto& item) {
    const Peer& peer = item.second;
    return peer.pulse && peer.pulse->symptom == Symptom::none && !is_silent(peer);
  }));
}

bool SicknessFsm::is_short(core::NodeId member, std::uint32_t core::Pulse::* time_ms) const {
  const auto peer = peers_.find(member);
  if (peer == peers_.end()) return false;
  const std::optional<core::Pulse>& pulse = peer->second.pulse;
  return pulse && base::milliseconds((*pulse).*time_ms) <= election_timeout_ / 2;
}

bool SicknessFsm::reaches(core::NodeId witness, core::NodeId member) const {
  const auto peer = peers_.find(witness);
  if (peer == peers_.end()) return false;
  const std::optional<core::Pulse>& pulse = peer->second.pulse;
  // A health report lists a silent member as late only if a majority responds much faster. So the list proves nothing
  // if the witness has lost the majority, or if its link to this member is slow.
  if (!pulse || pulse->symptom == Symptom::cut_off || delay_of(peer->second) >= heartbeat_interval_) return false;
  return !contains(pulse->late, member);
}

void SicknessFsm::on_peer_gone(core::NodeId member) {
  if (const auto peer = peers_.find(member); peer != peers_.end()) peer->second.pulse.reset();
}

void SicknessFsm::on_resigned(base::Instant now) {
  const base::Duration longest = entries_lost_timeouts_max * election_timeout_;
  const bool was_calm = now > entries_lost_until_ + longest;
  entries_lost_time_ = std::clamp<base::Duration>(was_calm ? base::Duration(0) : 2 * entries_lost_time_,
                                                  entries_lost_timeouts_min * election_timeout_, longest);
  entries_lost_until_ = now + entries_lost_time_;
}

std::vector<std::set<core::NodeId>> SicknessFsm::successors(base::Instant now) const {
  const bool has_lasted = cause_ == Symptom::slow && now - cause_changed_ >= election_timeout_ * 3 / 2;
  if (leader_ != self_ || !has_lasted || now < next_hand_over_) return {};
  std::set<core::NodeId> preferred;
  std::set<core::NodeId> healthy;
  for (const auto& [id, peer] : peers_) {
    if (!peer.pulse || peer.pulse->symptom != Symptom::none || !contains(peer.pulse->late, self_)) continue;
    healthy.insert(id);
    if (peer.pulse->is_in_preferred_zone) preferred.insert(id);
  }
  return {preferred, healthy};
}

// Records a change of leader. If the old leader was slow, this member counts the change as a leadership transfer and
// extends its backoff for such transfers. Otherwise each new leader would start without a backoff, and the leadership
// could circulate rapidly.
void SicknessFsm::note_leader(core::NodeId leader) {
  if (leader.is_zero() || leader == leader_) return;
  if (symptom_of(std::exchange(leader_, leader)) == Symptom::slow) on_hand_over(now_);
}

void SicknessFsm::on_hand_over(base::Instant now) {
  if (now < next_hand_over_) return;
  const bool was_calm = now > next_hand_over_ + calm_timeouts * election_timeout_;
  hand_over_pause_ = std::clamp<base::Duration>(was_calm ? base::Duration(0) : 2 * hand_over_pause_,
                                                hand_over_pause_timeouts_min * election_timeout_,
                                                hand_over_pause_timeouts_max * election_timeout_);
  next_hand_over_ = now + hand_over_pause_;
}

}  // namespace whitewater::replica
