// SicknessFsm decides whether this member is sick (slow or cut off), and when a sick leader transfers the leadership
// (docs/decisions/0026). Members send each other periodic health reports, called pulses. The responses measure
// round-trip times, and each pulse lists the peers that its sender finds slow. A member is always judged relative to
// the others, so a problem that slows all members makes none of them sick. MemberFsm owns this object, and it does no
// I/O.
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

// The facts about this member from which the SicknessFsm judges its health.
struct OwnState {
  core::NodeId leader;
  // True once the store has caught up after the start. Until then the member serves no clients, so it is not checked
  // for being slow or partitioned.
  bool has_caught_up = true;
  base::Duration write_age{0};  // The age of the oldest log write that is still in flight.
  base::Duration lag{0};        // How long the store has been lagging behind the commit index, as measured by CatchUp.
  bool is_busy = false;         // True if the replica's thread is working for much of the time.
  bool is_in_preferred_zone = false;
};

class SicknessFsm {
 public:
  SicknessFsm(core::NodeId self, base::Duration heartbeat_interval, base::Duration election_timeout)
      : self_(self), heartbeat_interval_(heartbeat_interval), election_timeout_(election_timeout) {}

  // Re-evaluates this member's health, and sends health reports (pulses) if they are due. Call it once per heartbeat
  // interval, and at the time that next_round() returns.
  void on_tick(base::Instant now, const core::Configuration& configuration, const OwnState& own);
  // Handles a message from a peer, which must be a Pulse or a PulseAnswer.
  void on_message(base::Instant now, const core::Message& message);
  // Discards the last health report of `member`, because there is evidence that its process has exited.
  void on_peer_gone(core::NodeId member);
  // Reports that this member has resigned as leader because its entries did not reach the followers. There is no way to
  // detect when that is fixed, so the member counts as sick for a fixed time. That time doubles if the problem recurs
  // soon.
  void on_resigned(base::Instant now);
  // Stops checking whether this member or its peers are slow or partitioned, and forgets all findings. It is called
  // while any member runs a version that sends no health reports.
  void stop();

  // Returns the time at which the next health reports are due, or nullopt if there are no peers to monitor.
  [[nodiscard]] std::optional<base::Instant> next_round() const {
    return peers_.empty() ? std::nullopt : std::optional(round_sent_ + round_pause_);
  }
  [[nodiscard]] std::vector<core::Message> take_messages() { return std::exchange(messages_, {}); }
  // Returns the members that may take over, if this member is a slow leader and should transfer the leadership now. The
  // first set holds the healthy members in the preferred zone, and the second, as a fallback, all healthy members. The
  // result is empty if no transfer is due.
  [[nodiscard]] std::vector<std::set<core::NodeId>> successors(base::Instant now) const;
  // Records that a slow leader has started to transfer its leadership. The next transfer for slowness must wait for a
  // backoff period.
  void on_hand_over(base::Instant now);

  [[nodiscard]] base::Symptom symptom() const { return symptom_; }
  // Returns the symptom that `member` last reported, or `none` if its last report is too old.
  [[nodiscard]] base::Symptom symptom_of(core::NodeId member) const;
  [[nodiscard]] std::set<core::NodeId> sick_peers() const;
  // Returns the number of other members that respond and report no symptom.
  [[nodiscard]] std::size_t healthy_peers() const;
  // Both functions judge `member` by its last health report. is_writing() returns true if none of its log writes has
  // been pending for long. is_up_to_date() returns true if its store does not lag far behind the commit index.
  [[nodiscard]] bool is_writing(core::NodeId member) const { return is_short(member, &core::Pulse::write_age_ms); }
  [[nodiscard]] bool is_up_to_date(core::NodeId member) const { return is_short(member, &core::Pulse::lag_ms); }
  // Returns true if the last health report of `witness` shows that `member` responds to it. Returns false if `member`
  // does not respond, or if the report cannot tell.
  [[nodiscard]] bool reaches(core::NodeId witness, core::NodeId member) const;

 private:
  struct Sample {
    std::uint64_t round = 0;
    base::Instant sent;
    std::optional<base::Duration> round_trip{};
  };
  struct Peer {
    std::deque<Sample> samples{};
    base::Duration usual{0};  // The baseline round-trip time to this peer, which is attributed to network distance.
    std::uint64_t unanswered_rounds = 0;
    base::Instant unanswered_since{};
    std::optional<core::Pulse> pulse{};  // The peer's newest health report. It is cleared when it gets too old.
    base::Instant heard{};
    std::uint64_t last_round = 0;  // The round number of the last Pulse that was received from this peer.
  };

  void follow(const core::Configuration& configuration);
  void on_answer(Peer& peer, std::uint64_t round) const;
  void send_round(const OwnState& own);
  [[nodiscard]] base::Duration margin() const { return heartbeat_interval_ / 4; }
  // Returns by how much the round trip of `sample` exceeds the peer's baseline. An unanswered sample counts with its
  // age so far.
  [[nodiscard]] base::Duration delay_of(const Peer& peer, const Sample& sample) const;
  [[nodiscard]] base::Duration delay_of(const Peer& peer) const;
  [[nodiscard]] bool is_short(core::NodeId member, std::uint32_t core::Pulse::* time_ms) const;
  [[nodiscard]] bool is_silent(const Peer& peer) const;
  [[nodiscard]] base::Duration round_pause(const OwnState& own) const;
  [[nodiscard]] bool is_suspicious(const OwnState& own) const;
  [[nodiscard]] std::vector<core::NodeId> find_late(const core::Configuration& configuration) const;
  [[nodiscard]] base::Symptom find_cause(const core::Configuration& configuration, const OwnState& own) const;
  [[nodiscard]] base::Symptom judge_link_to_leader(const core::Configuration& configuration, core::NodeId leader) const;
  // Evaluates the predicate `holds` on each peer's latest health report. Returns true if the matching peers form a
  // majority without this member.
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
  // The problem that was observed at the last tick. It becomes `symptom_` once it has lasted long enough.
  base::Symptom cause_ = base::Symptom::none;
  base::Instant cause_changed_;  // The time at which `cause_` last changed from `none` to a problem, or back.

  core::NodeId leader_;  // The last known leader. It keeps its value while there is no leader.
  base::Instant next_hand_over_;
  base::Duration hand_over_pause_{0};

  base::Instant entries_lost_until_;
  base::Duration entries_lost_time_{0};
};

}  // namespace whitewater::replica
