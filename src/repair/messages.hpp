// The requests and responses that members exchange to repair damage and to compare their stores. They work outside of
// Raft and need no leader. A member queries its own data with the same requests. No request changes the data of the
// member that serves it.
//
// This file has plain values and a codec with size limits (docs/internals/wire-protocol.md#repair).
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
// The size limit for a response with entries or records. A response with a single entry or record may exceed it.
inline constexpr std::size_t piece_bytes_max = 512UL << 10;

enum class StoreState : std::uint8_t {
  none = 0,     // No part of the store can be read.
  whole = 1,    // The store is intact, as far as its member knows.
  holed = 2,    // Some records may be unreadable, but the readable ones are correct.
  differs = 3,  // The store differs from the majority's, so none of its records is trusted.
};

// The result of the last comparison of the whole store with other members. It is `none` if there is no recent result,
// and `partial` if no other member could confirm some of the records.
enum class Proof : std::uint8_t { none = 0, partial = 1, whole = 2 };

// One member's status report for repairs: what its log and its store hold, and their condition.
struct Survey {
  // Whether the member still knows its Raft vote and the last entry of its log. Damage to the log can destroy both.
  bool knows_vote = false;
  bool is_ready = false;   // Whether the member's store is intact, and it has a leader and has caught up with it.
  bool is_leader = false;  // Whether the member is the leader and has committed an entry of its term.
  EntryId last;            // The last entry of the member's log, or a later entry that it knows it has lost.
  EntryId committed;       // The newest committed entry that the member knows of. Its log need not contain that entry.
  // The ranges of intact entries in the member's log. They are filled in only on request.
  std::vector<log::EntrySpan> spans;
  core::Configuration configuration;  // The newest cluster configuration that the member has. It may be empty.

  StoreState store = StoreState::none;
  // The last log entry whose changes the member's store has written to disk. The term is zero if it is unknown.
  EntryId stored;
  std::uint64_t store_bytes = 0;
  // The next four fields describe a store that is intact and in use. For any other store they are zero.
  Index applied;
  Index digests_from;
  kv::Revision revision = 0;
  kv::Revision compacted = 0;
  Proof proof = Proof::none;
  // Whether the member's store differs from another member's, and no majority has resolved the difference.
  bool has_difference = false;

  Report report;
  bool operator==(const Survey&) const = default;
};

struct SurveyQuestion {
  bool wants_spans = false;
  // Asks the member to verify its whole store against the other members' stores now, unless it has just done so.
  bool wants_proof = false;
  bool begins_check = false;  // Asks the member to start the checks of `whitewater check`.
  bool operator==(const SurveyQuestion&) const = default;
};

struct EntriesQuestion {
  Index first;
  Index last;
  Term term;  // The term of every requested entry.
  bool operator==(const EntriesQuestion&) const = default;
};
struct Entries {
  std::vector<core::Entry> entries;  // At least one entry, starting at EntriesQuestion::first.
  bool operator==(const Entries&) const = default;
};

// Asks a member to open a read-only snapshot (View) of its store, from which the requester can then fetch records. It
// replaces any snapshot that the same requester opened before.
struct ViewQuestion {
  bool operator==(const ViewQuestion&) const = default;
};
struct View {
  std::uint64_t id = 0;
  kv::StoreMeta meta;
  Term term;  // The term of the entry meta.applied, or zero if it is unknown.
  // The compaction revision up to which the store may already have erased old versions of keys.
  kv::Revision erased_upto = 0;
  // Whether the member has the store's key index in memory. Only then can it recognize the puts that a compaction makes
  // obsolete, and leave them out of its responses.
  bool has_index = false;
  bool operator==(const View&) const = default;
};

// Requests the records in (after, upto] from the store snapshot `view`, which an earlier ViewQuestion has opened. The
// response is a kv::RecordPiece.
struct RecordsQuestion {
  std::uint64_t view = 0;
  kv::RecordId after;
  kv::RecordId upto;
  kv::Revision compacted = -1;  // The response should omit the puts that a compaction to this revision makes obsolete.
  bool operator==(const RecordsQuestion&) const = default;
};

// Specifies what to hash when members compare stored keys: the key records in (after, upto] that are still readable
// after a compaction to `compacted`.
struct RangeSubject {
  kv::RecordId after;
  kv::RecordId upto;
  kv::Revision compacted = -1;
  bool operator==(const RangeSubject&) const = default;
};
// Specifies what to hash when members compare applied entries. The hash covers the changes that the log entries in
// (after, upto] made to the store, and the leases and users as of `upto`.
struct AppliedSubject {
  Index after;
  Index upto;
  bool operator==(const AppliedSubject&) const = default;
};
using Subject = std::variant<RangeSubject, AppliedSubject>;

struct HashQuestion {
  Subject subject;
  // The hash that the requester computed for the same data. If the responder gets a different result, it asks all
  // members for their hashes to find out whose store is wrong.
  std::optional<std::uint64_t> hash;
  // If not zero, the member that hashes a range of records may stop after about this many bytes. Hash::upto reports how
  // far it got.
  std::uint32_t bytes_max = 0;
  bool operator==(const HashQuestion&) const = default;
};
struct Hash {
  std::uint64_t hash = 0;
  kv::RecordId upto;  // For a RangeSubject, the end of the range that was actually hashed.
  std::uint64_t read_bytes = 0;
  bool operator==(const Hash&) const = default;
};

enum class Refusal : std::uint8_t {
  not_now = 1,  // The member lags behind or is busy, so a retry may succeed.
  gone = 2,     // The responding member does not have the requested entries or records, and a retry will not help.
};

using Question = std::variant<SurveyQuestion, EntriesQuestion, ViewQuestion, RecordsQuestion, HashQuestion>;
using Answer = std::variant<Survey, Entries, View, kv::RecordPiece, Hash, Refusal>;

[[nodiscard]] std::string encode(const Question& question);
[[nodiscard]] std::string encode(const Answer& answer);
// Both decoders return the error `malformed` for invalid input.
[[nodiscard]] base::Result<Question> decode_question(std::string_view bytes);
[[nodiscard]] base::Result<Answer> decode_answer(std::string_view bytes);

// A request that a state machine wants sent to `member`. The owner passes the response back, or nullopt if none has
// arrived.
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
