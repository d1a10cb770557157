// RunTable: decides which process speaks for a member. A disk can be copied, and then two processes have one member's
// identity. Each start of a member has a random run id. A new run takes the member over when the one before it is gone.
// While the earlier run is still heard the new one is a copy, and the running original wins. For each member the table
// holds the current run and the ones before it. Pure: the time, and when a run was heard, come in. Owned by the
// PeerAcceptor.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace whitewater::net {

// Members whose runs are remembered: far more than a cluster has within minutes.
inline constexpr std::size_t run_senders_max = 1024;
// A run that is heard this long after another one has called for the same member is alive, if it was heard in between
// too. Members ping each second.
inline constexpr base::Duration run_proof_time = base::milliseconds(1200);
// Silence after which a run counts as gone although its connection stands.
inline constexpr base::Duration run_silence_max = base::seconds(5);
// For this long a run whose connection broke may come back, even if another run was accepted meanwhile.
inline constexpr base::Duration run_return_time = base::seconds(5);

struct RunClaim {
  base::NodeId member;
  base::RunId run;
  base::Incarnation incarnation;
  // The run has asked the others about itself and takes part in the cluster. If not, another run may replace it for
  // good.
  bool takes_part = true;
};

enum class RunVerdict : std::uint8_t {
  accepted,    // speaks for the member from now on
  superseded,  // a later run has taken the member over: this one has to end
  undecided,   // another run has a connection: it will be heard or not within some seconds
  copied,      // another run is alive
};

class RunTable {
 public:
  // `heard`: when the current run was last heard over a connection that still stands; empty without such a connection.
  [[nodiscard]] RunVerdict judge(base::Instant now, const RunClaim& claim, std::optional<base::Instant> heard);
  // The member's current run; zero when none is known.
  [[nodiscard]] base::RunId current(base::NodeId member) const;
  // The newest incarnation before the current run; zero when none is known.
  [[nodiscard]] base::Incarnation earlier_incarnation(base::NodeId member) const;
  // The newest incarnation of all runs.
  [[nodiscard]] base::Incarnation newest_incarnation(base::NodeId member) const;

 private:
  struct Runs {
    base::RunId current;
    bool takes_part = false;        // `current`
    base::Incarnation incarnation;  // of `current`
    base::Incarnation earlier;      // the newest of all others
    base::RunId previous;
    base::Instant previous_until;  // it may come back until then
    std::vector<base::RunId> past;
    base::RunId challenger;
    base::Instant challenged_at;
    base::Instant heard;                       // the newest that was told of `current`
    base::Instant heard_at;                    // and when it was told, by time()
    std::optional<base::Instant> heard_again;  // first after the challenge
    std::uint64_t order = 0;
  };
  // Counts at most a second between two calls. While this process was suspended no time has passed for the run that it
  // cannot have heard; a run that wants to take the member over calls again and again.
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
