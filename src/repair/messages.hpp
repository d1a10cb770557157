// What members ask each other to mend damage and to compare their stores, outside of Raft and without a leader. A member
// asks itself in the same way. Plain values and their bounded codec (docs/internals/wire-protocol.md#repair). No question
// changes the data of the member that answers it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/error.hpp"
#include "core/acknowledged.hpp"
#include "kv/remains.hpp"
#include "log/salvage.hpp"
#include "repair/report.hpp"

namespace whitewater::repair {

using base::Index;
using base::NodeId;
using base::Term;
using core::EntryId;

inline constexpr std::size_t survey_spans_max = 4096;
// Of an answer with entries or records. A single one may be larger.
inline constexpr std::size_t piece_bytes_max = 512UL << 10;

enum class StoreState : std::uint8_t {
  none = 0,     // nothing of it can be read
  whole = 1,    // as far as its member knows
  holed = 2,    // some of its records may be unreadable; the others are right
  differs = 3,  // from the majority, so that none of its records is trusted
};

// What the last comparison of the whole store has shown, if it is recent.
enum class Proof : std::uint8_t { none = 0, partial = 1, whole = 2 };

// What a member holds, and how it is.
struct Survey {
  bool knows_vote = false;            // and where its log ends
  bool is_ready = false;              // its store is whole and has caught up with a leader that it hears
  bool is_leader = false;             // and has committed an entry of its term
  EntryId last;                       // the end of its log, or a later entry that it knows to have lost
  EntryId committed;                  // the newest that it knows of; it need not hold it
  std::vector<log::EntrySpan> spans;  // its whole entries, if they were asked for
  core::Configuration configuration;  // the newest that it holds; may be empty

  StoreState store = StoreState::none;
  EntryId stored;  // the last entry in the store that it offers; term zero: not known
  std::uint64_t store_bytes = 0;
  // Of a whole store that is in use; else zero.
  Index applied;
  Index digests_from;
  kv::Revision revision = 0;
  kv::Revision compacted = 0;
  Proof proof = Proof::none;
  bool has_difference = false;  // from another member, which no majority has decided

  Report report;
  bool operator==(const Survey&) const = default;
};

struct SurveyQuestion {
  bool wants_spans = false;
  bool wants_proof = false;   // compare the whole store now, unless that has just been done
  bool begins_check = false;  // `whitewater check`
  bool operator==(const SurveyQuestion&) const = default;
};

struct EntriesQuestion {
  Index first;
  Index last;
  Term term;  // of each of them
  bool operator==(const EntriesQuestion&) const = default;
};
struct Entries {
  std::vector<core::Entry> entries;  // from `first` on, at least one
  bool operator==(const Entries&) const = default;
};

// Opens a view of the store, in place of the asker's last one.
struct ViewQuestion {
  bool operator==(const ViewQuestion&) const = default;
};
struct View {
  std::uint64_t id = 0;
  kv::StoreMeta meta;
  Term term;                     // of meta.applied; zero: not known
  kv::Revision erased_upto = 0;  // records that a compaction up to here has made obsolete may be gone
  bool has_index = false;        // so that it can leave obsolete puts out
  bool operator==(const View&) const = default;
};

// Answered with a kv::RecordPiece.
struct RecordsQuestion {
  std::uint64_t view = 0;
  kv::RecordId after;
  kv::RecordId upto;
  kv::Revision compacted = -1;  // leave out the puts that this compaction makes obsolete
  bool operator==(const RecordsQuestion&) const = default;
};

// The records of keys in (after, upto] that a read can reach after the compaction.
struct RangeSubject {
  kv::RecordId after;
  kv::RecordId upto;
  kv::Revision compacted = -1;
  bool operator==(const RangeSubject&) const = default;
};
// What the entries (after, upto] have done, and the leases and users after them.
struct AppliedSubject {
  Index after;
  Index upto;
  bool operator==(const AppliedSubject&) const = default;
};
using Subject = std::variant<RangeSubject, AppliedSubject>;

struct HashQuestion {
  Subject subject;
  std::optional<std::uint64_t> hash;  // the asker's. If the own one is another, this member looks into it too
  std::uint32_t bytes_max = 0;        // not zero: a range may end after about so many
  bool operator==(const HashQuestion&) const = default;
};
struct Hash {
  std::uint64_t hash = 0;
  kv::RecordId upto;  // of a range
  std::uint64_t read_bytes = 0;
  bool operator==(const Hash&) const = default;
};

enum class Refusal : std::uint8_t {
  not_now = 1,  // this member is behind, or busy
  gone = 2,     // asking again is of no use
};

using Question = std::variant<SurveyQuestion, EntriesQuestion, ViewQuestion, RecordsQuestion, HashQuestion>;
using Answer = std::variant<Survey, Entries, View, kv::RecordPiece, Hash, Refusal>;

[[nodiscard]] std::string encode(const Question& question);
[[nodiscard]] std::string encode(const Answer& answer);
// Errors: malformed.
[[nodiscard]] base::Result<Question> decode_question(std::string_view bytes);
[[nodiscard]] base::Result<Answer> decode_answer(std::string_view bytes);

// What a state machine wants to know next. Its owner hands it the answer, or nothing if none has come.
struct Ask {
  NodeId member;
  Question question;
};
using MaybeAnswer = std::optional<Answer>;

template <class Wanted>
[[nodiscard]] Wanted* answer_as(MaybeAnswer& answer) {
  return answer ? std::get_if<Wanted>(&*answer) : nullptr;
}
[[nodiscard]] inline bool is_gone(const MaybeAnswer& answer) { return answer == Answer(Refusal::gone); }

}  // namespace whitewater::repair
