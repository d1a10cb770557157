// AutopilotFsm decides which members join, become voters or are removed, so that nobody has to edit a list of members
// (docs/decisions/0009). Every member runs one and feeds it what it hears from peers. Only the leader's instance
// proposes changes, one at a time.
//
// The class does no I/O. Its inputs are contacts from peers, the time and the state of the Raft core. Its output is a
// proposed change with a reason. A proposal may be refused or lost, so each decision starts from the current
// configuration. Safety is left to the core, which refuses dangerous changes with errors such as quorum_at_risk.
// MembershipFsm owns this class and uses it on the replica's thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/membership.hpp"
#include "core/node.hpp"

namespace whitewater::cluster {

struct AutopilotOptions {
  // How long a learner must keep up with the leader's log before it is promoted to a voter.
  base::Duration stabilization = base::seconds(10);
  // How long a member must be silent before a new member with the same pod name or address may replace it.
  base::Duration replace_after = base::seconds(10);
  // How long a member must be silent before the autopilot may remove it. With 0, no member is removed for its silence.
  base::Duration dead_server_timeout = base::seconds(600);
  // A member that has been silent for longer than this does not count as alive.
  base::Duration contact_age_max = base::seconds(5);
  // A learner counts as caught up if it lags behind the leader's log by at most this many entries.
  std::uint64_t in_step_entries_max = 1000;
  std::size_t voters_max = 7;  // The maximum number of voters. Any further members stay learners.
  // The autopilot keeps at least this many voters. Only an operator's command or a scale-down of the StatefulSet goes
  // below this number.
  std::size_t voters_min = 3;
  // If true, the operator decides which members exist and which of them vote. The autopilot still replaces members that
  // have lost their disks.
  bool is_manual = false;
  // True if members have no stable addresses, as when they all share one DNS name. The leader normally waits for an
  // unreachable voter to return, or for a replacement to appear at the voter's address. Without stable addresses it
  // cannot recognize a replacement, so it demotes the voter and promotes a learner instead.
  bool is_anonymous = false;
};

// Functions that look up what the members have published about themselves. Each returns an empty string if the value is
// unknown.
struct MemberDirectory {
  std::function<std::string(base::NodeId)> name_of;
  // Returns the address at which the member currently runs.
  std::function<std::string(const core::Member&)> address_of;
};

// A function that extracts the pod name from a member's address, or returns the address itself if it contains no pod
// name. A new member with the same result as an existing member is treated as its replacement.
using SlotOf = std::function<std::string(const std::string& address)>;

// A process that wants to be added to this cluster. It reports this cluster's id, but holds none of its log entries
// yet.
struct Joiner {
  core::Member member;  // The process's node id, and the address at which it can be reached.
  base::Instant heard;
};

enum class MembershipEventKind : std::uint8_t {
  join,
  promote,
  replace,
  step_aside,
  remove_left,
  remove_dead,
  readdress
};
[[nodiscard]] std::string_view describe(MembershipEventKind kind);

struct AutopilotDecision {
  MembershipEventKind kind = MembershipEventKind::join;
  core::ConfigurationChange change;  // The change to propose. Its `reason` is a sentence for operators.
};

class AutopilotFsm {
 public:
  AutopilotFsm(AutopilotOptions options, SlotOf slot_of);

  void set_directory(MemberDirectory directory) { directory_ = std::move(directory); }
  // Records that a process outside the configuration wants to be added to this cluster. At most joiners_max such
  // processes are remembered.
  void on_joiner(base::Instant now, core::Member member);
  // Records that this incarnation of `node` was heard from. A GOODBYE from an earlier incarnation of that node no
  // longer counts.
  void on_heard(base::NodeId node, base::Incarnation incarnation);
  void on_departure(const core::Departure& departure);
  // Sets the pod names and addresses of all members that should exist, from a discovery source that knows all of them.
  // A silent voter is removed only if it is not in this set. No silent voter is removed before the first call.
  void on_places(std::set<std::string> wanted) { wanted_ = std::move(wanted); }
  // Sets the ids of the members that the operator has asked to become voters. Each such member joins as a learner, and
  // is promoted only after it has caught up.
  void on_added_as_voters(std::set<base::NodeId> ids) { added_as_voters_ = std::move(ids); }

