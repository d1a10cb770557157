#include "base/assert.hpp"
#include "founding/founding_fsm.hpp"

// This file implements the bootstrap without a configured number of initial members (bootstrap rule 7). Each member
// polls the peers that discovery finds, and takes all that respond as the initial members. The code here must therefore
// rule out that a peer is still missing or already belongs to a cluster.
namespace whitewater::founding {

namespace {

constexpr const char* how_to_state =
    "; the number of founders is inferred: state it with WHITEWATER_BOOTSTRAP_EXPECT, and nothing has to settle";

}  // namespace

void FoundingFsm::evaluate_inferred(base::Instant now, const Round& round, Proposal proposal) {
  if (!ordinal_) {
    return set_status(BootstrapPhase::looking,
                      "without a stated count only names that end in an ordinal (-0, -1, ...) found a cluster, and " +
                          options_.name + " does not: this member can only join" + how_to_state,
                      proposal.next_step);
  }
  if (!proposal.obstacle.empty()) {
    return set_status(BootstrapPhase::looking, proposal.obstacle + how_to_state, proposal.next_step);
  }
  auto& set = proposal.set;
  if (auto reason = refusal_of(set); !reason.empty()) {
    settling_ = {};
    return set_status(BootstrapPhase::refused, reason + how_to_state);
  }
  if (auto disagreement = describe_disagreement(round, set); !disagreement.empty()) {
    settling_ = {};
    return set_status(BootstrapPhase::looking, disagreement + how_to_state);
  }
  const auto count = std::to_string(set.founders.size());
  if (!has_settled(now, set, proposal.basis)) {
    return set_status(BootstrapPhase::settling, count + " members answer and agree; founding once that is so for " +
                                                    describe_settle_time() + how_to_state);
  }
  if (ordinal_ == 0U) return prepare_own(now, std::move(set));
  report_coordinator(round, set.founders.front(), count + " members", how_to_state);
}

// Returns the reason why the members that answer may not be the complete set of initial members. Returns an empty
// string if there is no such reason.
std::string FoundingFsm::obstacle_to_inferring(const Round& round) const {
  const auto has = [&](std::uint32_t ordinal) { return ordinal_ == ordinal || round.ordinals.contains(ordinal); };
  const std::string stem(discovery::stem_of(options_.name));
  std::set<std::uint32_t> ordinals;
  if (ordinal_) ordinals.insert(*ordinal_);
  for (const auto& [ordinal, infos] : round.ordinals) ordinals.insert(ordinal);
  std::string seen;
  for (const auto ordinal : ordinals) seen += (seen.empty() ? "seen " : ", ") + stem + "-" + std::to_string(ordinal);
  // A silent pod blocks the bootstrap, because it may belong to a cluster that none of the answering members knows.
  for (const auto& [address, known] : book_.discovered) {
    if (!known.may_be_member || has_answered(address) || book_.is_own(address, known.name)) continue;
    return known.name + " is known and does not answer (" + describe_silence(known.name) +
           "); it may belong to a cluster, so nothing is founded; " + seen;
  }
  // Require consecutive ordinals from 0, so that every possible group of initial members includes member 0. Member 0
  // takes part in only one bootstrap at a time, so two groups cannot each create a cluster.
  for (std::uint32_t i = 0; i < ordinals.size(); ++i) {
    if (has(i)) continue;
    const auto name = stem + "-" + std::to_string(i);
    return name + (i == 0 ? ", which coordinates, is missing (" : ", below others, is missing (") +
           describe_silence(name) + "); " + seen;
  }
  if (ordinals.size() < inferred_founders_min) {
    return "no fewer than " + std::to_string(inferred_founders_min) + " found a cluster; " + seen;
  }
  return {};
}

// Returns an empty string if every answering member of `set` reports the same set of initial members as this member
// (bootstrap rule 7, condition c). Otherwise the result names a member that disagrees.
std::string FoundingFsm::describe_disagreement(const Round& round, const FounderSet& set) const {
  for (const auto& founder : set.founders) {
    const auto info = round.infos.find(founder.node_id);
    if (info == round.infos.end() || info->second.observed_hash == observed_hash_) continue;
    return founder.name + " sees other members than this one, or not all yet" +
           (is_inferring() ? "" : "; an earlier version founds only with names that count from 0");
  }
  return {};
}

// Compares the initial members `set` of an incoming PREPARE with this member's own choice. That choice comes from the
// PREPARE accepted earlier, if there is one, and otherwise from the latest poll of the peers. Returns the reason for
// refusing, or an empty string if they match.
std::string FoundingFsm::refusal_of_unseen(const FounderSet& set) const {
  const auto& own = meta_.state == MemberState::prepared ? prepared_ : settling_;
  if (has_same_members(own, set)) return {};
  return options_.name + (meta_.state == MemberState::prepared ? " promised" : " sees") + " another set of founders";
}

}  // namespace whitewater::founding
