#include <algorithm>

#include "base/assert.hpp"
#include "founding/founding_fsm.hpp"

// This file chooses the initial members by their names (bootstrap rule 9). By default, N initial members are called
// NAME-0 to NAME-(N-1). Every member can derive that list from its own name and N, without having seen a peer.
namespace whitewater::founding {

namespace {

void append(std::string& list, const std::string& name) { list += (list.empty() ? "" : ", ") + name; }

std::string waiting_for(std::size_t count, const std::string& seen, const std::string& missing) {
  return "waiting for " + std::to_string(count) + " peers: seen " + (seen.empty() ? "none" : seen) + "; missing " +
         missing;
}

void sort(FounderSet& set) {
  std::sort(set.founders.begin(), set.founders.end(),
            [](const Founder& a, const Founder& b) { return is_name_before(a.name, b.name); });
}

std::string names_of(const FounderSet& set) {
  std::string names;
  for (const auto& founder : set.founders) append(names, founder.name);
  return names;
}

}  // namespace

FoundingFsm::Proposal FoundingFsm::propose(const Round& round) const {
  if (meta_.state == MemberState::prepared && !is_coordinator()) {
    std::vector<std::string> names;
    for (const auto& founder : prepared_.founders) names.push_back(founder.name);
    auto same = propose_names(round, names);
    same.basis = basis_of(prepared_);
    return same;
  }
  if (is_inferring()) return {observed_set(round), obstacle_to_inferring(round), step_for_count(round), Basis::seen};
  if (!ordinal_) return book_.is_list ? propose_listed() : propose_everybody(round);
  std::vector<std::string> names;
  const std::string stem(discovery::stem_of(options_.name));
  for (std::uint32_t i = 0; i < options_.expect; ++i) names.push_back(stem + "-" + std::to_string(first_ordinal() + i));
  auto counted = propose_names(round, names);
  if (first_ordinal() != 0) counted.basis = Basis::stated;
  const bool is_founder = std::find(names.begin(), names.end(), options_.name) != names.end();
  if (counted.obstacle.empty() && is_founder) return counted;
  if (book_.is_list) {
    const bool are_listed = std::all_of(names.begin(), names.end(), [this](const std::string& name) {
      return name == options_.name || book_.is_discovered(name);
    });
    if (!are_listed) return propose_listed();
  } else if (auto from_one = propose_from_one(round)) {
    return *from_one;
  }
  if (!is_founder) {
    counted.obstacle = options_.name + " is not among the " + std::to_string(options_.expect) +
                       " founders; waiting for their cluster, to join it";
  }
  if (auto step = step_for_first(round, names.front()); !step.empty()) counted.next_step = std::move(step);
  return counted;
}

// Proposes the members called `names` as the initial members. If any of them has not responded to HELLO, the result's
// `obstacle` says so, and the bootstrap must wait.
FoundingFsm::Proposal FoundingFsm::propose_names(const Round& round, const std::vector<std::string>& names) const {
  Proposal proposal;
  proposal.set.token = own_token();
  std::string seen;
  std::string missing;
  std::vector<std::string> silent;
  for (const auto& name : names) {
    const auto it = std::find_if(round.infos.begin(), round.infos.end(),
                                 [&](const auto& item) { return item.second.name == name; });
    if (name == options_.name) {
      proposal.set.founders.push_back({name, options_.node_id, options_.advertise});
    } else if (it != round.infos.end()) {
      proposal.set.founders.push_back({name, it->first, it->second.advertise});
    } else {
      append(missing, name + " (" + describe_silence(name) + ")");
      silent.push_back(name);
      continue;
    }
    append(seen, name);
  }
  if (missing.empty()) return proposal;
  proposal.obstacle = waiting_for(names.size(), seen, missing);
  proposal.next_step = step_for_silent(silent);
  return proposal;
}

// Proposes the entries of the configured list of peers as the initial members. Their names can be arbitrary, because
// all members have the same list and so choose the same initial members.
FoundingFsm::Proposal FoundingFsm::propose_listed() const {
  Proposal proposal;
  proposal.basis = Basis::stated;
  proposal.set.token = own_token();
  std::map<base::NodeId, Founder> found;
  std::string listed;
  std::string missing;
  bool is_listed = false;
  for (const auto& [address, known] : book_.discovered) {
    append(listed, known.name);
    const auto answer = answers_.find(address);
    const bool has_answered = answer != answers_.end() && answer->second.info;
    if (book_.is_own(address, known.name) || (answer != answers_.end() && answer->second.is_self)) {
      is_listed = true;
      found.insert_or_assign(options_.node_id, Founder{options_.name, options_.node_id, options_.advertise});
    } else if (has_answered) {
      const auto& info = *answer->second.info;
      found.insert_or_assign(info.node_id, Founder{info.name, info.node_id, info.advertise});
    } else {
      append(missing, known.name + " (" + describe_silence(known.name) + ")");
    }
  }
  for (const auto& [id, founder] : found) proposal.set.founders.push_back(founder);
  sort(proposal.set);
  const auto count = std::to_string(options_.expect);
  if (!is_listed) {
    proposal.obstacle = options_.name + " is not in the list of peers (" + listed +
                        "), so it founds no cluster; waiting for theirs, to join it";
    proposal.next_step = "if " + options_.name +
                         " is to found the cluster with them, put it into the list of every member, under the name "
                         "that it has (--name, POD_NAME)";
    if (book_.are_records)
      proposal.next_step =
          "if " + options_.name + " is to found the cluster, add an SRV record for " + options_.advertise;
  } else if (book_.discovered.size() != options_.expect) {
    proposal.obstacle = "the list names " + std::to_string(book_.discovered.size()) + " peers (" + listed + ") and " +
                        count + " are to found the cluster: the names do not say which";
    proposal.next_step = "--bootstrap-expect " + std::to_string(book_.discovered.size()) +
                         " on all members, or leave it out: then all of the list found";
    proposal.is_for_person = true;
  } else if (!missing.empty()) {
    proposal.obstacle = waiting_for(options_.expect, names_of(proposal.set), missing);
  } else if (found.size() != options_.expect) {
    proposal.obstacle =
        "two entries of the list of peers (" + listed + ") lead to one member; seen " + names_of(proposal.set);
    proposal.next_step = "correct the addresses in the list, on all members";
    proposal.is_for_person = true;
  }
  return proposal;
}

// Proposes all known members as the initial members. This applies if the names have no ordinals by which a subset could
// be selected. Exactly `expect` members must then exist, and all of them must answer.
FoundingFsm::Proposal FoundingFsm::propose_everybody(const Round& round) const {
  Proposal proposal;
  proposal.basis = Basis::seen;
  proposal.set.token = own_token();
  proposal.set.founders.push_back({options_.name, options_.node_id, options_.advertise});
  for (const auto& [id, info] : round.infos) {
    proposal.set.founders.push_back({info.name, id, info.advertise});
    if (!discovery::ordinal_of(info.name)) continue;
    proposal.obstacle = info.name + " has a number in its name and " + options_.name +
                        " has none, so they found no cluster together; waiting for one, to join it";
    proposal.next_step =
        "give all members names of one kind, as whitewater-0 and whitewater-1, or name the founders by --peers";
    proposal.is_for_person = true;
    return proposal;
  }
  sort(proposal.set);
  std::set<std::string> answering;
  for (const auto& founder : proposal.set.founders) answering.insert(founder.name);
  std::string silent;
  std::size_t silent_count = 0;
  for (const auto& [address, name] : book_.targets()) {
    if (has_answered(address) || answering.contains(name) || !book_.may_exist(address, round_started_)) continue;
    append(silent, name + " (" + describe_silence(name) + ")");
    ++silent_count;
  }
  const auto count = proposal.set.founders.size();
  if (count + silent_count > options_.expect) {
    proposal.obstacle = "more than " + std::to_string(options_.expect) +
                        " members exist, and their names do not say which of them found the cluster; seen " +
                        names_of(proposal.set) + (silent.empty() ? "" : "; known and silent: " + silent);
    proposal.next_step =
        "--bootstrap-expect " + std::to_string(count + silent_count) +
        " on all members if all of these are to found it, or name the founders by --peers" +
        (silent.empty()
             ? ""
             : ". A member that is gone for good is forgotten after ten minutes, or at a restart of this one, once discovery no longer names it");
    proposal.is_for_person = silent.empty();
  } else if (count < options_.expect) {
    const auto unknown = options_.expect - count - silent_count;
    if (unknown > 0) append(silent, std::to_string(unknown) + " more (" + book_.absence + ")");
    proposal.obstacle = waiting_for(options_.expect, names_of(proposal.set), silent);
  }
  return proposal;
}

// Proposes the members with ordinals 1 to `expect` as the initial members, if exactly those exist and no member 0 is
// known. Machines are often numbered from 1, and pods can be too (spec.ordinals.start).
//
// This cannot create two clusters, even if an undiscovered member 0 exists. A bootstrap that starts at member 0 also
// includes member 1, which takes part in only one bootstrap at a time. Accepting any first ordinal would be unsafe:
// with `expect` = 3, pods 3 to 5 could create one cluster and pods 0 to 2 another.
std::optional<FoundingFsm::Proposal> FoundingFsm::propose_from_one(const Round& round) const {
  if (stated_first_) return std::nullopt;
  std::set<std::uint32_t> ordinals{*ordinal_};
  for (const auto& [ordinal, infos] : round.ordinals) ordinals.insert(ordinal);
  if (*ordinals.begin() != 1 || *ordinals.rbegin() != options_.expect || ordinals.size() != options_.expect) return {};
  for (const auto& [address, known] : book_.discovered) {
    if (known.may_be_member && !ordinals.contains(*discovery::ordinal_of(known.name))) return std::nullopt;
  }
  std::vector<std::string> names;
  for (const auto ordinal : ordinals) {
    names.push_back(std::string(discovery::stem_of(options_.name)) + "-" + std::to_string(ordinal));
  }
  auto proposal = propose_names(round, names);
  proposal.basis = Basis::seen;
  return proposal;
}

std::uint32_t FoundingFsm::first_ordinal() const { return stated_first_.value_or(0); }

FoundingFsm::Basis FoundingFsm::basis_of(const FounderSet& set) const {
  if (is_inferring()) return Basis::seen;
  if (counts_from(set, 0)) return Basis::count;
  return book_.is_list || counts_from(set, first_ordinal()) ? Basis::stated : Basis::seen;
}

bool FoundingFsm::has_answered(const base::HostPort& address) const {
  const auto answer = answers_.find(address);
  return answer != answers_.end() && (answer->second.info || answer->second.is_self);
}

}  // namespace whitewater::founding
