// Surveys holds the status reports that the members returned in one polling round. From these alone it derives which
// member has which entries intact, how the entries chain into a log, and which majorities exist. It does no I/O.
//
// An index and a term identify an entry forever, together with every entry before it (thesis §3.5, log matching). An
// entry from any member can therefore replace a lost one, even if it comes from a damaged log.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/result.hpp"
#include "repair/messages.hpp"

namespace whitewater::repair {

using core::is_older;

// Returns whether the member that sent `survey` has an intact copy of `entry`.
[[nodiscard]] bool offers(const Survey& survey, EntryId entry);

struct Fetch {
  NodeId member;
  EntriesQuestion entries;
  bool operator==(const Fetch&) const = default;
};

struct Surveys {
  NodeId self;
  std::map<NodeId, Survey> of;  // The status reports of this member and of every member that has responded.
  std::uint64_t round = 0;      // The number of the polling round. It increases by one with each round.

  [[nodiscard]] const Survey& own() const { return of.at(self); }
  [[nodiscard]] const Survey* find(NodeId member) const;

  // Returns the term at `index` in the Raft log whose last entry is `end`. By log matching, `end` determines all
  // entries before it. Returns nullopt if the entry ranges that the members have reported do not reveal the term.
  [[nodiscard]] std::optional<Term> term_at(EntryId end, Index index) const;
  // Returns the term of the committed entry at `index`, or nullopt if no member's status report reveals it. The entry
  // must have been committed before the reports were requested.
  [[nodiscard]] std::optional<Term> committed_term(Index index) const;
  // Plans how to download the log entries from `after` + 1 up to and including `end`. Returns ranges of entries in
  // ascending order, each with a member that has it intact, preferably this member. On failure, the error is the index
  // of the last entry that no member has intact.
  [[nodiscard]] boost::system::result<std::vector<Fetch>, Index> plan(Index after, EntryId end) const;
  // Returns the newest entry that any member knows to be committed.
  [[nodiscard]] EntryId newest_committed() const;
  // Returns the newest entry up to which the log of `member` can be reconstructed despite damage. Lost entries may come
  // from any member, and entries up to `after` are not needed. The status reports must include Survey::spans.
  [[nodiscard]] EntryId whole_end(NodeId member, Index after) const;

  // Returns the last entry of a log that is certain to contain every committed entry. Any log that could win an
  // election qualifies, and the least up-to-date one is chosen. The member `without` is ignored.
  [[nodiscard]] std::optional<EntryId> end_of_majority(NodeId without = {}) const;
  [[nodiscard]] bool have_all_voters_answered() const;
  // Returns the leader's id if the other members can do without this member: they have a leader, and a majority of the
  // voters are intact and caught up even if this member is not counted. Otherwise returns nullopt.
  [[nodiscard]] std::optional<NodeId> leader_of_others() const;
  // Returns the member's name, such as "ww-1:8090", or its id if the name is unknown.
  [[nodiscard]] std::string name_of(NodeId member) const;
  // Returns a suffix for the operator's messages, such as "; no answer from ww-1:8090". It is empty if all members have
  // responded.
  [[nodiscard]] std::string describe_silent() const;
};

// EntryFetch downloads log entries from the members that have them intact, with one request in flight at a time.
// Surveys::plan() computes which range to get from which member.
class EntryFetch {
 public:
  explicit EntryFetch(std::vector<Fetch> plan) : plan_(plan.rbegin(), plan.rend()) {}

  [[nodiscard]] bool is_done() const { return plan_.empty(); }
  [[nodiscard]] Ask next() const { return {plan_.back().member, plan_.back().entries}; }
  // Returns the log entries in the response to the request from next(). Returns an empty vector if there is no response
  // or it does not hold the requested entries. The caller must then plan the fetch anew.
  [[nodiscard]] std::vector<core::Entry> on_answer(MaybeAnswer answer);

 private:
  std::vector<Fetch> plan_;  // The remaining fetches in reverse order, so the last element is the next.
};

}  // namespace whitewater::repair
