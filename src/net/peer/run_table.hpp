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

// The maximum number of members that a RunTable tracks. Beyond it, the member that has not dialled for the longest time
// is forgotten. The limit is far above the size of any cluster.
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
  // True if the dialling process has finished its start-up checks and participates in the cluster.
  bool takes_part = true;
};

enum class RunVerdict : std::uint8_t {
  accepted,    // The dialling process is accepted, and from now on represents the member whose id it claims.
  superseded,  // A later process has taken over the dialling process's member id, so the dialling process must exit.
  // Another process is connected with this member id, and it is not yet known whether that process is alive or has
  // crashed. The dialler should retry, because the answer takes a few seconds.
  undecided,
  copied,  // A live process has the same member id, so the dialling process runs on a copy of that member's disk.
};

class RunTable {
 public:
  // Decides whether the process `claim.run` may connect as `claim.member`. A different process may already be connected
  // with that member id. If so, `heard` is the time at which data last arrived from that process. Otherwise it is
  // nullopt.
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
    // True if the peer process `current` has finished starting and participates in the cluster.
    bool takes_part = false;
    // The start counter that the peer process `current` reported in its handshake.
    base::Incarnation incarnation;
    // The highest start count (incarnation) that any earlier process of the member has reported.
    base::Incarnation earlier;
    base::RunId previous;
    // When a new process connects with a member's id, the old process becomes `previous`. If the old process reconnects
    // before this deadline, it is accepted as the member again.
    base::Instant previous_until;
    std::vector<base::RunId> past;
    base::RunId challenger;
    base::Instant challenged_at;
    // The time at which data last arrived from the peer process `current`.
    base::Instant heard;
    // The time at which judge() last noticed new data from the peer process `current`. It is measured with time(), so
    // pauses of the local process do not count.
    base::Instant heard_at;
    // Two processes can claim one member id: the connected one (`current`) and a newcomer (`challenger`). This is the
    // time at which `current` first showed a sign of life after the newcomer appeared.
    std::optional<base::Instant> heard_again;
    std::uint64_t order = 0;
  };
  // Returns the current time on a clock that advances by at most one second per call. A pause of this process therefore
  // does not look like a silent peer. The clock is accurate only while calls are frequent, as they are while a refused
  // peer keeps redialling.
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
