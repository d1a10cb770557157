// RunTable decides which process is accepted as a given member. If a disk is copied, two processes have the same member
// identity. Each start of a member (a "run") therefore has a random id. A new run replaces the current one once the
// current one has disconnected or fallen silent. If the current run keeps sending, it is the original, and the new run
// is refused as a copy.
//
// For each member the table holds the current run and the earlier ones. It does no I/O: the caller passes in the time,
// and when data last arrived from a run. The PeerAcceptor owns the table.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace whitewater::net {

// The maximum number of members that a RunTable tracks. It is far more than a cluster has within a span of minutes.
inline constexpr std::size_t run_senders_max = 1024;
// When a second process claims a member's identity, the current process counts as alive if data still arrives from it
// this long afterwards, and also arrived in between. Members send a ping every second.
inline constexpr base::Duration run_proof_time = base::milliseconds(1200);
// A member's process counts as dead if it has sent nothing for this long, even though its connection is still open.
inline constexpr base::Duration run_silence_max = base::seconds(5);
// For this long after another process has replaced it, a member's process whose connection broke may reconnect and be
// accepted again.
inline constexpr base::Duration run_return_time = base::seconds(5);

struct RunClaim {
  base::NodeId member;
  base::RunId run;
  base::Incarnation incarnation;
  // True if the process has finished its start-up checks with the other members and participates in the cluster. If
  // false, it has no right to be accepted again once another process has replaced it.
  bool takes_part = true;
};

enum class RunVerdict : std::uint8_t {
  accepted,    // The process is accepted as the member from now on.
  superseded,  // A later process has replaced this one as the member, so this one must exit.
  undecided,   // Another process of the member is connected. Whether it is alive shows within seconds.
  copied,      // Another process of the member is alive, so this one runs on a copy of its disk.
};

class RunTable {
 public:
  // Decides whether the process in `claim` is accepted as its member. `heard` is when data last arrived from the
  // member's current process on a connection that is still open, or nullopt if there is no such connection.
  [[nodiscard]] RunVerdict judge(base::Instant now, const RunClaim& claim, std::optional<base::Instant> heard);
  // Returns the id of the process that is currently accepted as `member`, or zero if none is known.
  [[nodiscard]] base::RunId current(base::NodeId member) const;
  // Returns the highest start count (incarnation) among the member's processes other than the current one, or zero if
  // none is known.
  [[nodiscard]] base::Incarnation earlier_incarnation(base::NodeId member) const;
  // Returns the highest start count (incarnation) among all known processes of the member.
  [[nodiscard]] base::Incarnation newest_incarnation(base::NodeId member) const;

 private:
  struct Runs {
    base::RunId current;
    // True if the `current` process participates in the cluster.
    bool takes_part = false;
    // The start count (incarnation) of the `current` process.
    base::Incarnation incarnation;
    // The highest incarnation of all other processes of this member.
    base::Incarnation earlier;
    base::RunId previous;
    // The time until which the `previous` process may reconnect and become the current one again.
    base::Instant previous_until;
    std::vector<base::RunId> past;
    base::RunId challenger;
    base::Instant challenged_at;
    // The latest time at which data arrived from the `current` process, as reported to judge().
    base::Instant heard;
    // The time at which judge() learned the value of `heard`, on the clock of time().
    base::Instant heard_at;
    // The first time at which data arrived from the `current` process after `challenger` claimed the member's identity.
    std::optional<base::Instant> heard_again;
    std::uint64_t order = 0;
  };
  // Returns the table's own clock, which advances by at most one second per call. Time during which this process was
  // suspended thus does not count as silence of a peer. The clock still advances normally when it matters, because a
  // process that wants to replace another one keeps redialling.
  [[nodiscard]] base::Instant time(base::Instant now);
  [[nodiscard]] static RunVerdict judge_known(Runs& runs, base::Instant now, const RunClaim& claim,
                                              std::optional<base::Instant> heard);
  static void take_over(Runs& runs, base::Instant now, base::RunId run);
  void forget_oldest();

  std::map<base::NodeId, Runs> members_;
  std::uint64_t order_ = 0;
  base::Instant asked_at_;
  base::Instant time_;
};

}  // namespace whitewater::net
