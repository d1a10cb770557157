#include "repair/log_repair_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::repair {
namespace {

// A log that is this much longer than the own one is not copied: its member's store is.
constexpr std::uint64_t foreign_entries_max = 100'000;
constexpr std::uint64_t silent_rounds_max = 100;
constexpr std::size_t fetched_bytes_max = 1UL << 30;  // as much as a start keeps of a whole log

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
    // What needs no other member is always done.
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

// A majority that is ready has every committed entry. Once the leader has read its whole store, nothing on this disk is
// the last copy.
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

// Where the new log may begin, the best first. A whole store makes up for everything before its end. Without one the log
// has to reach back to a store from which the own one can be mended.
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
  // A silent member may have the only whole store, and need the entries that would be dropped here.
  if (!surveys_.have_all_voters_answered() && surveys_.round < silent_rounds_max) return bases;
  // The holes of these stores may need every entry that can still be had.
  if (!holed.empty() && lacking_ < holed.back()) bases.push_back(lacking_);
  bases.insert(bases.end(), holed.begin(), holed.end());
  return bases;
}

// Where the new log may end, the best first. It must hold every entry that this member has helped to commit, which any log
// does that is not older than the own one. An older one will do if it shows that the entries behind it were never
// committed. Each voter has to answer for that: a leader that still counted on this member could commit them yet.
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
    // The majority may have lost entries too, so every whole one is kept.
    for (const log::EntrySpan& span : survey.spans) others.push_back({span.last, span.term});
  }
  std::erase_if(others, [&](const EntryId& end) { return is_older(end, oldest) || end.term.is_zero(); });
  // First the nearest of the newer ones, then the nearest of the older ones.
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
      // The own store must not get ahead of the log.
      if (end.index < own.stored.index) continue;
      if (end.index > std::max(base, own.last.index) + foreign_entries_max) continue;
      const auto term = surveys_.term_at(end, base);
      const bool is_committed = term && (base == own.stored.index || term == surveys_.committed_term(base));
      auto plan = surveys_.plan(base, end);
      if (!is_committed || !plan) continue;
      // No vote was given in a term that this member had not reached.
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
