// Surveys: what the members have said in one round of questions, and what follows from that alone: which entries are whole
// where, how they chain up to a log, and which majorities there are. Pure.
//
// Index and term name an entry for ever, and with it every entry before it (thesis §3.5, log matching). So an entry from
// any member, even out of a damaged log, can take the place of a lost one.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/result.hpp"
#include "repair/messages.hpp"

namespace whitewater::repair {

using core::is_older;

// Whether the survey says that this entry is whole.
[[nodiscard]] bool offers(const Survey& survey, EntryId entry);

struct Fetch {
  NodeId member;
  EntriesQuestion entries;
  bool operator==(const Fetch&) const = default;
};

struct Surveys {
  NodeId self;
  std::map<NodeId, Survey> of;  // the members that have answered, and this one
  std::uint64_t round = 0;      // grows by one

  [[nodiscard]] const Survey& own() const { return of.at(self); }
  [[nodiscard]] const Survey* find(NodeId member) const;

  // The term at `index` of the log that ends with `end`; nothing if no survey shows it.
  [[nodiscard]] std::optional<Term> term_at(EntryId end, Index index) const;
  // The term of an entry that was committed before this round began.
  [[nodiscard]] std::optional<Term> committed_term(Index index) const;
  // Where to get the entries behind `after` of the log that ends with `end`: ascending, and from this member where it has
  // them. The error is the last entry that no member has whole.
  [[nodiscard]] boost::system::result<std::vector<Fetch>, Index> plan(Index after, EntryId end) const;
  // The newest entry that some member knows to be committed.
  [[nodiscard]] EntryId newest_committed() const;
  // The end of the newest log that this member offers a part of, and that is whole from `after` on. Needs the spans.
  [[nodiscard]] EntryId whole_end(NodeId member, Index after) const;

  // A log that is not older than this holds every committed entry: a majority, `without` this member, has no newer one.
  [[nodiscard]] std::optional<EntryId> end_of_majority(NodeId without = {}) const;
  [[nodiscard]] bool have_all_voters_answered() const;
  // The leader, if it has a majority of ready members without this one.
  [[nodiscard]] std::optional<NodeId> leader_of_others() const;
  // "ww-1:8090", or the id.
  [[nodiscard]] std::string name_of(NodeId member) const;
  // For the operator: "; ww-1:8090 does not answer", or nothing.
  [[nodiscard]] std::string describe_silent() const;
};

// Asks for the entries of a plan, one answer after the other.
class EntryFetch {
 public:
  explicit EntryFetch(std::vector<Fetch> plan) : plan_(plan.rbegin(), plan.rend()) {}

  [[nodiscard]] bool is_done() const { return plan_.empty(); }
  [[nodiscard]] Ask next() const { return {plan_.back().member, plan_.back().entries}; }
  // The next entries. None if the answer does not hold them; the plan is then out of date.
  [[nodiscard]] std::vector<core::Entry> on_answer(MaybeAnswer answer);

 private:
  std::vector<Fetch> plan_;  // the next one is the last
};

}  // namespace whitewater::repair
