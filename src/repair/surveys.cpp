#include "repair/surveys.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "base/assert.hpp"
#include "core/quorum.hpp"

namespace whitewater::repair {
namespace {

// Returns the lowest index, up to `end.index`, at which any member's status report shows an entry of the term
// `end.term`. A term's entries are contiguous, so all entries from that index to `end` have this term.
Index first_known_of_term(const Surveys& surveys, EntryId end) {
  Index first = end.index;
  const auto note = [&](Index index, Term term) {
    if (term == end.term) first = std::min(first, index);
  };
  for (const auto& [member, survey] : surveys.of) {
    for (const EntryId& known : {survey.last, survey.committed, survey.stored}) note(known.index, known.term);
    for (const log::EntrySpan& span : survey.spans) {
      note(span.first, span.term);
      note(span.first.prev(), span.prev_term);
    }
  }
  return first;
}

std::optional<Term> term_before(const Surveys& surveys, EntryId first_of_term) {
  for (const auto& [member, survey] : surveys.of) {
    for (const log::EntrySpan& span : survey.spans) {
      const bool begins_there = span.first == first_of_term.index && span.term == first_of_term.term;
      if (begins_there && !span.prev_term.is_zero()) return span.prev_term;
    }
  }
  return std::nullopt;
}

// Returns a range of entries that ends with `last`, and one member that has all of them intact. The local log is
// preferred. A range from a remote member covers only entries that the local log lacks.
std::optional<Fetch> find_run(const Surveys& surveys, EntryId last) {
  std::optional<Fetch> best;
  Index own_upto;
  for (const auto& [member, survey] : surveys.of) {
    for (const log::EntrySpan& span : survey.spans) {
      if (span.term != last.term || span.first > last.index) continue;
      const Fetch fetch{member, {span.first, last.index, last.term}};
      if (member == surveys.self && span.last >= last.index) return fetch;
      if (member == surveys.self) own_upto = std::max(own_upto, span.last);
      if (span.last >= last.index && (!best || span.first < best->entries.first)) best = fetch;
    }
  }
  if (best) best->entries.first = std::max(best->entries.first, own_upto.next());
  return best;
}

std::vector<const core::Configuration*> configurations_of(const Surveys& surveys) {
  std::vector<const core::Configuration*> all;
  for (const auto& [member, survey] : surveys.of) {
    if (!survey.configuration.voters.empty()) all.push_back(&survey.configuration);
  }
  return all;
}

}  // namespace

bool offers(const Survey& survey, EntryId entry) {
  return std::ranges::any_of(survey.spans, [&](const log::EntrySpan& span) {
    return span.term == entry.term && span.first <= entry.index && entry.index <= span.last;
  });
}

const Survey* Surveys::find(NodeId member) const {
  const auto found = of.find(member);
  return found == of.end() ? nullptr : &found->second;
}

std::optional<Term> Surveys::term_at(EntryId end, Index index) const {
  if (index.is_zero()) return Term(0);
  while (index <= end.index && !end.term.is_zero()) {
    const Index first = first_known_of_term(*this, end);
    if (index >= first) return end.term;
    const auto before = term_before(*this, {first, end.term});
    if (!before) break;
    WW_ASSERT(*before < end.term);
    end = {first.prev(), *before};
  }
  return std::nullopt;
}

std::optional<Term> Surveys::committed_term(Index index) const {
  for (const auto& [member, survey] : of) {
    for (const EntryId& committed : {survey.committed, survey.stored}) {
      if (const auto term = term_at(committed, index)) return term;
    }
  }
  const auto end = end_of_majority();
  return end ? term_at(*end, index) : std::nullopt;
}

boost::system::result<std::vector<Fetch>, Index> Surveys::plan(Index after, EntryId end) const {
  std::vector<Fetch> fetches;
  while (end.index > after) {
    auto fetch = find_run(*this, end);
    if (!fetch) return {boost::system::in_place_error, end.index};
    fetch->entries.first = std::max(fetch->entries.first, after.next());
    fetches.push_back(*fetch);
    const Index before = fetch->entries.first.prev();
    end = {before, term_at(end, before).value_or(Term(0))};
  }
  std::ranges::reverse(fetches);
  return fetches;
}

EntryId Surveys::newest_committed() const {
  EntryId newest;
  for (const auto& [member, survey] : of) {
    if (survey.committed.index > newest.index && !survey.committed.term.is_zero()) newest = survey.committed;
  }
  return newest;
}

EntryId Surveys::whole_end(NodeId member, Index after) const {
  EntryId newest = of.at(member).committed;
  for (const log::EntrySpan& span : std::views::reverse(of.at(member).spans)) {
    const EntryId end{span.last, span.term};
    if (is_older(newest, end) && plan(after, end)) newest = end;
  }
  return newest;
}

// A log can win an election if it is at least as up to date as the logs of a majority. The members may disagree about
// the current configuration, so require such a majority in every configuration that they report.
std::optional<EntryId> Surveys::end_of_majority(NodeId without) const {
  const auto configurations = configurations_of(*this);
  std::optional<EntryId> oldest;
  for (const auto& [member, survey] : of) {
    const EntryId end = survey.last;
    if (!survey.knows_vote || member == without || (oldest && !is_older(end, *oldest))) continue;
    const auto is_within = [&](NodeId voter) {
      const Survey* other = find(voter);
      return voter != without && other != nullptr && other->knows_vote && !is_older(end, other->last);
    };
    const auto decides = [&](const core::Configuration* one) { return core::is_quorum(*one, is_within); };
    if (!configurations.empty() && std::ranges::all_of(configurations, decides)) oldest = end;
  }
  return oldest;
}

bool Surveys::have_all_voters_answered() const {
  return std::ranges::all_of(configurations_of(*this), [&](const core::Configuration* configuration) {
    return std::ranges::all_of(configuration->members(), [&](const core::Member& member) {
      return of.contains(member.id) || !configuration->is_voter(member.id);
    });
  });
}

std::optional<NodeId> Surveys::leader_of_others() const {
  const auto is_ready = [&](NodeId voter) { return voter != self && of.contains(voter) && of.at(voter).is_ready; };
  for (const auto& [member, survey] : of) {
    if (survey.is_leader && is_ready(member) && core::is_quorum(survey.configuration, is_ready)) return member;
  }
  return std::nullopt;
}

std::string Surveys::name_of(NodeId member) const {
  for (const core::Configuration* configuration : configurations_of(*this)) {
    if (const core::Member* found = configuration->find(member)) return found->name;
  }
  return base::to_hex(member);
}

std::string Surveys::describe_silent() const {
  std::set<std::string> silent;
  for (const core::Configuration* configuration : configurations_of(*this)) {
    for (const core::Member& member : configuration->members()) {
      if (!of.contains(member.id)) silent.insert(member.name);
    }
  }
  std::string names;
  for (const std::string& name : silent) names += (names.empty() ? "; no answer from " : ", ") + name;
  return names;
}

std::vector<core::Entry> EntryFetch::on_answer(MaybeAnswer answer) {
  WW_ASSERT(!is_done());
  Entries* got = answer_as<Entries>(answer);
  if (got == nullptr) return {};
  EntriesQuestion& wanted = plan_.back().entries;
  for (Index next = wanted.first; const core::Entry& entry : got->entries) {
    if (entry.index != next || next > wanted.last || entry.term != wanted.term) return {};
    if (entry.type == core::EntryType::configuration && !core::decode_configuration(entry.payload.view())) return {};
    next = next.next();
  }
  wanted.first = wanted.first + got->entries.size();
  if (wanted.first > wanted.last) plan_.pop_back();
  return std::move(got->entries);
}

}  // namespace whitewater::repair
