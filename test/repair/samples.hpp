// Values for the tests of the repair and for its fuzz target.
#pragma once

#include <string>
#include <vector>

#include "repair/messages.hpp"

namespace whitewater::repair {

inline EntryId entry_at(std::uint64_t index, std::uint64_t term) { return {Index(index), Term(term)}; }

inline log::EntrySpan span_of(std::uint64_t first, std::uint64_t last, std::uint64_t term, std::uint64_t prev_term) {
  return {Index(first), Index(last), Term(term), Term(prev_term)};
}

// The members 1 to `count`, named "m1" and so on.
inline core::Configuration voters_upto(std::uint64_t count) {
  core::Configuration configuration;
  for (std::uint64_t id = 1; id <= count; ++id) configuration.voters.push_back({NodeId(id), "m" + std::to_string(id)});
  return configuration;
}

inline std::vector<Question> sample_questions() {
  return {SurveyQuestion{true, false, true},
          EntriesQuestion{Index(3), Index(9), Term(2)},
          ViewQuestion{},
          RecordsQuestion{7, {2, 1}, kv::end_of_records, 5},
          HashQuestion{RangeSubject{{2, 1}, {9, 0}, -1}, std::nullopt, 4096},
          HashQuestion{AppliedSubject{Index(256), Index(300)}, 77, 0}};
}

inline std::vector<Answer> sample_answers() {
  Survey survey;
  survey.knows_vote = survey.is_leader = true;
  survey.last = entry_at(9, 3);
  survey.committed = entry_at(8, 3);
  survey.spans = {span_of(1, 4, 1, 0), span_of(6, 9, 3, 2)};
  survey.configuration = voters_upto(3);
  survey.store = StoreState::holed;
  survey.stored = entry_at(4, 1);
  survey.compacted = -1;
  survey.proof = Proof::partial;
  survey.report = {.condition = Condition::stuck,
                   .damage = "a table",
                   .remedy = "nothing",
                   .scrub = {.number = 2},
                   .comparison = {}};
  const core::Entry entry{
      Term(2), Index(3), core::EntryType::command, {NodeId(1), 5}, base::SharedBytes(std::string("put"))};
  kv::StoreMeta meta;
  meta.applied = Index(8);
  return {survey,
          Entries{{entry}},
          View{7, meta, Term(3), 4, true},
          kv::RecordPiece{"records", {5, 0}, {6, 2}},
          Hash{77, {5, 0}, 100},
          Refusal::gone};
}

}  // namespace whitewater::repair
