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
// When a second process claims a member's id, the first process must prove that it is alive by continuing to send data
// for this long. The second one is then refused. Members send a ping every second.
inline constexpr base::Duration run_proof_time = base::milliseconds(1200);
// A member's process counts as dead if it has sent nothing for this long, even though its connection is still open.
inline constexpr base::Duration run_silence_max = base::seconds(5);
// If a member's process loses its connection, a second process with the same member id can take its place. The first
// process gets its place back if it reconnects within this time.
inline constexpr base::Duration run_return_time = base::seconds(5);

struct RunClaim {
  base::NodeId member;
  base::RunId run;
  base::Incarnation incarnation;
  // True if the process has finished its start-up checks with the other members and participates in the cluster. Only
  // then is it remembered as the original if another process takes over its member id.
  bool takes_part = true;
};

enum class RunVerdict : std::uint8_t {
  accepted,    // The dialling process is accepted, and from now on represents the member whose id it claims.
  superseded,  // A later process has taken over the dialling process's member id, so the dialling process must exit.
  // Another process is connected with the same member id, and may be dead. The dialling process must retry until that
  // is known, which takes a few seconds.
  undecided,
  copied,  // A live process has the same member id, so the dialling process runs on a copy of that member's disk.
};

class RunTable {
 public:
  // Decides whether the process `claim.run` may connect as `claim.member`. `heard` is when data last arrived from the
  // process that has represented that member so far, or nullopt if that process has no open connection.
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
    // True if `current`, the process that now represents this member, has finished starting and participates in the
    // cluster.
    bool takes_part = false;
    // The member's start count (incarnation), as reported by the process that now represents it.
    base::Incarnation incarnation;
    // The highest start count (incarnation) among the processes that represented this member before the current one.
    base::Incarnation earlier;
    base::RunId previous;
    // The deadline by which `previous`, the process that last lost this member's id to another one, can reconnect and
    // get the id back.
    base::Instant previous_until;
    std::vector<base::RunId> past;
    base::RunId challenger;
    base::Instant challenged_at;
    // The latest time at which data is known to have arrived from the process that now represents this member.
    base::Instant heard;
    // When this table last noticed new data from the process that now represents this member. It is measured on the
    // table's own clock, which skips long pauses of the local process.
    base::Instant heard_at;
    // The first time at which the process that represents this member sent data after another process (`challenger`)
    // claimed the same member id.
    std::optional<base::Instant> heard_again;
    std::uint64_t order = 0;
  };
  // Returns the table's own clock, which advances by at most one second per call. Time during which this process was
  // suspended thus does not count as silence of a peer. While two processes compete for a member id, the refused one
  // keeps redialling, so the calls are frequent enough for the clock to keep pace.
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
