#include "repair/store_repair_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::repair {
namespace {

constexpr base::Duration retry_after = base::seconds(1);
constexpr base::Duration lasting_retry_after = base::seconds(600);
constexpr base::Duration busy_limit = base::seconds(60);

auto offers_of(const Surveys& surveys) {
  std::vector<std::tuple<NodeId, StoreState, Index, std::size_t>> offers;
  for (const auto& [member, survey] : surveys.of) {
    offers.emplace_back(member, survey.store, survey.stored.index, survey.spans.size());
  }
  return offers;
}

bool gives_records(const Survey& survey) {
  const bool is_readable = survey.store == StoreState::whole || survey.store == StoreState::holed;
  return is_readable && !survey.has_difference;
}

// Returns whether the member that sent `survey` can verify its store by comparing hashes with other members. That
// requires an intact store and a running replica that has applied entries.
bool can_prove(const Survey& survey) { return survey.store == StoreState::whole && !survey.applied.is_zero(); }

// Returns a member that must be repaired before this one, if any. Members whose stores differ from the majority are
// repaired one at a time. A member that has already started goes first, and then the one with the lowest id.
std::optional<NodeId> earlier_in_turn(const Surveys& surveys) {
  if (surveys.own().store != StoreState::differs) return std::nullopt;
  for (const auto& [member, survey] : surveys.of) {
    const bool waits_too =
        member != surveys.self && survey.store == StoreState::differs && survey.report.condition == Condition::mending;
    if (waits_too && (survey.report.store_bytes != 0 || member < surveys.self)) return member;
  }
  return std::nullopt;
}

// Returns the members whose stores could be copied to replace this member's, best first. Intact stores come first.
// Among those, members that have caught up with the leader are preferred because their data is newest, and then
// followers because they are less busy than the leader.
std::vector<NodeId> bases_of(const Surveys& surveys, const StoreNeed& need) {
  std::vector<NodeId> bases;
  // A replacement store must have applied the log up to `need.from`. One that has applied only up to an earlier index
  // `end` is still usable if the members' logs hold the entries to bring it up to date.
  const auto is_of_use = [&](Index end) { return end >= need.from || surveys.plan(end, need.committed).has_value(); };
  for (const auto& [member, survey] : surveys.of) {
    if (gives_records(survey) && is_of_use(survey.stored.index)) bases.push_back(member);
  }
  if (is_of_use(Index(0))) bases.emplace_back();
  const auto rank = [&](NodeId member) {
    if (member.is_zero()) return std::tuple(1, false, false, Index());
    const Survey& survey = surveys.of.at(member);
    if (survey.store != StoreState::whole) return std::tuple(0, member == surveys.self, false, survey.stored.index);
    return std::tuple(2, survey.is_ready, !survey.is_leader, survey.stored.index);
  };
  std::ranges::sort(bases, std::greater<>(), [&](NodeId member) { return std::pair(rank(member), member); });
  return bases;
}

// Returns the members that can supply replacements for damaged records in the store of the member `base`. Members whose
// applied index is closest to that store's come first, because their data differs least.
std::vector<NodeId> donors_for(const Surveys& surveys, NodeId base) {
  const Survey* holed = surveys.find(base);
  std::vector<NodeId> donors;
  if (holed == nullptr || holed->store != StoreState::holed) return donors;
  for (const auto& [member, survey] : surveys.of) {
    if (member != base && gives_records(survey)) donors.push_back(member);
  }
  std::ranges::sort(donors, {}, [&](NodeId donor) {
    const auto [earlier, later] = std::minmax(holed->stored.index, surveys.of.at(donor).stored.index);
    return std::pair(later - earlier, donor);
  });
  return donors;
}

}  // namespace

RepairAction StoreRepairFsm::next(base::Instant now, const Surveys& surveys, const std::optional<StoreNeed>& need) {
  if (!need) {
    failures_.clear();
    standing_ = asking_the_others();
    return attempt_ ? drop() : action::Wait{};
  }
  if (!attempt_ && !begin(now, surveys, *need)) return action::Wait{};
  return go_on(now, surveys, *need);
}

bool StoreRepairFsm::has_failed(base::Instant now, const Surveys& surveys, NodeId base) const {
  const auto found = failures_.find(base);
  if (found == failures_.end() || now >= found->second.until) return false;
  return found->second.offers.empty() || found->second.offers == offers_of(surveys);
}

bool StoreRepairFsm::begin(base::Instant now, const Surveys& surveys, const StoreNeed& need) {
  if (const auto other = earlier_in_turn(surveys)) {
    standing_ = {Condition::mending, "waiting until " + surveys.name_of(*other) + " is mended, which differs too"};
    return false;
  }
  standing_ = {Condition::stuck, "no member that answers has a store that includes entry " +
                                     std::to_string(need.from.value) + " and can be read"};
  bool has_reason = false;
  for (const NodeId base : bases_of(surveys, need)) {
    if (has_failed(now, surveys, base)) {
      const Failure& failure = failures_.at(base);
      if (failure.offers.empty()) standing_ = {Condition::mending, failure.why + "; trying again"};
      if (!std::exchange(has_reason, true) && !failure.offers.empty()) standing_.remedy = failure.why;
      continue;
    }
    const Survey* survey = surveys.find(base);
    attempt_.emplace(Attempt{.base = base,
                             .copy = std::make_unique<StoreCopy>(survey != nullptr ? std::optional(base) : std::nullopt,
                                                                 donors_for(surveys, base)),
                             .store_bytes = std::max<std::uint64_t>(survey != nullptr ? survey->store_bytes : 0, 1),
                             .needs_proof = survey != nullptr && can_prove(*survey),
                             .round = surveys.round});
    standing_ = {Condition::mending,
                 survey == nullptr ? "applying the log again from its first entry"
                 : survey->store == StoreState::whole
                     ? "copying the store of " + surveys.name_of(base)
                     : "combining the records that the members can read, because no store is whole"};
    return true;
  }
  if (standing_.condition == Condition::stuck) standing_.remedy += surveys.describe_silent();
  return false;
}

