#include "cluster/autopilot_fsm.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/quorum.hpp"

namespace whitewater::cluster {
namespace {

using core::ChangeKind;
using core::Configuration;
using core::ConfigurationChange;
using core::Departure;
using core::Member;
using core::MemberChange;

// A learner must normally keep up with the leader for AutopilotOptions::stabilization before it is promoted. If it
// replaces a voter, that time is divided by this number. Such a promotion is less risky, because it does not increase
// the size of the quorum.
constexpr int replacement_share = 5;
// The size limit of AutopilotFsm::newest_runs_, which holds the latest known restart count (incarnation) of each peer.
constexpr std::size_t runs_max = 4 * core::configuration_members_max;

std::uint64_t seconds_of(base::Duration duration) { return static_cast<std::uint64_t>(duration / base::seconds(1)); }

AutopilotDecision decision(MembershipEventKind kind, std::vector<MemberChange> changes, std::string reason) {
  return {kind, ConfigurationChange{std::move(changes), std::move(reason)}};
}

}  // namespace

std::string_view describe(MembershipEventKind kind) {
  switch (kind) {
    case MembershipEventKind::join:
      return "join";
    case MembershipEventKind::promote:
      return "promote";
    case MembershipEventKind::replace:
      return "replace";
    case MembershipEventKind::step_aside:
      return "step-aside";
    case MembershipEventKind::remove_left:
      return "remove-left";
    case MembershipEventKind::remove_dead:
      return "remove-dead";
    case MembershipEventKind::readdress:
      return "readdress";
  }
  return "?";
}

AutopilotFsm::AutopilotFsm(AutopilotOptions options, SlotOf slot_of)
    : options_(options), slot_of_(std::move(slot_of)) {}

void AutopilotFsm::on_joiner(base::Instant now, Member member) {
  const auto known = joiners_.find(member.id);
  if (known == joiners_.end() && joiners_.size() == joiners_max) {
    std::erase_if(joiners_, [&](const auto& item) { return now - item.second.heard > options_.contact_age_max; });
    if (joiners_.size() == joiners_max) return;
  }
  const base::NodeId id = member.id;
  joiners_.insert_or_assign(id, Joiner{std::move(member), now});
}

void AutopilotFsm::on_heard(base::NodeId node, base::Incarnation incarnation) {
  const auto known = newest_runs_.find(node);
  if (known != newest_runs_.end()) {
    known->second = std::max(known->second, incarnation);
  } else if (newest_runs_.size() < runs_max) {
    newest_runs_.emplace(node, incarnation);
  }
  const auto left = departures_.find(node);
  if (left == departures_.end() || incarnation <= left->second.incarnation) return;
  departures_.erase(left);
  held_back_.erase(node);
}

void AutopilotFsm::on_departure(const Departure& departure) {
  // Ignore an outdated GOODBYE (a member's announcement that it is stopping). Other members relay these messages, so
  // one can arrive after its sender has restarted or has sent a newer one.
  const auto run = newest_runs_.find(departure.node);
  if (run != newest_runs_.end() && run->second > departure.incarnation) return;
  const auto weight = [](const Departure& one) { return std::pair(one.incarnation, one.is_for_good); };
  const auto known = departures_.find(departure.node);
  if (known != departures_.end() && weight(known->second) > weight(departure)) return;
  if (known == departures_.end() && departures_.size() == core::configuration_members_max) return;
  departures_.insert_or_assign(departure.node, departure);
}

std::vector<Departure> AutopilotFsm::departures() const {
  std::vector<Departure> all;
  for (const auto& [id, departure] : departures_) all.push_back(departure);
  return all;
}

std::string AutopilotFsm::place_of(const Member& member) const {
  return options_.is_anonymous ? base::to_hex(member.id) : slot_of_(member.name);
}

// Returns true if both members have published the same name. In manual mode it always returns false, because a name is
// then only a label, as in etcd.
bool AutopilotFsm::have_same_name(const Member& one, const Member& other) const {
  if (options_.is_manual || !directory_.name_of) return false;
  const std::string name = directory_.name_of(one.id);
  return !name.empty() && name == directory_.name_of(other.id);
}

// Returns true if one of the two members is the replacement of the other, because they share a pod name, an address or
// a name. The autopilot never makes both of them voters.
bool AutopilotFsm::are_one_member(const Member& one, const Member& other) const {
  return place_of(one) == place_of(other) || have_same_name(one, other);
}

bool AutopilotFsm::is_wanted(const Member& voter) const {
  return !options_.is_anonymous && (!wanted_ || wanted_->contains(place_of(voter)));
}

base::Duration AutopilotFsm::silence(base::Instant now, const core::Node& node, base::NodeId id) const {
  if (id == node.id()) return base::Duration{0};
  const auto progress = node.progress().find(id);
  return progress == node.progress().end() ? base::Duration{0} : now - progress->second.last_contact();
}

bool AutopilotFsm::is_alive(base::Instant now, const core::Node& node, base::NodeId id) const {
  return !departures_.contains(id) && silence(now, node, id) <= options_.contact_age_max;
}

bool AutopilotFsm::is_in_step(base::Instant now, const core::Node& node, base::NodeId id) const {
  const auto progress = node.progress().find(id);
  if (progress == node.progress().end() || !is_alive(now, node, id)) return false;
  return progress->second.state() == core::Progress::State::replicate &&
         progress->second.match() + options_.in_step_entries_max >= node.log().last_index();
}

void AutopilotFsm::observe(base::Instant now, const core::Node& node) {
  const Configuration& configuration = node.configuration();
  std::erase_if(in_step_since_, [&](const auto& item) {
    return !configuration.is_learner(item.first) || !is_in_step(now, node, item.first);
  });
  for (const Member& learner : configuration.learners) {
    if (is_in_step(now, node, learner.id)) in_step_since_.emplace(learner.id, now);
  }
}

bool AutopilotFsm::is_stable(base::Instant now, base::NodeId id, base::Duration period) const {
  const auto since = in_step_since_.find(id);
  return since != in_step_since_.end() && now - since->second >= period;
}

std::vector<base::NodeId> AutopilotFsm::leaving_voters(const Configuration& configuration) const {
  std::vector<base::NodeId> leaving;
  for (const auto& [id, departure] : departures_) {
    if (configuration.is_voter(id)) leaving.push_back(id);
  }
  return leaving;
}

// Returns the stopped member that the new member passed as `of` replaces, or null if there is none. There are two
// cases:
//
// 1. The old member has the same pod name or address as the new one. It counts as stopped once it has been silent for
//    replace_after, or has announced its shutdown. The announcement is enough, because a pod starts only after its
//    predecessor has exited.
//
// 2. The old member has a different address but the same member name, as after a machine was replaced. It counts as
//    stopped only once it has been silent for replace_after. An announced shutdown is not enough here, because the old
//    member may only be restarting.
const Member* AutopilotFsm::gone_holder(base::Instant now, const core::Node& node, const Member& of) const {
  const std::string slot = place_of(of);
  for (const auto* list : {&node.configuration().voters, &node.configuration().learners}) {
    for (const Member& member : *list) {
      if (member.id == of.id) continue;
      const bool is_silent = silence(now, node, member.id) >= options_.replace_after;
      if (place_of(member) == slot ? is_silent || departures_.contains(member.id)
                                   : is_silent && have_same_name(member, of)) {
        return &member;
      }
    }
  }
  return nullptr;
}

AutopilotFsm::Decision AutopilotFsm::decide(base::Instant now, const core::Node& node) {
  const auto is_no_member = [&](const auto& item) { return !node.configuration().contains(item.first); };
  std::erase_if(departures_, is_no_member);
  std::erase_if(newest_runs_, is_no_member);
  // Followers, too, forget a joining process once it is in the configuration. Otherwise a follower that becomes leader
  // could add it again after its removal.
  std::erase_if(joiners_, [&](const auto& item) {
    return now - item.second.heard > options_.contact_age_max || node.configuration().contains(item.first);
  });
  if (node.role() != core::Role::leader) {
    held_back_.clear();
    in_step_since_.clear();
    last_removal_.reset();
    return std::nullopt;
  }
  observe(now, node);
  warning_.clear();
  const bool is_free = node.has_committed_in_term() && !node.has_uncommitted_change() &&
                       !node.configuration().is_joint() && !node.is_transferring();
  if (!is_free) return std::nullopt;
  if (auto wanted = remove_left(node)) return wanted;
  if (auto wanted = step_aside(node)) return wanted;
  if (auto wanted = readdress(node)) return wanted;
  if (auto wanted = replace(now, node)) return wanted;
  if (auto wanted = take_over(now, node)) return wanted;
  if (auto wanted = options_.is_manual ? promote_added(node) : promote(now, node)) return wanted;
  if (auto wanted = remove_dead(now, node)) {
    last_removal_ = now;
    return wanted;
  }
  return join(now, node);
}

// Proposes to remove a member that has stopped because its StatefulSet was scaled down. The operator chose the smaller
// size, so the number of voters may fall below voters_min. The Raft core refuses a removal that would lose the quorum.
AutopilotFsm::Decision AutopilotFsm::remove_left(const core::Node& node) const {
  for (const auto& [id, departure] : departures_) {
    if (!departure.is_for_good) continue;
    const Member* member = node.configuration().find(id);
    if (member == nullptr) continue;
    if (node.configuration().voters.size() == 1 && node.configuration().is_voter(id)) continue;
    return decision(MembershipEventKind::remove_left, {{ChangeKind::remove, *member}},
                    member->name + " is scaled in: its ordinal is not among the replicas any more");
  }
  return std::nullopt;
}

// Proposes to demote two voters that have both announced their shutdown, if at least voters_min voters remain.
// Otherwise stopped voters would keep counting towards the quorum, and a StatefulSet that shrinks pod by pod would lose
// its majority. Voters are demoted in pairs, so that their number stays odd.
AutopilotFsm::Decision AutopilotFsm::step_aside(const core::Node& node) const {
  if (options_.is_manual) return std::nullopt;
  const Configuration& configuration = node.configuration();
  std::vector<base::NodeId> leaving = leaving_voters(configuration);
  if (leaving.size() < 2 || configuration.voters.size() < options_.voters_min + 2) return std::nullopt;
  // Choose two of the stopping voters to demote, so that the number of voters stays odd. Prefer the two that have been
  // silent for longest, because the others may still be running. This leader is the last choice, because it must commit
  // the demotion.
  const auto order = [&](base::NodeId id) {
    const auto progress = node.progress().find(id);
    const bool is_self = progress == node.progress().end();
    return std::tuple(is_self, is_self ? base::Instant{} : progress->second.last_contact(), id);
  };
  std::sort(leaving.begin(), leaving.end(), [&](base::NodeId a, base::NodeId b) { return order(a) < order(b); });
  leaving.resize(2);
  std::vector<MemberChange> changes;
  std::string names;
  for (const base::NodeId id : leaving) {
    const Member* member = configuration.find(id);
    changes.push_back({ChangeKind::demote, *member});
    names += (names.empty() ? "" : " and ") + member->name;
  }
  return decision(MembershipEventKind::step_aside, std::move(changes),
                  names + " are away at the same time: they keep their copies and vote again when they are back");
}

// Proposes to replace a stopped member with its successor, a learner with the same name and a new disk. The learner
// must have caught up with the leader, so that it can acknowledge new writes at once. It must also have stayed caught
// up for a short time, unless the old member announced its shutdown.
AutopilotFsm::Decision AutopilotFsm::replace(base::Instant now, const core::Node& node) const {
  const Configuration& configuration = node.configuration();
  for (const Member& learner : configuration.learners) {
    const Member* old = gone_holder(now, node, learner);
    if (old == nullptr) continue;
    const bool has_left = departures_.contains(old->id);
    if (!is_stable(now, learner.id, has_left ? base::Duration{0} : options_.stabilization / replacement_share))
      continue;
    const std::string reason = fmt::format("{} came back with a new disk: node {} takes the place of {}", learner.name,
                                           base::to_hex(learner.id), base::to_hex(old->id));
    std::vector<MemberChange> changes{{ChangeKind::remove, *old}};
    if (configuration.is_voter(old->id) || added_as_voters_.contains(old->id)) {
      changes.push_back({ChangeKind::promote, learner});
    }
    return decision(MembershipEventKind::replace, std::move(changes), reason);
  }
  // If a member's disk is replaced twice in a row, the first replacement is left over as a silent learner. Remove it
  // once its successor is a voter.
  for (const Member& learner : configuration.learners) {
    const auto succeeds_it = [&](const Member& voter) {
      return node.is_there(voter.id) && have_same_name(voter, learner);
    };
    if (silence(now, node, learner.id) >= options_.replace_after &&
        std::ranges::any_of(configuration.voters, succeeds_it)) {
      return decision(MembershipEventKind::replace, {{ChangeKind::remove, learner}},
                      learner.name + " is silent, and another member votes under its name");
    }
  }
  return std::nullopt;
}

// Proposes to update the Raft configuration when a member has moved to a new address. With the old address, restarted
// peers would dial the wrong place. A new process at the old address would also be mistaken for the moved member's
// replacement.
//
// A learner's address is not updated if the new address, or the pod name in it, belongs to another member. The learner
// would then be mistaken for that other member's replacement.
AutopilotFsm::Decision AutopilotFsm::readdress(const core::Node& node) const {
  if (!directory_.address_of) return std::nullopt;
  const Configuration& configuration = node.configuration();
  for (const auto* list : {&configuration.voters, &configuration.learners}) {
    for (const Member& member : *list) {
      if (!node.is_there(member.id)) continue;
      const Member moved{member.id, directory_.address_of(member)};
      if (moved.name.empty() || moved.name == member.name || moved.name.size() > core::member_name_bytes_max) continue;
      const auto holds_place = [&](const Member& other) {
        return other.id != member.id && place_of(other) == place_of(moved);
      };
      if (list == &configuration.learners && std::ranges::any_of(configuration.members(), holds_place)) continue;
      return decision(MembershipEventKind::readdress, {{ChangeKind::readdress, moved}},
                      member.name + " has moved to " + moved.name);
    }
  }
  return std::nullopt;
}

// Proposes to demote a stopped voter and promote a learner in its place, if members have no stable addresses
// (`is_anonymous`). Without such addresses, the leader cannot tell a restart from a replacement. The voter is therefore
// demoted instead of removed, so that it can continue as a learner if it returns.
AutopilotFsm::Decision AutopilotFsm::take_over(base::Instant now, const core::Node& node) const {
  const Member* heir = options_.is_anonymous && !options_.is_manual ? find_heir(node, now) : nullptr;
  if (heir == nullptr) return std::nullopt;
  for (const Member& voter : node.configuration().voters) {
    if (silence(now, node, voter.id) < options_.replace_after && !departures_.contains(voter.id)) continue;
    return decision(MembershipEventKind::replace, {{ChangeKind::demote, voter}, {ChangeKind::promote, *heir}},
                    voter.name + " is away, so " + heir->name + " takes its vote");
  }
  return std::nullopt;
}

// Proposes to promote learners that have kept up with the leader for long enough. It promotes one or two at once, so
// that the number of voters becomes odd.
AutopilotFsm::Decision AutopilotFsm::promote(base::Instant now, const core::Node& node) const {
  const Configuration& configuration = node.configuration();
  const std::size_t wanted = configuration.voters.size() % 2 == 0 ? 1 : 2;
  if (configuration.voters.size() + wanted > options_.voters_max) return std::nullopt;
  std::vector<MemberChange> changes;
  std::string names;
  for (const Member& learner : configuration.learners) {
    const bool has_place = std::none_of(configuration.voters.begin(), configuration.voters.end(),
                                        [&](const Member& voter) { return are_one_member(voter, learner); });
    const bool is_taken = std::any_of(changes.begin(), changes.end(),
                                      [&](const MemberChange& one) { return are_one_member(one.member, learner); });
    if (!has_place || is_taken || changes.size() == wanted) continue;
    if (!is_stable(now, learner.id, options_.stabilization)) continue;
    changes.push_back({ChangeKind::promote, learner});
    names += (names.empty() ? "" : " and ") + learner.name;
  }
  if (changes.size() < wanted) return std::nullopt;
  return decision(MembershipEventKind::promote, std::move(changes),
                  fmt::format("{} caught up for {} s", names, seconds_of(options_.stabilization)));
}

AutopilotFsm::Decision AutopilotFsm::promote_added(const core::Node& node) const {
  for (const Member& learner : node.configuration().learners) {
    if (!added_as_voters_.contains(learner.id) || !in_step_since_.contains(learner.id)) continue;
    return decision(MembershipEventKind::promote, {{ChangeKind::promote, learner}},
                    learner.name + " was added as a voter and has caught up");
  }
  return std::nullopt;
}

// Returns whether the autopilot may remove `member` for being unreachable. It never removes a member whose log has
// diverged from the cluster's, because that log may hold the only copy of acknowledged writes. With manual membership,
// it removes only a learner that shares its pod name or address with a voter.
bool AutopilotFsm::may_give_up(const core::Node& node, const Member& member) const {
  if (node.is_forked(member.id)) return false;
  const Configuration& configuration = node.configuration();
  const auto has_place = [&](const Member& voter) { return place_of(voter) == place_of(member); };
  return !options_.is_manual ||
         (configuration.is_learner(member.id) && std::ranges::any_of(configuration.voters, has_place));
}

const Member* AutopilotFsm::find_heir(const core::Node& node, base::Instant now) const {
  const Configuration& configuration = node.configuration();
  const auto heir =
      std::find_if(configuration.learners.begin(), configuration.learners.end(), [&](const Member& learner) {
        return is_stable(now, learner.id, options_.stabilization) &&
               std::none_of(configuration.voters.begin(), configuration.voters.end(),
                            [&](const Member& voter) { return are_one_member(voter, learner); });
      });
  return heir == configuration.learners.end() ? nullptr : &*heir;
}

// Proposes to remove a member that has been silent for dead_server_timeout. A learner is always removed, because that
// does not change the quorum. A voter is removed only if discovery no longer lists it, as after a rollout that gives
// the pods new names. In addition, either enough other voters must answer or a learner must be able to take over its
// vote.
//
// Removals are spaced by the stabilization time, so that a mistake can be noticed before the next removal.
AutopilotFsm::Decision AutopilotFsm::remove_dead(base::Instant now, const core::Node& node) const {
  if (options_.dead_server_timeout <= base::Duration{0}) return std::nullopt;
  if (last_removal_ && now - *last_removal_ < options_.stabilization) return std::nullopt;
  const Configuration& configuration = node.configuration();
  const auto dead = [&](const Member& member) {
    return silence(now, node, member.id) >= options_.dead_server_timeout && may_give_up(node, member);
  };
  const auto reason = [&](const Member& member) {
    return fmt::format("{} has not been heard of for {} s", member.name, seconds_of(silence(now, node, member.id)));
  };
  for (const Member& learner : configuration.learners) {
    if (!dead(learner)) continue;
    return decision(MembershipEventKind::remove_dead, {{ChangeKind::remove, learner}}, reason(learner));
  }
  const auto alive = std::count_if(configuration.voters.begin(), configuration.voters.end(),
                                   [&](const Member& voter) { return !dead(voter) && is_alive(now, node, voter.id); });
  const bool are_enough = static_cast<std::size_t>(alive) >= options_.voters_min;
  const Member* heir = are_enough ? nullptr : find_heir(node, now);
  if (!are_enough && heir == nullptr) return std::nullopt;
  for (const Member& voter : configuration.voters) {
    if (!dead(voter) || is_wanted(voter)) continue;
    std::vector<MemberChange> changes{{ChangeKind::remove, voter}};
    if (heir != nullptr) changes.push_back({ChangeKind::promote, *heir});
    return decision(MembershipEventKind::remove_dead, std::move(changes),
                    reason(voter) + " and discovery does not know its name any more" +
                        (heir != nullptr ? "; " + heir->name + " takes its vote" : ""));
  }
  return std::nullopt;
}

std::optional<base::Instant> AutopilotFsm::gives_up_at(base::Instant now, const core::Node& node,
                                                       base::NodeId id) const {
  const Member* member = node.configuration().find(id);
  const auto progress = node.progress().find(id);
  const bool is_given_up = options_.dead_server_timeout > base::Duration{0} && node.role() == core::Role::leader;
  if (!is_given_up || member == nullptr || progress == node.progress().end() || is_alive(now, node, id)) {
    return std::nullopt;
  }
  if (!may_give_up(node, *member)) return std::nullopt;
  if (node.configuration().is_voter(id)) {
    const auto& voters = node.configuration().voters;
    const auto alive =
        std::count_if(voters.begin(), voters.end(), [&](const Member& voter) { return is_alive(now, node, voter.id); });
    const bool are_enough = static_cast<std::size_t>(alive) >= options_.voters_min || find_heir(node, now) != nullptr;
    if (is_wanted(*member) || !are_enough) return std::nullopt;
  }
  return progress->second.last_contact() + options_.dead_server_timeout;
}

// Proposes to add one of the processes that have asked to join the cluster, as a learner. No process is added while
// another live learner is still catching up.
AutopilotFsm::Decision AutopilotFsm::join(base::Instant now, const core::Node& node) {
  const Configuration& configuration = node.configuration();
  for (const auto& [id, joiner] : joiners_) {
    const Member& member = joiner.member;
    const std::string slot = place_of(member);
    const Member* holder = nullptr;
    for (const auto* list : {&configuration.voters, &configuration.learners}) {
      for (const Member& other : *list) {
        if (place_of(other) == slot) holder = &other;
      }
    }
    if (node.has_lone_damage()) {
      warning_ = member.name + " cannot join: " + base::make_error_code(base::Errc::only_copy_damaged).message();
      return std::nullopt;
    }
    if (holder == nullptr && options_.is_manual) {
      warning_ = member.name + " asks to join and was not added: `etcdctl member add` with its peer URL takes it in";
      continue;
    }
    if (holder != nullptr && gone_holder(now, node, member) == nullptr) {
      if (is_alive(now, node, holder->id)) {
        warning_ = fmt::format(
            "two processes run under the name {}: node {} is a member and answers, node {} is not "
            "taken in while it does",
            slot, base::to_hex(holder->id), base::to_hex(id));
      }
      continue;
    }
    const auto behind = std::find_if(
        configuration.learners.begin(), configuration.learners.end(),
        [&](const Member& learner) { return is_alive(now, node, learner.id) && !is_in_step(now, node, learner.id); });
    if (behind != configuration.learners.end()) return std::nullopt;
    if (configuration.members().size() >= core::configuration_members_max) {
      warning_ = fmt::format("{} cannot join: the cluster has {} members already", member.name,
                             core::configuration_members_max);
      return std::nullopt;
    }
    const std::string reason =
        holder == nullptr ? member.name + " asks to join" : member.name + " is back with a new disk";
    auto wanted = decision(MembershipEventKind::join, {{ChangeKind::add_learner, member}}, reason);
    // Drop the join request as soon as the addition is proposed. Otherwise the stale request could add the member again
    // right after an operator has removed it. If the proposal fails, the joining member asks again.
    joiners_.erase(id);
    return wanted;
  }
  return std::nullopt;
}

// Returns whether the learner `id` expects to be promoted soon. `in_step` is how long it has kept up with the leader.
// Learners are usually promoted in pairs, and the second learner may be down. So the function returns false once
// `in_step` reaches twice `options_.stabilization`.
bool AutopilotFsm::waits_for_vote(base::NodeId id, const Configuration& configuration, base::Duration in_step) const {
  const Member* self = configuration.find(id);
  if (self == nullptr || !configuration.is_learner(id) || in_step >= 2 * options_.stabilization) return false;
  const bool takes_place = std::any_of(configuration.voters.begin(), configuration.voters.end(),
                                       [&](const Member& voter) { return are_one_member(voter, *self); });
  if (options_.is_manual) return takes_place || added_as_voters_.contains(id);
  const std::size_t wanted = configuration.voters.size() % 2 == 0 ? 1 : 2;
  const bool has_room = configuration.voters.size() + wanted <= options_.voters_max;
  return takes_place || (has_room && configuration.learners.size() >= wanted);
}

// Returns true if the stopping member `leaver` should keep running until more voters are available. It should if the
// other reachable voters are not a majority, or if none of them has an intact store.
//
// There are two exceptions, in which waiting cannot help. Either no other member keeps running, or the configuration
// has no majority at all without `leaver`.
bool AutopilotFsm::is_needed(base::Instant now, base::NodeId leaver, const core::Node& node) const {
  const Configuration& configuration = node.configuration();
  const std::vector<Member> members = configuration.members();
  const bool does_somebody_stay = std::any_of(members.begin(), members.end(), [&](const Member& member) {
    return member.id != leaver && is_alive(now, node, member.id);
  });
  const auto is_there = [&](base::NodeId id) {
    return node.is_there(id) && (!departures_.contains(id) || held_back_.contains(id));
  };
  const auto can_serve = [&](const Member& voter) {
    return voter.id != leaver && is_there(voter.id) && node.has_whole_store(voter.id);
  };
  const bool is_majority_there =
      core::is_quorum(configuration, [&](base::NodeId id) { return id != leaver && is_there(id); }) &&
      std::ranges::any_of(configuration.voters, can_serve);
  const bool may_be_majority = core::is_quorum(configuration, [&](base::NodeId id) { return id != leaver; });
  return does_somebody_stay && may_be_majority && !is_majority_there;
}

bool AutopilotFsm::may_leave(base::Instant now, base::NodeId leaver, const core::Node& node) {
  if (node.has_uncommitted_change() || node.configuration().is_joint()) return false;
  const auto left = departures_.find(leaver);
  if (left != departures_.end() && left->second.is_for_good) {
    const bool is_last = node.configuration().voters.size() == 1 && node.configuration().is_voter(leaver);
    return is_last || !node.configuration().contains(leaver);
  }
  if (!node.configuration().is_voter(leaver)) return true;
  if (step_aside(node)) return false;
  // If `leaver` must keep running, record that in `held_back_`. is_needed() then counts it towards the majority,
  // although it has announced its shutdown. So if two voters stop at once and the cluster needs only one, just the
  // first has to wait.
  if (is_needed(now, leaver, node)) {
    held_back_.insert(leaver);
    return false;
  }
  held_back_.erase(leaver);
  return true;
}

}  // namespace whitewater::cluster
