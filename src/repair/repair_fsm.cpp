#include "repair/repair_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "kv/applied_digests.hpp"

namespace whitewater::repair {
namespace {

constexpr int hurried_surveys_per_interval = 10;

// Adds the entries that are cached in memory to `spans`. They are intact even if their copies on disk are damaged.
void add_cached_spans(const core::LogView& log, std::vector<log::EntrySpan>& spans) {
  Index last = log.last_index();
  for (auto run = log.terms().rbegin(); run != log.terms().rend() && last >= log.cached_from(); ++run) {
    const Index first = std::max(run->first, log.cached_from());
    if (first <= last) spans.push_back({first, last, run->term, log.term_at(first.prev()).value_or(Term(0))});
    last = run->first.prev();
  }
}

}  // namespace

RepairFsm::RepairFsm(RepairOptions options, const replica::MemberFsm& member, const log::LogPlanner& log,
                     RepairStart start, base::Instant now)
    : options_(options),
      member_(member),
      log_(log),
      surveys_{node().id(), {}},
      damaged_(std::move(start.damaged)),
      has_index_(!damaged_),
      comparison_(options.comparison, now, start.comparison, start.compared_upto),
      donor_(start.first_view, options.piece_bytes) {
  WW_ASSERT(damaged_.has_value() == node().is_store_damaged());
  look(now);
  if (start.doubts_majority) comparison_.doubt_majority(now, surveys_.own());
}

void RepairFsm::look(base::Instant now) {
  const replica::Replica& replica = member_.replica();
  // Report each incident of store damage only once. `damaged_` stays set while a replacement store catches up, so
  // damage to the replacement counts as a new incident.
  const bool is_new = !damaged_ || (has_index_ && damaged_->state == StoreState::whole);
  if (node().is_store_damaged() && is_new) {
    const auto failure = replica.store().failure();
    damaged_ = {failure ? failure->text : "the store is damaged", StoreState::holed};
    events_.push_back({Event::Kind::found, Part::store, damaged_->sentence});
    donor_.forget_store();
    comparison_.forget_store();
  }
  if (damaged_ && !node().is_store_damaged()) {
    damaged_->state = StoreState::whole;
    has_index_ = true;
  }
  if (damaged_ && !replica.is_store_damaged()) {
    events_.push_back({Event::Kind::mended, Part::store, std::exchange(damaged_, std::nullopt)->sentence});
  }
  if (!node().leader().is_zero()) {
    leaderless_since_.reset();
  } else if (!leaderless_since_) {
    leaderless_since_ = now;
  }
  donor_.close_unused_views(now);
  surveys_.of.insert_or_assign(surveys_.self, survey(now, have_surveys_spans_));
  comparison_.set_has_forks(node().has_forks());
  if (node().has_met_restored_majority() && !std::exchange(has_met_restored_majority_, true)) {
    comparison_.doubt_majority(now, surveys_.own());
  }
  is_doubted_ |= comparison_.has_open_difference();
  wants_proof_ &= store_state() == StoreState::whole && comparison_.proof(now) == Proof::none;
  if (wants_proof_) comparison_.want_proof(now, surveys_.own());
}

void RepairFsm::on_store_gone() {
  donor_.forget_store();
  comparison_.forget_store();
  if (!damaged_) return;
  damaged_->remains.reset();
  damaged_->size_bytes = 0;
  if (damaged_->state != StoreState::differs) damaged_->state = StoreState::none;
  has_index_ = false;
}

EntryId RepairFsm::id_at(Index index) const { return {index, node().log().term_at(index).value_or(Term(0))}; }

StoreState RepairFsm::store_state() const { return damaged_ ? damaged_->state : StoreState::whole; }

Holdings RepairFsm::holdings(base::Instant now) const {
  return {store_state(), has_index_ ? &member_.replica().store() : nullptr, damaged_ ? damaged_->remains : nullptr,
          !comparison_.dispute(now).empty()};
}

Survey RepairFsm::survey(base::Instant now, bool with_spans) const {
  const replica::Replica& replica = member_.replica();
  const kv::Store& store = replica.store();
  Survey own;
  own.knows_vote = true;
  own.is_ready = !damaged_ && member_.catch_up().has_caught_up() && !node().leader().is_zero();
  own.is_leader = replica.is_leader() && node().has_committed_in_term();
  own.last = node().last_entry();
  own.committed = id_at(node().committed());
  if (const auto& missing = node().missing()) {
    own.last = std::max(own.last, missing->entry, is_older);
    if (missing->entry.index > own.committed.index) own.committed = missing->entry;
  }
  if (with_spans) {
    own.spans = log_.spans();
    add_cached_spans(node().log(), own.spans);
    if (own.spans.size() > survey_spans_max) own.spans.erase(own.spans.begin(), own.spans.end() - survey_spans_max);
  }
  own.configuration = node().configuration();
  own.store = store_state();
  if (has_index_) {
    own.stored = id_at(store.persisted_index());
    own.store_bytes = store.record_bytes();
  } else if (damaged_->remains) {
    own.stored = id_at(damaged_->remains->meta().applied);
    own.store_bytes = damaged_->size_bytes;
  }
  if (has_index_ && own.store == StoreState::whole) {
    own.applied = store.applied_index();
    own.digests_from = store.digests().first();
    own.revision = store.current_revision();
    own.compacted = store.compact_revision();
    own.proof = comparison_.proof(now);
    own.has_difference = comparison_.has_open_difference();
  }
  describe(now, own.report);
  return own;
}

void RepairFsm::describe(base::Instant now, Report& report) const {
  report.comparison = comparison_.pass().report(now);
  report.is_last_comparison_partial = comparison_.was_last_pass_partial() && !member_.replica().is_alone();
  report.copied_bytes = store_.copied_bytes();
  report.store_bytes = store_.store_bytes();
  Standing standing{Condition::whole, {}};
  if (damaged_) {
    report.damage = damaged_->sentence;
    const bool needs_others = node().is_store_damaged() || node().has_unreadable_entry();
    standing = needs_others ? hindrance_of(policy_).value_or(store_.standing())
                            : Standing{Condition::mending, "applying the entries that follow its new store"};
  } else if (std::string dispute = comparison_.dispute(now); !dispute.empty()) {
    report.damage = std::move(dispute);
    standing = {Condition::disputed, "nobody is mended until a majority agrees" + surveys_.describe_silent()};
  }
  report.condition = standing.condition;
  report.remedy = std::move(standing.remedy);
  report.remedy_kind = standing.remedy_kind;
}

bool RepairFsm::is_leaderless(base::Instant now) const {
  return leaderless_since_ && now - *leaderless_since_ >= options_.leaderless_limit;
}

// Returns whether an election seems blocked. That can happen if the member with the newest log is damaged, or if the
// others cannot reach it.
bool RepairFsm::is_election_stuck(base::Instant now) const {
  const auto is_damaged = [](const auto& item) { return item.second.report.condition != Condition::whole; };
  const auto has_leader = [](const auto& item) { return item.second.is_ready; };
  const bool is_behind = node().awaits_newer_log() || node().missing();
  return is_leaderless(now) &&
         (std::ranges::any_of(surveys_.of, is_damaged) || (is_behind && std::ranges::none_of(surveys_.of, has_leader)));
}

bool RepairFsm::asks_beyond_configuration() const {
  return member_.replica().is_store_damaged() ||
         (node().leader().is_zero() && (node().awaits_newer_log() || node().missing()));
}

// Returns the last entry of each other member's log, for deciding who may win an election. If damage has destroyed
// every copy of an entry, the log counts as ending before that entry. Otherwise the lost entry could block elections.
std::map<NodeId, EntryId> RepairFsm::log_ends() const {
  const Index committed = surveys_.newest_committed().index;
  std::map<NodeId, EntryId> ends;
  for (const auto& [member, survey] : surveys_.of) {
    if (member != surveys_.self)
      ends.emplace(member, have_surveys_spans_ ? surveys_.whole_end(member, committed) : survey.last);
  }
  return ends;
}

bool RepairFsm::lacks_something(base::Instant now) const {
  return node().is_store_damaged() || node().has_unreadable_entry() || is_leaderless(now);
}

SurveyQuestion RepairFsm::question_for(NodeId member) const {
  return {.wants_spans = asks_for_spans_, .wants_proof = store_.wants_proof_of(member)};
}

void RepairFsm::on_surveys(base::Instant now, std::map<NodeId, Survey> others) {
  surveys_.of = std::move(others);
  std::erase_if(surveys_.of, [this](const auto& survey) { return node().is_forked(survey.first); });
  ++surveys_.round;
  have_surveys_spans_ = std::exchange(asks_for_spans_, lacks_something(now));
  look(now);
}

base::Duration RepairFsm::survey_pause() const {
  const bool is_awaited = is_election_stuck(member_.replica().now()) || comparison_.pass().is_hurried() ||
                          (damaged_ && surveys_.own().report.condition == Condition::mending);
  return options_.comparison.interval / (is_awaited ? hurried_surveys_per_interval : 1);
}

// Returns the log entries that this member should fetch next from other members, if any. Missing committed entries come
// first. After those, it fetches the uncommitted entries of the member whose log is most up to date.
std::optional<RepairFsm::Gap> RepairFsm::gap(base::Instant now) const {
  const EntryId committed = id_at(node().committed());
  if (node().has_unreadable_entry() && !node().is_store_damaged() && !hindrance_of(policy_)) {
    return Gap{id_at(node().handed_to_apply()), committed};
  }
  // Detect a member that has yet to join: its log is empty and no configuration lists it as a voter. It must not fetch
  // entries, because the leader admits a new member only if its log is empty.
  const auto counts_on_it = [&](const auto& item) { return item.second.configuration.is_voter(surveys_.self); };
  const bool is_new = node().log().last_index().is_zero() && std::ranges::none_of(surveys_.of, counts_on_it);
  if (!is_election_stuck(now) || is_new) return std::nullopt;
  if (const EntryId newest = surveys_.newest_committed(); newest.index > committed.index) {
    return Gap{node().holds(newest) ? newest : committed, newest};
  }
  EntryId newest = node().last_entry();
  for (const auto& [member, end] : log_ends()) newest = std::max(newest, end, is_older);
  if (newest == node().last_entry()) return std::nullopt;
  const bool goes_on = surveys_.term_at(newest, node().log().last_index()) == node().log().last_term();
  return Gap{goes_on ? node().last_entry() : committed, newest, false};
}

// Returns the next action for fetching missing log entries from other members. After one fetch has started, the next
// waits for fresh status reports from the members. If a committed entry is intact on no member, the function sets
// `need`, so that the caller copies a store that has already applied that entry.
std::optional<RepairAction> RepairFsm::fetch_entries(base::Instant now, std::optional<StoreNeed>& need) {
  if (fetched_) return *std::exchange(fetched_, std::nullopt);
  if (fetch_) return fetch_->next();
  const auto lacking = gap(now);
  if (!lacking) return std::nullopt;
  auto plan = surveys_.plan(lacking->after.index, lacking->upto);
  if (!plan && !need && lacking->is_committed) need = {plan.error(), id_at(node().committed())};
  if (!plan || std::exchange(fetched_in_round_, surveys_.round) == surveys_.round) return std::nullopt;
  // Apply Raft's consistency check before fetching: the remote log must have the same term at `lacking->after` as the
  // local log. A mismatch means that the remote entries come from a deposed leader or a diverged history.
  const std::optional<Term> term_before = surveys_.term_at(lacking->upto, lacking->after.index);
  if (term_before ? *term_before != lacking->after.term : !lacking->is_committed) return std::nullopt;
  if (plan->empty()) {
    if (!lacking->is_committed) return std::nullopt;
    return core::Fetched{lacking->upto, {}};
  }
  // Fetch only the first range of entries. When the replica replaces unreadable entries of its own log, it accepts only
  // one batch of fetched entries at a time.
  if (node().has_unreadable_entry()) plan->resize(1);
  unfetched_ = *lacking;
  return fetch_.emplace(std::move(*plan)).next();
}

// If an election is blocked because this member lacks entries, they are fetched even when auto_repair is off or the
// daily repair limit is reached. That is ordinary replication: a leader, if there were one, would send the same
// entries.
RepairAction RepairFsm::next_repair(base::Instant now) {
  look(now);
  std::optional<StoreNeed> need;
  if (!have_surveys_spans_) {
    fetch_.reset();
    return store_.next(now, surveys_, need);
  }
  if (node().is_store_damaged()) {
    const Index first = node().log().first_index();
    const bool has_old_store = has_index_ || damaged_->size_bytes != 0;
    need = {node().log().term_at(first.prev()) ? first.prev() : first, id_at(node().committed()), has_old_store,
            free_bytes_};
  }
  if (auto action = fetch_entries(now, need)) return std::move(*action);
  if (hindrance_of(policy_)) need.reset();
  return store_.next(now, surveys_, need);
}

void RepairFsm::on_repair_answer(MaybeAnswer answer) {
  if (!fetch_) return store_.on_answer(std::move(answer));
  std::vector<core::Entry> entries = fetch_->on_answer(std::move(answer));
  if (entries.empty() || fetch_->is_done() || node().has_unreadable_entry()) fetch_.reset();
  if (entries.empty()) return;
  const EntryId last{entries.back().index, entries.back().term};
  fetched_ = {std::exchange(unfetched_.after, last), std::move(entries),
              unfetched_.is_committed ? std::nullopt : std::optional(unfetched_.upto)};
}

ComparisonFsm::Action RepairFsm::next_comparison(base::Instant now) {
  look(now);
  ComparisonFsm::Action action = comparison_.next(now, surveys_);
  if (const auto* differs = std::get_if<ComparisonFsm::Differs>(&action)) {
    damaged_ = {differs->sentence, StoreState::differs};
    events_.push_back({Event::Kind::found, Part::difference, differs->sentence});
    donor_.forget_store();
    comparison_.forget_store();
  }
  return action;
}

void RepairFsm::begin_check(base::Instant now) {
  look(now);
  if (!damaged_) comparison_.hurry(now, surveys_.own());
}

void RepairFsm::want_proof(base::Instant now) {
  wants_proof_ = true;
  is_doubted_ = false;
  look(now);
}

std::optional<bool> RepairFsm::is_proven(base::Instant now) {
  look(now);
  if (damaged_ || is_doubted_) return false;
  return wants_proof_ ? std::nullopt : std::optional(true);
}

RepairFsm::Reply RepairFsm::on_question(base::Instant now, NodeId asker, const Question& question) {
  look(now);
  if (const auto* wanted = std::get_if<SurveyQuestion>(&question)) {
    if (wanted->begins_check) begin_check(now);
    if (wanted->wants_proof) want_proof(now);
    return survey(now, wanted->wants_spans);
  }
  if (const auto* wanted = std::get_if<EntriesQuestion>(&question)) return entries(*wanted);
  if (std::holds_alternative<ViewQuestion>(question)) return view(now, asker);
  const auto* records = std::get_if<RecordsQuestion>(&question);
  Donor::Reply reply = records != nullptr ? donor_.read(now, asker, *records, holdings(now))
                                          : donor_.hash(std::get<HashQuestion>(question), holdings(now));
  if (auto* read = std::get_if<StoreRead>(&reply)) return std::move(*read);
  return checked(question, std::get<Answer>(std::move(reply)));
}

Answer RepairFsm::view(base::Instant now, NodeId asker) {
  if (store_state() == StoreState::holed && !damaged_->remains) {
    damaged_->remains = member_.replica().store().open_remains();
    if (!damaged_->remains) damaged_->state = StoreState::none;
  }
  Answer answer = donor_.open_view(now, asker, holdings(now));
  if (auto* opened = std::get_if<View>(&answer)) opened->term = id_at(opened->meta.applied).term;
  return answer;
}

Answer RepairFsm::finish(base::Instant now, StoreRead read, const Question& question) {
  look(now);
  return checked(question, donor_.finish(std::move(read), holdings(now)));
}

Answer RepairFsm::checked(const Question& question, Answer answer) {
  const auto* asked = std::get_if<HashQuestion>(&question);
  const auto* own = std::get_if<Hash>(&answer);
  if (asked != nullptr && own != nullptr && asked->hash && *asked->hash != own->hash)
    comparison_.suspect(asked->subject);
  return answer;
}

RepairFsm::Reply RepairFsm::entries(const EntriesQuestion& question) const {
  const core::LogView& log = node().log();
  const LogRead read{question, options_.piece_bytes};
  if (question.first >= log.cached_from() && log.matches(question.first, question.term)) {
    return finish(read, log.slice(question.first, core::message_entries_max, read.bytes_max));
  }
  // The requested entries are not cached in memory, so read them from the log files if those have them. The files may
  // even hold old entries that the Raft core has already discarded.
  return log_.locate(question.first) ? Reply(read) : Reply(Refusal::gone);
}

Answer RepairFsm::finish(const LogRead& read, std::vector<core::Entry> entries) {
  std::erase_if(entries, [&](const core::Entry& entry) {
    return entry.term != read.question.term || entry.index > read.question.last ||
           entry.index >= read.question.first + core::message_entries_max;
  });
  if (entries.empty() || entries.front().index != read.question.first) return Refusal::gone;
  return Entries{std::move(entries)};
}

}  // namespace whitewater::repair
