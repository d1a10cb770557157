#include "repair/salvage.hpp"

#include <algorithm>

#include "core/messages.hpp"

namespace whitewater::repair {

Salvage::Salvage(NodeId self, log::LogImage& image, const Leftovers& leftovers, std::uint64_t first_view)
    : self_(self), image_(image), log_(log::salvage(image)), holdings_(leftovers.holdings), donor_(first_view) {
  survey_.last = {log_.last_index, log_.last_term};
  const std::size_t spans = std::min(log_.spans.size(), survey_spans_max);
  survey_.spans.assign(log_.spans.end() - static_cast<std::ptrdiff_t>(spans), log_.spans.end());
  survey_.store = holdings_.state;
  survey_.store_bytes = leftovers.store_bytes;
  survey_.stored.index = leftovers.stored;
  survey_.configuration = leftovers.configuration;
  read_configuration();
  judge_vote(leftovers);
  if (const auto& missing = leftovers.missing) {
    if (missing->entry.index > survey_.committed.index) survey_.committed = missing->entry;
    survey_.last = std::max(survey_.last, missing->entry, is_older);
  }
}

// Finds the newest cluster configuration. It scans the intact log entries that the store has not applied yet.
void Salvage::read_configuration() {
  for (const log::EntrySpan& span : log_.spans) {
    for (Index next = std::max(span.first, survey_.stored.index.next()); next <= span.last;) {
      MaybeAnswer answer = read({next, span.last, span.term});
      const auto* got = answer_as<Entries>(answer);
      if (got == nullptr) break;
      for (const core::Entry& entry : got->entries) {
        if (entry.type != core::EntryType::configuration) continue;
        if (auto newer = core::decode_configuration(entry.payload.view())) survey_.configuration = std::move(*newer);
      }
      next = next + got->entries.size();
    }
  }
}

void Salvage::judge_vote(const Leftovers& leftovers) {
  const bool is_installed = leftovers.installed && leftovers.installed->first == leftovers.stored;
  if (is_installed) survey_.stored.term = leftovers.installed->term;
  survey_.knows_vote = leftovers.has_identity && log_.hard_state &&
                       (leftovers.stored <= log_.last_index || is_installed) &&
                       (!log_.last_term.is_zero() || log_.last_index.is_zero());
  for (const auto& [member, entry] : leftovers.acknowledged) {
    if (member != self_ && !survey_.configuration.contains(member)) continue;
    if (entry.index > survey_.committed.index) survey_.committed = entry;
    // If this member has acknowledged an entry that its log now lacks, the log has lost its newest writes. Those may
    // include a Raft vote, so the stored vote cannot be trusted. Skip this check if an earlier run already noticed the
    // loss and recorded it in `leftovers.missing` (docs/decisions/0011).
    const bool went_further = member == self_ && is_older(survey_.last, entry);
    if (went_further && !leftovers.missing && !is_installed) survey_.knows_vote = false;
  }
  if (survey_.knows_vote && !is_installed) {
    survey_.stored.term = alone().term_at(survey_.last, leftovers.stored).value_or(Term(0));
  }
}

Answer Salvage::read(const EntriesQuestion& question) {
  if (question.first.is_zero() || question.last < question.first) return Refusal::gone;
  const Index last = std::min(question.last, question.first + (core::message_entries_max - 1));
  auto entries = log::read_salvaged(image_, log_, question.first, last, question.term, piece_bytes_max);
  if (!entries.empty()) return Entries{std::move(entries)};
  has_decayed_ |= offers(survey_, {question.first, question.term});
  return Refusal::gone;
}

Answer Salvage::answer(base::Instant now, NodeId asker, const Question& question) {
  if (std::holds_alternative<SurveyQuestion>(question)) return survey_;
  if (const auto* entries = std::get_if<EntriesQuestion>(&question)) return read(*entries);
  if (std::holds_alternative<ViewQuestion>(question)) {
    Answer answer = donor_.open_view(now, asker, holdings_);
    if (auto* view = std::get_if<View>(&answer)) view->term = survey_.stored.term;
    return answer;
  }
  const auto* records = std::get_if<RecordsQuestion>(&question);
  if (records == nullptr) return Refusal::not_now;
  Donor::Reply reply = donor_.read(now, asker, *records, holdings_);
  if (auto* answer = std::get_if<Answer>(&reply)) return std::move(*answer);
  StoreRead read = std::get<StoreRead>(std::move(reply));
  read.run();
  Answer answer = donor_.finish(std::move(read), holdings_);
  has_decayed_ |= holdings_.store != nullptr && holdings_.store->failure().has_value();
  return answer;
}

LogRepairFsm Salvage::begin_repair(bool lacks_room) const { return {alone(), hard_state(), lacks_room}; }

std::optional<NewLog> Salvage::mend_alone() {
  LogRepairFsm fsm = begin_repair(false);
  while (true) {
    LogRepairFsm::Action action = fsm.next({});
    if (auto* new_log = std::get_if<NewLog>(&action)) return std::move(*new_log);
    const auto* ask = std::get_if<Ask>(&action);
    if (ask == nullptr) return std::nullopt;
    fsm.on_answer(read(std::get<EntriesQuestion>(ask->question)));
  }
}

Salvage::Rest Salvage::plan_rest() const {
  const Surveys surveys = alone();
  const Index stored = survey_.stored.index;
  Rest rest{{stored, std::max({survey_.stored.term, survey_.committed.term, Term(1)})}, {}};
  EntryId newest;
  for (const log::EntrySpan& span : survey_.spans) {
    const EntryId end{span.last, span.term};
    const auto term = surveys.term_at(end, stored);
    auto plan = surveys.plan(stored, end);
    if (!term || !plan || is_older(end, newest)) continue;
    newest = end;
    rest = {{stored, *term}, std::move(*plan)};
  }
  return rest;
}

Index Salvage::rest_upto() const {
  const Rest rest = plan_rest();
  return rest.entries.empty() ? rest.base.index : rest.entries.back().entries.last;
}

// The returned log records no vote, even if this member had cast one. That cannot lead to a double vote, because the
// log is used only to force a new cluster, which has different member ids.
NewLog Salvage::rest() {
  Rest rest = plan_rest();
  NewLog log{{}, rest.base, {}};
  for (EntryFetch fetch(std::move(rest.entries)); !fetch.is_done();) {
    std::vector<core::Entry> entries = fetch.on_answer(read(std::get<EntriesQuestion>(fetch.next().question)));
    if (entries.empty()) break;
    std::ranges::move(entries, std::back_inserter(log.entries));
  }
  log.hard_state.term = std::max(hard_state().term, log.entries.empty() ? log.base.term : log.entries.back().term);
  return log;
}

}  // namespace whitewater::repair
