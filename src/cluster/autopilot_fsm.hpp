// AutopilotFsm: decides which members join, get a vote or leave, so that nobody has to edit a list of members
// (docs/decisions/0009). Every member runs one and tells it what it hears; only the leader's decides, one change at a
// time. Pure: contacts, time and the Raft core's view come in, a proposal with its reason comes out. A proposal may be
// refused or lost; the next decision starts from the configuration that is in force then. Owned by MembershipFsm,
// the replica's thread. It decides nothing about safety: the core refuses a change that could hurt (quorum_at_risk and
// others).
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
  base::Duration stabilization = base::seconds(10);         // in step for this long before a learner gets a vote
  base::Duration replace_after = base::seconds(10);         // silence of a member whose place another one has taken
  base::Duration dead_server_timeout = base::seconds(600);  // silence before a member is given up; 0: never
  base::Duration contact_age_max = base::seconds(5);        // a member that is silent for longer is not alive
  std::uint64_t in_step_entries_max = 1000;                 // a learner that lacks more is behind
  std::size_t voters_max = 7;                               // further members stay learners
  std::size_t voters_min = 3;  // fewer voters than these only by command, or because the StatefulSet says so
  // The operator decides which places there are, and which of them vote. Lost disks are still replaced.
  bool is_manual = false;
  // Members have no lasting addresses, as behind one DNS name. An address then is no place, and no silent member is
  // waited for: a learner takes its vote.
  bool is_anonymous = false;
};

// What the members have said about themselves. Each function returns an empty string where nothing is known.
struct MemberDirectory {
  std::function<std::string(base::NodeId)> name_of;
  std::function<std::string(const core::Member&)> address_of;  // where the member runs now
};

// The place that a member has: two members of one place are never voters together for longer than a change takes. The
// pod's name where the address has one, else the address.
using SlotOf = std::function<std::string(const std::string& address)>;

// A process that says that it belongs to this cluster, and that holds no entry of it yet.
struct Joiner {
  core::Member member;  // the address under which it is to be dialled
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
  core::ConfigurationChange change;  // its reason is a sentence
};

class AutopilotFsm {
 public:
  AutopilotFsm(AutopilotOptions options, SlotOf slot_of);

  void set_directory(MemberDirectory directory) { directory_ = std::move(directory); }
  // A process outside the configuration says that it belongs to this cluster; at most joiners_max are remembered.
  void on_joiner(base::Instant now, core::Member member);
  // This run of a member was heard. A good-bye of an older run does not count any more.
  void on_heard(base::NodeId node, base::Incarnation incarnation);
  void on_departure(const core::Departure& departure);
  // The places that are wanted, from a method of discovery that knows them all. A silent voter is removed only if its
  // place is not among them. Until this is called, no silent voter is removed.
  void on_places(std::set<std::string> wanted) { wanted_ = std::move(wanted); }
  // Members that the operator has added as voters. They are learners until they are in step.
  void on_added_as_voters(std::set<base::NodeId> ids) { added_as_voters_ = std::move(ids); }

  // What to propose now; nothing while a change is under way or this member does not lead. Call it several times a
  // second: the periods of the options are counted from call to call.
  [[nodiscard]] std::optional<AutopilotDecision> decide(base::Instant now, const core::Node& node);
  // Whether `leaver`, which has said good-bye, may go: no change is left to be made for it, and the members that stay
  // are a majority without it. Only the leader can tell. Ask repeatedly until it is true, or time is up.
  [[nodiscard]] bool may_leave(base::Instant now, base::NodeId leaver, const core::Node& node);
  // This learner gets a vote once it has kept up for long enough: one is vacant, or it takes a member's place.
  // `in_step`: for how long it has kept up.
  [[nodiscard]] bool waits_for_vote(base::NodeId id, const core::Configuration& configuration,
                                    base::Duration in_step) const;
  // Members that said good-bye and are not back. Other members are told of them, because any may lead next.
  [[nodiscard]] std::vector<core::Departure> departures() const;
  // When this silent member is removed if it stays silent; nothing if it is kept, or if this member does not lead.
  [[nodiscard]] std::optional<base::Instant> gives_up_at(base::Instant now, const core::Node& node,
                                                         base::NodeId id) const;
  // Why a process cannot join, for the log; empty when none is kept out.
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
  // Whether this member may be removed for its silence at all.
  [[nodiscard]] bool may_give_up(const core::Node& node, const core::Member& member) const;
  // A learner that has kept up for long enough and whose place has no voter; null: there is none.
  [[nodiscard]] const core::Member* find_heir(const core::Node& node, base::Instant now) const;
  [[nodiscard]] Decision remove_dead(base::Instant now, const core::Node& node) const;
  [[nodiscard]] Decision join(base::Instant now, const core::Node& node);

  AutopilotOptions options_;
  SlotOf slot_of_;
  MemberDirectory directory_;
  std::map<base::NodeId, Joiner> joiners_;
  std::map<base::NodeId, core::Departure> departures_;
  std::map<base::NodeId, base::Incarnation> newest_runs_;  // heard of, by member
  std::set<base::NodeId> held_back_;  // of departures_: asked this leader, and have to stay for now
  std::optional<std::set<std::string>> wanted_;
  std::map<base::NodeId, base::Instant> in_step_since_;
  std::set<base::NodeId> added_as_voters_;
  std::optional<base::Instant> last_removal_;
  std::string warning_;
};

inline constexpr std::size_t joiners_max = 64;

}  // namespace whitewater::cluster