bool StoreRepairFsm::wants_proof_of(NodeId member) const {
  return attempt_ && attempt_->base == member && attempt_->needs_proof && attempt_->proof == Proof::none;
}

RepairAction StoreRepairFsm::go_on(base::Instant now, const Surveys& surveys, const StoreNeed& need) {
  Attempt& attempt = *attempt_;
  if (attempt.needs_proof) {
    const Survey* base = surveys.find(attempt.base);
    const bool is_sound = base != nullptr && can_prove(*base) && gives_records(*base);
    if (is_sound && surveys.round > attempt.round) attempt.proof = std::max(attempt.proof, base->proof);
    const bool waits_for_proof = attempt.proof == Proof::none && (attempt.log_check || !attempt.has_room);
    if (!is_sound && (base != nullptr || waits_for_proof)) {
      return fail(now, surveys, {surveys.name_of(attempt.base) + " cannot vouch for its store"});
    }
  }
  if (!attempt.has_room) {
    // If the volume has no room for two stores, delete the damaged store before copying another member's. That is safe
    // only if the other members have a leader and a healthy majority, and the source member has just verified its whole
    // store.
    const bool is_short = need.has_old_store && need.free_bytes < attempt.store_bytes && attempt.needs_proof;
    if (is_short && attempt.proof == Proof::none) return action::Wait{};
    attempt.has_room = true;
    if (is_short && attempt.proof == Proof::whole && surveys.leader_of_others()) return action::DiscardStore{};
  }
  StoreCopy::Action step = attempt.copy->next(surveys);
  if (std::holds_alternative<StoreCopy::Pause>(step)) {
    if (!attempt.busy_since) attempt.busy_since = now;
    if (now - *attempt.busy_since < busy_limit) return action::Pause{};
    return fail(now, surveys, {"the volume takes no more of the new store: free space on it, or enlarge it"});
  }
  attempt.busy_since.reset();
  if (auto* ask = std::get_if<Ask>(&step)) return *ask;
  if (auto* failed = std::get_if<StoreCopy::Failed>(&step)) return fail(now, surveys, std::move(*failed));
  if (std::holds_alternative<StoreCopy::OpenBackend>(step)) return action::OpenBackend{};
  if (std::holds_alternative<StoreCopy::AwaitSurveys>(step)) return action::Wait{};
  return finish(now, surveys, need);
}

// Installs the newly built store, which deletes the old one. The old store may have applied more entries than the new
// one, and could be the last copy of their effects. So this first checks that every committed entry after the new
// store's last one can be read from some member's log.
RepairAction StoreRepairFsm::finish(base::Instant now, const Surveys& surveys, const StoreNeed& need) {
  Attempt& attempt = *attempt_;
  const EntryId end = attempt.copy->end();
  if (!attempt.log_check) {
    auto plan = surveys.plan(end.index, need.committed);
    if (!plan) {
      return fail(now, surveys,
                  {"no member that answers has entry " + std::to_string(plan.error().value) +
                       " of the log whole, or a store that includes it",
                   true});
    }
    attempt.log_check.emplace(std::move(*plan));
    attempt.apply_upto = need.from;
  }
  if (attempt.has_log_failed) return fail(now, surveys, {"an entry of the log could not be read"});
  if (!attempt.log_check->is_done()) return attempt.log_check->next();
  if (attempt.needs_proof && attempt.proof == Proof::none) return action::Wait{};
  action::Install install{{end.index, end.term, {}}, attempt.copy->take_store()};
  if (auto configuration = core::decode_configuration(install.store->configuration())) {
    install.point.configuration = std::move(*configuration);
  }
  attempt_.reset();
  return install;
}

void StoreRepairFsm::on_answer(MaybeAnswer answer) {
  WW_ASSERT(attempt_.has_value());
  if (!attempt_->log_check) return attempt_->copy->on_answer(std::move(answer));
  const std::vector<core::Entry> entries = attempt_->log_check->on_answer(std::move(answer));
  attempt_->has_log_failed = entries.empty();
  for (const core::Entry& entry : entries) {
    if (entry.index <= attempt_->apply_upto) attempt_->copy->apply(entry);
  }
}

// fail() returns an action that cleans up the unfinished store. It can be ignored here, because no backend was opened
// and so there are no files to delete.
void StoreRepairFsm::on_no_room(base::Instant now, const Surveys& surveys) {
  (void)fail(now, surveys, {"the volume has no room for a new store: free space on it, or enlarge it"});
}

RepairAction StoreRepairFsm::fail(base::Instant now, const Surveys& surveys, StoreCopy::Failed failed) {
  failures_.insert_or_assign(attempt_->base,
                             Failure{std::move(failed.why), failed.is_lasting ? offers_of(surveys) : Offers(),
                                     now + (failed.is_lasting ? lasting_retry_after : retry_after)});
  return drop();
}

RepairAction StoreRepairFsm::drop() {
  action::DropCopy drop{std::move(attempt_->copy)};
  attempt_.reset();
  return drop;
}

}  // namespace whitewater::repair
