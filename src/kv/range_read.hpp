// RangeRead: a range request with etcd's rules for limits, filters, sorting and counts, in pieces of bounded work. The
// index decides which pairs are in the answer, and only those are read. Owned by whoever answers the request, on the
// store's thread.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <optional>
#include <string>

#include "kv/held_revisions.hpp"
#include "kv/ranking.hpp"
#include "kv/read_view.hpp"

namespace whitewater::kv {

// Each pair has its place in the answer as soon as it is read: the request wants key order.
[[nodiscard]] bool is_read_in_order(const RangeRequest& request);

struct PieceLimits {
  std::size_t keys = 1000;               // a piece does as much work as reading so many records
  std::size_t bytes = 512UL << 10;       // a piece ends soon after these
  std::size_t total_bytes = 64UL << 20;  // held for the answer, in pairs as they are in memory
  Caching caching = Caching::fill;
  // A piece of a range in key order, or one key, has no pairs, but RangeRead::located(): its caller reads the values, or needs none.
  bool leaves_values = false;
};

// A pair of an answer as the index knows it. Of a request for keys only, the value has no bytes.
struct LocatedPair {
  PairHead head;
  RecordId record;
};

// A range request that leaves room for other work between its pieces. Writes in between are not seen: it reads at the
// revision of its first piece, which the Store holds until the read is over.
class RangeRead {
 public:
  // `request`, which has passed check_request, outlives the read.
  explicit RangeRead(const RangeRequest& request, PieceLimits limits = {});
  RangeRead(const RangeRead&) = delete;
  RangeRead& operator=(const RangeRead&) = delete;

  // Reads the next piece. Errors: compacted and future_revision in the first one, response_too_large.
  [[nodiscard]] std::optional<ErrorCode> step(const ReadView& view);
  // The same as a part of other work, within its budget.
  [[nodiscard]] std::optional<ErrorCode> step(const ReadView& view, WorkBudget& budget);
  // From now on a compaction leaves what this revision needs. Before the first compaction after the first piece.
  void hold(const std::shared_ptr<HeldRevisions>& all);
  [[nodiscard]] bool is_done() const { return phase_ == Phase::done; }
  [[nodiscard]] bool is_counted() const { return phase_ > Phase::ranking; }
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_ + (ranking_ ? ranking_->pair_bytes() : 0); }
  // The first key that it has not looked at.
  [[nodiscard]] const std::string& cursor() const { return cursor_; }
  [[nodiscard]] Revision revision() const { return at_.revision(); }  // zero before the first piece
  // Once done.
  [[nodiscard]] RangeResponse take_response();

  // An answer that is read in order need never be in memory as a whole: its pairs may be taken from piece to piece, and
  // read once more.
  [[nodiscard]] const std::vector<KeyValue>& pairs() const { return response_.kvs; }
  [[nodiscard]] std::vector<KeyValue> take_pairs();
  // With PieceLimits::leaves_values: the pairs of the last piece. They point into the index, until the store changes.
  [[nodiscard]] std::span<const LocatedPair> located() const { return {located_.data(), located_.size()}; }
  // Turns them into pairs() after all.
  void read_located(const ReadView& view);
  // The response without the pairs. `count` is known once is_counted(), `more` once done.
  [[nodiscard]] RangeResponse summary() const;
  // Reads the same pairs again, from the first on.
  void rewind();

 private:
  enum class Phase : std::uint8_t { new_read, counting, ranking, reading, done };

  [[nodiscard]] std::optional<ErrorCode> begin(const ReadView& view, WorkBudget& budget);
  void count_some(const ReadView& view, WorkBudget& budget);
  void on_counted();
  void rank_some(const ReadView& view, WorkBudget& budget);
  void read_ranked(const ReadView& view, WorkBudget& budget);
  [[nodiscard]] std::optional<ErrorCode> read_one(const ReadView& view, WorkBudget& budget);
  void read_in_order(const ReadView& view, WorkBudget& budget);
  std::size_t locate(const ReadView& view, const IndexEntry& entry, RecordId id, WorkBudget& budget);
  void append(const ReadView& view, std::span<const RecordId> ids);
  [[nodiscard]] bool passes_filters(const ReadView& view, const IndexEntry& entry, RecordId id,
                                    WorkBudget& budget) const;
  [[nodiscard]] KeyRange range() const { return {request_.key, request_.range_end}; }

  const RangeRequest& request_;
  PieceLimits limits_;
  std::size_t pairs_max_;
  Phase phase_ = Phase::new_read;
  ReadPoint at_ = 0;
  std::optional<HeldRevisions::Hold> hold_;
  std::string cursor_;
  std::optional<Ranking> ranking_;  // unless it is read in order
  std::size_t found_ = 0;           // keys that have passed the filters
  std::size_t held_bytes_ = 0;      // of the response's pairs
  boost::container::small_vector<LocatedPair, 1> located_;
  RangeResponse response_;
};

}  // namespace whitewater::kv
