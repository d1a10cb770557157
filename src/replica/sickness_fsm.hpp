// SicknessFsm: finds out whether this member is sick, and when a sick leader hands over (docs/decisions/0026). Members send
// each other pulses. The answers measure the round trips, and each pulse tells whom its sender finds late. A member is
// always judged against the others, so what slows all of them makes none sick. Pure; a part of the MemberFsm.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/symptom.hpp"
#include "base/time.hpp"
#include "core/messages.hpp"

namespace whitewater::replica {

// What this member knows of itself.
struct OwnState {
  core::NodeId leader;
  bool has_caught_up = true;    // before that it serves no client, and has no symptom
  base::Duration write_age{0};  // of the oldest write of the log in flight
  base::Duration lag{0};        // as CatchUp has it
  bool is_busy = false;         // the replica's thread works for much of the time
  bool is_in_preferred_zone = false;
};

class SicknessFsm {
 public:
  SicknessFsm(core::NodeId self, base::Duration heartbeat_interval, base::Duration election_timeout)
      : self_(self), heartbeat_interval_(heartbeat_interval), election_timeout_(election_timeout) {}

  // Once in each heartbeat interval, and at next_round().
  void on_tick(base::Instant now, const core::Configuration& configuration, const OwnState& own);
  // A Pulse or a PulseAnswer.
  void on_message(base::Instant now, const core::Message& message);
  // There is evidence that this member's process has ended, so its last pulse counts no more.
  void on_peer_gone(core::NodeId member);
  // This leader has resigned because its entries did not arrive. Nothing shows when they would again, so the symptom lasts for a
  // time, which doubles if that happens again soon.
  void on_resigned(base::Instant now);
  // While a member of an earlier version is there, nobody is judged.
  void stop();

  // When the next pulses are due. None while nobody is judged.
  [[nodiscard]] std::optional<base::Instant> next_round() const {
    return peers_.empty() ? std::nullopt : std::optional(round_sent_ + round_pause_);
  }
  [[nodiscard]] std::vector<core::Message> take_messages() { return std::exchange(messages_, {}); }
  // Whom this leader is to hand over to now, the better choice first. Empty: it leads on.
  [[nodiscard]] std::vector<std::set<core::NodeId>> successors(base::Instant now) const;
  // A sick leader has begun to hand over. The next one has to wait.
  void on_hand_over(base::Instant now);

  [[nodiscard]] base::Symptom symptom() const { return symptom_; }
  // As that member has last said, unless it has been silent since.
  [[nodiscard]] base::Symptom symptom_of(core::NodeId member) const;
  [[nodiscard]] std::set<core::NodeId> sick_peers() const;
  // The other members that answer and have no symptom.
  [[nodiscard]] std::size_t healthy_peers() const;
  // By that member's last pulse: no write of its log has waited for long; it has applied what it knows to be committed.
  [[nodiscard]] bool is_writing(core::NodeId member) const { return is_short(member, &core::Pulse::write_age_ms); }
  [[nodiscard]] bool is_up_to_date(core::NodeId member) const { return is_short(member, &core::Pulse::lag_ms); }

 private:
  struct Sample {
    std::uint64_t round = 0;
    base::Instant sent;
    std::optional<base::Duration> round_trip{};
  };
  struct Peer {
    std::deque<Sample> samples{};
    base::Duration usual{0};  // the round trip that the distance explains
    std::uint64_t unanswered_rounds = 0;
    base::Instant unanswered_since{};
    std::optional<core::Pulse> pulse{};  // its newest, while that is fresh
    base::Instant heard{};
    std::uint64_t last_round = 0;  // of its own pulses
  };

  void follow(const core::Configuration& configuration);
  void on_answer(Peer& peer, std::uint64_t round) const;
  void send_round(const OwnState& own);
  [[nodiscard]] base::Duration margin() const { return heartbeat_interval_ / 4; }
  // What the pulse has taken so far beyond the usual round trip.
  [[nodiscard]] base::Duration delay_of(const Peer& peer, const Sample& sample) const;
  [[nodiscard]] base::Duration delay_of(const Peer& peer) const;
  [[nodiscard]] bool is_short(core::NodeId member, std::uint32_t core::Pulse::* time_ms) const;
  [[nodiscard]] bool is_silent(const Peer& peer) const;
  [[nodiscard]] base::Duration round_pause(const OwnState& own) const;
  [[nodiscard]] bool is_suspicious(const OwnState& own) const;
  [[nodiscard]] std::vector<core::NodeId> find_late(const core::Configuration& configuration) const;
  [[nodiscard]] base::Symptom find_cause(const core::Configuration& configuration, const OwnState& own) const;
  [[nodiscard]] base::Symptom judge_link_to_leader(const core::Configuration& configuration, core::NodeId leader) const;
  // A majority without this member has sent pulses of which `holds` is true.
  template <class Predicate>
  [[nodiscard]] bool does_majority_say(const core::Configuration& configuration, Predicate holds) const;
  void take_cause(base::Symptom cause);
  void note_leader(core::NodeId leader);

  core::NodeId self_;
  base::Duration heartbeat_interval_;
  base::Duration election_timeout_;
  base::Instant now_;
  std::map<core::NodeId, Peer> peers_;
  std::uint64_t round_ = 0;
  base::Instant round_sent_;
  base::Duration round_pause_{0};
  std::vector<core::NodeId> late_;
  std::vector<core::Message> messages_;

  base::Symptom symptom_ = base::Symptom::none;
  base::Symptom cause_ = base::Symptom::none;  // at the last tick
  base::Instant cause_changed_;                // between none and any

  core::NodeId leader_;  // the last that was known
  base::Instant next_hand_over_;
  base::Duration hand_over_pause_{0};

  base::Instant entries_lost_until_;
  base::Duration entries_lost_time_{0};
};

}  // namespace whitewater::replica
