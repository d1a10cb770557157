#include "repair/log_repair_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::repair {
namespace {

// When a damaged log is rebuilt from other members' entries, it may grow by at most this many entries. If the others
// are further ahead, this member gets a copy of a store instead of all those entries.
constexpr std::uint64_t foreign_entries_max = 100'000;
constexpr std::uint64_t silent_rounds_max = 100;
// The maximum total size of the entries that are collected in memory to rebuild a damaged log. A normal start loads at
// most the same amount of log into memory.
constexpr std::size_t fetched_bytes_max = 1UL << 30;

}  // namespace

LogRepairFsm::LogRepairFsm(Surveys surveys, core::HardState hard_state, bool lacks_room)
    : surveys_(std::move(surveys)), hard_state_(hard_state), lacks_room_(lacks_room) {
  WW_ASSERT(surveys_.of.size() == 1);
}

void LogRepairFsm::on_surveys(std::map<NodeId, Survey> others) {
  others.insert_or_assign(surveys_.self, surveys_.own());
  surveys_.of = std::move(others);
  ++surveys_.round;
  are_surveys_spent_ = false;
}

SurveyQuestion LogRepairFsm::question_for(NodeId member) const {
  return {.wants_spans = true, .wants_proof = !surveys_.own().knows_vote && surveys_.leader_of_others() == member};
}

LogRepairFsm::Action LogRepairFsm::wait(Condition condition, std::string remedy) {
  standing_ = {condition, std::move(remedy)};
  if (surveys_.round == 0) standing_ = asking_the_others();
  return AskAll{};
}

LogRepairFsm::Action LogRepairFsm::next(const Policy& policy) {
  if (!fetch_) {
    if (std::exchange(are_surveys_spent_, true)) return AskAll{};
    // auto_repair and repairs_per_day_max restrict only repairs that involve other members. The first attempt, before
    // any member has been polled, uses only this member's own data and is always allowed.
    if (const auto hindrance = hindrance_of(policy); hindrance && surveys_.round != 0) {
      standing_ = *hindrance;
      return AskAll{};
    }
    if (!surveys_.own().knows_vote) return rejoin();
    if (!begin_fetch()) {
      return wait(Condition::stuck, "no member that answers has entry " + std::to_string(lacking_.value) +
                                        " of the log whole, or a store that includes it" + surveys_.describe_silent());
    }
    standing_ = {Condition::mending, "fetching the entries that its log has lost"};
  }
  if (!fetch_->is_done()) return fetch_->next();
  fetch_.reset();
  return std::exchange(log_, {});
}

// Decides whether this member may discard its data and rejoin the cluster as a new member. The other members must have
// a leader and form an intact, caught-up majority, so that they hold every committed entry. The leader must also have
// verified its whole store. Otherwise this disk might hold the last readable copy of some record.
LogRepairFsm::Action LogRepairFsm::rejoin() {
  const auto leader = surveys_.leader_of_others();
  if (!leader) {
    return wait(Condition::stuck,
                "it has lost its vote or its identity, and joins as a new member once a majority is ready without it" +
                    surveys_.describe_silent());
  }
  const Proof proof = surveys_.of.at(*leader).proof;
  if (proof == Proof::none)
    return wait(Condition::mending, "the others check their stores before this member gives its own up");
  if (proof == Proof::partial && lacks_room_) {
    return wait(Condition::stuck, "the volume has no room for two stores, and no member confirms the leader's store");
  }
  return Rejoin{!lacks_room_};
}

// Returns the possible starting points for rebuilding this member's damaged log. The new log would begin right after
// the chosen index. In order of preference, they are:
// 1. The applied index of an intact store, because earlier entries are not needed.
// 2. Zero, so that a store can be rebuilt from the whole log.
// 3. An index at or before the applied index of a damaged store, which can then be repaired and brought up to date.
std::vector<Index> LogRepairFsm::bases() const {
  const Survey& own = surveys_.own();
  std::vector<Index> whole;
  std::vector<Index> holed;
  for (const auto& [member, survey] : surveys_.of) {
    if (survey.store == StoreState::whole) whole.push_back(survey.stored.index);
    if (survey.store == StoreState::holed) holed.push_back(survey.stored.index);
  }
  std::ranges::sort(whole, std::greater<>());
  std::ranges::sort(holed);
  std::vector<Index> bases;
  if (own.store == StoreState::whole) bases.push_back(own.stored.index);
  bases.insert(bases.end(), whole.begin(), whole.end());
  if (surveys_.round == 0) return bases;
  bases.emplace_back(0);
  // The remaining choices would drop older entries from the rebuilt log. An unreachable voter may have the only intact
  // store, and need those entries to catch up. So wait a while for all voters to respond.
  if (!surveys_.have_all_voters_answered() && surveys_.round < silent_rounds_max) return bases;
  // Prefer to start the new log right after `lacking_`, the newest lost entry. That keeps the most entries, which may
  // be needed later to merge the members' damaged stores.
  if (!holed.empty() && lacking_ < holed.back()) bases.push_back(lacking_);
  bases.insert(bases.end(), holed.begin(), holed.end());
  return bases;
}