  // Returns the configuration change to propose now, if any. Returns nullopt while a change is in progress or this
  // member is not the leader. Call it several times a second, because the periods in AutopilotOptions are measured
  // across these calls.
  [[nodiscard]] std::optional<AutopilotDecision> decide(base::Instant now, const core::Node& node);
  // Returns true if `leaver`, which has sent GOODBYE, may stop now. That is the case when no configuration change for
  // it is outstanding, and the remaining members form a majority without it. Only the leader can answer this. Call it
  // repeatedly until it returns true or the caller's timeout expires.
  [[nodiscard]] bool may_leave(base::Instant now, base::NodeId leaver, const core::Node& node);
  // Returns true if the learner `id` can expect to be promoted once it has kept up for long enough, because there is
  // room for more voters or because it replaces a voter. `in_step` is how long it has kept up with the leader so far.
  [[nodiscard]] bool waits_for_vote(base::NodeId id, const core::Configuration& configuration,
                                    base::Duration in_step) const;
  // Returns the members that have sent GOODBYE and have not returned. This list is passed on to other members, because
  // any of them may become the next leader.
  [[nodiscard]] std::vector<core::Departure> departures() const;
  // Returns the time at which the silent member `id` will be removed if it stays silent. Returns nullopt if it will not
  // be removed, or if this member is not the leader.
  [[nodiscard]] std::optional<base::Instant> gives_up_at(base::Instant now, const core::Node& node,
                                                         base::NodeId id) const;
  // Returns a log message that explains why some process cannot join, or an empty string if none is being refused.
  [[nodiscard]] const std::string& warning() const { return warning_; }

 private:
  using Decision = std::optional<AutopilotDecision>;

  [[nodiscard]] std::string place_of(const core::Member& member) const;
  [[nodiscard]] bool have_same_name(const core::Member& one, const core::Member& other) const;
  [[nodiscard]] bool are_one_member(const core::Member& one, const core::Member& other) const;
  [[nodiscard]] bool is_wanted(const core::Member& voter) const;
  [[nodiscard]] bool is_alive(base::Instant now, const core::Node& node, base::NodeId id) const;
  [[nodiscard]] base::Duration silence(base::Instant now, const core::Node& node, base::NodeId id) const;
  [[nodiscard]] bool is_in_step(base::Instant now, const core::Node& node, base::NodeId id) const;
  void observe(base::Instant now, const core::Node& node);
  [[nodiscard]] bool is_stable(base::Instant now, base::NodeId id, base::Duration period) const;
  [[nodiscard]] const core::Member* gone_holder(base::Instant now, const core::Node& node,
                                                const core::Member& of) const;
  [[nodiscard]] bool is_needed(base::Instant now, base::NodeId leaver, const core::Node& node) const;
  [[nodiscard]] std::vector<base::NodeId> leaving_voters(const core::Configuration& configuration) const;
  [[nodiscard]] Decision remove_left(const core::Node& node) const;
  [[nodiscard]] Decision step_aside(const core::Node& node) const;
  [[nodiscard]] Decision replace(base::Instant now, const core::Node& node) const;
  [[nodiscard]] Decision readdress(const core::Node& node) const;
  [[nodiscard]] Decision take_over(base::Instant now, const core::Node& node) const;
  [[nodiscard]] Decision promote(base::Instant now, const core::Node& node) const;
  [[nodiscard]] Decision promote_added(const core::Node& node) const;
  // Returns true if the autopilot is allowed to remove `member` for being silent, regardless of how long it has been
  // silent.
  [[nodiscard]] bool may_give_up(const core::Node& node, const core::Member& member) const;
  // Returns a spare learner that can be promoted in place of any unreachable voter, or null if there is none. The
  // learner must have kept up with the leader for long enough. A learner that has the name or address of a voter is not
  // spare, because it is reserved to replace that particular voter.
  [[nodiscard]] const core::Member* find_heir(const core::Node& node, base::Instant now) const;
  [[nodiscard]] Decision remove_dead(base::Instant now, const core::Node& node) const;
  [[nodiscard]] Decision join(base::Instant now, const core::Node& node);

  AutopilotOptions options_;
  SlotOf slot_of_;
  MemberDirectory directory_;
  std::map<base::NodeId, Joiner> joiners_;
  std::map<base::NodeId, core::Departure> departures_;
  std::map<base::NodeId, base::Incarnation> newest_runs_;  // The highest incarnation that was heard from each member.
  // The members that are shutting down, but that this leader has told to keep running because the cluster cannot serve
  // without them yet.
  std::set<base::NodeId> held_back_;
  std::optional<std::set<std::string>> wanted_;
  std::map<base::NodeId, base::Instant> in_step_since_;
  std::set<base::NodeId> added_as_voters_;
  std::optional<base::Instant> last_removal_;
  std::string warning_;
};

inline constexpr std::size_t joiners_max = 64;

}  // namespace whitewater::cluster
