// RangeRead executes a range request with etcd's rules for limits, filters, sorting and counts. It works in steps of
// bounded size, which are called pieces. The key index decides which pairs belong in the response, and only those are
// read from storage. The code that serves the request owns the RangeRead and uses it on the store's thread.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <optional>
#include <string>

#include "kv/held_revisions.hpp"
#include "kv/ranking.hpp"
#include "kv/read_view.hpp"

namespace whitewater::kv {

// Returns whether the request wants ascending key order. In that case each pair's position in the response is known as
// soon as the pair is read.
[[nodiscard]] bool is_read_in_order(const RangeRequest& request);

struct PieceLimits {
  // One piece (one step of a range read) does about as much work as reading this many records.
  std::size_t keys = 1000;
  // One step of a range read ends soon after it has read this many bytes.
  std::size_t bytes = 512UL << 10;
  // The limit on the in-memory size of all pairs that are held for the response.
  std::size_t total_bytes = 64UL << 20;
  Caching caching = Caching::fill;
  // If true, a read of one key, or of a range in key order, does not load any values. Each step only lists the matching
  // keys and their record ids in RangeRead::located(), and the caller reads the values if it needs them.
  bool leaves_values = false;
};

// One key-value pair that a range request has matched, before its value is read. `head` is the pair's metadata, and
// `record` identifies the stored record that holds the value. For a keys-only request, `head.value_bytes` is zero.
struct LocatedPair {
  PairHead head;
  RecordId record;
};

// Executes a range request in several steps, so that other work can run between them. It does not see writes that
// happen between the steps, because all steps read at the revision of the first step. The Store protects that revision
// from compaction until the read is over.
class RangeRead {
 public:
  // `request` must have passed check_request, and must outlive this object.
  explicit RangeRead(const RangeRequest& request, PieceLimits limits = {});
  RangeRead(const RangeRead&) = delete;
  RangeRead& operator=(const RangeRead&) = delete;

  // Performs the next step of the read. The first step can fail with `compacted` or `future_revision`, and any step can
  // fail with `response_too_large`.
  [[nodiscard]] std::optional<ErrorCode> step(const ReadView& view);
  // Performs the next step of the read as part of a larger task, and charges the work to that task's `budget`.
  [[nodiscard]] std::optional<ErrorCode> step(const ReadView& view, WorkBudget& budget);
  // Keeps compactions from removing the records that this range read needs. Call it right after the first call of
  // step(), which fixes the read's revision, and before any compaction can run.
  void hold(const std::shared_ptr<HeldRevisions>& all);
  [[nodiscard]] bool is_done() const { return phase_ == Phase::done; }
  [[nodiscard]] bool is_counted() const { return phase_ > Phase::ranking; }
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_ + (ranking_ ? ranking_->pair_bytes() : 0); }
  // Returns the first key that the read has not examined yet.
  [[nodiscard]] const std::string& cursor() const { return cursor_; }
  // Returns the revision that is being read, or zero before the first step.
  [[nodiscard]] Revision revision() const { return at_.revision(); }
  // Moves the response out. Call it only after is_done() returns true.
  [[nodiscard]] RangeResponse take_response();

  // Returns the pairs that have been read and not yet taken. A response in key order never has to be in memory all at
  // once: the caller can take its pairs after each step, and can read them again after rewind().
  [[nodiscard]] const std::vector<KeyValue>& pairs() const { return response_.kvs; }
  [[nodiscard]] std::vector<KeyValue> take_pairs();
  // Returns the keys that the last call of step() matched, without their values. It applies only if
  // PieceLimits::leaves_values is set. The results point into the key index, and are valid until the store changes.
  [[nodiscard]] std::span<const LocatedPair> located() const { return {located_.data(), located_.size()}; }
  // Loads the pairs that located() lists, and appends them to pairs().
  void read_located(const ReadView& view);
  // Returns the response without its pairs. Its `count` is valid once is_counted() is true, and its `more` once
  // is_done() is true.
  [[nodiscard]] RangeResponse summary() const;
  // Restarts the read, so that it returns the same pairs again from the first one.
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
  std::optional<Ranking> ranking_;  // Sorts the pairs. It is set only if they are not read in ascending key order.
  std::size_t found_ = 0;           // The number of keys that have passed the filters.
  std::size_t held_bytes_ = 0;      // The in-memory size of the pairs in `response_`.
  boost::container::small_vector<LocatedPair, 1> located_;
  RangeResponse response_;
};

}  // namespace whitewater::kv