// Returns the entries at which the rebuilt log may end, in order of preference. The rebuilt log must hold every entry
// that this member has helped to commit, so it should be at least as up to date as the damaged log.
//
// It may end earlier only if the dropped entries can never be committed. That is known only once every voter has
// answered, because an unreachable leader could still commit them with this member's earlier acknowledgement.
std::vector<EntryId> LogRepairFsm::ends() const {
  const EntryId own = surveys_.own().last;
  EntryId oldest = own;
  if (const auto majority = surveys_.end_of_majority(surveys_.self); majority && surveys_.have_all_voters_answered()) {
    oldest = std::min(oldest, *majority, is_older);
  }
  std::vector<EntryId> others;
  for (const auto& [member, survey] : surveys_.of) {
    if (survey.store == StoreState::whole || survey.store == StoreState::holed) others.push_back(survey.stored);
    if (survey.knows_vote) others.push_back(survey.last);
    // The rebuilt log may also end where an intact range of any member's log ends. This saves as many entries as
    // possible if the other logs are damaged too.
    for (const log::EntrySpan& span : survey.spans) others.push_back({span.last, span.term});
  }
  std::erase_if(others, [&](const EntryId& end) { return is_older(end, oldest) || end.term.is_zero(); });
  // Order the candidates for the last entry of the repaired log. First come those that are at least as new as `own`,
  // the damaged log's last entry, in ascending order. The older ones follow in descending order.
  std::ranges::sort(others, [&](const EntryId& a, const EntryId& b) {
    if (is_older(a, own) != is_older(b, own)) return is_older(b, own);
    return is_older(a, own) ? is_older(b, a) : is_older(a, b);
  });
  others.erase(std::unique(others.begin(), others.end()), others.end());
  others.insert(others.begin(), own);
  return others;
}

bool LogRepairFsm::begin_fetch() {
  const Survey& own = surveys_.own();
  const auto own_plan = surveys_.plan(Index(0), own.last);
  lacking_ = own_plan ? own.last.index : own_plan.error();
  const std::vector<EntryId> all_ends = ends();
  for (const Index base : bases()) {
    for (const EntryId& end : all_ends) {
      // The repaired log must reach at least the last entry that this member's store has applied.
      if (end.index < own.stored.index) continue;
      if (end.index > std::max(base, own.last.index) + foreign_entries_max) continue;
      const auto term = surveys_.term_at(end, base);
      const bool is_committed = term && (base == own.stored.index || term == surveys_.committed_term(base));
      auto plan = surveys_.plan(base, end);
      if (!is_committed || !plan) continue;
      // If the new log ends in a later term, adopt that term without a vote. This member cannot have voted in a term
      // that it had not reached.
      log_ = {end.term > hard_state_.term ? core::HardState{end.term, {}} : hard_state_, {base, *term}, {}};
      fetched_bytes_ = 0;
      fetch_.emplace(std::move(*plan));
      return true;
    }
  }
  return false;
}

void LogRepairFsm::on_answer(MaybeAnswer answer) {
  WW_ASSERT(fetch_.has_value());
  std::vector<core::Entry> entries = fetch_->on_answer(std::move(answer));
  for (core::Entry& entry : entries) {
    fetched_bytes_ += entry.payload.size_bytes();
    log_.entries.push_back(std::move(entry));
  }
  if (!entries.empty() && fetched_bytes_ <= fetched_bytes_max) return;
  fetch_.reset();
  log_ = {};
}

}  // namespace whitewater::repair
